// A name proves no ownership: two stacks may choose the same one on a shared engine. So a cluster also has a random id,
// in its stack and in its labels. A cluster of an earlier release cannot get one, because a new label would replace its
// containers. Its run label stands in for the id.
import type { Identity, Ownership } from "./inputs";
import { LABEL } from "./labels";
import type { ClusterPlan } from "./plan";

type Labels = Readonly<Record<string, string>>;

/** The variable in which a program's stack stores a cluster's id. */
export const idVariable = "MESOS_MATRIX_CLUSTER_ID";

/** The ids by which a stack recognises its own Docker objects. */
export interface OwnIds {
  /** Values of `identityOf`. There are several only while an update changes the run label of a cluster without an id. */
  readonly identities: readonly string[];
  /**
   * The ids of the stack's containers and networks, and the name of its note (see core/engine/orphans.ts). Set only if the
   * identities are not enough. For example, an earlier release gave every stack called `dev` the run label `stack-dev`.
   */
  readonly dockerIds?: readonly string[] | undefined;
}

/** A container, network or volume. A volume's id is its name. */
export interface Labelled {
  readonly id: string;
  readonly labels: Labels;
}

export function identityOf({ id, run }: Pick<Ownership, "id" | "run">): string {
  return id ?? run;
}

/** Like `identityOf`. Empty for a short-lived helper container, such as a recorder. */
export function identityIn(labels: Labels): string {
  return labels[LABEL.id] ?? labels[LABEL.run] ?? "";
}

/** Whether an identity is one of our random ids or run ids, which no other stack has. */
export function isUnique(identity: string): boolean {
  return /^(?:[0-9a-f]{8}){1,2}$/.test(identity);
}

/** Reads the owner from a plan's labels. */
export function ownershipIn(
  plan: Pick<ClusterPlan, "cluster" | "labels" | "lifetime" | "origin">,
): Ownership {
  const { cluster, labels } = plan;
  const { [LABEL.run]: run = "", [LABEL.cell]: cell = cluster } = labels;
  return withIdentity(
    { run, cell, owner: labels[LABEL.owner], expires: labels[LABEL.expires], ...unlabelled(plan) },
    { id: labels[LABEL.id], creator: labels[LABEL.creator] },
  );
}

/** Picks the parts of an ownership that only the plan stores. */
export function unlabelled({
  lifetime,
  origin,
}: Pick<Ownership, "lifetime" | "origin">): Pick<ClusterPlan, "lifetime" | "origin"> {
  return { ...(lifetime && { lifetime }), ...(origin === undefined ? {} : { origin }) };
}

/** Returns the ISO time after which a cluster may be removed, apart from extensions, or undefined if it never expires. */
export function expiryIn({ expires, lifetime }: Pick<Ownership, "expires" | "lifetime">): string | undefined {
  return lifetime === undefined ? expires : lifetime.expires;
}

/** Adds `seconds` to `now` and returns the result as an ISO timestamp. */
export function after(now: Date, seconds: number): string {
  return new Date(now.getTime() + seconds * 1000).toISOString();
}

/**
 * Returns the later of the current expiry and the requested time, `wished`. A cluster that never expires is
 * not affected.
 */
export function extendedExpiry(expires: string | undefined, wished: string): string | undefined {
  return expires === undefined || expires > wished ? expires : wished;
}

export function withIdentity(ownership: Ownership, { id, creator }: Identity): Ownership {
  const { id: _id, creator: _creator, ...rest } = ownership;
  return { ...rest, ...(id === undefined ? {} : { id }), ...(creator === undefined ? {} : { creator }) };
}

/** Extends a stack's ids to the objects that it is about to create. */
export function ownIdsWith({ identities, dockerIds }: OwnIds, ownership: Ownership): OwnIds {
  const all = [...new Set([...identities, identityOf(ownership)])];
  return { identities: all, dockerIds: dockerIds ?? (all.every(isUnique) ? undefined : []) };
}

/** Names what a cluster puts on a host outside Docker, such as its firewall chain. */
export function hostTag(cluster: string, id: string | undefined): string {
  return id === undefined ? cluster : `${cluster}-${id}`;
}

/**
 * Divides the objects that have one cluster name on one engine into a stack's own and those of other stacks. Another
 * stack's lease is in neither list, because a lease may outlive its cluster.
 */
export function byOwner<T extends Labelled>(
  objects: readonly T[],
  { identities, dockerIds }: OwnIds,
): { readonly own: T[]; readonly others: T[] } {
  const alike = objects.filter(({ labels }) => identities.includes(identityIn(labels)));
  const isLookalike =
    dockerIds !== undefined &&
    alike.some(({ labels }) => LABEL.node in labels) &&
    !alike.some(({ id }) => dockerIds.includes(id));
  const own = new Set(isLookalike ? [] : alike);
  const others = objects.filter(
    (one) => !own.has(one) && identityIn(one.labels) !== "" && !(LABEL.lease in one.labels),
  );
  // A helper container belongs to the cluster that has the name.
  const helpers = objects.filter(({ labels }) => identityIn(labels) === "");
  return others.length === 0 && identities.length > 0
    ? { own: [...own, ...helpers], others }
    : { own: [...own], others: [...others, ...helpers] };
}
