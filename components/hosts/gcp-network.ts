import { randomBytes } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import { nameOn, type GcpPlan } from "../../core/placement/gcp";
import { stampOf, stampText } from "../../core/gcp/stamp";
import type { ChildNames } from "../child-names";
import { evaluator } from "../program/evaluation";
import { type GcpValue, projectOf } from "./gcp-value";
import { Firewall, Network, Subnetwork } from "./google-sdk";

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
  /** The description that lets `gc` recognise a resource. Ignore its changes, because most would cause a replacement. */
  readonly stamp: pulumi.Output<string | undefined>;
}

/**
 * Docker gives every bridge an MTU of 1500. With Google's default of 1460, a container's large packets are dropped
 * (moby/moby#22297). Machines learn the network's MTU by DHCP: https://docs.cloud.google.com/vpc/docs/mtu
 */
const mtu = 1500;

/** Declares a dedicated network for the machines, with its firewall rules. Incoming traffic is denied by default. */
export function gcpNetwork(
  { plan, value, sshFrom, checked }: GcpNetworkArgs,
  names: ChildNames,
  parent: pulumi.Resource,
): GcpNetwork {
  const project = projectOf(value);
  // Add a random suffix, because names must be unique in a project and two people may both call their stack `dev`. An
  // existing network keeps its name, even if an earlier release created it without a suffix. All other resource names
  // are derived from the network's name. Two evaluations must agree on it, or they would seem to differ.
  const unique = `${plan.network}-${evaluator() ? "000000" : randomBytes(3).toString("hex")}`;
  const { ownership } = plan;
  const stampFor = (name: string): string | undefined => ownership && stampText(stampOf(name, ownership));
  const network = new Network(
    names.name("network"),
    {
      project,
      name: checked?.then(() => unique) ?? unique,
      description: stampFor(unique),
      mtu,
      autoCreateSubnetworks: false,
    },
    // A network of an earlier release keeps its MTU, which cannot change while machines run.
    names.options("network", { parent, ignoreChanges: ["name", "description", "mtu"] }),
  );
  const stamp = network.name.apply(stampFor);
  const named: GcpNetwork["named"] = (planned) => network.name.apply((name) => nameOn(name, plan, planned));
  const subnetwork = new Subnetwork(
    names.name("subnetwork"),
    {
      project,
      name: named(plan.subnetwork.name),
      description: stamp,
      region: value(["region"], ({ region }) => region),
      network: network.id,
      ipCidrRange: plan.subnetwork.range,
    },
    names.options("subnetwork", { parent, ignoreChanges: ["description"] }),
  );
  const firewalls = plan.firewalls.map(
    ({ key, name, description, sources, allow }) =>
      new Firewall(
        names.name(`firewall-${key}`),
        {
          project,
          name: named(name),
          description: stamp.apply((text) => (text === undefined ? description : `${description}; ${text}`)),
          network: network.id,
          direction: "INGRESS",
          sourceRanges: (key === "ssh" ? sshFrom : undefined) ?? [...sources],
          targetTags: [plan.tag],
          allows: allow.map(({ protocol, ports }) => ({
            protocol,
            ...(ports === undefined ? {} : { ports: [...ports] }),
          })),
        },
        names.options(`firewall-${key}`, {
          parent,
          // A rule's description can change in place, so `gc` reads a lasting cluster's expiry from this one.
          ignoreChanges: key === "ssh" && ownership?.lifetime !== undefined ? [] : ["description"],
        }),
      ),
  );
  return { subnetwork, firewalls, named, stamp };
}
