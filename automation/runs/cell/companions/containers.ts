import * as path from "node:path";
import { engineEventsFile, readEngineEvents } from "../../../observation/evidence/engine-events";
import type { TestOutcome } from "../../../observation/evidence/facts";
import { warningsWith } from "../../../report/warnings";
import { type MasterWatch, watchOtherMasters } from "../../test/other-masters";
import { type StartedTest, startTest } from "../../test/test-start";
import { observeAfterTest } from "../../test/user-containers";
import { type Cell, faultsSoFar } from "../cell";
import type { Companion } from "./companion";
import type { CellDrill } from "./drill";
import type { TestStatus } from "./status";

/** Starts the user's containers, which is the real beginning of their test, and finds out how they fared. */
export function userContainers(cell: Cell, status: TestStatus, drill: CellDrill | undefined): Companion {
  const { job, plan, signal, recording } = cell;
  let started: StartedTest | undefined;
  let masters: MasterWatch | undefined;
  let seen: Pick<TestOutcome, "contact" | "otherMasters"> | undefined;
  return {
    async start() {
      started = await startTest(plan, {
        isFresh: true,
        observesContact: job.test.framework !== false,
        signal,
        onProgress: status.showUntilStarted,
        afterFault: drill?.afterFault,
      });
      if (started.failure !== undefined) return started.failure;
      status.containersStarted();
      await recording?.beginCommand();
      masters = watchOtherMasters(plan);
      return undefined;
    },
    // A scheduler in a container may have subscribed before the command began, or to a master in another container.
    async afterCommand() {
      if (signal.aborted || masters === undefined) return;
      const contact = await started?.contact?.();
      seen = { contact, otherMasters: await masters.end(contact !== "framework") };
    },
    async end(facts) {
      using _started = started;
      await using _masters = masters;
      // The drill must first undo its fault, which may have stopped a container.
      await drill?.end(facts);
      const test = facts.test && { ...facts.test, ...seen, commandContact: facts.test.contact };
      if (masters === undefined || signal.aborted) return { test };
      const events = readEngineEvents(path.join(job.out, engineEventsFile)).filter(
        ({ at }) => at >= cell.since,
      );
      const { containers, restarts } = await observeAfterTest(plan, faultsSoFar(cell), events);
      const warnings = warningsWith("restarted-container", restarts);
      // The evidence of a test that failed covers the containers.
      return test?.code === 0 ? { test, containers, warnings } : { test, warnings };
    },
  };
}
