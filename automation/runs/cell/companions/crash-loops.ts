import { type CrashLoop, CrashLoops, loopRounds, loopText } from "../../../observation/evidence/crash-loops";
import { lastLineOfFailed } from "../../../observation/evidence/task-output";
import type { Gap, Message } from "../../../observation/exchange/message";
import { located } from "../../../../core/records/host-record";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** How many times a test's loops are reported. */
const maxReports = 5;

/** Reports a crash loop while the test runs: when it has become one, and again whenever it is ten times as long. */
export function crashLoopWatch({ plan, recording, warn }: Cell): Companion {
  const loops = new CrashLoops();
  const stop = new AbortController();
  let reports = 0;
  const report = async (loop: CrashLoop): Promise<void> => {
    const line = await lastLineOfFailed(located(plan), new Set(loop.tasks), stop.signal).catch(
      () => undefined,
    );
    if (!stop.signal.aborted) warn("test", loopText(loop, line));
  };
  const onMessage = (message: Message | Gap): void => {
    const loop = message.kind === "gap" ? undefined : loops.add(message);
    if (
      loop !== undefined &&
      Number.isInteger(Math.log10(loop.rounds / loopRounds)) &&
      reports++ < maxReports
    )
      void report(loop);
  };
  let listening: Disposable | undefined;
  return {
    onCommand() {
      listening = recording?.listen(onMessage);
    },
    end() {
      listening?.[Symbol.dispose]();
      stop.abort();
      return {};
    },
  };
}
