import type { CellResult } from "../../report/run-report";
import { createHash } from "node:crypto";
import { isMapping } from "../../../core/base/json";
import type { CellSpec, MatrixSpec, TestSpec } from "../../../core/model/spec/spec";
import { cellName } from "../../../core/system/names";
import { isSweep, type ChosenCell } from "../selection/selection";
import { stepAxis } from "../../../core/model/spec/drill-spec";
import type { Judged } from "../../report/judged-cell";

/** The fields of a cell's result that are known before the cell starts. */
export type CellBasics = Pick<
  CellResult,
  | "index"
  | "name"
  | "displayName"
  | "coordinates"
  | "fingerprint"
  | "simulated"
  | "sweep"
  | "images"
  | "project"
>;

export function basicsOf(
  { cell, index }: ChosenCell,
  matrix: Pick<MatrixSpec, "name" | "test">,
  { id, project }: { readonly id: string; readonly project: CellResult["project"] },
): CellBasics {
  const { cluster } = cell;
  const { displayName, coordinates } = cell.isBaseline === true ? asBaseline(cell) : cell;
  return {
    index,
    name: cellName(matrix.name, displayName, id),
    displayName,
    coordinates,
    fingerprint: fingerprint(cell, matrix.test),
    simulated: [cluster.masters, ...cluster.agents].some((node) => node.image.kind === "simulator"),
    ...(isSweep(cell) && cell.isBaseline !== true ? { sweep: true } : {}),
    images: [],
    ...(project === undefined ? {} : { project }),
  };
}

/** Rewords a baseline's name for people. MESOS_MATRIX_CELL keeps `when=never`, by which a test may recognise a baseline. */
export function baselineName(text: string): string {
  return text.replace(`${stepAxis}=never again`, "baseline 2").replace(`${stepAxis}=never`, "baseline 1");
}

function asBaseline({ displayName, coordinates }: CellSpec): Pick<CellSpec, "displayName" | "coordinates"> {
  const step = baselineName(`${stepAxis}=${coordinates[stepAxis] ?? ""}`);
  return { displayName: baselineName(displayName), coordinates: { ...coordinates, [stepAxis]: step } };
}

/** The result of a cell that never started. */
export function unstarted(about: CellBasics, judged: Judged): CellResult {
  return {
    ...about,
    ...judged,
    cause: null,
    kept: false,
    attempts: [],
    started: null,
    seconds: 0,
    phases: [],
    events: [],
    testTail: [],
    tests: null,
    logs: [],
    evidence: [],
    warnings: [],
  };
}

/**
 * Hashes a cell's cluster, test and drill settings, excluding the cluster's name. An earlier verdict can be
 * reused only if this hash is unchanged.
 */
export function fingerprint({ cluster, drill }: Pick<CellSpec, "cluster" | "drill">, test: TestSpec): string {
  const settings = drill === undefined ? [] : [drill];
  const text = JSON.stringify([{ ...cluster, name: "" }, test, ...settings], withoutSecretText);
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

/** Reports show the fingerprint, against which a reader could otherwise test guesses of a decrypted secret. */
function withoutSecretText(key: string, value: unknown): unknown {
  return key === "secret" && isMapping(value) && "value" in value ? "hidden" : value;
}
