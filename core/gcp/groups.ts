// Recognises our resources in a Google Cloud project, without any state. Pure.
import { groupBy } from "../base/collections";
import { count, list } from "../base/text";
import { accountId, firewallKeys, ownerOfNetwork } from "../placement/gcp";
import { parseStamp, type Stamp } from "./stamp";

export type CloudKind = "machine" | "firewall rule" | "subnetwork" | "service account" | "network";

/** A resource as Google lists it. */
export interface CloudResource {
  readonly kind: CloudKind;
  /** For a service account, the part of its email before the `@`. */
  readonly name: string;
  /** Its path in the API, below the project's. */
  readonly path: string;
  readonly description?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** The names of the networks that a machine is attached to. */
  readonly networks?: readonly string[];
}

/** The resources that one stack has created. */
export interface CloudGroup {
  /** The name of the cluster or pool. */
  readonly name: string;
  readonly stamp: Stamp;
  readonly resources: readonly CloudResource[];
  /** The names of machines in the group's network that are not ours. */
  readonly strangers: readonly string[];
}

/** Groups the resources that are provably ours: both the stamp or label and the name must fit. */
export function cloudGroups(all: readonly CloudResource[]): CloudGroup[] {
  const stamped = all.flatMap((resource) => {
    const stamp = parseStamp(resource.description);
    return stamp !== undefined && namesFor(resource.kind, stamp.network).includes(resource.name)
      ? [{ resource, stamp }]
      : [];
  });
  return [...groupBy(stamped, ({ stamp }) => stamp.network)].flatMap(([network, members]) => {
    const name = ownerOfNetwork(network);
    const own = members.map(({ resource }) => resource);
    // A stack of an earlier release has stamps only on the resources that it has replaced since.
    const lacksStamp = all.some(
      (one) => one.kind === "network" && one.name === network && !own.includes(one),
    );
    if (name === undefined || lacksStamp) return [];
    const attached = all.filter((one) => one.kind === "machine" && one.networks?.includes(network) === true);
    const machines = attached.filter(
      (one) => one.name.replace(/-h\d+$/, "") === network && one.labels?.["mesos-matrix-cluster"] === name,
    );
    // Only this rule's stamp follows a change of `ttl` (components/hosts/gcp-network.ts).
    const newest = members.find(({ resource }) => resource.name === `${network}-ssh`) ?? members[0];
    return {
      name,
      stamp: { ...newest.stamp, kept: members.some(({ stamp }) => stamp.kept === true) },
      resources: [...machines, ...own],
      strangers: attached.filter((one) => !machines.includes(one)).map((one) => one.name),
    };
  });
}

/** For example `2 machines, 1 network and 1 service account`. */
export function contentsOfGroup({ resources }: CloudGroup): string {
  return list([...groupBy(resources, ({ kind }) => kind)].map(([kind, all]) => count(all.length, kind)));
}

function namesFor(kind: CloudKind, network: string): string[] {
  if (kind === "firewall rule") return firewallKeys.map((key) => `${network}-${key}`);
  if (kind === "service account") return [accountId(network)];
  return kind === "machine" ? [] : [network];
}
