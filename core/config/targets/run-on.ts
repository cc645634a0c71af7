// `runOn` names the machines on which a matrix runs its cells. It takes what `target` takes.
import { isMapping } from "../../base/json";
import { writableMounts } from "../containers/shared-folders";
import { withCoercedValues } from "../../validation/coercion";
import { type Fault, type View } from "../../validation/fault";
import { ConfigError, type Problem, optionError, problemIn } from "../../validation/problem";
import { checkSchema } from "../../validation/schema-check";
import { readSource } from "../yaml/source";
import type { MatrixSpec, RunOnSpec, TargetSpec } from "../../model/spec/spec";
import { buildTarget, hostConflicts } from "./target";
import { type TargetInput, targetSchema } from "./target-schema";

/** On Google Cloud, a `count` of 0 leaves the number of machines to the run. */
export function buildRunOn(input: TargetInput): TargetSpec {
  return buildTarget(input, 0);
}

/** Checks what the schema cannot. @param view the value of `runOn` */
export function runOnFaults(view: View): Fault[] {
  const subnet = {
    path: view.toDocument(["subnet"]),
    at: "key" as const,
    message: "runOn takes no subnet",
    remedy: "write it under cluster.target, which applies on every machine",
  };
  return [...(isMapping(view.value) && "subnet" in view.value ? [subnet] : []), ...hostConflicts(view)];
}

/**
 * Reads the value of `--on`: `local`, hosts with commas between them, or a mapping in YAML.
 * @throws ConfigError
 */
export function parseOnOption(text: string | undefined): TargetSpec | undefined {
  if (text === undefined) return undefined;
  if (text.trim() === "local" || /^\s*\{/.test(text)) return parseRunOn(text, "command line", "--on");
  if (["gcp", "ssh"].includes(text.trim())) {
    const example = "--on lab1,lab2 or --on '{ kind: gcp, region: europe-west1 }'";
    throw optionError("--on", `${text.trim()} names no machines`, `write ${example}`);
  }
  const hosts = text.split(/[,\s]+/).filter((host) => host !== "");
  return parseRunOn(JSON.stringify({ kind: "ssh", hosts }), "command line", "--on");
}

/**
 * @param file and `key` say in messages where the value comes from
 * @throws ConfigError
 */
export function parseRunOn(yaml: string, file: string, key: string): TargetSpec {
  const named = ({ path, ...rest }: Problem): Omit<Problem, "place"> => ({
    ...rest,
    path: path === "" ? key : `${key}: ${path}`,
  });
  try {
    const source = withCoercedValues(readSource(yaml, file), targetSchema);
    const { output, faults } = checkSchema(targetSchema, source, targetSchema);
    const all = [...source.faults, ...faults, ...runOnFaults(source)];
    if (output !== undefined && all.length === 0) return buildRunOn(output);
    throw new ConfigError(source.problems(all));
  } catch (error) {
    throw error instanceof ConfigError ? refusal(file, error.problems.map(named)) : error;
  }
}

/**
 * Returns the other machines on which a matrix runs, or undefined for this one.
 * @param override the value of `--on`
 * @throws ConfigError if the matrix cannot work there
 */
export function machinesOf(matrix: MatrixSpec, override: TargetSpec | undefined): RunOnSpec | undefined {
  const runOn = override ?? matrix.runOn;
  if (runOn === undefined || runOn.kind === "local") return undefined;
  const problems = obstacles(matrix);
  if (problems.length > 0) throw new ConfigError(problems);
  return runOn;
}

/** Lists what is different for a matrix on other machines, but may not matter to it. */
export function runOnNotes({ cells, test }: Pick<MatrixSpec, "cells" | "test">): string[] {
  const ofTest = (test.mounts ?? []).filter(({ readOnly }) => !readOnly);
  const sources = [...cells.flatMap(({ cluster }) => writableMounts(cluster)), ...ofTest].map(
    ({ source }) => source,
  );
  return [...new Set(sources)].map(
    (source) => `each cell gets its own copy of ${source}, and what it writes there does not come back`,
  );
}

function obstacles({ name, cells, test }: MatrixSpec): Problem[] {
  const clusters = cells.map(({ cluster }) => cluster);
  const runsHere = test.image === undefined && test.service === undefined;
  const mentionsHostIp = (value: unknown): boolean => JSON.stringify(value).includes("MESOS_MATRIX_HOST_IP");
  const rules = [
    {
      applies: clusters.some(({ target }) => target.kind !== "local"),
      path: "cluster.target",
      message: "runOn puts each cell on one machine, but with target it spans several",
      remedy: "remove one of the two, or pass --on local to use target",
    },
    {
      // The library may be meant for the user's containers.
      applies:
        runsHere &&
        !("LIBPROCESS_IP" in test.env) &&
        clusters.some(({ libmesos, containers }) => libmesos !== undefined && containers === undefined),
      path: "cluster.libmesos",
      message: "masters on another machine cannot connect back to a libmesos scheduler on this one",
      remedy: "set test.image, such as maven:3-eclipse-temurin-25, so that the test runs beside its cluster",
    },
    {
      applies: runsHere && mentionsHostIp([test.command, test.env]),
      path: "test",
      message: "a cluster on another machine may be unable to reach this one at MESOS_MATRIX_HOST_IP",
      remedy: "set test.image, so that the test runs beside its cluster",
    },
    {
      applies: clusters.some(({ apps }) => mentionsHostIp(apps)),
      path: "cluster.apps",
      message: "an app on another machine cannot reach this one at MESOS_MATRIX_HOST_IP",
      remedy: "run what the app needs as one of the cluster's containers",
    },
  ];
  return rules
    .filter(({ applies }) => applies)
    .map(({ path, message, remedy }) => problemIn(name, path, message, remedy));
}

function refusal(file: string, problems: readonly Omit<Problem, "place">[]): ConfigError {
  return new ConfigError(problems.map((problem) => ({ ...problem, place: { file, line: 0, column: 0 } })));
}
