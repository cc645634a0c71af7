// The first half of `findCluster`: which backend has a cluster's stack, and what that stack and the record say.
import { isUnseen, type UnseenStack } from "./unseen-stack";
import { identityOf, type OwnIds, ownIdsWith } from "../model/identity";
import {
  backendAt,
  backendText,
  defaultBackend,
  fullName,
  givenFullName,
  isSameBackend,
  isService,
  localBackend,
  pointerTo,
  requestedBackend,
  useBackend,
} from "../pulumi/backend-choice";
import { backendWithPassword, type Located, locateStack, projectAround } from "../pulumi/locate-stack";
import type { ProgramStack } from "../pulumi/stack-folder";
import { type Unknown, warnOf } from "../pulumi/failure";
import { hasCluster, project, type StackState } from "../pulumi/state";
import { readRecord, type RecordedPlan, recordedPlan, recordStack } from "../records/cluster-record";
import { noteStoredHosts, recordedHosts } from "../records/host-record";
import { findInPrograms } from "./program-stack";
import { reconcile, type Stored } from "./reconcile";
import { clusterIn, storedIdentity, type StoredIdentity } from "./stored-identity";
import { plansIn } from "./stored-plans";
import { shellWord } from "../base/shell";
import { orUndefined } from "../base/errors";
import type { ClusterRecord } from "../records/record-kinds";

export interface FindOptions {
  /** Whether the caller creates the cluster if it is absent. Its backend need not exist yet. */
  readonly toCreate?: boolean;
  /** Whether only its stack can show that the cluster exists, as with cloud machines, so that no backend may be skipped. */
  readonly needsEveryBackend?: boolean;
  /** The only backend to read, from `pointerTo`. */
  readonly backend?: string | undefined;
  /** Whether to search the stacks of the user's Pulumi project too, if the CLI has no such cluster. */
  readonly inPrograms?: boolean;
}

export interface StackOfCluster {
  readonly kind: "read";
  /** The cluster's name on its engines. The config of a `pulumi up` stack may give it another one than the stack's. */
  readonly cluster: string;
  /** The name to give to Pulumi for the CLI's stack, which in Pulumi Cloud is the full one. Default: the short one. */
  readonly inPulumi?: string | undefined;
  /** Set if this machine knows that the stack was created, but it was not found. */
  readonly unseen?: UnseenStack | undefined;
  /** Undefined if no such stack was found. */
  readonly state: StackState | undefined;
  /** Set if the state is damaged, and `state` is its newest intact copy. */
  readonly copy?: { readonly file: string | undefined } | undefined;
  /** Set if it is the stack of a user's program. `state` then has only this cluster's resources. */
  readonly program?: ProgramStack | undefined;
  /** This machine's record, unless it describes another cluster than the stack. */
  readonly record: ClusterRecord | undefined;
  readonly stored: Stored & StoredIdentity & { readonly backend: string };
  /** Set if the user asks for one backend, while this machine keeps a cluster of that name in this other one. */
  readonly otherBackend?: string;
}

/** Reads a cluster's stack, and makes this process use its backend. */
export async function useStackOf(name: string, options: FindOptions = {}): Promise<StackOfCluster | Unknown> {
  const own = await chooseStack(name, options);
  const isAbsent = own.kind === "read" && !hasCluster(own) && own.record === undefined;
  const found = isAbsent && options.inPrograms === true ? await orInPrograms(name, own) : own;
  if (found.kind === "unknown") return found;
  await useStack(name, found);
  completeRecord(name, found);
  return found;
}

async function orInPrograms(name: string, own: StackOfCluster): Promise<StackOfCluster | Unknown> {
  const answer = await findInPrograms(name);
  if (answer.kind === "unseen") return { ...own, unseen: answer.stack };
  if (answer.kind !== "found") return answer.kind === "absent" ? own : answer;
  const { url, state, program } = answer.stack;
  return { ...withRecord(name, url, { name, state }), program };
}

/** Notes where the stack is once it has shown the recorded cluster, for a record that lacks that or is out of date. */
function completeRecord(name: string, found: StackOfCluster): void {
  const { record, inPulumi = name, stored } = found;
  if (record === undefined || !hasCluster(found) || (record.backend ?? stored.backend) !== stored.backend)
    return;
  if (record.hasStack === true && record.stack === fullName(inPulumi, project)) return;
  // A command must still read a cluster if the state folder is full or read-only. The next command tries again.
  orUndefined(() => recordStack(name, record.ownership));
}

/** Makes this process use the backend and the hosts of a stack, which another process may have read. */
export async function useStack(name: string, found: StackOfCluster): Promise<StackOfCluster> {
  const url = await backendWithPassword(found.stored.backend);
  useBackend(found.cluster, url);
  useBackend(name, url, found.inPulumi);
  if ((found.state ?? found.record) !== undefined)
    noteStoredHosts(found.cluster, found.state?.resources ?? []);
  return found;
}

/** Describes a cluster by its record alone, for when its stack cannot be read, or is known to be new. */
export function fromRecord(name: string): StackOfCluster {
  return withRecord(name, defaultBackend(), undefined);
}

async function chooseStack(name: string, options: FindOptions): Promise<StackOfCluster | Unknown> {
  const { toCreate = false, backend } = options;
  const read = (url: string): Promise<StackOfCluster | Unknown> => readIn(name, url, toCreate);
  if (backend !== undefined) return read(await backendWithPassword(backend));
  const recorded = await recordedBackend(name);
  const requested = requestedBackend();
  if (recorded === undefined) return search(name, options);
  if (requested === undefined || isSameBackend(requested, recorded)) return read(recorded);

  const asked = await read(requested);
  // The stack may have moved, or its backend may have two addresses.
  if (asked.kind === "unknown" || (hasCluster(asked) && asked.record !== undefined)) return asked;
  const own = await read(recorded);
  if (own.kind === "unknown") return own;
  if (!hasCluster(own)) return asked;
  // The user never chose a backend for a test's cluster by its name, so the one that this shell selects says nothing.
  if (!hasCluster(asked) && !toCreate && own.record?.ownership.owner !== undefined) return own;
  return { ...(hasCluster(asked) ? asked : own), otherBackend: recorded };
}

async function recordedBackend(name: string): Promise<string | undefined> {
  const record = readRecord(name);
  if (record === undefined) return undefined;
  if (record.backend !== undefined) return backendWithPassword(record.backend);
  // Most stacks whose record names no backend are in ours.
  return (await locateStack(name, { url: localBackend() })).kind === "found" ? localBackend() : undefined;
}

async function search(
  name: string,
  { toCreate = false, needsEveryBackend = false }: FindOptions,
): Promise<StackOfCluster | Unknown> {
  const answer = await locateStack(name, {
    mayBeNew: toCreate,
    isProven: proverOf(name),
    // An empty stack in the user's own backend is no reason to put a cluster there, or to delete that stack.
    counts: (stack) => stack.url === defaultBackend() || hasCluster(stack),
  });
  if (answer.kind === "found") return unlessAmbiguous(name, answer.stack);
  if (answer.kind === "absent") return fromRecord(name);
  if (!toCreate || requestedBackend() !== undefined || projectAround()?.backend !== undefined) return answer;
  if (needsEveryBackend)
    return {
      kind: "unknown",
      why: `${answer.why}\nif ${name} is new, and belongs in the local backend, pass --backend ${shellWord(localBackend())}`,
    };
  // A login that serves the user's other projects must not keep them from creating a cluster in our backend.
  warnOf(answer, "using the local backend");
  return readIn(name, defaultBackend(), toCreate);
}

/** `bin/pulumi` defaults to our backend, so the user may have one `dev` there, and the team another in theirs. */
async function unlessAmbiguous(name: string, stack: Located): Promise<StackOfCluster | Unknown> {
  const ours = stack.isAlsoLocal === true ? await readIn(name, defaultBackend(), true) : undefined;
  if (ours === undefined || (ours.kind === "read" && !hasCluster(ours)))
    return withRecord(name, stack.url, stack);
  const choices = [pointerTo(stack.url), localBackend()].map((url) => `  --backend ${shellWord(url)}`);
  return {
    kind: "unknown",
    why: [`two backends have a stack ${name}`, "choose one:", ...choices].join("\n"),
  };
}

async function readIn(name: string, url: string, toCreate: boolean): Promise<StackOfCluster | Unknown> {
  const record = readRecord(name);
  const here = record?.backend === pointerTo(url) ? record : undefined;
  const answer = await locateStack(name, {
    url,
    mayBeNew: toCreate || here !== undefined,
    wasUsed: here !== undefined && here.hasStack !== false,
    recorded: here?.stack,
    isProven: proverOf(name),
  });
  if (answer.kind === "unknown") return answer;
  const found = withRecord(name, url, answer.kind === "found" ? answer.stack : undefined);
  // Only PULUMI_STACK leads to another stack than the recorded one, unless that stack has the recorded cluster.
  const { inPulumi = name } = found;
  const isAnother = inPulumi !== name && (here?.stack ?? inPulumi) !== inPulumi;
  if (!isAnother || (hasCluster(found) && found.record !== undefined)) return found;
  const lines = [
    `this machine's cluster ${name} has the stack ${here?.stack}, but PULUMI_STACK names ${inPulumi}`,
    "to work on that cluster, unset PULUMI_STACK",
    "for a second cluster, choose another name, or another XDG_STATE_HOME",
  ];
  return { kind: "unknown", why: lines.join("\n") };
}

/** Returns a function that recognizes the state of the recorded cluster, if there is a record. */
function proverOf(name: string): ((state: StackState) => boolean) | undefined {
  const record = readRecord(name);
  return record && ((state) => hasIdentityOf(contentsOf(name, { state }).ownIds, record));
}

type Read = Pick<Located, "name" | "state" | "copy">;

function contentsOf(
  name: string,
  { state, copy }: Partial<Read>,
): StoredIdentity & { readonly cluster: string } {
  const pending = (state?.pending_operations ?? []).flatMap(({ resource }) => resource ?? []);
  const resources = [...(state?.resources ?? []), ...pending];
  const plan = plansIn(resources)[0]?.plan;
  const cluster = plan?.cluster ?? clusterIn(resources) ?? name;
  return {
    cluster,
    ...storedIdentity(resources, cluster, plan?.labels, copy !== undefined || pending.length > 0),
  };
}

function withRecord(name: string, url: string, read: Read | undefined): StackOfCluster {
  return describeStack(name, url, read, readRecord(name), recordedPlan(name));
}

/** Combines what a backend has under a name with this machine's record of that name. */
function describeStack(
  name: string,
  url: string,
  read: Read | undefined,
  recorded: ClusterRecord | undefined,
  attempt: RecordedPlan | undefined,
): StackOfCluster {
  const { state, copy } = read ?? {};
  const { cluster, ...inState } = contentsOf(name, read ?? {});
  // A colleague may since have removed the recorded cluster, and created another one in the same stack.
  const isCurrent =
    inState.ownIds.identities.length === 0 || (recorded && hasIdentityOf(inState.ownIds, recorded));
  const record = isCurrent === true ? recorded : undefined;
  const stored = reconcile(state, record && attempt);
  const byRecord = inState.ownIds.identities.length === 0 ? record?.ownership : undefined;
  // A new stack goes into the organization that the user names, or else into the default one.
  const inPulumi = isService(url)
    ? (read?.name ?? givenFullName(name, project, process.env.PULUMI_STACK))
    : undefined;
  return {
    kind: "read",
    cluster,
    inPulumi,
    state,
    copy,
    record,
    unseen: record && unseenStack(record, url, read),
    stored: {
      ...stored,
      ...(byRecord === undefined
        ? inState
        : { identity: byRecord, ownIds: ownIdsWith(inState.ownIds, byRecord) }),
      ...(copy === undefined
        ? {}
        : { interrupted: true, doubts: ["the stack's state is damaged; `up` restores its newest copy"] }),
      backend: pointerTo(url),
    },
  };
}

function unseenStack(record: ClusterRecord, url: string, read: Read | undefined): UnseenStack | undefined {
  const recorded = backendAt(record.backend ?? pointerTo(localBackend()));
  const found = read === undefined ? "nothing" : hasCluster(read) ? "the cluster" : "an empty stack";
  const isRecordedPlace = isSameBackend(recorded, url) && (!isService(url) || record.stack === read?.name);
  if (!isUnseen({ wasCreated: record.hasStack, found, isRecordedPlace })) return undefined;
  const searched = record.backend === undefined ? url : recorded;
  return { stack: record.stack, backend: backendText(searched), isInService: isService(searched) };
}

function hasIdentityOf({ identities }: OwnIds, record: ClusterRecord): boolean {
  return identities.includes(identityOf(record.ownership));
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
