import { randomBytes } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import { nameOn, type GcpPlan } from "../../core/plan/hosts/gcp";
import type { ChildNames } from "../child-names";
import { type GcpValue, projectOf } from "./gcp-value";
import { Firewall, Network, Subnetwork } from "../../core/hosts/gcp/google-sdk";

interface GcpNetworkArgs {
  readonly plan: GcpPlan;
  readonly value: GcpValue;
  readonly sshFrom: pulumi.Input<string[]> | undefined;
  /** The network is not created until this promise resolves. All other resources depend on the network. */
  readonly checked: Promise<void> | undefined;
}

export interface GcpNetwork {
  readonly subnetwork: Subnetwork;
  readonly firewalls: readonly Firewall[];
  /** Maps a name in the plan to its name in Google Cloud. */
  readonly named: (planned: string) => pulumi.Output<string>;
}

/** Declares a dedicated network for the machines, with its firewall rules. Incoming traffic is denied by default. */
export function gcpNetwork(
  { plan, value, sshFrom, checked }: GcpNetworkArgs,
  names: ChildNames,
  parent: pulumi.Resource,
): GcpNetwork {
  const project = projectOf(value);
  // Add a random suffix, because names must be unique in a project and two people may both call their stack `dev`. An
  // existing network keeps its name, even if an earlier release created it without a suffix. All other resource names
  // are derived from the network's name.
  const unique = `${plan.network}-${randomBytes(3).toString("hex")}`;
  const network = new Network(
    names.name("network"),
    { project, name: checked?.then(() => unique) ?? unique, autoCreateSubnetworks: false },
    names.options("network", { parent, ignoreChanges: ["name"] }),
  );
  const named: GcpNetwork["named"] = (planned) => network.name.apply((name) => nameOn(name, plan, planned));
  const subnetwork = new Subnetwork(
    names.name("subnetwork"),
    {
      project,
      name: named(plan.subnetwork.name),
      region: value(["region"], ({ region }) => region),
      network: network.id,
      ipCidrRange: plan.subnetwork.range,
    },
    names.options("subnetwork", { parent }),
  );
  const firewalls = plan.firewalls.map(
    ({ key, name, description, sources, allow }) =>
      new Firewall(
        names.name(`firewall-${key}`),
        {
          project,
          name: named(name),
          description,
          network: network.id,
          direction: "INGRESS",
          sourceRanges: (key === "ssh" ? sshFrom : undefined) ?? [...sources],
          targetTags: [plan.tag],
          allows: allow.map(({ protocol, ports }) => ({
            protocol,
            ...(ports === undefined ? {} : { ports: [...ports] }),
          })),
        },
        names.options(`firewall-${key}`, { parent }),
      ),
  );
  return { subnetwork, firewalls, named };
}
