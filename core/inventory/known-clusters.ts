import { namesNoEngine, otherEngineOf, selectedEngine } from "./own-engine";
import { mesosKind, type MesosKind } from "../model/mesos-kind";
import { labelledClusters, type LabelledCluster } from "./labelled-clusters";
import { stackNames } from "../pulumi/stack-folder";
import { readRecord } from "../records/cluster-record";
import { localPlan } from "./deployed";
import { holdersOf } from "../records/holds/hold";
import type { FoundCluster } from "./find-cluster";
import { expiryIn, identityIn, identityOf, ownershipIn } from "../model/identity";
import type { Identity, Lifetime } from "../model/inputs";
import { lifetimeIn } from "./stored-plans";
import { programPlan } from "../records/program-record";
import { groupBy } from "../base/collections";
import { warmStatus, type WarmStatus } from "../records/warm-record";
import { NoEngineError } from "../engine/docker";
import { selectedMachine } from "../system/machine-selection";
import { type ClusterRecord, type Holder, isPool } from "../records/record-kinds";

/** Everything that is known about a cluster from the Docker engine and the local records, without querying Pulumi. */
export interface KnownCluster extends Identity {
  readonly name: string;
  readonly target: ClusterRecord["target"];
  /** The id of the run that created the cluster. Empty if unknown. */
  readonly run: string;
  readonly cell: string;
  /** The working directory of the run that created the cluster. */
  readonly folder?: string | undefined;
  readonly mesos: string;
  /** Whether the cluster runs real Mesos or the simulator. Undefined if unknown. */
  readonly kind?: MesosKind | undefined;
  /** The process that will remove the cluster. Undefined if the user must remove the cluster manually. */
  readonly owner: string | undefined;
  readonly kept: boolean;
  /** Whether a user has extended the cluster's lifetime, so that it outlives the process that created it. */
  readonly extended: boolean;
  /** The creation time in ISO format, or an empty string if unknown. */
  readonly created: string;
  /** The expiry as an ISO time. Undefined if the cluster never expires. */
  readonly expires: string | undefined;
  readonly containers: number;
  readonly running: number;
  /** Whether any of the cluster's objects are on the local engine. */
  readonly here: boolean;
  /** Whether this is a pool of machines rather than a cluster. */
  readonly pool: boolean;
  /** Whether this machine created a Pulumi stack for the cluster. */
  readonly stack: boolean;
  /** The address of the cluster's Docker engine, if another one is selected. */
  readonly otherEngine?: string | undefined;
  /** The name of the machine on which a run with `runOn` has created the cluster. */
  readonly machine?: string | undefined;
  /** Set if the selected engine has nothing of a local cluster, and its record names no engine. */
  readonly mayRunElsewhere?: true;
  /** The process that has held the cluster for longest. */
  readonly worker: Holder | undefined;
  /** Set if this is a warm cluster, which `run --reuse` keeps running between runs. */
  readonly warm?: WarmStatus | undefined;
}

/** Lists every cluster that has objects on the local engine or was created from this machine. Of two with one name, this machine's comes first. */
export async function inventory(): Promise<KnownCluster[]> {
  const labelled = groupBy(await labelledClusters().catch(unlessOnlyRemote), ({ name }) => name);
  const stacks = stackNames();
  const names = [...new Set([...labelled.keys(), ...stacks])].sort();
  const engine = await selectedEngine();
  return names.flatMap((name) => {
    const record = readRecord(name);
    const all = labelled.get(name) ?? [];
    const own = all.find(
      (one) => record === undefined || [identityOf(record.ownership), ""].includes(identityOf(one)),
    );
    return [
      {
        ...known(name, own, record, stacks.includes(name)),
        otherEngine: otherEngineOf(name, engine, own),
        ...(own === undefined && namesNoEngine(name) ? { mayRunElsewhere: true as const } : {}),
      },
      ...all
        .filter((one) => one !== own)
        .map((one) => ({ ...known(name, one, undefined, false), warm: undefined })),
    ];
  });
}

/** A machine that only drives cells on other machines needs no engine of its own. */
function unlessOnlyRemote(error: unknown): [] {
  const records = stackNames().flatMap((name) => readRecord(name) ?? []);
  const isRemote = (record: ClusterRecord): boolean => record.machine !== undefined || isPool(record);
  if (
    error instanceof NoEngineError &&
    selectedMachine() === undefined &&
    records.length > 0 &&
    records.every(isRemote)
  )
    return [];
  throw error;
}

/** Describes a cluster by its stack and all of its engines, which know more than this machine's record. */
export function knownOf(found: FoundCluster): KnownCluster {
  const {
    name,
    own,
    record,
    state,
    stored: { plan, attempted },
  } = found;
  // An update may have stopped before or after Pulumi stored its lifetime. The longer one loses no data.
  const lifetime =
    [lifetimeIn(state?.resources ?? [], found.cluster), attempted?.lifetime]
      .filter((one) => one !== undefined)
      .toSorted((a, b) => (a.expires ?? "never").localeCompare(b.expires ?? "never"))
      .at(-1) ?? plan?.lifetime;
  const cluster = known(name, own, record, record !== undefined, lifetime);
  const hosts = plan?.hosts.filter((host) => host.kind === "ssh") ?? [];
  const mesos = plan?.readiness.nodes.find(({ role }) => role === "master")?.version ?? cluster.mesos;
  if (plan === undefined || hosts.length === 0) return { ...cluster, mesos };
  const { lifetime: _, origin: __, ...inPlan } = ownershipIn(plan);
  return {
    ...cluster,
    // No host may have answered.
    ...(own === undefined && record === undefined
      ? { ...inPlan, expires: expiryIn({ ...inPlan, lifetime }) }
      : {}),
    target: hosts.some(({ machine }) => machine !== undefined) ? "gcp" : "ssh",
    mesos,
    kind: mesosKind(plan.containers),
    containers: plan.containers.length,
    here: false,
  };
}

function known(
  name: string,
  seen: LabelledCluster | undefined,
  record: ClusterRecord | undefined,
  stack: boolean,
  inStack?: Lifetime,
): KnownCluster {
  const plan = record === undefined ? undefined : localPlan(name);
  const copy = [plan, programPlan(name)].find(
    (one) =>
      one?.lifetime !== undefined && (seen === undefined || identityIn(one.labels) === identityOf(seen)),
  );
  const containers = plan?.containers.length ?? 0;
  const elsewhere = record !== undefined && record.target !== "local";
  const warm = warmStatus(name);
  return {
    name,
    id: seen?.id ?? record?.ownership.id,
    creator: seen?.creator ?? record?.ownership.creator,
    target: record?.target ?? "local",
    run: seen?.run ?? record?.ownership.run ?? "",
    cell: seen?.cell ?? record?.ownership.cell ?? "",
    folder: record?.folder,
    ...(record?.machine && { machine: record.machine.name }),
    mesos: record?.mesos ?? "",
    kind: seen?.kind ?? (plan === undefined ? undefined : mesosKind(plan.containers)),
    owner: seen?.owner ?? record?.ownership.owner,
    kept: (seen?.kept ?? false) || (record?.kept ?? false),
    extended: (seen?.extended ?? false) || record?.extended !== undefined,
    created: record?.made ?? seen?.created ?? "",
    // The local copies may be out of date.
    expires: expiryOf(seen, record, warm, inStack ?? copy?.lifetime),
    // Use the planned container count for a remote cluster, because querying its hosts would be too slow.
    containers: elsewhere ? containers : (seen?.containers ?? 0),
    running: seen?.running ?? 0,
    here: seen !== undefined,
    pool: isPool(record),
    stack,
    worker: holdersOf(name)[0],
    ...(warm === undefined ? {} : { warm }),
  };
}

/**
 * An idle warm cluster ends with its idle time instead of its planned expiry. An extension counts for any cluster that expires.
 * @param lifetime from the cluster's newest plan
 */
function expiryOf(
  seen: Pick<LabelledCluster, "expires" | "extendedUntil"> | undefined,
  record: ClusterRecord | undefined,
  warm: WarmStatus | undefined,
  lifetime?: Lifetime,
): string | undefined {
  if (lifetime !== undefined && lifetime.expires === undefined) return undefined;
  const lasting = lifetime
    ? [lifetime.expires, seen?.extendedUntil]
    : [seen?.expires, record?.ownership.expires];
  const isIdle = warm !== undefined && warm.state !== "in-use";
  const planned = isIdle ? [warm.idleUntil] : lasting;
  return [...planned, record?.extended].filter(Boolean).sort().at(-1);
}
