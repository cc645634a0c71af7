// Every command finds its cluster here. The stack's state is the truth, the record points to it and caches it, and the
// engines show what is left of it.
import { advise } from "../base/advice";
import { PreconditionError } from "../base/errors";
import { namesNoEngine, otherEngineProblem } from "./own-engine";
import { identityIn } from "../model/identity";
import {
  backendAt,
  backendText,
  defaultBackend,
  localBackend,
  withoutPassword,
} from "../pulumi/backend-choice";
import { sshHostsOf } from "../model/host-moves";
import { shellWord } from "../base/shell";
import { type Unknown, warnOf } from "../pulumi/failure";
import { unseenText, type UnseenStack } from "./unseen-stack";
import { type FindOptions, fromRecord, type StackOfCluster, useStackOf } from "./find-stack";
import { type RecordedHost, recordedHosts } from "../records/host-record";
import { type FoundObjects, labelledClusters, lookFor } from "./labelled-clusters";
import { programPlan } from "../records/program-record";
import { plural, printable } from "../base/text";
import type { ClusterPlan, SshHostPlan } from "../model/plan";
import { hostId, isSameHost, localHost } from "../model/logical-names";
import { isPool } from "../records/record-kinds";
import { namesakeText } from "./namesakes";
import { hasCluster } from "../pulumi/state";

export interface ClusterFacts extends Omit<StackOfCluster, "kind">, FoundObjects {
  readonly name: string;
}

export interface FoundCluster extends ClusterFacts {
  readonly kind: "found";
  /** Whether it belongs to a user's own Pulumi program, whose stack the CLI never changes. */
  readonly isOfProgram: boolean;
  /** Set if its stack was created and was not found, while the cluster may still run. */
  readonly unseen: UnseenStack | undefined;
}

/** Neither the stack nor the engines have the cluster. An empty stack, an old record or a namesake may exist. */
export interface AbsentCluster extends ClusterFacts {
  readonly kind: "absent";
}

export interface UnknownCluster extends Unknown {
  /** The cluster as this machine last knew it, if its engines still have it. */
  readonly cached?: FoundCluster | undefined;
}

interface ClusterOptions extends FindOptions {
  /** Whether to skip querying the hosts if the stack already shows that the cluster exists. */
  readonly skipHosts?: boolean;
}

const usingRecord = "using this machine's record, which may be out of date";

/**
 * Finds a cluster by its name. The answer is `absent` only if its backend and its engines were read. Like
 * `useStackOf`, it makes this process use that backend.
 * @throws DockerError if the local engine is needed, and does not answer
 */
export async function findCluster(
  name: string,
  options: ClusterOptions = {},
): Promise<FoundCluster | AbsentCluster | UnknownCluster> {
  const stack = await useStackOf(name, { inPrograms: true, ...options });
  const isRecorded = stack.kind === "unknown" || stack.record !== undefined;
  const problem = isRecorded ? await otherEngineProblem(name) : undefined;
  if (problem !== undefined) return { kind: "unknown", why: problem };
  if (stack.kind === "read") return onItsEngines(name, stack, options);
  const known = fromRecord(name);
  if (known.record === undefined && programPlan(name) === undefined) return stack;
  const cached = await onItsEngines(name, known);
  return { ...stack, cached: cached.kind === "found" && cached.own !== undefined ? cached : undefined };
}

async function onItsEngines(
  name: string,
  found: StackOfCluster,
  { skipHosts = false }: ClusterOptions = {},
): Promise<FoundCluster | AbsentCluster> {
  const copiedPlan = hasOwnPlan(found) ? undefined : programPlan(name);
  const stack = copiedPlan === undefined ? found : withPlan(found, copiedPlan);
  const { hosts, here } = enginesOf(stack, recordedHosts(stack.cluster));
  const seen = await lookFor(
    stack.cluster,
    stack.stored.ownIds,
    skipHosts && hasCluster(stack) ? [] : hosts,
    here,
  );
  return judgeCluster({ ...stack, ...seen, name }, copiedPlan, namesNoEngine(name), new Date());
}

/** A program's stack has no plan until an update has finished. */
function hasOwnPlan(stack: StackOfCluster): boolean {
  const { program, record, stored } = stack;
  return program === undefined ? hasCluster(stack) || record !== undefined : stored.plan !== undefined;
}

function withPlan(stack: StackOfCluster, plan: ClusterPlan): StackOfCluster {
  return { ...stack, stored: { ...stack.stored, plan, ownIds: { identities: [identityIn(plan.labels)] } } };
}

/**
 * Decides whether a cluster exists. It is absent only if nothing of it can still run or cost money.
 * @param copiedPlan this machine's copy of a program's plan, if that replaces the stack's own
 * @param mayRunElsewhere whether it may be on an engine that was not queried
 */
function judgeCluster(
  facts: ClusterFacts,
  copiedPlan: ClusterPlan | undefined,
  mayRunElsewhere: boolean,
  now: Date,
): FoundCluster | AbsentCluster {
  const { record, stored, program } = facts;
  const mayRun = facts.own !== undefined || hasSilentHost(facts, now);
  // No engine shows a pool's machines, or a cloud's network, so only a stack that is certainly gone rules them out.
  const isOnGoogle =
    record?.target === "gcp" || sshHostsOf(copiedPlan).some(({ machine }) => machine !== undefined);
  const mayBeElsewhere =
    record !== undefined &&
    (record.backend === undefined || (isPool(record) && !isOver(record.ownership.expires, now)));
  const mayCost = isOnGoogle && (mayBeElsewhere || facts.unseen?.isInService === true);
  const unseen = mayRun || mayCost ? facts.unseen : undefined;
  const isUnfinished = record !== undefined && (stored.attempted !== undefined || stored.plan === undefined);
  return hasCluster(facts) || mayRun || unseen !== undefined || isUnfinished || mayRunElsewhere
    ? { ...facts, kind: "found", isOfProgram: (copiedPlan ?? program) !== undefined, unseen }
    : { ...facts, kind: "absent" };
}

/** Chooses the engines to query. Leaves out the recorded hosts that have left the plan, which may be gone for good. */
function enginesOf(
  { record, stored: { plan, applied } }: StackOfCluster,
  recorded: readonly SshHostPlan[],
): { readonly hosts: readonly SshHostPlan[]; readonly here: boolean } {
  const planned = [...(applied?.hosts ?? []), ...(plan?.hosts ?? [])].filter((host) => host.kind === "ssh");
  const isLocal = record === undefined ? plan?.network !== undefined : record.target === "local";
  if (planned.length === 0 && !isLocal) return { hosts: recorded, here: recorded.length === 0 };
  // The stack of an early release has its logins only in the plan. A machine that was never created has no address.
  const known = planned
    .flatMap((host) => recorded.find((one) => isSameHost(one, host)) ?? (applied === undefined ? [] : host))
    .filter(({ login }) => login.address !== "");
  const hosts = [...new Map(known.map((host) => [hostId(host), host])).values()];
  return { hosts, here: isLocal || applied?.network !== undefined || hosts.length === 0 };
}

/** The part of an answer that `useStackOf` gave. */
export function stackOf(facts: ClusterFacts): StackOfCluster {
  const { cluster, inPulumi, unseen, state, copy, program, record, stored } = facts;
  return { kind: "read", cluster, inPulumi, unseen, state, copy, program, record, stored };
}

/** Whether a host that may still exist did not answer. */
export function hasSilentHost({ unreachable }: FoundObjects, now: Date): boolean {
  return unreachable.some(({ host }) => !isOver((host as RecordedHost).until, now));
}

/** Whether Google has deleted the machines with this end by now. */
function isOver(time: string | undefined, now: Date): boolean {
  return time !== undefined && Date.parse(time) < now.getTime();
}

/**
 * Accepts an answer of `findCluster` for a command that works on its containers, and leaves its stack alone.
 * @throws PreconditionError unless the containers of that name are the cluster's own
 */
export async function usable(cluster: FoundCluster | AbsentCluster | UnknownCluster): Promise<FoundCluster> {
  if (cluster.kind === "unknown") {
    if (cluster.cached === undefined) throw new PreconditionError(cluster.why);
    warnOf(cluster, usingRecord);
    return usable(cluster.cached);
  }
  const { name, others } = cluster;
  if (others.some(({ containers }) => containers > 0))
    throw new PreconditionError(`${namesakeText(name, others)}\nto use it, pass that stack's --backend`);
  if (cluster.kind === "found") {
    if (cluster.unseen !== undefined) warnOf({ why: unseenText(name, cluster.unseen) }, usingRecord);
    return cluster;
  }
  if (cluster.record !== undefined)
    throw new PreconditionError(
      `there is no cluster ${name} any more: it was removed from ${backendText(backendAt(cluster.stored.backend))}\nto delete this machine's record: ${advise("down", { name, kind: "lasting" })}`,
    );
  const known = [...new Set((await labelledClusters()).map((one) => one.name))].filter((one) => one !== name);
  throw new PreconditionError(
    known.length === 0
      ? `there is no cluster ${name}, nor any other, on this machine`
      : `there is no cluster ${name} on this machine; there ${plural(known.length, "is", "are")} ${known.join(", ")}`,
  );
}

/** @throws PreconditionError if an update or a removal would not reach the cluster's stack */
export function requireChangeable(cluster: FoundCluster, { toCreate = false } = {}): void {
  const { name, otherBackend, unseen, stored } = cluster;
  if (isOnAnotherMachine(cluster))
    throw new PreconditionError(
      [
        `${name} is a local cluster of ${printable(stored.identity?.creator ?? "another machine")}, and this Docker engine has nothing of it`,
        "run this on that machine, or choose another name",
        `if its engine is gone for good: ${advise("down", { name, kind: "lasting" }, "--forget-host", localHost)}`,
      ].join("\n"),
    );
  if (otherBackend !== undefined)
    throw new PreconditionError(
      [
        `this machine's cluster ${name} is in ${backendText(otherBackend)}, but ${backendText(defaultBackend())} is selected`,
        `to change that cluster, pass --backend ${shellWord(withoutPassword(otherBackend))}`,
        ...(toCreate ? ["for a second cluster, choose another name, or another XDG_STATE_HOME"] : []),
      ].join("\n"),
    );
  if (unseen !== undefined) throw new PreconditionError(unseenText(name, unseen));
}

/** Whether a shared backend has the stack of a local cluster that this machine has never managed, and cannot see. */
export function isOnAnotherMachine({ cluster, record, own, stored }: FoundCluster): boolean {
  if (record !== undefined || own !== undefined || stored.plan?.network === undefined) return false;
  const wasHere = stored.ownIds.identities.includes(identityIn(programPlan(cluster)?.labels ?? {}));
  return !wasHere && backendAt(stored.backend) !== localBackend();
}
