import { z } from "zod";
import { appFindings } from "./apps";
import { marathonEnvNameRule } from "../../validation/env-names";
import { countSchema, envSchema, flagsSchema } from "../../validation/field-schemas";
import { customIssue, field, optional, withRule } from "../../validation/hints";
import { serviceImageSchema } from "../images/image-schema";
import { filePathRule, processTextRule } from "../../validation/field-rules";
import {
  domainRule,
  groupNameRule,
  LOAD_BALANCER_IMAGES,
  MARATHON_IMAGES,
  MESOS_DNS_IMAGES,
  loadBalancerModeRule,
  loadBalancerVersionRule,
  marathonCountRule,
  marathonVersionRule,
  mesosDnsVersionRule,
  ZOOKEEPER_IMAGES,
} from "./service-rules";
import { isOwnImage } from "../images/image-source";

export const zookeeperImageSchema = serviceImageSchema("zookeeper", ZOOKEEPER_IMAGES);

const marathonVersion = field(withRule(z.string(), marathonVersionRule), {
  wanted: "a Marathon version in quotes, such as 1.8.244",
  example: '"1.8.244"',
});

const mesosDnsVersion = field(withRule(z.string(), mesosDnsVersionRule), {
  wanted: "a Mesos-DNS version in quotes, such as 0.6.0",
  example: '"0.6.0"',
});

const loadBalancerVersion = field(withRule(z.string(), loadBalancerVersionRule), {
  wanted: "a version of HAProxy or marathon-lb in quotes",
  example: '"2.6"',
});

/** The schema for `marathon:`, which is either a version or a mapping. */
export const marathonSchema = field(
  z.union([
    marathonVersion,
    z.strictObject({
      count: optional(countSchema(marathonCountRule, "2"), { about: "The number of instances.", default: 1 }),
      version: optional(marathonVersion, {
        about: "The Marathon version, such as `1.8.244`. Required, unless a matrix has it as an axis.",
      }),
      image: optional(serviceImageSchema("marathon", MARATHON_IMAGES), {
        about: "Marathon's image.",
        default: "mesosphere",
      }),
      flags: optional(flagsSchema, { about: "Marathon's flags.", otherwise: "none" }),
      env: optional(envSchema(marathonEnvNameRule), {
        about: "Marathon's environment variables.",
        otherwise: "none",
      }),
    }),
  ]),
  {
    wanted: "a Marathon version in quotes, or its version, count and image",
    example: '"1.8.244"',
  },
);

/** The schema for `mesosDns:`, which is either a version or a mapping. */
export const mesosDnsSchema = field(
  z.union([
    mesosDnsVersion,
    z.strictObject({
      version: optional(mesosDnsVersion, {
        about: "The Mesos-DNS version, such as `0.6.0`. Required, unless a matrix has it as an axis.",
      }),
      image: optional(serviceImageSchema("mesos-dns", MESOS_DNS_IMAGES), {
        about: "Mesos-DNS' image. `go` builds it from source.",
        otherwise: '"mesosphere" if available, else "go"',
      }),
      domain: optional(withRule(z.string(), domainRule), {
        about: "The names' domain.",
        default: "mesos",
        wanted: "the domain of the names, such as mesos",
        example: "mesos",
      }),
      // Accept any JSON here, because mesos-dns-config.ts checks the keys and values against the Mesos-DNS version.
      config: optional(z.record(z.string(), z.json()), {
        about: "Further Mesos-DNS settings, such as `refreshSeconds`.",
        otherwise: "none",
        wanted: "a mapping from keys of Mesos-DNS to values",
        example: "{ refreshSeconds: 5 }",
      }),
    }),
  ]),
  { wanted: "a Mesos-DNS version in quotes, or its version and domain", example: '"0.6.0"' },
);

/** The schema for `loadBalancer:`, which is either a version or a mapping. */
export const loadBalancerSchema = field(
  z.union([
    loadBalancerVersion,
    balancerRules(
      z.strictObject({
        version: optional(loadBalancerVersion, {
          about: "The version of HAProxy or marathon-lb.",
          otherwise: '"2.6" for haproxy, "1.14.1" for marathon-lb',
        }),
        image: optional(serviceImageSchema("marathon-lb", LOAD_BALANCER_IMAGES), {
          about: "The image.",
          default: "haproxy",
        }),
        groups: optional(
          z.array(
            field(withRule(z.string(), groupNameRule), {
              wanted: "a value of the label HAPROXY_GROUP",
              example: "external",
            }),
          ),
          {
            about: "The `HAPROXY_GROUP` values to serve. Apps have it as a label.",
            default: ["external"],
            wanted: "a list of values of the label HAPROXY_GROUP",
            example: "[external]",
          },
        ),
        mode: optional(withRule(z.string(), loadBalancerModeRule), {
          about: "How it follows Marathon.",
          default: "events",
          wanted: "events or poll",
          example: "events",
          editor: { enum: ["events", "poll"] },
        }),
        command: optional(
          z.array(field(withRule(z.string(), processTextRule), { wanted: "a word", example: "-v" })),
          {
            about: "Your own image's arguments. Give them instead of `groups` and `mode`.",
            wanted: "a list of arguments for an image of your own",
            example: '["--marathon", "${MESOS_MATRIX_MARATHON}"]',
          },
        ),
      }),
    ),
  ]),
  { wanted: "a mapping, or a version in quotes", example: "{ image: haproxy }" },
);

/**
 * Checks that a load balancer's `command:` is consistent with its other settings. A custom command requires a custom
 * image. It cannot be combined with `groups` or `mode`, because it would override them.
 */
function balancerRules<S extends z.ZodObject<Record<"image" | "groups" | "mode" | "command", z.ZodType>>>(
  schema: S,
): S {
  return schema.superRefine(({ image, command, ...rest }, context) => {
    if (command === undefined || context.issues.length > 0) return;
    if (!isOwnImage(image)) {
      const message = "command: is for an image of your own, and this one is ours or mesosphere's";
      context.addIssue(customIssue({ message, remedy: "remove command:, or name your image" }, ["command"]));
    }
    for (const key of ["groups", "mode"] as const) {
      if (rest[key] === undefined) continue;
      const message = `command: overrides ${key}:`;
      context.addIssue(customIssue({ message, remedy: "pass it in the arguments of command:" }, [key]));
    }
  });
}

/** The schema for `apps:`. Each entry is a Marathon app definition written in YAML, or a file that contains one. */
export const appsSchema = field(
  z.array(
    field(
      z
        .looseObject({
          file: optional(withRule(z.string(), filePathRule), {
            about: "The path of a JSON file with an app or a group.",
            wanted: "the path of a file with an app or a group in JSON",
            example: "apps/web.json",
          }),
        })
        .superRefine((app, context) => {
          for (const { finding, path, at } of appFindings(app)) {
            context.addIssue(customIssue(finding, path, at));
          }
        }),
      {
        wanted: "an app or a group as Marathon accepts it, or { file: PATH } of one in JSON",
        example: "{ id: /web, cmd: ./serve, instances: 3 }",
      },
    ),
  ),
  { wanted: "a list of apps or groups of Marathon", example: "[{ id: /web, cmd: ./serve }]" },
);
