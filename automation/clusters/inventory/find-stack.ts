// The first half of `findCluster`: which backend has a cluster's stack, and what that stack and the record say.
import { existsSync } from "node:fs";
import { identityOf, type Proof, proofWith } from "../../../plan/identity";
import { backendFolder } from "../pulumi/backend";
import {
  backendAt,
  defaultBackend,
  isSameBackend,
  localBackend,
  pointerTo,
  projectBackend,
  requestedBackend,
  searchedBackends,
  useBackend,
} from "../pulumi/backend-choice";
import {
  readStack,
  searchBackends,
  type StackRead,
  type Unknown,
  unreadable,
  warnOf,
} from "../pulumi/read-stack";
import { wasOpened } from "../pulumi/stack-folder";
import type { StackState, StateResource } from "../pulumi/state";
import { type ClusterRecord, readRecord, recordedPlan } from "./cluster-record";
import { noteStoredHosts } from "./host-record";
import { reconcile, type Stored } from "./reconcile";
import { clusterIn, storedIdentity, type StoredIdentity } from "./stored-identity";
import { plansIn } from "./stored-plans";
import { shellWord } from "../../../plan/hosts/shell";

export interface FindOptions {
  /** Whether the caller creates the cluster if it is absent. Its backend need not exist yet. */
  readonly toCreate?: boolean;
  /** The only backend to read, from `pointerTo`. */
  readonly backend?: string | undefined;
}

export interface StackOfCluster {
  readonly kind: "read";
  /** The cluster's name on its engines. The config of a `pulumi up` stack may give it another one than the stack's. */
  readonly cluster: string;
  /** Undefined if the backend has no such stack. */
  readonly state: StackState | undefined;
  /** Whether the state is damaged, and `state` is its last intact copy. */
  readonly isCopy: boolean;
  /** This machine's record, unless it describes another cluster than the stack. */
  readonly record: ClusterRecord | undefined;
  readonly stored: Stored & StoredIdentity & { readonly backend: string };
  /** Set if the user asks for one backend, while this machine keeps a cluster of that name in this other one. */
  readonly otherBackend?: string;
}

/** Reads a cluster's stack, and makes this process use its backend. */
export async function findStackOf(
  name: string,
  options: FindOptions = {},
): Promise<StackOfCluster | Unknown> {
  const found = await chooseStack(name, options);
  if (found.kind === "unknown") return found;
  for (const one of [name, found.cluster]) useBackend(one, backendAt(found.stored.backend));
  if ((found.state ?? found.record) !== undefined)
    noteStoredHosts(found.cluster, found.state?.resources ?? []);
  return found;
}

/** Describes a cluster by its record alone, for when its stack cannot be read. */
export function fromRecord(name: string): StackOfCluster {
  return merged(name, defaultBackend(), { kind: "absent" });
}

async function chooseStack(
  name: string,
  { toCreate = false, backend }: FindOptions,
): Promise<StackOfCluster | Unknown> {
  const read = (url: string): Promise<StackOfCluster | Unknown> => readIn(name, url, toCreate);
  if (backend !== undefined) return read(backendAt(backend));
  const [recorded, requested] = [await recordedBackend(name), requestedBackend()];
  if (recorded === undefined) return search(name, toCreate);
  if (requested === undefined || isSameBackend(requested, recorded)) return read(recorded);

  const asked = await read(requested);
  // The stack may have moved, or its backend may have two addresses.
  if (asked.kind === "unknown" || (hasCluster(asked) && asked.record !== undefined)) return asked;
  const own = await read(recorded);
  if (own.kind === "unknown") return own;
  if (!hasCluster(own)) return asked;
  return { ...(hasCluster(asked) ? asked : own), otherBackend: recorded };
}

/** A record of an earlier release names no backend, but most of those stacks are in ours. */
async function recordedBackend(name: string): Promise<string | undefined> {
  const record = readRecord(name);
  if (record === undefined) return undefined;
  if (record.backend !== undefined) return backendAt(record.backend);
  return (await readStack(name, localBackend(), true)).kind === "found" ? localBackend() : undefined;
}

async function search(name: string, toCreate: boolean): Promise<StackOfCluster | Unknown> {
  const answer = await searchBackends<StackOfCluster>(async (url) => {
    const stack = await readIn(name, url, toCreate);
    if (stack.kind === "unknown") return stack;
    // An empty stack in the user's own backend is no reason to put a cluster there, or to delete that stack.
    const counts = url === defaultBackend() ? stack.state !== undefined : hasCluster(stack);
    return counts ? { kind: "found", stack } : { kind: "absent" };
  });
  if (answer.kind === "found") return unlessAmbiguous(name, answer.stack);
  if (answer.kind === "absent") return fromRecord(name);
  // A login that serves the user's other projects must not keep them from creating a cluster in our backend.
  if (!toCreate || searchedBackends().length === 1 || projectBackend() !== undefined) return answer;
  warnOf(answer, "using the local backend");
  return readIn(name, defaultBackend(), toCreate);
}

/** `bin/pulumi` ignores a login, so the user may have one `dev` in our backend, and the team another in theirs. */
async function unlessAmbiguous(name: string, stack: StackOfCluster): Promise<StackOfCluster | Unknown> {
  if (stack.stored.backend === pointerTo(defaultBackend())) return stack;
  const ours = await readIn(name, defaultBackend(), true);
  if (ours.kind === "read" && !hasCluster(ours)) return stack;
  const choices = [stack.stored.backend, localBackend()].map((url) => `  --backend ${shellWord(url)}`);
  return {
    kind: "unknown",
    why: [`two backends have a stack ${name}`, "choose one:", ...choices].join("\n"),
  };
}

async function readIn(name: string, url: string, toCreate: boolean): Promise<StackOfCluster | Unknown> {
  const isRecorded = readRecord(name)?.backend === pointerTo(url);
  const folder = backendFolder(url);
  // Pulumi never deletes its own folder in a backend, so this is a drive that is not mounted.
  if (isRecorded && wasOpened(name) && folder !== undefined && !existsSync(folder) && url !== localBackend())
    return unreadable(`the stack ${name}`, url, new Error("its folder is missing or empty"));
  const read = await readStack(name, url, toCreate || isRecorded);
  return read.kind === "unknown" ? read : merged(name, url, read);
}

function merged(name: string, url: string, read: Exclude<StackRead, Unknown>): StackOfCluster {
  const { state, isCopy = false } = read.kind === "found" ? read : {};
  const pending = (state?.pending_operations ?? []).flatMap(({ resource }) => resource ?? []);
  const resources = [...(state?.resources ?? []), ...pending];
  const plan = plansIn(resources)[0]?.plan;
  const cluster = plan?.cluster ?? clusterIn(resources) ?? name;
  const inState = storedIdentity(resources, cluster, plan?.labels, isCopy || pending.length > 0);
  const record = recordFor(name, inState.proof);
  const stored = reconcile(state, record && recordedPlan(name));
  const byRecord = inState.proof.identities.length === 0 ? record?.ownership : undefined;
  return {
    ...{ kind: "read", cluster, state, isCopy, record },
    stored: {
      ...stored,
      ...(byRecord === undefined
        ? inState
        : { identity: byRecord, proof: proofWith(inState.proof, byRecord) }),
      ...(isCopy
        ? { interrupted: true, doubts: ["the stack's state is damaged; `up` restores its last copy"] }
        : {}),
      backend: pointerTo(url),
    },
  };
}

/** Reads the record, unless a colleague has since removed that cluster and created another one in the same stack. */
function recordFor(name: string, { identities }: Proof): ClusterRecord | undefined {
  const record = readRecord(name);
  if (record === undefined || identities.length === 0) return record;
  return identities.includes(identityOf(record.ownership)) ? record : undefined;
}

/** Whether a stack has anything besides what `pulumi destroy` or a refused update leaves. */
export function hasCluster({ state, isCopy }: StackOfCluster): boolean {
  // A stack for `hostsFrom` may consist of nothing but its output.
  const counts = ({ type, outputs }: StateResource): boolean =>
    !/^(?:pulumi|mesos):/.test(type) || (outputs?.plan ?? outputs?.hosts) !== undefined;
  return isCopy || (state?.resources ?? []).some(counts);
}
