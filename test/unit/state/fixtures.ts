// One small cluster `c`, as a plan, a record, a stack and an engine each have it.
import type { ClusterSpec, SshHostSpec } from "../../../core/model/spec/spec";
import type { RecordedPlan } from "../../../core/records/cluster-record";
import { planCluster } from "../../../core/plan/cluster";
import { ownershipIn } from "../../../core/model/identity";
import type { Ownership } from "../../../core/model/inputs";
import { LABEL } from "../../../core/model/labels";
import { logicalName } from "../../../core/model/logical-names";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import type { StackState, StateResource } from "../../../core/pulumi/state";
import type { FakeObject } from "../fake/docker";
import { localEngine } from "../fake/machine";
import { agentGroup, clusterSpec, sshTarget } from "../fixtures";
import type { ClusterRecord } from "../../../core/records/record-kinds";

export const ourId = "aaaaaaaaaaaaaaaa";
export const theirId = "bbbbbbbbbbbbbbbb";
export const past = "2001-01-01T00:00:00.000Z";
export const future = "2999-01-01T00:00:00.000Z";
export const team = "s3://team";
export const cloud = "https://api.cloud.invalid";

export const emptyStack: StackState = {
  resources: [{ type: "pulumi:pulumi:Stack", urn: "urn:pulumi:c::p::pulumi:pulumi:Stack::p-c" }],
};

export function specOf(change: Partial<ClusterSpec> = {}): ClusterSpec {
  return clusterSpec({ name: "c", agents: [agentGroup({ count: 1 })], ...change });
}

export function planOf(ownership: Partial<Ownership> = {}, change: Partial<ClusterSpec> = {}): ClusterPlan {
  const spec = specOf(change);
  const usual = { id: ourId, creator: "jane@laptop", run: "0a1b2c3d", cell: spec.name, expires: undefined };
  return planCluster(spec, { ...unresolvedInputs(spec), ownership: { ...usual, ...ownership } });
}

/** The hosts `h1`, `h2` and so on, at 192.0.2.1 and up. The agent is on the second one, if there is one. */
export function onHostsSpec(numbers = [1, 2], firewall = true): Partial<ClusterSpec> {
  const usual = sshTarget().hosts[0]!;
  const hosts = numbers.map((n, i): SshHostSpec => ({
    ...usual,
    name: `h${n}`,
    login: { ...usual.login, address: `192.0.2.${n}` },
    roles: i === 0 && numbers.length > 1 ? ["zookeeper", "master"] : i === 0 ? usual.roles : ["agent"],
  }));
  return { target: sshTarget({ hosts, firewall }) };
}

export function recordOf(
  plan: ClusterPlan,
  change: Partial<ClusterRecord & RecordedPlan> = {},
): ClusterRecord & RecordedPlan {
  const isLocal = plan.network !== undefined;
  return {
    schema: 1,
    name: plan.cluster,
    target: isLocal ? "local" : "ssh",
    engine: isLocal ? localEngine : undefined,
    backend: "local",
    hasStack: true,
    mesos: "1.11.0",
    made: past,
    ownership: ownershipIn(plan),
    kept: false,
    extended: undefined,
    hostsFrom: undefined,
    plan,
    applied: true,
    ...change,
  };
}

/** The record of machines without a cluster. */
export function poolRecord(expires: string | undefined, change: Partial<ClusterRecord> = {}): ClusterRecord {
  const { plan: _plan, applied: _applied, ...record } = recordOf(planOf({ expires }));
  return { ...record, target: "gcp", engine: undefined, ...change };
}

/** The Docker objects of a plan, by default those of all hosts. */
export function objectsOf(plan: ClusterPlan, host?: string): FakeObject[] {
  const isThere = (one: { readonly host: string }): boolean => (host ?? one.host) === one.host;
  const prefix = ownershipIn(plan).id;
  const network = plan.network === undefined ? [] : [plan.network];
  return [
    ...plan.containers
      .filter(isThere)
      .map(({ name, labels }): FakeObject => ({ kind: "container", id: `${prefix}-${name}`, name, labels })),
    ...network.map(({ name }): FakeObject => ({
      kind: "network",
      id: `${prefix}-${name}`,
      name,
      labels: plan.labels,
    })),
    ...plan.volumes
      .filter(isThere)
      .map(({ name }): FakeObject => ({ kind: "volume", id: name, name, labels: volumeLabels(plan) })),
  ];
}

/** A child of the component of a cluster. */
export function resource(type: string, name: string, rest: Partial<StateResource> = {}): StateResource {
  const urn = `urn:pulumi:dev::p::mesos:cluster:MesosCluster$${type}::${name}`;
  return { type: type.replace(/^.*\$/, ""), urn, ...rest };
}

export function labelList(labels: Readonly<Record<string, string>>): object[] {
  return Object.entries(labels).map(([label, value]) => ({ label, value }));
}

/** The state after a successful update. */
export function stateOf(
  plan: ClusterPlan,
  { withPlan = true } = {},
): Required<Pick<StackState, "resources">> {
  const { cluster } = plan;
  const stored = resource("mesos:cluster:StoredPlan$command:local:Command", `${cluster}/applied-plan`, {
    outputs: { stdin: JSON.stringify({ plan }) },
  });
  const hosts = plan.hosts
    .filter((host) => host.kind === "ssh")
    .map((host) => resource("mesos:cluster:SshHost", `${cluster}/${host.key}`, { outputs: { host } }));
  const volumes = plan.volumes.map((volume) => {
    const inputs = { name: volume.name, labels: labelList(volumeLabels(plan)) };
    const name = `${cluster}/${logicalName(plan, volume)}`;
    return resource("docker:index/volume:Volume", name, { inputs, outputs: { ...inputs, id: volume.name } });
  });
  const containers = plan.containers.map((container) => {
    const envs = Object.entries(container.env).map((pair) => pair.join("="));
    const inputs = {
      image: container.image,
      command: container.argv,
      envs,
      labels: labelList(container.labels),
    };
    const outputs = { ...inputs, id: `${ownershipIn(plan).id}-${container.name}` };
    return resource("docker:index/container:Container", `${cluster}/${logicalName(plan, container)}`, {
      inputs,
      outputs,
    });
  });
  return { resources: [...hosts, ...volumes, ...containers, ...(withPlan ? [stored] : [])] };
}

function volumeLabels({ labels }: ClusterPlan): Record<string, string> {
  return { ...labels, [LABEL.role]: "agent" };
}
