import { z } from "zod";
import { allVersions, versionPattern } from "../../mesos/versions";
import { mesosEnvNameRule } from "../../validation/env-names";
import {
  countSchema,
  durationSchema,
  envSchema,
  flagsSchema,
  ttlSchema,
} from "../../validation/field-schemas";
import { customIssue, field, optional, withRule, recordWithKeyRule } from "../../validation/hints";
import { mesosImageSchema } from "../images/image-schema";
import { commitFaults, commitRule } from "../fields/mesos-commit";
import { javaSchema } from "../fields/java";
import { libmesosSchema } from "../fields/libmesos";
import { mountsSchema } from "../fields/mounts";
import { nameRule } from "../../validation/name";
import { attributeNameRule, attributesRule, attributeValueRule } from "../fields/attributes";
import { resourceListRule } from "../../model/spec/resource-list";
import { resourcesRule } from "../fields/resources";
import { zookeeperPathRule } from "../../model/spec/zookeeper-path";
import { allRules, ruleIdRule } from "../compatibility/rules";
import { registrySchema } from "../images/registry";
import { targetSchema } from "../targets/target-schema";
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
} from "../../validation/field-rules";
import {
  appsSchema,
  loadBalancerSchema,
  marathonSchema,
  mesosDnsSchema,
  zookeeperImageSchema,
} from "../services/service-schemas";
import { containersSchema } from "../containers/container-schema";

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
  version: optional(version, {
    about: "A release or candidate, such as `1.11.0` or `1.8.0-rc3`. Give this, or `commit` and `base`.",
  }),
  image: optional(mesosImageSchema, {
    about:
      "Where Mesos comes from. Give an image such as `my/mesos:{version}`, a source such as `apache`, or your own build.",
    otherwise: 'a published image, else "apache"',
    see: "images.md",
  }),
  commit: optional(withRule(z.string(), commitRule), {
    about: "The commit of your own `image`. Give its hash instead of `version`.",
    see: "candidates.md#test-a-fix-or-an-upgrade",
    wanted: "a commit of Mesos in quotes, 7 to 40 digits of its hash",
    example: '"c1b42f79d157"',
  }),
  base: optional(version, { about: "The version whose rules apply. Required with `commit`." }),
});

const checkedBuildSchema = mesosBuildSchema.superRefine((mesos, context) => {
  if (context.issues.length > 0) return;
  for (const { finding, path } of commitFaults(mesos)) context.addIssue(customIssue(finding, path));
});

/** The target of an upgrade that brings its own source. */
export const upgradeBuildSchema = checkedBuildSchema.superRefine(({ version, commit, image }, context) => {
  if (context.issues.length > 0) return;
  if (version === undefined && commit === undefined) {
    const remedy = 'add version: "1.12.0-rc1", or commit: and base:';
    context.addIssue(customIssue({ message: "the target of the upgrade has no version", remedy }));
  } else if (image === undefined) {
    const remedy = "add one, such as image: { deb: mesos.deb }, or write only the version";
    context.addIssue(customIssue({ message: "the target of the upgrade has no image", remedy }));
  }
});

export const nameSchema = field(withRule(z.string(), nameRule), {
  wanted: "a name of a-z, 0-9 and hyphens",
  example: "my-cluster",
  editor: { pattern: "^[a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])?$" },
});

/** Accepts the same formats as the agent's `--resources` flag: text, a file path, or a JSON list. */
const resources = field(
  z.union([withRule(z.string(), resourcesRule), withRule(z.array(z.json()), resourceListRule)]),
  {
    wanted: "the resources of each agent, in quotes",
    example: '"cpus:1;mem:512"',
  },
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

/** The keys that masters and agents have in common. */
export const nodeKeys = {
  version: optional(version, { about: "These nodes' Mesos version.", otherwise: "`mesos.version`" }),
  image: optional(mesosImageSchema, {
    about: "These nodes' Mesos image.",
    otherwise: "`mesos.image`",
  }),
  flags: optional(flagsSchema, {
    about: "Mesos flags, which override the cluster's.",
    otherwise: "none",
    see: "configuration.md#flags",
  }),
  env: optional(envSchema(mesosEnvNameRule), { about: "Mesos' environment variables.", otherwise: "none" }),
  mounts: optional(mountsSchema, {
    about: "Files and folders to mount.",
    otherwise: "none",
    see: "configuration.md#mounts",
  }),
};

/** The keys of `cluster:` and `mesos-matrix:cluster`, before defaults are applied. */
export const clusterSchema = field(
  z.strictObject({
    name: optional(nameSchema, {
      about:
        "The prefix of container, volume and network names: up to 40 of a-z, 0-9 and hyphens. `upCluster` requires it, and a temporary cluster derives a unique name from it.",
      otherwise: 'the file\'s name, else "cluster"',
    }),
    target: optional(targetSchema, {
      about:
        "Where the containers run: `local`, `ssh` or `gcp`. These are this machine, existing hosts, and new Google Cloud machines.",
      default: "local",
      type: '"local" | LocalTarget | SshTarget | GcpTarget',
    }),
    registry: optional(registrySchema, {
      about: "A mirror of Docker Hub, as `host:port/path` or with a login.",
      otherwise: "Docker Hub",
      see: "images.md#your-own-registry",
    }),
    mesos: optional(z.union([version, checkedBuildSchema]), {
      about: "Mesos' version, optionally with its image. `mesos-matrix versions` lists them.",
      needed: true,
      samples: ["1.11.0", { version: "1.8.1", image: "apache" }],
      wanted: "a Mesos version in quotes, or its version and image",
      example: '"1.11.0"',
    }),
    zookeeper: optional(
      z.union([
        zookeeperVersion,
        z.strictObject({
          count: optional(countSchema(zookeeperCountRule, "1", countLimits), {
            about: "1, 3 or 5 servers.",
            default: 1,
          }),
          version: optional(zookeeperVersion, { about: "The ZooKeeper version.", default: "3.8" }),
          image: optional(zookeeperImageSchema, {
            about:
              "ZooKeeper's image. `apache` builds the last release of the version's line from Apache's jars.",
            otherwise: "the official image, else one built here",
            see: "images.md#zookeeper-without-a-registry",
          }),
          path: optional(withRule(z.string(), zookeeperPathRule), {
            about:
              "The masters' znode; it cannot change later. It is the path in their `zk://` URL, such as `/staging/mesos`.",
            default: "/mesos",
            wanted: "the path in the masters' zk:// URL",
            example: "/mesos",
            editor: { pattern: "^(?:/[\\w.-]+)+$" },
          }),
        }),
      ]),
      {
        about: "ZooKeeper's version or settings.",
        otherwise: "one server of 3.8",
        wanted: "the count and version of the ZooKeeper servers, or a version in quotes",
        example: "{ count: 1 }",
      },
    ),
    masters: optional(
      z.strictObject({
        count: optional(countSchema(mastersCountRule, "3", countLimits), {
          about: "1, 3 or 5 masters.",
          default: 1,
        }),
        ...nodeKeys,
      }),
      {
        about: "The cluster's masters.",
        otherwise: "one master",
        see: "configuration.md#masters-and-agents",
        samples: [{ count: 3 }],
        wanted: "a mapping with the masters' count",
        example: "{ count: 3 }",
      },
    ),
    agents: optional(
      withRule(
        z.array(
          field(
            z.strictObject({
              count: optional(countSchema(agentsCountRule, "2", { minimum: 1, maximum: MAX_AGENTS }), {
                about: "Up to 250 agents.",
                default: 1,
              }),
              version: nodeKeys.version,
              image: nodeKeys.image,
              resources: optional(resources, {
                about:
                  "What each agent offers: text, a list or `file://`. The formats are those of `--resources`, such as `cpus:1;mem:512`.",
                otherwise: "the whole machine",
                type: "string | readonly Readonly<Record<string, unknown>>[]",
              }),
              attributes: optional(attributes, {
                about: 'A mapping such as `{ rack: "a" }`, or text as `--attributes` takes it.',
                otherwise: "none",
              }),
              java: optional(javaSchema, {
                about:
                  "The Java to install: a version such as 8, or true for the image's default. Executors and tasks on the JVM need one.",
                default: false,
                see: "jvm.md#executors",
              }),
              install: optional(withRule(z.string(), installRule), {
                about:
                  "Shell commands that install your software. They run as root, once for each of the agents' images.",
                otherwise: "none",
                see: "agents.md#your-own-software-on-agents",
                wanted: "shell commands, run as root once for each image",
                example: '"apt-get update && apt-get install -y python3-venv"',
              }),
              containerizers: optional(withRule(z.string(), containerizersRule), {
                about: "`docker,mesos` enables Docker tasks.",
                default: "mesos",
                see: "agents.md#docker-tasks",
                type: '"mesos" | "docker" | "docker,mesos" | "mesos,docker"',
                wanted: "the containerizers for tasks: mesos, or docker,mesos",
                example: '"docker,mesos"',
              }),
              flags: nodeKeys.flags,
              env: nodeKeys.env,
              mounts: nodeKeys.mounts,
            }),
            {
              wanted: "a mapping with the group's count",
              example: "{ count: 1 }",
            },
          ),
        ),
        agentGroupsRule,
      ),
      {
        about: "Up to 15 groups of identical agents.",
        otherwise: "one agent",
        see: "configuration.md#masters-and-agents",
        samples: [[{ count: 2, resources: "cpus:1;mem:512" }]],
        wanted: "a list of groups of agents",
        example: "[{ count: 2 }]",

        editor: { minItems: 1, maxItems: MAX_GROUPS },
      },
    ),
    tls: optional(z.boolean(), {
      about:
        "Whether to use TLS. Masters and agents then speak it, with a certificate authority of the cluster's own.",
      default: false,
      see: "security.md#tls",
      wanted: "true for TLS on masters and agents, with a certificate authority of the cluster's own",
      example: "true",
    }),
    authentication: optional(z.boolean(), {
      about: "Whether to require generated credentials. This applies to frameworks, agents and HTTP clients.",
      default: false,
      see: "security.md#authentication",
      wanted: "true if frameworks, agents and HTTP clients must authenticate, with generated credentials",
      example: "true",
    }),
    leaderAddress: optional(z.boolean(), {
      about: "Whether one address follows the leader. Containers know it as `leader.mesos`.",
      otherwise: "true if the settings use it",
      see: "matrix.md#one-address-for-the-leader",
      wanted: "true for an address that always reaches the leading master, known as leader.mesos",
      example: "true",
    }),
    libmesos: optional(libmesosSchema, {
      about: "The JVM's native library: a release, or `true`. That stands for the masters' version.",
      default: false,
      see: "jvm.md",
    }),
    marathon: optional(marathonSchema, {
      about: "Marathon's version or settings.",
      otherwise: "no Marathon",
    }),
    mesosDns: optional(mesosDnsSchema, {
      about: "Mesos-DNS' version or settings.",
      otherwise: "no Mesos-DNS",
    }),
    loadBalancer: optional(loadBalancerSchema, {
      about: "A load balancer's version or settings. It serves Marathon's apps, and is HAProxy by default.",
      otherwise: "no load balancer",
    }),
    containers: optional(containersSchema, {
      about: "Your own containers, or a Compose file. They can run a database or a scheduler, for example.",
      otherwise: "none",
      see: "containers.md",
      type: "string | ComposeFile | Readonly<Record<string, Container>>",
      samples: [{ db: { image: "postgres:16", ports: ["5432"] } }],
    }),
    apps: optional(appsSchema, {
      about: "Marathon's apps and groups, inline or in JSON files.",
      otherwise: "none",
      type: "readonly (App | LocalFile)[]",
    }),
    appsTimeout: optional(durationSchema("5m"), {
      about: "How long to wait for healthy apps.",
      default: "5m",
    }),
    flags: optional(flagsSchema, {
      about: "Mesos flags for masters and agents. Each is passed to every node whose version has it.",
      otherwise: "none",
      see: "configuration.md#flags",
      samples: [{ zk_session_timeout: "2secs" }],
    }),
    timings: optional(withRule(z.string(), timingsRule), {
      about:
        "Mesos' timeouts. `fast` shortens those of sessions and pings, so that a failover takes only seconds.",
      default: "default",
      see: "configuration.md#timings",
      wanted: "default or fast",
      example: "fast",
      editor: { enum: ["default", "fast"] },
    }),
    allow: optional(
      z.array(
        field(withRule(z.string(), ruleIdRule), {
          wanted: "the id of a rule",
          example: "agent-newer-than-master",
          editor: { enum: allRules().map(({ id }) => id) },
        }),
      ),
      {
        about: "Compatibility rules to switch off. `mesos-matrix explain` describes each.",
        otherwise: "none",
        see: "configuration.md#compatibility-rules",
        wanted: "a list of rules to switch off",
        example: "[agent-newer-than-master]",
      },
    ),
    confirm: optional(
      z.array(
        field(withRule(z.string(), dangerIdRule), { wanted: "the id of a danger", example: "tasks-lost" }),
      ),
      {
        about: "Dangerous changes that you accept.",
        otherwise: "none",
        see: "previews.md#dangerous-changes",
        type: "readonly DangerId[]",
        wanted: "a list of dangers that you accept in a change",
        example: "[tasks-lost]",
      },
    ),
    readyTimeout: optional(durationSchema("2m"), {
      about: "How long to wait for readiness.",
      otherwise: '"2m", or "5m" with Marathon',
    }),
    readyTask: optional(z.boolean(), {
      about: "Whether readiness requires running a task on every agent.",
      default: false,
      see: "clusters.md#prove-that-tasks-run",
      wanted: "true if a task must have run on every agent before the cluster is ready",
      example: "true",
    }),
    ttl: optional(ttlSchema, {
      about:
        "The cluster's lifetime, from `1m` to `720h`. That long after the update that sets it, `mesos-matrix gc` may remove the cluster.",
      otherwise: "unlimited",
      see: "clusters.md#how-long-a-cluster-lives",
    }),
  }),
  { wanted: "a mapping that describes a cluster", example: '{ mesos: "1.11.0" }' },
);

export type ClusterInput = z.output<typeof clusterSchema>;
