// Recognises our resources in a Google Cloud project, without any state. Pure.
import { groupBy } from "../base/collections";
import { accountId, firewallKeys, ownerOfNetwork } from "../placement/gcp";
import { type CloudGroup, type CloudKind, type CloudResource, parseStamp } from "./stamp";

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

function namesFor(kind: CloudKind, network: string): string[] {
  if (kind === "firewall rule") return firewallKeys.map((key) => `${network}-${key}`);
  if (kind === "service account") return [accountId(network)];
  return kind === "machine" ? [] : [network];
}
