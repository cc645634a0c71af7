import { type PollResult, waitFor } from "../../../../core/base/wait";
import { secretsToHide } from "../../../../core/security/keys";
import { warningsWith } from "../../../report/warnings";
import type { Cell } from "../cell";
import { learnWhatWasSent } from "../redact-cell";
import type { Companion } from "./companion";
import type { TestStatus } from "./status";

/** Twice the largest `executor_reregistration_timeout` that Mesos accepts. An agent gives no state while it recovers. */
const recoverySeconds = 30;

/**
 * Teaches the cell's filter the cluster's keys before the test. Afterwards, it adds the tasks' values from a node that a
 * drill or an upgrade had taken down when the test ended.
 */
export function hiddenValues(cell: Cell, status: TestStatus): Companion {
  const ask = async (): Promise<PollResult<string[]>> => {
    const value = await learnWhatWasSent(cell);
    if (value.length > 0) status.show("waiting for a restarted node");
    return { state: value.length > 0 ? "waiting" : "ready", value };
  };
  return {
    async start() {
      cell.secrets.declare(await secretsToHide(cell.plan));
    },
    async end({ test, drill, upgrade }) {
      if (test === undefined || (drill ?? upgrade) === undefined) return {};
      const others = test.warnings.filter(({ id }) => id !== "unanswered-node");
      if (others.length === test.warnings.length) return {};
      const { value } = await waitFor(ask, { timeoutSeconds: recoverySeconds, pauseMilliseconds: 1000 });
      return { test: { ...test, warnings: [...warningsWith("unanswered-node", value), ...others] } };
    },
  };
}
