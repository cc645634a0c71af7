import { z } from "zod";
import { clusterSchema, upgradeBuildSchema, mesosBuildSchema, nameSchema } from "../cluster/cluster-schema";
import { drillSchema } from "../../drills/drill-schema";
import { durationSchema, envSchema } from "../../validation/field-schemas";
import { mountsSchema } from "../fields/mounts";
import { versionedReferenceRule } from "../../validation/docker-names";
import { testEnvNameRule } from "../../validation/env-names";
import { testValueRule } from "../fields/test-variables";
import { type Finding, type Rule, show } from "../../validation/fault";
import { customIssue, field, type Hint, optional, required, withRule } from "../../validation/hints";
import { apiVersionRule, processTextRule } from "../../validation/field-rules";
import { buildSchema } from "../containers/container-schema";
import { isMapping } from "../../base/json";
import { fixedPart } from "../../base/paths";
import { upgradeRule } from "../matrix/upgrade";
import { targetSchema } from "../targets/target-schema";

const anyMapping = z.record(z.string(), z.unknown());

const header = (kind: "Cluster" | "Matrix") => ({
  apiVersion: required(withRule(z.string(), apiVersionRule), {
    about: "The file's format.",
    wanted: "the version of this file format",
    example: "mesos-matrix/v1",
    editor: { const: "mesos-matrix/v1" },
  }),
  kind: required(withRule(z.string(), kindRule(kind)), {
    about: "`Cluster` or `Matrix`.",
    wanted: "what the file describes",
    example: kind,
    editor: { const: kind },
  }),
  name: optional(nameSchema, {
    about: "Up to 40 of a-z, 0-9 and hyphens; it can also go under `cluster`.",
    otherwise: "the file's name",
  }),
});

const cells = field(
  z.array(
    field(anyMapping, {
      wanted: "a mapping from axes to values",
      example: '{ mesos: "1.11.0" }',
    }),
  ),
  {
    wanted: "a list of mappings from axes to values",
    example: '[{ mesos: "1.11.0" }]',
  },
);

const word = field(withRule(z.string(), processTextRule), {
  wanted: "text, in quotes where YAML would read something else",
  example: "node",
});

const testBuild = withRule(
  z.strictObject({
    build: required(buildSchema, { about: "A folder with a Dockerfile, or the settings of a build." }),
  }),
  (image) =>
    JSON.stringify(image).includes("{version}")
      ? {
          message: "all cells share the test's build, so it has no {version}",
          remedy:
            'build an image for each version in test.build, and name them like image: "my/tests:{version}"',
        }
      : undefined,
);

const testSchema = field(
  z
    .strictObject({
      command: optional(withRule(z.array(word), commandRule), {
        about: "The program and its arguments, as a list. No shell reads them.",
        needed: true,
        see: "matrix.md#the-test",
        samples: [["npm", "test"]],
        wanted: "a list of strings, the program and its arguments, since no shell reads it",
        example: "[node, my-test.js]",
      }),
      service: optional(z.string().min(1), {
        about:
          "The container to run as the test. It is one of the cluster's `containers`, and runs `command` in place of its own.",
        otherwise: "none",
        see: "matrix.md#a-service-as-the-test",
        wanted: "the name of one of the containers, whose exit code is the result",
        example: "sut",
      }),
      build: optional(withRule(z.array(word), commandRule), {
        about: "A command that runs once, before any cluster is created.",
        otherwise: "none",
        wanted: "a list of strings: a command that runs once, before any cluster is created",
        example: "[mvn, test-compile]",
      }),
      image: optional(z.union([withRule(z.string(), versionedReferenceRule), testBuild]), {
        about:
          "The test's Docker image, or `{ build: FOLDER }`. In an image's name, `{version}` stands for the masters' version.",
        otherwise: "this machine",
        wanted: "the name of a Docker image to run the command in, or { build: FOLDER }",
        example: "node:26",
      }),
      timeout: optional(durationSchema("10m"), {
        about: "How long the command may run; above `10m`, it also limits `build`.",
        default: "10m",
      }),
      junit: optional(z.string(), {
        about: "A glob of JUnit files, relative to `MESOS_MATRIX_OUT`.",
        otherwise: "none",
        wanted: "a pattern of files below the folder MESOS_MATRIX_OUT, or an absolute one in the service",
        example: '"junit/**/*.xml"',
      }),
      parallel: optional(z.boolean(), {
        about: "Whether tests may run concurrently. They share this folder.",
        default: true,
        see: "matrix.md#taking-turns",
        wanted: "false if two tests cannot run in this folder at once, so that the cells take turns",
        example: "false",
      }),
      framework: optional(z.boolean(), {
        about:
          "Whether drills need a framework, and a pass needs evidence. Set it to false if the test registers no framework.",
        default: true,
        see: "matrix.md#untested-cells",
        wanted: "false if the test registers no framework, so that no verdict or drill expects one",
        example: "false",
      }),
      untested: optional(z.enum(["fail", "warn"]), {
        about:
          "What happens to a cell that lacks evidence. With `warn`, it passes, and is marked as untested or unverified.",
        default: "fail",
        see: "matrix.md#untested-cells",
        wanted: "fail or warn, for a cell whose test exits with 0 but lacks the evidence for a pass",
        example: "warn",
      }),
      record: optional(z.boolean(), {
        about: "Whether to record the exchange with Mesos.",
        default: true,
        see: "reports.md#the-exchange",
        wanted: "false if the exchange between the test and the masters should not be recorded",
        example: "false",
      }),
      show: optional(
        z.array(
          field(z.string().min(1), { wanted: "the name of a variable or a label", example: "LOG_LEVEL" }),
        ),
        {
          about: "Variables and labels not to hide. Their values may then appear in records and reports.",
          otherwise: "none",
          see: "reports.md#what-is-hidden",
          wanted: "a list of the variables and labels whose values may appear in records and reports",
          example: "[LOG_LEVEL]",
        },
      ),
      upgrade: optional(
        z.strictObject({
          to: required(z.union([withRule(z.string(), upgradeRule), upgradeBuildSchema]), {
            about: "The version or build to upgrade to.",
            wanted: "a release of Mesos, or a version with its image",
            example: '"1.11.0"',
          }),
          after: optional(durationSchema("10s"), {
            about: "The delay after the test's start.",
            default: "5s",
          }),
        }),
        {
          about: "An upgrade during the test.",
          otherwise: "none",
          see: "matrix.md#testing-an-upgrade",
          wanted: "a mapping with the release that the cluster changes to while the test runs",
          example: '{ to: "1.11.0" }',
        },
      ),
      drill: optional(drillSchema, {
        about: "A fault during the test.",
        otherwise: "none",
        see: "drills.md",
      }),
      env: optional(envSchema(testEnvNameRule, '{ MY_MASTER: "${MESOS_MATRIX_MASTER}" }'), {
        about: "Further environment variables. A value can contain `${MESOS_MATRIX_MASTER}` and the like.",
        otherwise: "none",
      }),
      mounts: optional(mountsSchema, {
        about: "Files and folders to mount into `image`.",
        otherwise: "none",
        see: "configuration.md#mounts",
      }),
    })
    .superRefine(({ env = {} }, context) => {
      for (const [name, value] of Object.entries(env)) {
        const finding = typeof value === "string" ? testValueRule(value) : undefined;
        if (finding !== undefined) context.addIssue(customIssue(finding, ["env", name], "value"));
      }
    })
    .superRefine(
      (test, context) => {
        for (const [key, finding] of testFindings(test))
          context.addIssue(customIssue(finding, [key], "value"));
      },
      // Report these together with the mistakes in other keys.
      { when: ({ value }) => isMapping(value) },
    )
    .superRefine(({ image, mounts, service }, context) => {
      if (mounts === undefined || (image ?? service) !== undefined) return;
      const message = "the test runs on this machine itself, where every folder is already available";
      context.addIssue(customIssue({ message, remedy: "remove mounts, or write image: too" }, ["mounts"]));
    }),
  {
    wanted: "a mapping with the command",
    example: "{ command: [node, my-test.js] }",
  },
);

const axesHint: Hint = {
  wanted: "a mapping from what differs between the cells to its values",
  example: '{ mesos: ["1.8.0-rc3", "1.11.0"] }',
};

const included = z.enum(["include", "exclude"]);
const rangeSchema = z.strictObject({
  range: required(z.string(), { about: 'Such as `">=1.4 <1.8 latest-patch"`.' }),
  rc: optional(included, { about: "Whether it covers release candidates.", default: "exclude" }),
  clusterd: optional(included, { about: "Whether it covers Clusterd's releases.", default: "exclude" }),
});

const axisSchema = z.union([
  z.array(z.union([z.string(), z.number(), rangeSchema, mesosBuildSchema])),
  z.string().describe("a range of versions of Mesos"),
  rangeSchema,
]);

const clusterHint: Hint = { wanted: "a mapping that describes a cluster", example: '{ mesos: "1.11.0" }' };

const clusterFileHint: Hint = {
  wanted: "a mapping with the keys apiVersion, kind and cluster",
  example: '{ apiVersion: mesos-matrix/v1, kind: Cluster, cluster: { mesos: "1.11.0" } }',
};

const matrixFileHint: Hint = {
  wanted: "a mapping with the keys apiVersion, kind, cluster, axes and test",
  example:
    '{ apiVersion: mesos-matrix/v1, kind: Matrix, cluster: {}, axes: { mesos: ["1.11.0"] }, test: { command: [npm, test] } }',
};

const matrixParts = {
  include: optional(cells, {
    about: "Further cells. Each has a value for every axis.",
    otherwise: "none",
    type: "readonly CellPattern[]",
  }),
  exclude: optional(cells, {
    about: "Cells to drop. A pattern drops every cell that it matches.",
    otherwise: "none",
    type: "readonly CellPattern[]",
  }),
  runOn: optional(targetSchema, {
    about: "Matrix only: the machines that run the cells. Each cell gets a whole cluster on one of them.",
    default: "local",
    see: "machines.md",
    type: 'ClusterSettings["target"]',
  }),
  test: required(testSchema, {
    about: "Matrix only: each cell's test.",
    see: "configuration.md#the-test",
    type: "TestSettings | ServiceTestSettings",
  }),
};

/** The schema for a `kind: Cluster` file. */
export const clusterFileSchema = field(
  z.strictObject({
    ...header("Cluster"),
    cluster: required(clusterSchema, {
      about: "The cluster's settings.",
      see: "configuration.md#the-cluster",
    }),
  }),
  clusterFileHint,
);

/** The schema for a `kind: Matrix` file. */
export const matrixFileSchema = field(
  z.strictObject({
    ...header("Matrix"),
    cluster: required(clusterSchema, {
      about: "The settings of every cluster, or in a matrix file the path of a stack's config.",
      see: "configuration.md#the-cluster",
      type: "Partial<ClusterSettings>",
    }),
    axes: required(field(z.record(z.string(), axisSchema), axesHint), {
      about: "Matrix only: what varies. Each combination of values is a cell, with its own cluster.",
      see: "matrix.md#axes",
      type: "Axes",
    }),
    ...matrixParts,
  }),
  matrixFileHint,
);

/** The schema for the top level of a Cluster file. The `cluster` section is validated separately. */
export const clusterFrame = field(
  z.strictObject({ ...header("Cluster"), cluster: field(anyMapping, clusterHint) }),
  clusterFileHint,
);

/** The schema for the top level of a Matrix file. The `cluster` and `axes` sections are validated per cell. */
export const matrixFrame = field(
  z.strictObject({
    ...header("Matrix"),
    cluster: field(anyMapping, clusterHint),
    axes: field(anyMapping, axesHint),
    ...matrixParts,
  }),
  matrixFileHint,
);

export type TestInput = z.output<typeof testSchema>;

/** Checks the keys whose rules depend on whether a service is the test. */
function testFindings(test: Readonly<Record<string, unknown>>): [key: string, Finding][] {
  const { service, command, junit } = test;
  const isAbsolute = service !== undefined && typeof junit === "string" && junit.startsWith("/");
  const ofService = (key: string, own: string): Finding | undefined =>
    service === undefined || test[key] === undefined
      ? undefined
      : {
          message: `the service has its own ${own}`,
          remedy: `write ${own} for it under cluster.containers instead`,
        };
  const lacking = (value: unknown): Finding | undefined => {
    const [variable] = /\$\{MESOS_MATRIX_(?:PROXY|CLUSTER_FILE)\}/.exec(JSON.stringify(value ?? "")) ?? [];
    return service === undefined || variable === undefined
      ? undefined
      : { message: `a service does not get ${variable}`, remedy: "use the variables with the addresses" };
  };
  const noCommand: Finding = {
    kind: "missing",
    message: "the test has no command",
    remedy: "add command: [node, my-test.js], or service: with one of your containers",
  };
  const findings = {
    command: service === undefined && command === undefined ? noCommand : lacking(command),
    env: lacking(test.env),
    image: ofService("image", "image"),
    mounts: ofService("mounts", "volumes"),
    junit: typeof junit === "string" ? (isAbsolute ? serviceGlobRule : junitGlobRule)(junit) : undefined,
  };
  return Object.entries(findings).flatMap(([key, finding]) =>
    finding === undefined ? [] : [[key, finding]],
  );
}

function serviceGlobRule(glob: string): Finding | undefined {
  if (fixedPart(glob) !== "" && !/[\\\0]/.test(glob)) return undefined;
  return {
    message: `${show(glob)} names no folder or file of the service`,
    remedy: 'begin with the folder of the results, as in "/reports/*.xml"',
  };
}

function kindRule(kind: string): Rule<string> {
  return (given) =>
    given === kind
      ? undefined
      : { message: `${show(given)} is not a known kind of file`, remedy: `write kind: ${kind}` };
}

/**
 * Checks that a JUnit glob stays inside the cell's output folder, so that concurrent cells do not mix their results.
 */
function junitGlobRule(glob: string): Finding | undefined {
  if (glob !== "" && !/^(?:\/|[A-Za-z]:)|\\|\0/.test(glob) && !glob.split("/").includes(".."))
    return undefined;
  return {
    message: `${show(glob)} is not a pattern of files below the folder MESOS_MATRIX_OUT, which is separate for each cell`,
    remedy: 'let the test write its JUnit files there, and write junit: "**/*.xml"',
  };
}

function commandRule(command: readonly string[]): Finding | undefined {
  if (command.length > 0 && command[0] !== "") return undefined;
  return {
    message:
      command.length === 0 ? "the command is empty" : "the command's first word, the program, is empty",
    remedy: "write the program and its arguments, such as command: [node, my-test.js]",
  };
}

/** Tells a path from other text, such as a version, which is a mistake that the schema explains. */
export const clusterPath = /[/]|[.](?:ya?ml|json)$/;
