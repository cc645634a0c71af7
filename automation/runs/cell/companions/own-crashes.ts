import { located } from "../../../../core/records/host-record";
import { statusIn } from "../../../observation/exchange/fields";
import type { OwnCrash } from "../../../observation/evidence/facts";
import {
  crashedProxies,
  crashesInSandboxes,
  crashIn,
  isFailure,
} from "../../../observation/evidence/own-crashes";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** Notes whether one of our executors, the fetcher or a proxy crashed while the cluster was this test's. */
export function ownCrashWatch({ plan, recording, since, signal }: Cell): Companion {
  const reported: OwnCrash[] = [];
  let hasFailedTask = false;
  const listening = recording?.listen((line) => {
    const status = line.kind === "gap" ? undefined : statusIn(line);
    if (status === undefined || !isFailure(status.state)) return;
    hasFailedTask = true;
    if (reported.length === 0) reported.push(...crashIn(status.message));
  });
  return {
    async end({ test }) {
      listening?.[Symbol.dispose]();
      if (signal.aborted) return {};
      // Most cells pass with a complete record and without a failed task, and need not wait for their agents.
      const isClean = test?.code === 0 && recording?.gaps.length === 0 && !hasFailedTask;
      const searches = await Promise.allSettled([
        isClean || reported.length > 0 ? reported : crashesInSandboxes(located(plan), since, signal),
        crashedProxies(located(plan), since),
      ]);
      // The evidence of a failed cell covers a node that cannot be reached.
      const [ownCrash] = searches.flatMap((one) => (one.status === "fulfilled" ? one.value : []));
      return { ownCrash };
    },
  };
}
