import type { Judged } from "../../worker/protocol";
import type { CellResult } from "../../report/run-report";
import { createHash } from "node:crypto";
import type { CellSpec, TestSpec } from "../../../config/spec";

/** The fields of a cell's result that are known before the cell starts. */
export type CellBasics = Pick<
  CellResult,
  "index" | "name" | "displayName" | "coordinates" | "fingerprint" | "simulated" | "images" | "project"
>;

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
  const settings = drill === undefined ? [] : [{ ...drill, learned: undefined }];
  const text = JSON.stringify([{ ...cluster, name: "" }, test, ...settings]);
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
