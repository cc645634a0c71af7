import type { ClusterObject } from "../../../core/inventory/engine-labels";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import { type FoundObjects, type Namesake, namesakesAmong } from "../../../core/inventory/labelled-clusters";
import type { RemovalFacts } from "../../../automation/clusters/removal/plan-removal";
import { LABEL } from "../../../core/model/labels";
import type { SshHostPlan } from "../../../core/model/plan";
import type { SshLogin } from "../../../core/model/spec/spec";
import type { StateResource } from "../../../core/pulumi/state";
import type { ClusterRecord } from "../../../core/records/record-kinds";

export const ownId = "0a1b2c3d";
export const otherId = "ffffffff";

export function host(n: number, login: Partial<SshLogin> = {}): SshHostPlan {
  const keys = { identity: "/key", hostKey: undefined, knownHosts: "/known" };
  return {
    kind: "ssh",
    key: `h${n}`,
    ip: `192.0.2.${n}`,
    login: { address: `lab${n}`, port: 22, user: "root", ...keys, ...login },
  };
}

/** A resource of the cluster `c`. Its Docker id is its name. */
export function resource(
  kind: "Container" | "Network" | "Volume" | "Command",
  name: string,
  more: Partial<StateResource> = {},
): StateResource {
  const type = kind === "Command" ? "command:local:Command" : `docker:index/${kind.toLowerCase()}:${kind}`;
  return { type, urn: `urn:pulumi:c::p::${type}::c/${name}`, outputs: { id: name }, ...more };
}

export function object(kind: ClusterObject["kind"], id: string, owner = ownId): ClusterObject {
  const labels = { [LABEL.cluster]: "c", [LABEL.id]: owner, [LABEL.run]: "run1" };
  return { kind, id, name: id, labels, created: "", state: "" };
}

export function namesake(on?: SshHostPlan, id: string | undefined = otherId): Namesake {
  return { ...namesakesAmong([object("container", "other", otherId)], on)[0]!, id };
}

/** An engine that has these objects of the stack's own. */
export function objectsFound(
  objects: readonly ClusterObject[],
  more: Partial<FoundObjects> = {},
): FoundObjects {
  const [own] = namesakesAmong(objects, undefined);
  return { own, objects, local: objects, others: [], unreachable: [], ...more };
}

export function record(more: Partial<ClusterRecord> = {}): ClusterRecord {
  const ownership = { id: ownId, run: "run1", cell: "c", expires: undefined };
  return {
    name: "c",
    target: "local",
    plan: {},
    backend: "file:///state",
    ownership,
    ...more,
  } as unknown as ClusterRecord;
}

/** The intact stack of the lasting cluster `c`, which this machine created. */
export function stack(
  more: Partial<StackOfCluster> = {},
  stored: Partial<StackOfCluster["stored"]> = {},
): StackOfCluster {
  const usual = { ownIds: { identities: [ownId] }, doubts: [], interrupted: false, backend: "file:///state" };
  return {
    kind: "read",
    cluster: "c",
    state: { resources: [resource("Container", "master-1")] },
    record: record(),
    stored: { ...usual, ...stored } as StackOfCluster["stored"],
    ...more,
  };
}

/** The facts of a healthy, lasting, local cluster. */
export function facts(more: Partial<RemovalFacts> = {}): RemovalFacts {
  return {
    name: "c",
    found: stack(),
    place: "local",
    recordedHosts: [],
    lock: "free",
    isPrivate: false,
    isDiskFull: false,
    restoreRefusal: undefined,
    lastUpdateFailed: false,
    seen: objectsFound([object("container", "master-1")]),
    hasAttached: false,
    pulumi: (args) => `pulumi ${args}`,
    ...more,
  };
}
