import type { UpdateSteps } from "../../components/update-start";
import { expectedFailure } from "../../engine/failure";
import { linkOf, withHosts } from "../../engine/hosts";
import { beginCreation, endCreation, removeOrphanedNetwork, removeOrphans } from "../../engine/orphans";
import { type AppliedPlan, appliedPlan, type Outcome } from "../../plan/applied-plan";
import type { ClusterChange } from "../../plan/cluster-change";
import { localHost } from "../../plan/host-choice";
import type { ClusterPlan } from "../../plan/types";
import { bridgeOf } from "../../plan/user-places";
import { readRemains, readUpdates } from "../inventory/deployed";
import { located } from "../inventory/host-addresses";
import { recordProgramPlan } from "../inventory/program-record";
import { refusal } from "../pulumi/program-refusal";
import { readyToChange } from "./before-change";

/** The part that a Pulumi program plays in the update of one cluster, after planning it. */
export interface ProgramUpdate extends UpdateSteps {
  /** Runs once Pulumi has recorded all containers. */
  readonly containersRecorded: () => Promise<void>;
  /** Returns what to store of the declared plan, or undefined if Pulumi has left out a part of it. */
  readonly applied: (plan: ClusterPlan, outcome: Outcome) => AppliedPlan | undefined;
  /** Runs once the plan is stored. */
  readonly stored: () => void;
}

export async function programUpdate(
  change: ClusterChange,
  say: (line: string) => void,
): Promise<ProgramUpdate> {
  const { plan } = change.after;
  const remains = await readRemains(plan.cluster);
  const { begun, finished, dockerIds } = await readUpdates(plan.cluster);
  const isDue = begun !== finished || needsSteps(change);
  const number = isDue ? begun + 1 : begun;

  let hasBegun = false;
  const cleared = new Map<string, Promise<void>>();
  const noted: string[] = [];
  const clear = async (engine: string | undefined): Promise<void> => {
    for (const name of await removeOrphans(plan.cluster, dockerIds, engine))
      say(`removed ${name}, which an interrupted update had left`);
    const network = plan.network ?? bridgeOf(plan);
    if (network !== undefined) await removeOrphanedNetwork(plan.cluster, network.name, dockerIds, engine);
  };
  const clearHost = async (key: string): Promise<void> => {
    if (hasBegun && !cleared.has(key)) cleared.set(key, onHost(plan, key, clear));
    await cleared.get(key);
  };
  const begin = async (): Promise<void> => {
    await readyToChange(change, { onProgress: say }).catch(report);
    hasBegun = true;
    // The network of a local cluster waits for nothing else.
    if (plan.network !== undefined) await clearHost(localHost);
  };
  return {
    number,
    begin: isDue ? begin : undefined,
    clearHost,
    async noteContainers(key) {
      if (!hasBegun) return;
      noted.push(key);
      await onHost(plan, key, (engine) => beginCreation(plan, engine));
    },
    async containersRecorded() {
      await Promise.all(noted.map((key) => onHost(plan, key, (engine) => endCreation(plan.cluster, engine))));
    },
    applied(declared, outcome) {
      const applied = appliedPlan(declared, change.diff.operations, remains, outcome);
      return applied && { ...applied, update: number };
    },
    stored: () => recordProgramPlan(plan),
  };
}

/** Whether the change may create or remove a container, or may have to remove an app that Pulumi does not know. */
function needsSteps({ before, diff }: ClusterChange): boolean {
  return (
    before?.untrackedApps !== undefined ||
    diff.changes.some(({ touched }) => touched.some(({ kind }) => kind === "container"))
  );
}

function onHost(
  plan: ClusterPlan,
  key: string,
  work: (engine: string | undefined) => Promise<void>,
): Promise<void> {
  const hosts = located(plan).hosts.filter((host) => host.key === key);
  return withHosts(hosts, (links) => work(linkOf(links, key).engine)).catch(report);
}

/** These steps run after the program has returned, so nothing else can keep the stack trace from the user. */
function report(error: unknown): never {
  const expected = expectedFailure(error);
  throw expected === undefined ? error : refusal(expected.message);
}
