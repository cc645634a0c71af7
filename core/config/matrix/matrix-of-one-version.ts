// Impure.
import { isMap, parseDocument } from "yaml";
import { cellView, readAxes, type AxisValue } from "../axes/axes";
import { readCells } from "../axes/cells";
import { unlistedNodes } from "../fields/unlisted-versions";
import { clusterReader } from "../files/load";
import { parseMatrix } from "./matrix";
import { clusterFileOf, type NamedCluster, withNamedCluster } from "../files/named-cluster";
import { viewAt } from "../../validation/fault";
import type { CellSpec, MatrixSpec } from "../../model/spec/spec";
import { readSource } from "../yaml/source";

/**
 * Parses a matrix with one axis pinned to `value`. `include` and `exclude` are dropped, because they refer to
 * the original values. Returns undefined if the file has no such axis.
 * @param text a valid matrix file
 * @param value a value that keeps its own source, if it is the name of a mapping on that axis
 * @throws ConfigError if the value is invalid for that axis
 */
export function matrixAt(
  text: string,
  file: string,
  axis: string,
  value: string,
  { values, besideUnlisted, named }: WrittenAxis = writtenAxis(text, file, axis),
): MatrixSpec | undefined {
  const document = parseDocument(text);
  const axes = document.get("axes");
  if (!isMap(axes) || !axes.has(axis)) return undefined;
  axes.set(axis, [values.find((one) => one.text === value)?.value ?? value]);
  document.delete("include");
  document.delete("exclude");
  return parseMatrix(document.toString(), file, {
    besideUnlisted,
    ...(named && { readCluster: () => named }),
  });
}

/** The parts of an axis that are still needed once it is pinned to one value. */
export interface WrittenAxis {
  /** The values on the axis and in `include`. */
  readonly values: readonly AxisValue[];
  /** The nodes that run a build that the tables do not describe, in any cell. */
  readonly besideUnlisted: readonly string[];
  /** The cluster of another file. Reading it again would run a stack's program for each value. */
  readonly named: NamedCluster | undefined;
}

/** Reads one axis of a valid matrix file. */
export function writtenAxis(text: string, file: string, name: string): WrittenAxis {
  const own = readSource(text, file);
  const clusterFile = clusterFileOf(own);
  const named = clusterFile === undefined ? undefined : clusterReader(file)(clusterFile);
  const source = named === undefined ? own : withNamedCluster(own, named);
  const cluster = viewAt(source, ["cluster"]);
  const { axes } = readAxes(viewAt(source, ["axes"]), cluster.value);
  const { cells } = readCells(axes, true, source);
  const index = axes.findIndex((axis) => axis.name === name);
  return {
    named,
    values: [...(axes[index]?.values ?? []), ...cells.flatMap((cell) => cell[index] ?? [])],
    besideUnlisted: unlistedNodes(cells.map((cell) => cellView(cluster, axes, cell))),
  };
}

/** Whether two cells have the same value on every axis except `axis`. */
export function agreeExceptOn(one: CellSpec, other: CellSpec, axis: string): boolean {
  const place = ({ coordinates }: CellSpec): string =>
    JSON.stringify(Object.entries(coordinates).filter(([name]) => name !== axis));
  return place(one) === place(other);
}
