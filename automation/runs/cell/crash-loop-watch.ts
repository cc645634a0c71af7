import type { ClusterPlan } from "../../../plan/types";
import { type CrashLoop, CrashLoops, loopRounds, loopText } from "../../observation/evidence/crash-loops";
import { lastLineOfFailed } from "../../observation/evidence/task-output";
import type { Recording } from "../../observation/exchange/recording";
import { located } from "../../clusters/inventory/host-addresses";

/** How many times a test's loops are reported. */
const maxReports = 5;

/** Reports a crash loop while the test runs: when it has become one, and again whenever it is ten times as long. */
export function watchCrashLoops(
  recording: Recording | undefined,
  plan: ClusterPlan,
  warn: (text: string) => void,
): Disposable {
  const loops = new CrashLoops();
  const stop = new AbortController();
  let reports = 0;
  const report = async (loop: CrashLoop): Promise<void> => {
    const line = await lastLineOfFailed(located(plan), new Set(loop.tasks), stop.signal).catch(
      () => undefined,
    );
    if (!stop.signal.aborted) warn(loopText(loop, line));
  };
  const listening = recording?.listen((message) => {
    const loop = message.kind === "gap" ? undefined : loops.add(message);
    if (
      loop !== undefined &&
      Number.isInteger(Math.log10(loop.rounds / loopRounds)) &&
      reports++ < maxReports
    )
      void report(loop);
  });
  return {
    [Symbol.dispose]: () => {
      listening?.[Symbol.dispose]();
      stop.abort();
    },
  };
}
