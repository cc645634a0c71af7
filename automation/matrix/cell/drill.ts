import { aborted } from "../../../engine/aborted";
import type { DrillSpec } from "../../../config/drills/drill-spec";
import { failureMessage } from "../../../engine/failure";
import { witnessOf } from "../../claims/witness";
import { performDrill } from "../../drills/perform";
import { withSite } from "../../drills/running-cluster";
import type { Recording } from "../../exchange/recording";
import { registryOf } from "../../images/registry/look-up";
import { located } from "../../inventory/host-addresses";
import type { CellJob, DrillOutcome } from "../../worker/protocol";
import { meanwhile, type Meanwhile } from "./meanwhile";

/** A cell's drill that has been prepared but not started. */
export interface CellDrill extends Meanwhile<DrillOutcome> {
  /** Call this when the test command starts. No fault is injected before then. */
  readonly begin: () => void;
}

/**
 * Starts a drill that runs alongside the test. Resolves once the drill's setup has succeeded or failed, so that
 * the test does not start too early.
 */
export async function drillDuringTest(
  { change, out, test }: CellJob,
  drill: DrillSpec,
  signal: AbortSignal,
  say: (text: string) => void,
  recording: Recording | undefined,
): Promise<CellDrill> {
  const { name } = drill;
  const plan = located(change.after.plan);
  const prepared = new AbortController();
  const begun = new AbortController();
  const running = meanwhile(
    { source: "drill", out, onStep: say },
    async ({ testEnded, step, writeMarkerFile }) => {
      try {
        using witness = witnessOf(recording, testEnded);
        const registry = registryOf(change.after.spec.registry);
        const outcome = await withSite(plan, drill, { signal, say, registry }, async (site) => {
          prepared.abort();
          await aborted(AbortSignal.any([begun.signal, testEnded]));
          const needsFramework = test.framework !== false;
          const options = { signal, testEnded, witness, needsFramework, onStep: step, onWaiting: say };
          // Give the drill no timeout, because the test's timeout already limits it.
          return performDrill(plan, drill, site, { ...options, momentSeconds: Infinity });
        }).catch((error: unknown): DrillOutcome => ({ name, error: failureMessage(error) }));
        // Notify the test even if the drill failed. Otherwise the test would wait until it timed out.
        if (!testEnded.aborted && !signal.aborted) writeMarkerFile("drilled", name);
        return outcome;
      } catch (error) {
        return { name, error: failureMessage(error) };
      } finally {
        prepared.abort();
      }
    },
  );
  await aborted(prepared.signal);
  return { ...running, begin: () => begun.abort() };
}
