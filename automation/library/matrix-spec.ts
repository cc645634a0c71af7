/* eslint-disable @typescript-eslint/no-deprecated, @typescript-eslint/unified-signatures -- the hidden overloads are the released signatures */
import { parseMatrix } from "../../core/config/matrix/matrix";
import type { MatrixConfig } from "../../legacy/api/config-types";
import { asReleasedMatrix, type ReleasedMatrix } from "../../legacy/api/matrix-types";
import { withoutLines } from "../../core/system/argument-checks";
import { apiVersion, jsonOf } from "../../components/program/cluster-spec";
import type { MatrixSettings } from "./matrix-settings.generated";

/**
 * Validates the keys of a matrix file and builds a spec.
 * @throws ConfigError with every problem
 */
export function matrixSpec(matrix: MatrixSettings): ReleasedMatrix;
/** @hidden */
export function matrixSpec(
  matrix: Omit<MatrixConfig, "name" | "cluster"> & Partial<MatrixConfig>,
): ReleasedMatrix;
export function matrixSpec(matrix: object): ReleasedMatrix {
  const json = jsonOf("matrixSpec", { apiVersion, kind: "Matrix", name: "matrix", cluster: {}, ...matrix });
  return asReleasedMatrix(withoutLines("matrix", () => parseMatrix(json, "matrix")));
}
