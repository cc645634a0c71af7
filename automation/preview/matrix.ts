import { hasPrivateValue } from "../../core/model/spec/private-values";
import type { CellSpec, ClusterSpec, ContainerSpec, MatrixSpec } from "../../core/model/spec/spec";
import { changedValues, howChanged } from "../../core/update/changes/changed-values";
import { clip, list } from "../../core/base/text";
import { SecretFilter } from "../../core/redaction/filter";
import { redactJson } from "../../core/redaction/in-json";
import type { FileChange } from "./file-changes";
import type { CellChange, MatrixPreview } from "./report";
import { noteLine } from "../../core/model/spec/rule";
import { sectionOf } from "../../core/model/logical-names";

/** The files whose contents changed, by the name of the cell that uses them. */
export type MatrixFileChanges = ReadonlyMap<string, readonly FileChange[]>;

/** Compares the cells of two matrices. `before` is undefined for a new matrix. */
export function compareMatrices(
  before: MatrixSpec | undefined,
  after: MatrixSpec,
  files?: MatrixFileChanges,
): MatrixPreview {
  const olds = new Map(before?.cells.map((cell) => [cell.displayName, cell]));
  // A pull request must not be able to reveal an earlier value by adding its name.
  const filter = new SecretFilter({
    show: after.test.show?.filter((name) => before?.test.show?.includes(name)),
  });
  for (const { test, cells } of before === undefined ? [] : [before, after]) {
    filter.publish(cells.map(({ displayName }) => displayName));
    redactJson([test, ...cells.map(({ cluster }) => cluster)], filter);
  }
  const test =
    before === undefined
      ? []
      : [
          ...described([before.test, after.test], filter, "test"),
          ...described([before.runOn, after.runOn], filter, "runOn"),
        ];
  const names = new Set(after.cells.map(({ displayName }) => displayName));
  const cells = [
    ...after.cells.flatMap((cell): CellChange[] => {
      const old = olds.get(cell.displayName);
      const contents = new Set(files?.get(cell.displayName)?.map(({ what }) => what));
      return old === undefined ? [added(cell)] : changed(old, cell, test, [...contents], filter);
    }),
    ...(before?.cells ?? [])
      .filter(({ displayName }) => !names.has(displayName))
      .map(({ displayName }): CellChange => ({ cell: displayName, change: "removed", why: [] })),
  ];
  return { name: after.name, total: after.cells.length, cells };
}

function added(cell: CellSpec): CellChange {
  const refused = cell.refused.map(noteLine);
  return {
    cell: cell.displayName,
    change: "added",
    why: refused.map((line) => `refused: ${line}`),
  };
}

/**
 * Compares two versions of a cell.
 * @param test the changes to the test and the machines, which all cells share
 * @param contents the changes inside the files that the cell uses
 */
function changed(
  old: CellSpec,
  now: CellSpec,
  test: readonly string[],
  contents: readonly string[],
  filter: SecretFilter,
): CellChange[] {
  const cell = now.displayName;
  const was = old.refused.map(noteLine);
  const is = now.refused.map(noteLine);
  if (is.length > 0 && was.length === 0) return [{ cell, change: "refused", why: is }];
  if (is.length === 0 && was.length > 0) {
    return [{ cell, change: "no longer refused", why: was.map((line) => `until now: ${line}`) }];
  }
  // Ignore the cluster name: a run generates one for each cell.
  const apart = {
    name: "",
    containers: undefined,
    composeFiles: undefined,
    composeReview: undefined,
    nodeNames: undefined,
  };
  const hasSameNames = JSON.stringify(old.cluster.nodeNames) === JSON.stringify(now.cluster.nodeNames);
  const other = [
    ...described(
      [
        { ...old.cluster, ...apart },
        { ...now.cluster, ...apart },
      ],
      filter,
    ),
    ...changedContainers(old.cluster, now.cluster, filter),
    ...(hasSameNames ? [] : ["the names that nodes take from the Compose file"]),
    ...described([old.drill, now.drill], filter, "drill"),
    ...test,
  ];
  const why = [...(other.length === 0 ? [] : [list(other)]), ...contents];
  return why.length === 0 ? [] : [{ cell, change: "changed", why }];
}

/** A container that has anything from the shell or an env file shows no values at all. */
function changedContainers(before: ClusterSpec, after: ClusterSpec, filter: SecretFilter): string[] {
  const names = new Set([before, after].flatMap(({ containers = [] }) => containers.map(({ name }) => name)));
  return [...names].flatMap((name) => {
    const [old, now] = [before, after].map(({ containers }) => containers?.find((one) => one.name === name));
    if (old === undefined || now === undefined) return `${sectionOf(name)} ${howChanged(old, now)}`;
    const compared = ({ env, privateEnv, ...one }: ContainerSpec): object => ({
      ...{ ...one, ignored: undefined, remarks: undefined, privateValues: undefined },
      env: { ...env, ...privateEnv },
    });
    const sides = [compared(old), compared(now)] as const;
    if ([old, now].every((one) => (one.privateValues ?? one.privateEnv ?? one.files) === undefined))
      return described(sides, filter, sectionOf(name));
    return changedValues(sides, filter, sectionOf(name)).map(({ path, how }) => {
      // The name of a label or a variable may be made from such a value, too.
      const [key = "", ...inner] = path.slice(sectionOf(name).length + 1).split(".");
      const isPrivate = [old, now].some((one) => hasPrivateValue(inner.join("."), one));
      return isPrivate ? `${sectionOf(name)}.${key} changed` : `${path} ${how}`;
    });
  });
}

/** Lists changed values with their paths: `masters.count 1 -> 3`. */
function described(sides: readonly [unknown, unknown], filter: SecretFilter, field = ""): string[] {
  return changedValues(sides, filter, field).map(({ path, shown, how }) => {
    const isTime = /(?:timeout|after)$/i.test(path);
    const text = (value: unknown): string =>
      isTime && typeof value === "number" ? formatDuration(value) : short(value);
    return `${path} ${shown === undefined ? how : shown.map(text).join(" -> ")}`;
  });
}

/** Formats seconds in config syntax: `10m`. */
function formatDuration(seconds: number): string {
  return seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}

const longestValue = 40;

function short(value: unknown): string {
  if (value === undefined) return "none";
  return clip(typeof value === "string" ? value : JSON.stringify(value), longestValue);
}
