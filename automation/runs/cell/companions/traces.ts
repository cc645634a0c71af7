import { located } from "../../../../core/records/host-record";
import { countTaskCalls, hasLoggedRequest } from "../../test/traces";
import { hasUserContainers } from "../../test/user-containers";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** Looks for the test's traces in Mesos' own counters and logs, if no capture could show whether it reached Mesos. */
export function tracesInMesos({ plan: unlocated, signal }: Cell): Companion {
  const plan = located(unlocated);
  const hasContainers = hasUserContainers(plan);
  const hasSchedulers = hasContainers || plan.containers.some(({ role }) => role === "marathon");
  // If Mesos cannot be queried either, the capture's gap stays the reason.
  const taskCalls = async (): Promise<number[]> =>
    hasSchedulers ? countTaskCalls(plan, signal).catch(() => []) : [];
  let before: readonly number[] = [];
  let began = 0;
  return {
    async start() {
      before = await taskCalls();
    },
    onCommand: () => void (began = performance.now()),
    async end({ test }) {
      if (test?.code !== 0 || test.reach.gap === undefined) return {};
      if (test.contact === "framework" && !hasContainers) return {};
      const seen =
        (await taskCalls()).some((count, master) => count > (before[master] ?? Infinity)) ||
        (await hasLoggedRequest(plan, (performance.now() - began) / 1000, signal).catch(() => false));
      if (seen) return { test: { ...test, reach: { seen } } };
      const gap = `${test.reach.gap}\nMesos shows no trace of it, but does not log requests such as /health`;
      // A new framework may be that of a container, which subscribes whatever the command does.
      return { test: { ...test, reach: { seen, gap }, ...(hasContainers && { contact: "unknown" }) } };
    },
  };
}
