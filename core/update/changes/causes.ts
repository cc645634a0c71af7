// An edit also changes parts of the cluster outside its own section. These tables say which edits can do that.
import type { Described, Reason } from "../../model/changes";
import type { Role } from "../../model/plan";

const security = ["tls", "authentication"];
const ofMesos = [...security, "timings", "flags", "zookeeper.count", "zookeeper.path"];

/** The keys outside a section whose edits change its containers, even if it has edits of its own. */
export const sharedKeys: Readonly<Partial<Record<Role, readonly string[]>>> = {
  zookeeper: ["timings"],
  master: ofMesos,
  agent: ofMesos,
  marathon: security,
  user: security,
};

/** The keys that decide which nodes exist, and with which addresses and labels. */
export const layoutKeys = [
  "target",
  "mesos-matrix:run",
  "--fixed-ports",
  "zookeeper.count",
  "masters.count",
  "marathon.count",
];

/** The keys whose edits may change a section that has none of its own, the likeliest first. */
export const indirectKeys = [
  ...layoutKeys,
  ...ofMesos,
  "mesos",
  "masters.version",
  "mesosDns",
  "loadBalancer",
  "marathon",
  "leaderAddress",
  "libmesos",
  "registry",
  "containers",
];

/**
 * Files each reason that only follows from others under the edit that explains it.
 * @param others the edits that may belong to no change
 */
export function withCauses<T extends Described>(changes: readonly T[], others: readonly Reason[]): T[] {
  const all = [...changes.flatMap(({ reasons }) => reasons), ...others];
  const causes = all.filter(({ edit }) => edit?.action !== undefined && edit.follows === undefined);
  const explained = (reason: Reason): Reason => {
    const [cause] = (reason.edit?.follows ?? []).flatMap((key) => causes.filter((one) => isUnder(one, key)));
    return { ...reason, ...cause, what: reason.what };
  };
  return changes.map((change) => ({ ...change, reasons: change.reasons.map(explained) }));
}

/** Whether a reason's key is this one, or inside it. */
export function isUnder({ key }: Reason, parent: string): boolean {
  return key === parent || key.startsWith(`${parent}.`) || key.startsWith(`${parent}[`);
}
