// The first half of `findCluster`: which backend has a cluster's stack, and what that stack and the record say.
import { presumedBackend } from "../../legacy/data/records";
import { identityOf, type Proof, proofWith } from "../plan/identity";
import {
  defaultBackend,
  isSameBackend,
  localBackend,
  pointerTo,
  requestedBackend,
  useBackend,
} from "../pulumi/backend-choice";
import { backendWithPassword, projectAround, searchBackends, warnOf } from "../pulumi/backend-search";
import { type ProgramStack, wasOpened } from "../pulumi/stack-folder";
import { readStack, type StackRead, type Unknown } from "../pulumi/stack-state";
import type { StackState, StateResource } from "../pulumi/state";
import { type ClusterRecord, readRecord, recordedPlan } from "./cluster-record";
import { noteStoredHosts, recordedHosts } from "./host-record";
import { findInPrograms } from "./program-stack";
import { reconcile, type Stored } from "./reconcile";
import { clusterIn, storedIdentity, type StoredIdentity } from "./stored-identity";
import { plansIn } from "./stored-plans";
import { shellWord } from "../plan/hosts/shell";

export interface FindOptions {
  /** Whether the caller creates the cluster if it is absent. Its backend need not exist yet. */
  readonly toCreate?: boolean;
  /** The only backend to read, from `pointerTo`. */
  readonly backend?: string | undefined;
  /** Whether to search the stacks of the user's Pulumi project too, if the CLI has no such cluster. */
  readonly inPrograms?: boolean;
}

export interface StackOfCluster {
  readonly kind: "read";
  /** The cluster's name on its engines. The config of a `pulumi up` stack may give it another one than the stack's. */
  readonly cluster: string;
  /** Undefined if the backend has no such stack. */
  readonly state: StackState | undefined;
  /** Set if the state is damaged, and `state` is its newest intact copy. */
  readonly copy?: { readonly file: string | undefined } | undefined;
  /** Set if it is the stack of a user's program. `state` then has only this cluster's resources. */
  readonly program?: ProgramStack;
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
  let found = await chooseStack(name, options);
  if (
    found.kind === "read" &&
    options.inPrograms === true &&
    !hasCluster(found) &&
    found.record === undefined
  ) {
    const answer = await findInPrograms(name);
    if (answer.kind === "unknown") return answer;
    if (answer.kind === "found") {
      const { url, state, program } = answer.stack;
      found = { ...merged(name, url, { kind: "found", state }), program };
    }
  }
  return found.kind === "read" ? useStack(name, found) : found;
}

/** Makes this process use the backend and the hosts of a stack, which another process may have read. */
export async function useStack(name: string, found: StackOfCluster): Promise<StackOfCluster> {
  const url = await backendWithPassword(found.stored.backend);
  for (const one of [name, found.cluster]) useBackend(one, url);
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
  if (backend !== undefined) return read(await backendWithPassword(backend));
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

async function recordedBackend(name: string): Promise<string | undefined> {
  const record = readRecord(name);
  if (record === undefined) return undefined;
  return record.backend === undefined ? presumedBackend(name) : backendWithPassword(record.backend);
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
  if (!toCreate || requestedBackend() !== undefined || projectAround()?.hasBackend === true) return answer;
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
  const read = await readStack(name, url, {
    mayBeNew: toCreate || isRecorded,
    wasUsed: isRecorded && wasOpened(name),
  });
  return read.kind === "unknown" ? read : merged(name, url, read);
}

function merged(name: string, url: string, read: Exclude<StackRead, Unknown>): StackOfCluster {
  const { state, copy } = read.kind === "found" ? read : {};
  const isCopy = copy !== undefined;
  const pending = (state?.pending_operations ?? []).flatMap(({ resource }) => resource ?? []);
  const resources = [...(state?.resources ?? []), ...pending];
  const plan = plansIn(resources)[0]?.plan;
  const cluster = plan?.cluster ?? clusterIn(resources) ?? name;
  const inState = storedIdentity(resources, cluster, plan?.labels, isCopy || pending.length > 0);
  const record = recordFor(name, inState.proof);
  const stored = reconcile(state, record && recordedPlan(name));
  const byRecord = inState.proof.identities.length === 0 ? record?.ownership : undefined;
  return {
    ...{ kind: "read", cluster, state, copy, record },
    stored: {
      ...stored,
      ...(byRecord === undefined
        ? inState
        : { identity: byRecord, proof: proofWith(inState.proof, byRecord) }),
      ...(isCopy
        ? { interrupted: true, doubts: ["the stack's state is damaged; `up` restores its newest copy"] }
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
export function hasCluster({ state, copy }: Pick<StackOfCluster, "state" | "copy">): boolean {
  // A stack for `hostsFrom` may consist of nothing but its output.
  const counts = ({ type, outputs }: StateResource): boolean =>
    !/^(?:pulumi|mesos):/.test(type) || (outputs?.plan ?? outputs?.hosts) !== undefined;
  return copy !== undefined || (state?.resources ?? []).some(counts);
}

/** A cloud network or service account may exist before the first machine is recorded, so the target counts too. */
export function hasMachines(
  name: string,
  { record, state }: Pick<StackOfCluster, "record" | "state">,
): boolean {
  return (
    record?.target === "gcp" ||
    recordedHosts(name).some(({ made }) => made === true) ||
    (state?.resources ?? []).some(({ type }) => type.startsWith("gcp:"))
  );
}
