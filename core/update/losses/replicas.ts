// The masters' registry and ZooKeeper's data are replicated, so they survive if enough of their volumes do.
import type { DangerId } from "../../mesos/dangers";
import { majorityOf } from "../../mesos/majority";
import { downgradesBetween, fromOneMaster } from "../../mesos/upgrades";
import { isVersion } from "../../mesos/versions";
import { flagOf } from "../../model/node-settings";
import type { ContainerPlan } from "../../model/plan";
import { changesMembers, type Owner } from "../changes/owners";
import { count } from "../../base/text";
import type { Impact, Loss } from "../../model/losses";

/** `kept` if a rule says that the data survives, or else why it may not. */
type Verdict = "kept" | (Pick<Loss, "certainty" | "why"> & { readonly needsNoConsent?: true });

const stores = {
  master: { what: "registry", danger: "registry-loss", verdictOn: onRegistry },
  zookeeper: { what: "zookeeper-data", danger: "zookeeper-data-loss", verdictOn: onZookeeper },
} as const satisfies Record<string, Pick<Loss, "what"> & { danger: DangerId; verdictOn: unknown }>;

const none: Impact = { losses: [], kept: [] };

/**
 * Returns the impact on the data that a section's nodes replicate.
 * @param owners all sections, because a change of ZooKeeper can restart the leading master
 */
export function impactOnReplicas(owner: Owner, owners: readonly Owner[]): Impact {
  const { role, before, succession } = owner;
  if ((role !== "master" && role !== "zookeeper") || before.length === 0) return none;
  if (succession.kind === "anew" && succession.isLost) return none;
  const { what, danger, verdictOn } = stores[role];
  const verdict = (role === "master" ? inMemory(owner, owners) : undefined) ?? onAny(owner, verdictOn);
  if (verdict === undefined) return none;
  if (verdict === "kept") return { losses: [], kept: [{ what }] };
  const { certainty, why, needsNoConsent } = verdict;
  return { losses: [{ what, certainty, why, ...(needsNoConsent !== true && { danger }) }], kept: [] };
}

function onAny(owner: Owner, verdictOn: (owner: Owner, kept: number) => Verdict): Verdict | undefined {
  const { before, succession, deleted, emptied } = owner;
  if (!isTouched(owner)) return undefined;
  if (succession.kind === "rolling") return "kept";
  if (succession.kind === "refused") return { certainty: "possible", why: succession.why };
  const kept = before.length - deleted.length - emptied.length;
  if (succession.kind === "anew" || kept === 0)
    return { certainty: "certain", why: "no node that has it keeps its volume" };
  return verdictOn(owner, kept);
}

function isTouched({ created, replaced, deleted, keptRunning }: Owner): boolean {
  return created.length + replaced.length + deleted.length + keptRunning.length > 0;
}

function onRegistry(owner: Owner, kept: number): Verdict {
  const { before, after, deleted, keptRunning } = owner;
  const overlaps = kept + majorityOf(before.length) > before.length;
  // Masters that change in place let new ones join one by one, and hand over to one that stays before others leave.
  if (keptRunning.length > 0 && (after.length > before.length || (deleted.length > 0 && !overlaps)))
    return "kept";
  if (before.length === 1 && after.length > 1)
    return { certainty: "possible", why: `${fromOneMaster.fact} (${fromOneMaster.source})` };
  // The remaining masters must form a quorum on their own, and every majority of the old masters
  // must include at least one of them.
  if (!overlaps || kept < majorityOf(after.length)) {
    const why = `only ${count(kept, "master")} of ${before.length} keep their replica`;
    return { certainty: "possible", why };
  }
  return uncheckedDowngrade(owner) ?? "kept";
}

/** A downgrade in place checks the registry first. One that recreates the masters has the danger `downgrade-refused`. */
function uncheckedDowngrade({
  versions: { before = "", after = "" },
  keptRunning,
}: Owner): Verdict | undefined {
  if (keptRunning.length > 0 || !isVersion(before) || !isVersion(after)) return undefined;
  const why = `Mesos ${after} may not read all that ${before} has written`;
  return downgradesBetween(before, after).length === 0
    ? undefined
    : { certainty: "possible", why, needsNoConsent: true };
}

/** With `registry: in_memory`, the registry lives in the leader's process. Losing it is expected, and needs no consent. */
function inMemory(owner: Owner, owners: readonly Owner[]): Verdict | undefined {
  const isInMemory = (master: ContainerPlan): boolean => flagOf(master, "registry") === "in_memory";
  const { before, after, replaced, deleted, keptRunning } = owner;
  if (![...before, ...after].some(isInMemory)) return undefined;
  const stopped = replaced.length + deleted.length + keptRunning.length;
  if (stopped === before.length) {
    const why = "every master restarts, and with registry: in_memory none reads it from disk";
    return { certainty: "certain", why, needsNoConsent: true };
  }
  const mayElect = owners.some((one) => (one === owner || one.role === "zookeeper") && isTouched(one));
  const why = "with registry: in_memory, only the leading master has it, and another may take over";
  return mayElect ? { certainty: "possible", why, needsNoConsent: true } : undefined;
}

/**
 * The new, empty servers must be too few to form a quorum on their own. Also, every possible majority of the old servers
 * must include at least one server that is kept.
 */
function onZookeeper(owner: Owner, kept: number): Verdict {
  const { before, after } = owner;
  if (changesMembers(owner)) return "kept";
  const empty = after.length - kept;
  if (kept + majorityOf(before.length) <= before.length)
    return {
      certainty: "possible",
      why: `only ${count(kept, "server")} of ${before.length} keep their data`,
    };
  if (empty < majorityOf(after.length)) return "kept";
  const why = `${count(empty, "server")} without data of ${after.length} could elect a leader among themselves`;
  return { certainty: "possible", why };
}
