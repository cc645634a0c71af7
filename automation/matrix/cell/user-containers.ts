import type { ClusterPlan } from "../../../plan/types";
import { observeContact } from "../../cluster/contact";
import { startUserContainers } from "../../cluster/prove-again";
import { recordEarlier } from "../../drills/earlier";
import { located } from "../../inventory/host-addresses";
import type { Contact } from "../../report/run-report";
import type { CellJob, UpOutcome } from "../../worker/protocol";

/** What was noted about a cluster before anything of the user's ran in it. Dispose of it when the test has ended. */
export interface Baseline extends Disposable {
  /** Whether a framework has contacted Mesos since. Undefined if that was not observed. */
  readonly contact: (() => Promise<Contact>) | undefined;
  /** Set if the user's containers did not become healthy. */
  readonly failure: UpOutcome | undefined;
}

export function hasUserContainers({ containers }: ClusterPlan): boolean {
  return containers.some(({ role }) => role === "user");
}

/**
 * Starts the user's containers as the first part of the test. A scheduler among them is then the test's framework, and
 * a recording that has begun sees its subscription.
 */
export async function startForTest(
  { change, test }: CellJob,
  signal: AbortSignal,
  say: (text: string) => void,
): Promise<Baseline> {
  const plan = located(change.after.plan);
  const earlier = await recordEarlier(change.after.plan, { isFresh: true, signal });
  const release = (): void => earlier[Symbol.dispose]();
  try {
    const contact = test.framework === false ? undefined : await observeContact(plan.readiness);
    return { contact, failure: await startUserContainers(plan, signal, say), [Symbol.dispose]: release };
  } catch (error) {
    release();
    throw error;
  }
}
