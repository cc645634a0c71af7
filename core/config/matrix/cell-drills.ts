import type { Axis } from "../axes/axes";
import type { TestInput } from "../files/file-schema";
import { type Fault, type Finding, show, type View } from "../../validation/fault";
import { mergeSimilar } from "../../validation/repeated-faults";
import type { CellSpec, ClusterSpec } from "../../model/spec/spec";
import { buildDrill, drillInput, drillNameRule, noDrill } from "../../drills/drill-schema";
import { drillAxis, type DrillSpec, isAtMessage, schedulerContainer } from "../../model/spec/drill-spec";
import { drillObstacle, factsOfSpec, timeObstacle } from "../../drills/obstacles";
import { oneOf } from "../../base/text";
import { appsIn, type DefinedApp, likelySchedulers, onlyScheduler } from "../../model/spec/scheduler-apps";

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
    const remedy = "add name: leader-dies, or list the names on an axis called drill";
    faults.push({ path: key, at: "key", message: "the drill has no name", remedy });
  }
  const kills = names.has("scheduler-dies") || drillInput(test?.drill).name === "scheduler-dies";
  if (drillInput(test?.drill).container !== undefined && !kills) {
    const path = document.toDocument(["test", "drill", "container"]);
    faults.push({ path, at: "key", message: "only scheduler-dies kills a container", remedy: "remove it" });
  }
  if (test?.upgrade !== undefined && cells.some(({ drill }) => drill !== undefined)) {
    faults.push({
      path: document.toDocument(["test", "upgrade"]),
      at: "key",
      message: "a cell cannot have both an upgrade and a drill, because each needs an intact cluster",
      remedy: "move one of them to a matrix file of its own",
    });
  }
  const obstacles = cells.flatMap(({ drill, cluster, refused, coordinates }) => {
    if (drill === undefined || refused.length > 0) return [];
    const facts = factsOfSpec(cluster);
    const ofTest = { hasImage: test?.image !== undefined, records: test?.record !== false };
    return [
      drillObstacle(drill, facts, exclusionRemedy(coordinates)),
      timeObstacle(drill, facts, timeout),
      ...(test === undefined ? [] : schedulerObstacles(drill, cluster, ofTest)),
    ].flatMap((finding) => faultAt(drill.name, finding));
  });
  return [...faults, ...mergeSimilar(obstacles)];
}

/** If an axis sets the number of masters, the cluster's own setting has no effect. */
function exclusionRemedy({ "masters.count": count, drill }: CellSpec["coordinates"]): string | undefined {
  if (count === undefined) return undefined;
  return `add exclude: [{ masters.count: ${count}${drill === undefined ? "" : `, drill: ${drill}`} }]`;
}

/** Warns of a drill at a message beside an app that seems to be a scheduler. The test may still bring its own. */
export function drillNotes(cells: readonly CellSpec[]): string[] {
  const suspects = cells.flatMap(({ drill, cluster }) => {
    const hasContainer = cluster.containers?.some(
      ({ name }) => name === (drill?.container ?? schedulerContainer),
    );
    if (drill === undefined || !holdsExchange(drill) || hasContainer === true || drill.ignoresApps) return [];
    return [
      ...likelySchedulers(appsOf(cluster)).map((id) => show(id)),
      ...cluster.apps.flatMap((app) => ("definition" in app ? [] : `in ${show(app.file)}`)),
    ];
  });
  return suspects
    .slice(0, 1)
    .map(
      (app) =>
        `test.drill: a drill at a message cannot hold the messages of a scheduler that Marathon starts\n  if the app ${app} is the scheduler under test, ${outsideMarathon}`,
    );
}

const outsideMarathon = "write when: task, or run it as a container or a process of the test";

function holdsExchange({ when }: DrillSpec): boolean {
  return isAtMessage(when) || when === "every";
}

/** Leaves out the apps that are in files of their own, which are read later. */
function appsOf({ apps }: ClusterSpec): DefinedApp[] {
  return apps.flatMap((app) => ("definition" in app ? appsIn(app.definition) : []));
}

// Why a cell cannot take a drill that holds the exchange at a message, or that kills the scheduler.

interface TestFacts {
  readonly hasImage: boolean;
  readonly records: boolean;
}

function schedulerObstacles(drill: DrillSpec, cluster: ClusterSpec, test: TestFacts): Finding[] {
  const holds = holdsExchange(drill);
  return [
    ...appObstacles(drill, cluster),
    ...(holds ? holdObstacles(drill, cluster, test) : []),
    ...(drill.name === "message-lost" ? lossObstacles(drill, holds) : []),
    ...(drill.name === "scheduler-dies" ? killObstacles(drill, cluster, test) : []),
  ];
}

function appObstacles({ app, container }: DrillSpec, cluster: ClusterSpec): Finding[] {
  if (app === undefined) return [];
  if (container !== undefined)
    return [
      {
        message: "the drill names both an app and a container as its scheduler",
        remedy: "remove one of them",
      },
    ];
  const ids = appsOf(cluster).map(({ id }) => id);
  if (ids.includes(app) || cluster.apps.some((one) => !("definition" in one))) return [];
  const remedy = ids.length === 0 ? "add the scheduler under apps:" : `write app: with ${oneOf(ids)}`;
  return [{ message: `the cluster has no app ${show(app)}`, remedy }];
}

function holdObstacles(
  { after, app }: DrillSpec,
  { target }: ClusterSpec,
  { records }: TestFacts,
): Finding[] {
  const rows: readonly (readonly [applies: boolean, why: string, remedy: string])[] = [
    [
      target.kind !== "local",
      "it would have to change a host's firewall",
      "run locally, or write when: task",
    ],
    [!records, "it needs the record of the exchange", "remove record: false"],
    [app !== undefined, "Marathon starts the scheduler before its messages can be held", outsideMarathon],
    [after > 0, "its moment is exact", "remove after:, or name a later message"],
  ];
  return rows.flatMap(([applies, why, remedy]) =>
    applies ? { message: `a drill at a message is not possible here, because ${why}`, remedy } : [],
  );
}

function lossObstacles({ when, for: lasts }: DrillSpec, holds: boolean): Finding[] {
  if (!holds)
    return [
      {
        message: "message-lost has no message to lose",
        remedy:
          "write drill: { name: message-lost, when: every }, or when: { call: ACCEPT } in it for one message",
      },
    ];
  if (isAtMessage(when) && when.kind === "event" && when.delivery === "after")
    return [{ message: "an event cannot be lost after its delivery", remedy: "write delivery: before" }];
  return lasts === undefined ? [] : [{ message: "message-lost has no duration", remedy: "remove for:" }];
}

function killObstacles(drill: DrillSpec, cluster: ClusterSpec, test: TestFacts): Finding[] {
  const names = (cluster.containers ?? []).map(({ name }) => name);
  const wanted = drill.container ?? schedulerContainer;
  if (drill.app === undefined && names.includes(wanted)) return [];
  const app =
    drill.app ??
    (drill.container === undefined && !drill.ignoresApps ? onlyScheduler(appsOf(cluster), true) : undefined);
  if (app !== undefined)
    return drill.for === undefined
      ? []
      : [
          {
            message: `Marathon restarts the app ${show(app)} at once, so it cannot be kept down`,
            remedy: "remove for:",
          },
        ];
  const remedy =
    names.length === 0 ? "add the scheduler under containers:" : `write container: with ${oneOf(names)}`;
  const missing = `the cluster has no container ${show(wanted)}`;
  if (drill.container !== undefined) return [{ message: missing, remedy }];
  if (test.hasImage)
    return [{ message: `${missing}, and scheduler-dies cannot kill a process inside test.image`, remedy }];
  if (drill.for !== undefined)
    return [
      {
        message: `${missing}, and only the test can keep a process down`,
        remedy: `remove for:, or ${remedy}`,
      },
    ];
  return [];
}
