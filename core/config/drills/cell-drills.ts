import type { Axis } from "../axes/axes";
import { drillAxis } from "../axes/axis-names";
import type { TestInput } from "../file-schema";
import type { View } from "../problems/document-part";
import type { Fault, Finding } from "../problems/fault";
import { mergeSimilar } from "../problems/repeated-faults";
import type { CellSpec } from "../spec";
import { buildDrill, drillInput, drillNameRule, noDrill } from "./drill-schema";
import type { DrillSpec } from "./drill-spec";
import { drillObstacle, factsOfSpec, timeObstacle } from "./obstacles";
import { schedulerObstacles } from "./scheduler-obstacles";

/**
 * Builds a cell's drill (an injected fault). Its name comes from the `drill` axis if there is one,
 * and its timing comes from `test.drill`.
 */
export function cellDrill(
  coordinates: CellSpec["coordinates"],
  written: TestInput["drill"],
): { readonly drill?: DrillSpec } {
  const input = drillInput(written);
  const name = coordinates[drillAxis] ?? input.name;
  return name === undefined || drillNameRule(name) !== undefined ? {} : { drill: buildDrill(name, input) };
}

interface DrillMatrix {
  readonly axes: readonly Axis[];
  readonly cells: readonly CellSpec[];
  /** The `test` section, or undefined if it failed validation. */
  readonly test: TestInput | undefined;
  /** The test's timeout in seconds. */
  readonly timeout: number;
}

/**
 * Checks that every cell of a matrix can run its drill (an injected fault). An impossible drill makes the whole file
 * invalid instead of skipping the cell, so that a run cannot pass without performing the drill.
 */
export function drillFaults({ axes, cells, test, timeout }: DrillMatrix, document: View): Fault[] {
  const axis = axes.find(({ name }) => name === drillAxis);
  const key = document.toDocument(["test", "drill"]);
  const faultAt = (name: string, finding: Finding | undefined): Fault[] => {
    if (finding === undefined) return [];
    const listed = axis?.values.find(({ text }) => text === name)?.path;
    const path = listed ?? (axis === undefined ? key : document.toDocument(["include"]));
    return [{ path, at: listed === undefined ? "key" : "value", ...finding }];
  };
  const names = new Set([
    ...(axis?.values.map(({ text }) => text) ?? []),
    ...cells.flatMap(({ coordinates }) => coordinates[drillAxis] ?? []),
  ]);
  const faults = [...names].flatMap((name) => faultAt(name, drillNameRule(name, [noDrill])));
  if (test?.drill !== undefined && axis === undefined && drillInput(test.drill).name === undefined) {
    const cure = "add name: leader-dies, or list the names on an axis called drill";
    faults.push({ path: key, at: "key", message: "the drill has no name", cure });
  }
  const kills = names.has("scheduler-dies") || drillInput(test?.drill).name === "scheduler-dies";
  if (drillInput(test?.drill).container !== undefined && !kills) {
    const path = document.toDocument(["test", "drill", "container"]);
    faults.push({ path, at: "key", message: "only scheduler-dies kills a container", cure: "remove it" });
  }
  if (test?.upgrade !== undefined && cells.some(({ drill }) => drill !== undefined)) {
    faults.push({
      path: document.toDocument(["test", "upgrade"]),
      at: "key",
      message: "a cell cannot have both an upgrade and a drill, because each needs an intact cluster",
      cure: "move one of them to a matrix file of its own",
    });
  }
  const obstacles = cells.flatMap(({ drill, cluster, refused }) => {
    if (drill === undefined || refused.length > 0) return [];
    const facts = factsOfSpec(cluster);
    const ofTest = { hasImage: test?.image !== undefined, records: test?.record !== false };
    return [
      drillObstacle(drill, facts),
      timeObstacle(drill, facts, timeout),
      ...(test === undefined ? [] : schedulerObstacles(drill, cluster, ofTest)),
    ].flatMap((finding) => faultAt(drill.name, finding));
  });
  return [...faults, ...mergeSimilar(obstacles)];
}
