// Why a cell cannot take a drill that holds the exchange at a message, or that kills the scheduler.
import type { Finding } from "../problems/fault";
import { show } from "../problems/wording";
import { oneOf } from "../../base/text";
import type { ClusterSpec } from "../spec";
import { type DrillSpec, isAtMessage, schedulerContainer } from "./drill-spec";

interface TestFacts {
  readonly hasImage: boolean;
  readonly records: boolean;
}

export function schedulerObstacles(drill: DrillSpec, cluster: ClusterSpec, test: TestFacts): Finding[] {
  const holds = isAtMessage(drill.when) || drill.when === "every";
  return [
    ...(holds ? holdObstacles(drill, cluster, test) : []),
    ...(drill.name === "message-lost" ? lossObstacles(drill, holds) : []),
    ...(drill.name === "scheduler-dies" ? killObstacles(drill, cluster, test) : []),
  ];
}

function holdObstacles({ after }: DrillSpec, { target }: ClusterSpec, { records }: TestFacts): Finding[] {
  const rows: readonly (readonly [applies: boolean, why: string, cure: string])[] = [
    [
      target.kind !== "local",
      "it would have to change a host's firewall",
      "run locally, or write when: task",
    ],
    [!records, "it needs the record of the exchange", "remove record: false"],
    [after > 0, "its moment is exact", "remove after:, or name a later message"],
  ];
  return rows.flatMap(([applies, why, cure]) =>
    applies ? { message: `a drill at a message is not possible here, because ${why}`, cure } : [],
  );
}

function lossObstacles({ when, for: lasts }: DrillSpec, holds: boolean): Finding[] {
  if (!holds)
    return [
      { message: "message-lost has no message to lose", cure: "write when: { call: ACCEPT } or when: every" },
    ];
  if (isAtMessage(when) && when.kind === "event" && when.delivery === "after")
    return [{ message: "an event cannot be lost after its delivery", cure: "write delivery: before" }];
  return lasts === undefined ? [] : [{ message: "message-lost has no duration", cure: "remove for:" }];
}

function killObstacles(drill: DrillSpec, { containers = [] }: ClusterSpec, test: TestFacts): Finding[] {
  const names = containers.map(({ name }) => name);
  const wanted = drill.container ?? schedulerContainer;
  if (names.includes(wanted)) return [];
  const cure =
    names.length === 0 ? "add the scheduler under containers:" : `write container: with ${oneOf(names)}`;
  const missing = `the cluster has no container ${show(wanted)}`;
  if (drill.container !== undefined) return [{ message: missing, cure }];
  if (test.hasImage)
    return [{ message: `${missing}, and scheduler-dies cannot kill a process inside test.image`, cure }];
  if (drill.for !== undefined)
    return [
      { message: `${missing}, and only the test can keep a process down`, cure: `remove for:, or ${cure}` },
    ];
  return [];
}
