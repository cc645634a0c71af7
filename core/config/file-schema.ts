import { z } from "zod";
import { clusterSchema, upgradeBuildSchema, mesosBuildSchema, nameSchema } from "./cluster-schema";
import { drillSchema } from "./drills/drill-schema";
import { durationSchema, envSchema } from "./fields/field-schemas";
import { mountsSchema } from "./fields/mounts";
import { referenceRule } from "./images/docker-names";
import { testEnvNameRule } from "./fields/env-names";
import { testValueRule } from "./fields/test-variables";
import type { Finding, Rule } from "./problems/fault";
import { customIssue, field, withRule } from "./problems/hints";
import type { Hint } from "./problems/hints";
import { upgradeRule } from "./test-upgrade";
import { apiVersionRule, processTextRule } from "./fields/field-rules";
import { show, yamlText } from "./problems/wording";
import { buildSchema } from "./containers/container-schema";
import { isMapping } from "./problems/document-part";
import { fixedPart } from "./test-service";

const anyMapping = z.record(z.string(), z.unknown());

const header = (kind: "Cluster" | "Matrix") => ({
  apiVersion: field(withRule(z.string(), apiVersionRule), {
    wanted: "the version of this file format",
    example: "mesos-matrix/v1",
    editor: { const: "mesos-matrix/v1" },
  }),
  kind: field(withRule(z.string(), kindRule(kind)), {
    wanted: "what the file describes",
    example: kind,
    editor: { const: kind },
  }),
  name: nameSchema.optional(),
});

const cells = field(
  z.array(field(anyMapping, { wanted: "a mapping from axes to values", example: '{ mesos: "1.11.0" }' })),
  { wanted: "a list of mappings from axes to values", example: '[{ mesos: "1.11.0" }]' },
);

const word = field(withRule(z.string(), processTextRule), {
  wanted: "text, in quotes where YAML would read something else",
  example: "node",
});

const testBuild = withRule(z.strictObject({ build: buildSchema }), (image) =>
  JSON.stringify(image).includes("{version}")
    ? { message: "all cells share the test's image, so it has no {version}", cure: "remove {version}" }
    : undefined,
);

const testSchema = field(
  z
    .strictObject({
      command: field(withRule(z.array(word), commandRule), {
        wanted: "a list of strings, the program and its arguments, since no shell reads it",
        example: "[node, my-test.js]",
        remedyFor: argumentListHint,
      }).optional(),
      service: field(z.string().min(1), {
        wanted: "the name of one of the containers, whose exit code is the result",
        example: "sut",
      }).optional(),
      build: field(withRule(z.array(word), commandRule), {
        wanted: "a list of strings: a command that runs once, before any cluster is created",
        example: "[mvn, test-compile]",
        remedyFor: argumentListHint,
      }).optional(),
      image: field(z.union([withRule(z.string(), referenceRule), testBuild]), {
        wanted: "the name of a Docker image to run the command in, or { build: FOLDER }",
        example: "node:24",
      }).optional(),
      timeout: durationSchema("10m").optional(),
      junit: field(z.string(), {
        wanted: "a pattern of files below the folder MESOS_MATRIX_OUT, or an absolute one in the service",
        example: '"junit/**/*.xml"',
      }).optional(),
      parallel: field(z.boolean(), {
        wanted: "false if two tests cannot run in this folder at once, so that the cells take turns",
        example: "false",
      }).optional(),
      framework: field(z.boolean(), {
        wanted: "false if the test registers no framework, so that no hint, --strict or drill expects one",
        example: "false",
      }).optional(),
      untested: field(z.enum(["fail", "warn"]), {
        wanted: "fail or warn, for a cell whose test passes without having tested its cluster",
        example: "fail",
      }).optional(),
      record: field(z.boolean(), {
        wanted: "false if the exchange between the test and the masters should not be recorded",
        example: "false",
      }).optional(),
      show: field(
        z.array(
          field(z.string().min(1), { wanted: "the name of a variable or a label", example: "LOG_LEVEL" }),
        ),
        {
          wanted: "a list of the variables and labels whose values may appear in records and reports",
          example: "[LOG_LEVEL]",
        },
      ).optional(),
      upgrade: field(
        z.strictObject({
          to: field(z.union([withRule(z.string(), upgradeRule), upgradeBuildSchema]), {
            wanted: "a release of Mesos, or a version with its image",
            example: '"1.11.0"',
          }),
          after: durationSchema("10s").optional(),
        }),
        {
          wanted: "a mapping with the release that the cluster changes to while the test runs",
          example: '{ to: "1.11.0" }',
        },
      ).optional(),
      drill: drillSchema.optional(),
      env: envSchema(testEnvNameRule, '{ MY_MASTER: "${MESOS_MATRIX_MASTER}" }').optional(),
      mounts: mountsSchema.optional(),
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
      context.addIssue(customIssue({ message, cure: "remove mounts, or write image: too" }, ["mounts"]));
    }),
  {
    wanted: "a mapping with the command",
    example: "{ command: [node, my-test.js] }",
    remedyFor: commandOnly,
  },
);

const axesHint: Hint = {
  wanted: "a mapping from what differs between the cells to its values",
  example: '{ mesos: ["1.8.0-rc3", "1.11.0"] }',
};

/** Whether a version range on an axis also covers release candidates (`rc`) or Clusterd releases (`clusterd`). */
const included = z.enum(["include", "exclude"]).optional();
const rangeSchema = z.strictObject({ range: z.string(), rc: included, clusterd: included });

const axisSchema = z.union([
  z.array(z.union([z.string(), z.number(), rangeSchema, mesosBuildSchema])),
  z.string().describe("a range of versions of Mesos"),
  rangeSchema,
]);

const clusterHint: Hint = { wanted: "a mapping that describes a cluster", example: '{ mesos: "1.11.0" }' };

const clusterFileHint: Hint = {
  wanted: "a mapping with the keys apiVersion, kind and cluster",
  example: "apiVersion: mesos-matrix/v1, kind: Cluster and cluster: with the cluster's keys below it",
};

const matrixFileHint: Hint = {
  wanted: "a mapping with the keys apiVersion, kind, cluster, axes and test",
  example:
    "apiVersion: mesos-matrix/v1, kind: Matrix, and cluster:, axes: and test: with their keys below them",
};

const matrixParts = { include: cells.optional(), exclude: cells.optional(), test: testSchema };

/** The schema for a `kind: Cluster` file. */
export const clusterFileSchema = field(
  z.strictObject({ ...header("Cluster"), cluster: clusterSchema }),
  clusterFileHint,
);

/** The schema for a `kind: Matrix` file. */
export const matrixFileSchema = field(
  z.strictObject({
    ...header("Matrix"),
    cluster: clusterSchema,
    axes: field(z.record(z.string(), axisSchema), axesHint),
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
          cure: `write ${own} for it under cluster.containers instead`,
        };
  const lacking = (value: unknown): Finding | undefined => {
    const [variable] = /\$\{MESOS_MATRIX_(?:PROXY|CLUSTER_FILE)\}/.exec(JSON.stringify(value ?? "")) ?? [];
    return service === undefined || variable === undefined
      ? undefined
      : { message: `a service does not get ${variable}`, cure: "use the variables with the addresses" };
  };
  const noCommand = {
    message: "the test has no command",
    cure: "add command: [node, my-test.js], or service: with one of your containers",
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
    cure: 'begin with the folder of the results, as in "/reports/*.xml"',
  };
}

function kindRule(kind: string): Rule<string> {
  return (given) =>
    given === kind
      ? undefined
      : { message: `${show(given)} is not a known kind of file`, cure: `write kind: ${kind}` };
}

/**
 * Checks that a JUnit glob stays inside the cell's output folder, so that concurrent cells do not mix their results.
 */
function junitGlobRule(glob: string): Finding | undefined {
  if (glob !== "" && !/^(?:\/|[A-Za-z]:)|\\|\0/.test(glob) && !glob.split("/").includes(".."))
    return undefined;
  return {
    message: `${show(glob)} is not a pattern of files below the folder MESOS_MATRIX_OUT, which is separate for each cell`,
    cure: 'let the test write its JUnit files there, and write junit: "**/*.xml"',
  };
}

function commandRule(command: readonly string[]): Finding | undefined {
  if (command.length > 0 && command[0] !== "") return undefined;
  return {
    message:
      command.length === 0 ? "the command is empty" : "the command's first word, the program, is empty",
    cure: "write the program and its arguments, such as command: [node, my-test.js]",
  };
}

/**
 * Suggests an argument list for a command that was written as one string, using `sh -c` if the command contains shell
 * syntax.
 */
function argumentListHint(value: unknown): string | undefined {
  if (typeof value !== "string" || value.trim() === "" || value.length > 300) return undefined;
  const line = value.trim();
  const words = /[|&;<>$`"'\\*?(){}~#\n]/.test(line) ? ["sh", "-c", line] : line.split(/\s+/);
  return `[${words.map(yamlText).join(", ")}]`;
}

function commandOnly(value: unknown): string | undefined {
  if (Array.isArray(value)) return "{ command: [...] } with this list";
  const words = argumentListHint(value);
  return words === undefined ? undefined : `{ command: ${words} }`;
}
