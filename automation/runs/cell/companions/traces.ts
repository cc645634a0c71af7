import { located } from "../../../../core/records/host-addresses";
import { countTaskCalls, hasLoggedRequest } from "../../../observation/evidence/traces";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** Looks for the test's traces in Mesos' own counters and logs, if no capture could show whether it reached Mesos. */
export function tracesInMesos({ plan: unlocated, signal }: Cell): Companion {
  const plan = located(unlocated);
  const hasSchedulers = plan.containers.some(({ role }) => role === "user" || role === "marathon");
  // If Mesos cannot be queried either, the capture's gap stays the reason.
  const taskCalls = (): Promise<number | undefined> => countTaskCalls(plan, signal).catch(() => undefined);
  let callsBefore: number | undefined;
  let began = 0;
  return {
    async start() {
      if (hasSchedulers) callsBefore = await taskCalls();
    },
    onCommand: () => void (began = performance.now()),
    async end({ test }) {
      if (test?.code !== 0 || test.reach.gap === undefined || test.contact === "framework") return {};
      const seen =
        (callsBefore !== undefined && ((await taskCalls()) ?? 0) > callsBefore) ||
        (await hasLoggedRequest(plan, (performance.now() - began) / 1000, signal).catch(() => false));
      const gap = `${test.reach.gap}\nMesos shows no trace of it, but does not log requests such as /health`;
      return { test: { ...test, reach: seen ? { seen } : { seen, gap } } };
    },
  };
}
