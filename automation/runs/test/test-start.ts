import type { ClusterPlan } from "../../../core/model/plan";
import { startUserContainers } from "../../clusters/update/prove-again";
import { recordEarlier } from "../../drills/earlier";
import { located } from "../../../core/records/host-record";
import type { Contact } from "../../report/run-report";
import type { UpFailure } from "../../../core/model/cluster-change";
import { observeContact } from "./contact";

/** A test that has begun. Dispose of it when the test has ended. */
export interface StartedTest extends Disposable {
  /** Whether a framework has contacted Mesos since. Undefined if that is not observed. */
  readonly contact: (() => Promise<Contact>) | undefined;
  /** Set if the user's containers did not become healthy. */
  readonly failure: UpFailure | undefined;
}

interface StartOptions {
  /** Whether the cluster is new or was reset, so that the user's containers have yet to be started. */
  readonly isFresh: boolean;
  readonly observesContact: boolean;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
  /** Resolves to true once a drill's fault, which may have hit a starting container, is undone. */
  readonly afterFault?: (() => Promise<boolean>) | undefined;
}

/**
 * Notes which frameworks a ready cluster has, and only then starts the user's containers. A scheduler among them is
 * therefore the test's framework, and a recording that has begun sees its subscription.
 */
export async function startTest(unlocated: ClusterPlan, options: StartOptions): Promise<StartedTest> {
  const { isFresh, signal, onProgress } = options;
  const plan = located(unlocated);
  const earlier = await recordEarlier(plan, { isFresh, signal });
  const release = (): void => earlier[Symbol.dispose]();
  try {
    const contact = options.observesContact ? await observeContact(plan.readiness) : undefined;
    let failure = isFresh ? await startUserContainers(plan, signal, onProgress) : undefined;
    if ((await options.afterFault?.()) === true)
      failure = await startUserContainers(plan, signal, onProgress);
    return { contact, failure, [Symbol.dispose]: release };
  } catch (error) {
    release();
    throw error;
  }
}
