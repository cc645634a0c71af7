import { z } from "zod";
import { allVersions, versionPattern } from "../mesos/versions";
import { mesosEnvNameRule } from "./fields/env-names";
import { countSchema, durationSchema, envSchema, flagsSchema, ttlSchema } from "./fields/field-schemas";
import { isMapping } from "./problems/document-part";
import { customIssue, field, withRule, recordWithKeyRule } from "./problems/hints";
import { mesosImageSchema } from "./images/image-schema";
import { commitFaults, commitRule } from "./fields/mesos-commit";
import { javaSchema, libmesosSchema } from "./fields/libmesos";
import { mountsSchema } from "./fields/mounts";
import { nameRule } from "./fields/name";
import { attributeNameRule, attributesRule, attributeValueRule } from "./fields/attributes";
import { resourceListRule } from "./fields/resource-list";
import { resourcesRule } from "./fields/resources";
import { zookeeperPathRule } from "./fields/zookeeper-path";
import { findDanger } from "../mesos/dangers";
import { allRules, findRule, ruleIdRule } from "./compatibility/rules";
import { registrySchema } from "./images/registry";
import { targetSchema } from "./targets/target-schema";
import {
  agentGroupsRule,
  agentsCountRule,
  containerizersRule,
  dangerIdRule,
  installRule,
  mastersCountRule,
  mesosVersionRule,
  MAX_AGENTS,
  MAX_GROUPS,
  timingsRule,
  zookeeperCountRule,
  zookeeperVersionRule,
} from "./fields/field-rules";
import {
  appsSchema,
  loadBalancerSchema,
  marathonSchema,
  mesosDnsSchema,
  zookeeperImageSchema,
} from "./services/service-schemas";
import { containersSchema } from "./containers/container-schema";

const version = field(withRule(z.string(), mesosVersionRule), {
  wanted: "a Mesos version in quotes, such as 1.11.0 or 1.8.0-rc3",
  example: '"1.11.0"',
  editor: { enum: allVersions().map(({ tag }) => tag), pattern: versionPattern.source },
});

const zookeeperVersion = field(withRule(z.string(), zookeeperVersionRule), {
  wanted: "a ZooKeeper version in quotes, such as 3.6 or 3.6.4",
  example: '"3.6"',
  editor: { pattern: "^3\\.\\d{1,2}(?:\\.\\d{1,2})?$" },
});

const countLimits = { minimum: 1, maximum: 5 };

/** The long form of `mesos`, and a value on an axis that brings its own source. */
export const mesosBuildSchema = z.strictObject({
  version: version.optional(),
  image: mesosImageSchema.optional(),
  commit: field(withRule(z.string(), commitRule), {
    wanted: "a commit of Mesos in quotes, 7 to 40 digits of its hash",
    example: '"c1b42f79d157"',
  }).optional(),
  base: version.optional(),
});

const checkedBuildSchema = mesosBuildSchema.superRefine((mesos, context) => {
  if (context.issues.length > 0) return;
  for (const { finding, path } of commitFaults(mesos)) context.addIssue(customIssue(finding, path));
});

/** The target of an upgrade that brings its own source. */
export const upgradeBuildSchema = checkedBuildSchema.superRefine(({ version, commit, image }, context) => {
  if (context.issues.length > 0) return;
  if (version === undefined && commit === undefined) {
    const cure = 'add version: "1.12.0-rc1", or commit: and base:';
    context.addIssue(customIssue({ message: "the target of the upgrade has no version", cure }));
  } else if (image === undefined) {
    const cure = "add one, such as image: { deb: mesos.deb }, or write only the version";
    context.addIssue(customIssue({ message: "the target of the upgrade has no image", cure }));
  }
});

export type UpgradeBuildInput = z.output<typeof upgradeBuildSchema>;

export const nameSchema = field(withRule(z.string(), nameRule), {
  wanted: "a name of a-z, 0-9 and hyphens",
  example: "my-cluster",
  editor: { pattern: "^[a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])?$" },
});

/** Accepts the same formats as the agent's `--resources` flag: text, a file path, or a JSON list. */
const resources = field(
  z.union([withRule(z.string(), resourcesRule), withRule(z.array(z.json()), resourceListRule)]),
  { wanted: "the resources of each agent, in quotes", example: '"cpus:1;mem:512"' },
);

/** Accepts a mapping, or text in the format of the agent's `--attributes` flag. */
const attributes = field(
  z.union([
    withRule(z.string(), attributesRule),
    recordWithKeyRule(
      field(withRule(z.string(), attributeValueRule), {
        wanted: "text, in quotes where YAML would read something else",
        example: "a",
      }),
      attributeNameRule,
    ),
  ]),
  { wanted: "a mapping from names to text", example: "{ rack: a }" },
);

/** The keys of `cluster:` and `mesos-matrix:cluster`, before defaults are applied. */
export const clusterSchema = field(
  z.strictObject({
    name: nameSchema.optional(),
    target: targetSchema.optional(),
    registry: registrySchema.optional(),
    mesos: field(z.union([version, checkedBuildSchema]), {
      wanted: "a Mesos version in quotes, or its version and image",
      example: '{ version: "1.11.0", image: mesosphere }',
    }).optional(),
    zookeeper: field(
      z.union([
        zookeeperVersion,
        z.strictObject({
          count: countSchema(zookeeperCountRule, "1", countLimits).optional(),
          version: zookeeperVersion.optional(),
          image: zookeeperImageSchema.optional(),
          path: field(withRule(z.string(), zookeeperPathRule), {
            wanted: "the path in the masters' zk:// URL",
            example: "/mesos",
            editor: { pattern: "^(?:/[\\w.-]+)+$" },
          }).optional(),
        }),
      ]),
      {
        wanted: "the count and version of the ZooKeeper servers, or a version in quotes",
        example: "{ count: 1 }",
        remedyFor: serversRemedy,
      },
    ).optional(),
    masters: field(
      z.strictObject({
        count: countSchema(mastersCountRule, "3", countLimits).optional(),
        version: version.optional(),
        image: mesosImageSchema.optional(),
        flags: flagsSchema.optional(),
        env: envSchema(mesosEnvNameRule).optional(),
        mounts: mountsSchema.optional(),
      }),
      { wanted: "a mapping with the masters' count", example: "{ count: 1 }", remedyFor: countRemedy },
    ).optional(),
    agents: field(
      withRule(
        z.array(
          field(
            z.strictObject({
              count: countSchema(agentsCountRule, "2", { minimum: 1, maximum: MAX_AGENTS }).optional(),
              version: version.optional(),
              image: mesosImageSchema.optional(),
              resources: resources.optional(),
              attributes: attributes.optional(),
              java: javaSchema.optional(),
              install: field(withRule(z.string(), installRule), {
                wanted: "shell commands, run as root once for each image",
                example: '"apt-get update && apt-get install -y python3-venv"',
                remedyFor: (value) =>
                  Array.isArray(value) ? "a multi-line string: install: | and the lines below" : undefined,
              }).optional(),
              containerizers: field(withRule(z.string(), containerizersRule), {
                wanted: "the containerizers for tasks: mesos, or docker,mesos",
                example: '"docker,mesos"',
              }).optional(),
              flags: flagsSchema.optional(),
              env: envSchema(mesosEnvNameRule).optional(),
              mounts: mountsSchema.optional(),
            }),
            { wanted: "a mapping with the group's count", example: "{ count: 1 }", remedyFor: countRemedy },
          ),
        ),
        agentGroupsRule,
      ),
      {
        wanted: "a list of groups of agents",
        example: "[{ count: 2 }]",
        remedyFor: groupsRemedy,
        editor: { minItems: 1, maxItems: MAX_GROUPS },
      },
    ).optional(),
    tls: field(z.boolean(), {
      wanted: "true for TLS on masters and agents, with a certificate authority of the cluster's own",
      example: "true",
    }).optional(),
    authentication: field(z.boolean(), {
      wanted: "true if frameworks, agents and HTTP clients must authenticate, with generated credentials",
      example: "true",
    }).optional(),
    leaderAddress: field(z.boolean(), {
      wanted: "true for an address that always reaches the leading master, known as leader.mesos",
      example: "true",
    }).optional(),
    libmesos: libmesosSchema.optional(),
    marathon: marathonSchema.optional(),
    mesosDns: mesosDnsSchema.optional(),
    loadBalancer: loadBalancerSchema.optional(),
    containers: containersSchema.optional(),
    apps: appsSchema.optional(),
    appsTimeout: durationSchema("5m").optional(),
    flags: flagsSchema.optional(),
    timings: field(withRule(z.string(), timingsRule), {
      wanted: "default or fast",
      example: "fast",
      editor: { enum: ["default", "fast"] },
    }).optional(),
    allow: field(
      z.array(
        field(withRule(z.string(), ruleIdRule), {
          wanted: "the id of a rule",
          example: "agent-newer-than-master",
          editor: { enum: allRules().map(({ id }) => id) },
        }),
      ),
      {
        wanted: "a list of rules to switch off",
        example: "[agent-newer-than-master]",
        remedyFor: allowRemedy,
      },
    ).optional(),
    confirm: field(
      z.array(
        field(withRule(z.string(), dangerIdRule), { wanted: "the id of a danger", example: "tasks-lost" }),
      ),
      {
        wanted: "a list of dangers that you accept in a change",
        example: "[tasks-lost]",
        remedyFor: confirmRemedy,
      },
    ).optional(),
    readyTimeout: durationSchema("2m").optional(),
    readyTask: field(z.boolean(), {
      wanted: "true if a task must have run on every agent before the cluster is ready",
      example: "true",
    }).optional(),
    ttl: ttlSchema.optional(),
  }),
  { wanted: "a mapping that describes a cluster", example: '{ mesos: "1.11.0" }' },
);

export type ClusterInput = z.output<typeof clusterSchema>;

function countRemedy(value: unknown): string | undefined {
  return typeof value === "number" ? `{ count: ${value} }` : undefined;
}

/**
 * Suggests a fix if `zookeeper:` is set to a small integer, which was probably meant as the server count. Returns
 * undefined for a number such as 3.8, because that is an unquoted version and the generic advice applies.
 */
function serversRemedy(value: unknown): string | undefined {
  const isCount = Number.isInteger(value) && zookeeperCountRule(Number(value)) === undefined;
  return isCount ? countRemedy(value) : undefined;
}

function confirmRemedy(value: unknown): string | undefined {
  return typeof value === "string" && findDanger(value) !== undefined ? `[${value}]` : undefined;
}

function allowRemedy(value: unknown): string | undefined {
  return typeof value === "string" && findRule(value) !== undefined ? `[${value}]` : undefined;
}

function groupsRemedy(value: unknown): string | undefined {
  if (typeof value === "number") return `[{ count: ${value} }]`;
  if (!isMapping(value)) return undefined;
  // The other keys are not quoted, because they may contain a password.
  const { count, ...others } = value;
  if (typeof count !== "number") return "[{ ... }]";
  return `[{ count: ${count}${Object.keys(others).length > 0 ? ", ..." : ""} }]`;
}
