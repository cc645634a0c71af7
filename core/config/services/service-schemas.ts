import { z } from "zod";
import { appFindings } from "./apps";
import { marathonEnvNameRule } from "../fields/env-names";
import type { Rule } from "../problems/fault";
import { countSchema, envSchema, flagsSchema } from "../fields/field-schemas";
import { customIssue, field, withRule } from "../problems/hints";
import { ownImageSchema, type OwnImageInput } from "../images/image-schema";
import { filePathRule, processTextRule } from "../fields/field-rules";
import {
  domainRule,
  groupNameRule,
  LOAD_BALANCER_IMAGES,
  MARATHON_IMAGES,
  MESOS_DNS_IMAGES,
  loadBalancerImageRule,
  loadBalancerModeRule,
  loadBalancerVersionRule,
  marathonCountRule,
  marathonImageRule,
  marathonVersionRule,
  mesosDnsImageRule,
  mesosDnsVersionRule,
  ZOOKEEPER_IMAGES,
  zookeeperImageRule,
} from "./service-rules";

/** The schema for the image of a program other than Mesos: a source name or a custom image. */
function imageOf(
  rule: Rule<string>,
  names: readonly string[],
  wanted: string,
  example: string,
  program: string,
): z.ZodType<ImageInput> {
  return field(z.union([withRule(z.string(), rule).meta({ enum: names }), ownImageSchema(program)]), {
    wanted,
    example,
  });
}

/** An image as written in the config: a source name or a custom image. */
export type ImageInput = string | OwnImageInput;

export const zookeeperImageSchema = imageOf(
  zookeeperImageRule,
  ZOOKEEPER_IMAGES,
  "apache, or an image of your own",
  "apache",
  "zookeeper",
);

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
      count: countSchema(marathonCountRule, "2").optional(),
      version: marathonVersion.optional(),
      image: imageOf(
        marathonImageRule,
        MARATHON_IMAGES,
        "an image source such as simulator or mesosphere",
        "simulator",
        "marathon",
      ).optional(),
      flags: flagsSchema.optional(),
      env: envSchema(marathonEnvNameRule).optional(),
    }),
  ]),
  {
    wanted: "a Marathon version in quotes, or its version, count and image",
    example: '{ version: "1.8.244", count: 2 }',
  },
);

/** The schema for `mesosDns:`, which is either a version or a mapping. */
export const mesosDnsSchema = field(
  z.union([
    mesosDnsVersion,
    z.strictObject({
      version: mesosDnsVersion.optional(),
      image: imageOf(
        mesosDnsImageRule,
        MESOS_DNS_IMAGES,
        "an image source: go or mesosphere",
        "go",
        "mesos-dns",
      ).optional(),
      domain: field(withRule(z.string(), domainRule), {
        wanted: "the domain of the names, such as mesos",
        example: "mesos",
      }).optional(),
      // Accept any JSON here, because mesos-dns-config.ts checks the keys and values against the Mesos-DNS version.
      config: field(z.record(z.string(), z.json()), {
        wanted: "a mapping from keys of Mesos-DNS to values",
        example: "{ refreshSeconds: 5 }",
      }).optional(),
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
        version: loadBalancerVersion.optional(),
        image: imageOf(
          loadBalancerImageRule,
          LOAD_BALANCER_IMAGES,
          "an image source: haproxy or marathon-lb",
          "haproxy",
          "marathon-lb",
        ).optional(),
        groups: field(
          z.array(
            field(withRule(z.string(), groupNameRule), {
              wanted: "a value of the label HAPROXY_GROUP",
              example: "external",
            }),
          ),
          { wanted: "a list of values of the label HAPROXY_GROUP", example: "[external]" },
        ).optional(),
        mode: field(withRule(z.string(), loadBalancerModeRule), {
          wanted: "events or poll",
          example: "events",
          editor: { enum: ["events", "poll"] },
        }).optional(),
        command: field(
          z.array(field(withRule(z.string(), processTextRule), { wanted: "a word", example: "-v" })),
          {
            wanted: "a list of arguments for an image of your own",
            example: '["--marathon", "${MESOS_MATRIX_MARATHON}"]',
          },
        ).optional(),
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
    if (typeof image !== "object") {
      const message = "command: is for an image of your own, and this one is ours or mesosphere's";
      context.addIssue(customIssue({ message, cure: "remove command:, or name your image" }, ["command"]));
    }
    for (const key of ["groups", "mode"] as const) {
      if (rest[key] === undefined) continue;
      const message = `command: overrides ${key}:`;
      context.addIssue(customIssue({ message, cure: "pass it in the arguments of command:" }, [key]));
    }
  });
}

/** The schema for `apps:`. Each entry is a Marathon app definition written in YAML, or a file that contains one. */
export const appsSchema = field(
  z.array(
    field(
      z
        .looseObject({
          file: field(withRule(z.string(), filePathRule), {
            wanted: "the path of a file with an app or a group in JSON",
            example: "apps/web.json",
          }).optional(),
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
