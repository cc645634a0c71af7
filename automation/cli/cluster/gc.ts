import { failureMessage } from "../../../core/connection/failure";
import { clearDrills } from "../../drills/clear";
import { nameRule } from "../../../core/validation/name";
import { abandonedEntries } from "../../drills/journal";
import { readRecord } from "../../../core/records/cluster-record";
import { holderReason, judgeGarbage, withoutHolders } from "../../../core/lifetime/garbage";
import { ClusterHeldError, holdCluster, removeStaleHolds } from "../../../core/records/holds/hold";
import { inventory, type KnownCluster, knownOf } from "../../../core/inventory/known-clusters";
import { removeUnusedLoginFiles } from "../../../core/records/login-files";
import { requireOwnEngine } from "../../../core/inventory/own-engine";
import { abandonedTempFolders, avoidFullTmpdir, removeTempFolder } from "../../../core/system/temp-folders";
import { remove } from "./down";
import { collectProjects } from "./gc-projects";
import { showStorage, type StorageOptions } from "./gc-storage";
import type { Interruption } from "../../terminal/interruption";
import { print, info } from "../messages";
import type { LeftCopy } from "../../../core/lifetime/left-copies";
import { identityOf } from "../../../core/model/identity";
import { type Confirmed, confirmGarbage } from "../../../core/lifetime/confirm-garbage";
import { stackRefusal } from "../../clusters/removal/plan-removal";
import { gatherStackFacts } from "../../clusters/removal/remove-cluster";
import { findCluster } from "../../../core/inventory/find-cluster";
import type { Unknown } from "../../../core/pulumi/failure";
import { onMachineOf, UnreachableMachineError } from "../../../core/hosts/machines/of-cluster";

export interface GcCommandOptions extends StorageOptions {
  /** Only consider the clusters of the run with this id. */
  readonly run?: string;
  /** Only consider this Google Cloud project. */
  readonly project?: string;
  /** Only consider the engines of these ssh hosts. */
  readonly on?: string;
}

/** The result of garbage-collecting one cluster or folder. */
interface Outcome {
  readonly kind: "cluster" | "cloud" | "folder" | "drill" | "machine" | "copy";
  readonly name: string;
  readonly outcome:
    | "removed"
    | "would be removed"
    | "could not be removed"
    | "stays"
    | "undone"
    | "would be undone"
    | "could not be undone";
  readonly why: string;
}

/**
 * `mesos-matrix gc`: removes clusters that have expired or whose owning process has died, along with their tasks,
 * stacks and local records. It also removes the temporary folders of dead processes, and undoes any faults that a
 * killed drill left in the remaining clusters. It only removes resources that it can identify as created by
 * mesos-matrix.
 * @param names if not empty, only these clusters are considered
 */
export async function gcCommand(
  names: readonly string[],
  options: GcCommandOptions,
  interruption: Interruption,
): Promise<number> {
  avoidFullTmpdir();
  const done: Outcome[] = [];
  const tell = (outcome: Outcome): void => {
    done.push(outcome);
    if (options.json !== true) print(`${outcome.name}: ${outcome.outcome}: ${outcome.why}\n`);
  };
  const dry = options.dryRun === true;
  const everything = names.length === 0 && options.run === undefined;
  const includes = ({ name, run }: Pick<KnownCluster, "name" | "run">): boolean =>
    everything || names.includes(name) || run === options.run;
  const seenCopies = new Set<string>();
  const collectCopies = async (): Promise<void> => {
    const { leftCopies } = await import("../../../core/lifetime/left-copies.js");
    for (const copy of await leftCopies()) {
      if (seenCopies.has(copy.name) || !includes({ name: copy.name, run: copy.run ?? "" })) continue;
      seenCopies.add(copy.name);
      tell({ kind: "copy", name: copy.name, ...(await collectCopy(copy, dry)) });
    }
  };
  const collectAll = async (clusters: readonly KnownCluster[]): Promise<void> => {
    // Remove machine pools first, because deleting a machine also removes the clusters on it.
    for (const cluster of clusters.toSorted((a, b) => Number(b.pool) - Number(a.pool)))
      if (!interruption.signal.aborted)
        (
          await visit(cluster, { dry, isNamed: names.includes(cluster.name), collectCopies }, interruption)
        ).forEach(tell);
  };
  const { project, on } = options;
  if (on !== undefined) {
    const { onEachMachine } = await import("./gc-machines.js");
    const unusable = await onEachMachine(on, interruption.signal, async () => {
      await collectAll((await inventory()).filter((one) => one.here && includes(one)));
      await collectCopies();
    });
    for (const machine of unusable) tell({ kind: "machine", outcome: "could not be removed", ...machine });
    return interruption.signal.aborted ? 130 : conclude(done, options);
  }
  const inCloud = await collectProjects(
    { project, dryRun: dry, isEverything: everything, includes },
    interruption,
  );
  // A cluster that has a record here is reported below.
  for (const { name, outcome, why } of inCloud)
    if (project !== undefined || outcome === "could not be removed" || readRecord(name) === undefined)
      tell({ kind: "cloud", name, outcome, why });
  if (project !== undefined) return interruption.signal.aborted ? 130 : conclude(done, options);
  const selected = (await inventory()).filter(includes);
  const isListed = (name: string): boolean => [...selected, ...inCloud].some((one) => one.name === name);
  for (const name of names.filter((one) => !isListed(one))) {
    const cluster = await findCluster(name);
    if (cluster.kind === "found") selected.push(knownOf(cluster));
    else if (cluster.kind === "absent") info(`there is no cluster ${name}`);
    else tell({ kind: "cluster", name, outcome: "could not be removed", why: cluster.why });
  }
  await collectAll(selected);
  if (interruption.signal.aborted) return 130;
  if (!dry && everything) {
    removeStaleHolds();
    removeUnusedLoginFiles();
  } else if (!dry) for (const name of [...names, ...selected.map(({ name }) => name)]) removeStaleHolds(name);
  for (const name of everything ? abandonedTempFolders() : []) {
    const why = "the process that created it is dead";
    if (!dry) removeTempFolder(name);
    tell({ kind: "folder", name, outcome: dry ? "would be removed" : "removed", why });
  }
  const code = conclude(done, options);
  if (everything) await showStorage(options);
  return code;
}

/** Prints what has not been printed yet, and returns the exit code. */
function conclude(done: readonly Outcome[], { json }: GcCommandOptions): number {
  if (json === true) process.stdout.write(`${JSON.stringify(done, null, 2)}\n`);
  else if (done.length === 0) info("nothing has expired or was left behind");
  return done.some(({ outcome }) => outcome.startsWith("could not")) ? 1 : 0;
}

interface VisitOptions {
  readonly dry: boolean;
  readonly isNamed: boolean;
  /** Collects the files that killed runs have sent to the selected machine. */
  readonly collectCopies: () => Promise<void>;
}

async function collectCopy(
  { name, remove: isGarbage, why }: LeftCopy,
  dry: boolean,
): Promise<Pick<Outcome, "outcome" | "why">> {
  if (!isGarbage || dry) return { outcome: isGarbage ? "would be removed" : "stays", why };
  const { removeVolumes } = await import("../../../core/images/copies/volumes.js");
  return removeVolumes([name]).then(
    () => ({ outcome: "removed", why }),
    (error: unknown) => ({ outcome: "could not be removed", why: `${why}; ${failureMessage(error)}` }),
  );
}

/** Removes a cluster if it is garbage, and otherwise undoes the faults that a killed drill has left in it. */
async function visit(
  cluster: KnownCluster,
  { dry, isNamed, collectCopies }: VisitOptions,
  interruption: Interruption,
): Promise<Outcome[]> {
  const { name } = cluster;
  const isGarbage = judgeGarbage(cluster, new Date()).remove;
  const hasFaults = (): boolean => nameRule(name) === undefined && abandonedEntries(name).size > 0;
  const work = async (): Promise<Outcome[]> => {
    // `collect` asks the stack anyway.
    const judged = isGarbage && !dry ? undefined : await judge(cluster, isNamed);
    const outcome =
      judged === undefined || (judged.outcome === "would be removed" && !dry)
        ? await collect(cluster, interruption)
        : judged;
    return outcome.outcome === "stays" && hasFaults() ? [outcome, await undoDrills(name, dry)] : [outcome];
  };
  if (cluster.machine === undefined || !(isGarbage || hasFaults())) return work();
  return onMachineOf(name, () => collectCopies().then(work)).catch((error: unknown) => {
    if (!(error instanceof UnreachableMachineError)) throw error;
    return [{ kind: "cluster", name, outcome: "could not be removed", why: error.message }];
  });
}

/** Reading a cluster's stack and hosts takes time, so that is done only if it looks like garbage or was named. */
async function judge(cluster: KnownCluster, isNamed: boolean): Promise<Outcome> {
  const about = { kind: "cluster", name: cluster.name } as const;
  const { remove: garbage, why } = judgeGarbage(cluster, new Date());
  const isInReach = (cluster.worker ?? cluster.otherEngine ?? cluster.mayRunElsewhere) === undefined;
  if (!garbage && !(isNamed && isInReach)) return { ...about, outcome: "stays", why };
  return outcomeOf(cluster, await confirmed(cluster));
}

async function confirmed(cluster: KnownCluster): Promise<Confirmed | Unknown> {
  const answer = await confirmGarbage(cluster);
  if (answer.kind === "unknown" || !answer.remove) return answer;
  const identity = identityOf(cluster) || undefined;
  const facts = await gatherStackFacts(cluster.name, { found: answer.found, identity });
  // The locks are left to the removal, which first ends the processes of dead commands.
  const refusal = stackRefusal(facts, "free");
  return refusal === undefined ? answer : { kind: "unknown", why: `${answer.why}, but ${refusal}` };
}

function outcomeOf({ name }: KnownCluster, answer: Confirmed | Unknown): Outcome {
  const outcome =
    answer.kind === "unknown" ? "could not be removed" : answer.remove ? "would be removed" : "stays";
  return { kind: "cluster", name, outcome, why: answer.why };
}

/** Judges a cluster again while holding it, because it may have been extended, or created anew, since the listing. */
async function collect(listed: KnownCluster, interruption: Interruption): Promise<Outcome> {
  const { name } = listed;
  const identity = identityOf(listed);
  const about = { kind: "cluster", name } as const;
  try {
    using _hold = holdCluster(name, "removal", { work: "gc" });
    const cluster =
      listed.here || listed.stack
        ? (await inventory()).find((one) => one.name === name && identityOf(one) === identity)
        : listed;
    if (cluster === undefined) return { ...about, outcome: "removed", why: "it is already gone" };
    const answer = await confirmed(withoutHolders(cluster));
    if (answer.kind === "unknown" || !answer.remove) return outcomeOf(cluster, answer);
    const isGone = await remove(name, interruption, {
      found: answer.found,
      identity: identity || undefined,
    });
    return { ...about, outcome: isGone ? "removed" : "could not be removed", why: answer.why };
  } catch (error) {
    if (!(error instanceof ClusterHeldError)) throw error;
    return { ...about, outcome: "stays", why: holderReason(error.holder) };
  }
}

async function undoDrills(name: string, dry: boolean): Promise<Outcome> {
  const about = { kind: "drill", name } as const;
  const why = "a drill was killed before it had undone its fault";
  if (dry) return { ...about, outcome: "would be undone", why };
  try {
    using _hold = holdCluster(name, "fault", { work: "gc" });
    await requireOwnEngine(name);
    return { ...about, outcome: "undone", why: `${why}; ${(await clearDrills(name)).join(", ")}` };
  } catch (error) {
    if (error instanceof ClusterHeldError)
      return { ...about, outcome: "stays", why: holderReason(error.holder) };
    return { ...about, outcome: "could not be undone", why: `${why}; ${failureMessage(error)}` };
  }
}
