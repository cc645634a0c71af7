import { z } from "zod";
import { placements } from "../../model/spec/agent-placement";
import { diskFinding } from "./gcp-disks";
import { defaultMachineType, gcpFields } from "./gcp-schema";
import { customIssue, field, optional, required, withRule } from "../../validation/hints";
import { nameRule } from "../../validation/name";
import { filePathRule } from "../../validation/field-rules";
import { subnetRule } from "./subnet-rule";
import {
  addressRule,
  bareTargetRule,
  firewallRule,
  hostKeyRule,
  ipRule,
  loginUserRule,
  locationFinding,
  placementRule,
  portRule,
  targetKeys,
  targetRule,
} from "./target-rules";

const kinds = { enum: Object.keys(targetKeys) };
const kind = field(withRule(z.string(), targetRule), {
  wanted: "the kind of a target",
  example: "ssh",
  editor: kinds,
});
const name = (wanted: string, example: string): z.ZodString =>
  field(withRule(z.string(), nameRule), { wanted, example });
const file = (wanted: string, example: string): z.ZodString =>
  field(withRule(z.string(), filePathRule), { wanted, example });

const address = field(withRule(z.string(), addressRule), {
  wanted: "the name or IPv4 address of a host",
  example: "192.0.2.10",
});

/** SSH login settings. They can be set on the target for all hosts, or on an individual host. */
export const loginKeys = {
  user: optional(withRule(z.string(), loginUserRule), {
    about: "The user to log in as.",
    otherwise: "the `User` in your ssh configuration, root or your local name",
    wanted: "a user's name on the hosts",
    example: "root",
  }),
  port: optional(withRule(z.int(), portRule), {
    about: "The port of sshd.",
    otherwise: "the `Port` in your ssh configuration, else 22",
    wanted: "the port of sshd",
    example: "22",
  }),
  identity: optional(file("the file of a private key", "~/.ssh/id_ed25519"), {
    about: "The path of a private key.",
    otherwise: "the ssh agent and the usual key files",
  }),
  knownHosts: optional(file("a known_hosts file", "known_hosts"), {
    about: "The path of the file with the hosts' public keys.",
    default: "~/.ssh/known_hosts",
  }),
};

/** A host as given in a config file or a stack output. */
export const hostSchema = field(
  z.union([
    address,
    z.strictObject({
      address: required(address, {
        about: "The host's name, alias or IPv4 address, for ssh. It may also be written as `user@host:port`.",
      }),
      name: optional(name("a name for the host in this cluster", "h1"), {
        about: "Its name in the cluster.",
        otherwise: '"h1", "h2", ...',
      }),
      ...loginKeys,
      hostKey: optional(withRule(z.string(), hostKeyRule), {
        about: "The host's public key. Write it like `ssh-ed25519 AAAA...`.",
        otherwise: "its entry in `knownHosts`",
        wanted: "the host's public key",
        example: '"ssh-ed25519 AAAA..."',
      }),
      privateAddress: optional(withRule(z.string(), ipRule), {
        about: "Its IPv4 address for the other hosts.",
        otherwise: "the one behind `address`",
        wanted: "the IPv4 address at which the other hosts reach it",
        example: "10.0.0.11",
      }),
      roles: optional(
        z.array(
          field(withRule(z.string(), placementRule), {
            wanted: "what the host may run",
            example: "agent",
            editor: { enum: placements },
          }),
        ),
        {
          about: 'What may run on it, such as `["agent"]`.',
          otherwise: "everything",
          wanted: "a list of what the host may run",
          example: "[agent]",
        },
      ),
    }),
  ]),
  { wanted: "an address, or a mapping with it", example: "{ address: 192.0.2.10, user: root }" },
);

/** The schema for `target`, which says where the containers run. It is a name such as `local`, or a mapping. */
export const targetSchema = field(
  z.union([
    field(withRule(z.string(), bareTargetRule), {
      wanted: "the kind of a target",
      example: "local",
      editor: kinds,
    }),
    z
      .strictObject({
        kind: required(kind, { about: "Where the containers run." }),
        subnet: optional(withRule(z.string(), subnetRule), {
          about: "A local cluster's IPv4 range. It must be /20 or larger.",
          otherwise: "any free private range",
          see: "configuration.md#the-clusters-addresses",
          wanted: "an IPv4 range of /20 or larger for the addresses of local clusters",
          example: "10.99.0.0/16",
        }),
        hosts: optional(z.array(hostSchema), {
          about: "The hosts, each as `[user@]host[:port]` or with its settings.",
          wanted: "a list of hosts",
          example: "[192.0.2.10]",
        }),
        hostsFrom: optional(name("the name of the stack that created the hosts", "my-hosts"), {
          about: "A stack whose output `hosts` lists the hosts.",
          see: "hosts.md#a-pool-of-hosts",
        }),
        ...loginKeys,
        ...gcpFields,
        prepare: optional(z.boolean(), {
          about: "Whether to install missing software, such as Docker.",
          default: false,
          see: "hosts.md#preparing-hosts",
          wanted: "true or false",
          example: "true",
        }),
        firewall: optional(withRule(z.string(), firewallRule), {
          about:
            "The hosts' firewall. `strict` blocks access to the cluster's ports from anywhere except its own hosts. `managed` leaves open the service ports on which the load balancer serves apps.",
          default: "strict",
          see: "hosts.md#the-firewall",
          wanted: "managed, strict or unmanaged",
          example: "unmanaged",
          editor: { enum: ["managed", "strict", "unmanaged"] },
        }),
        spread: optional(z.boolean(), {
          about:
            "Whether an update may move masters and ZooKeeper servers off a host that has a majority of them.",
          default: false,
          see: "hosts.md#one-host-has-a-majority",
          wanted: "true or false",
          example: "true",
        }),
      })
      .superRefine((target, context) => {
        if (context.issues.length > 0) return;
        const known = targetKeys[target.kind] ?? [];
        for (const key of Object.keys(target)) {
          if (key === "kind" || known.includes(key)) continue;
          const message = `target ${target.kind} takes no ${key}`;
          context.addIssue(customIssue({ message, remedy: "remove this key" }, [key]));
        }
        const finding = locationFinding(target);
        if (finding !== undefined) context.addIssue(customIssue(finding));
        const { machineType = defaultMachineType, disk } = target;
        const misfit = disk?.type === undefined ? undefined : diskFinding(machineType, disk.type);
        if (misfit !== undefined) context.addIssue(customIssue(misfit, ["disk", "type"], "value"));
      }),
  ]),
  { wanted: "where the containers run", example: "local" },
);

export type TargetInput = z.output<typeof targetSchema>;
