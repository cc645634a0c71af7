import { z } from "zod";
import { placements } from "./agent-placement";
import { diskFinding } from "./gcp-disks";
import { defaultMachineType, gcpFields } from "./gcp-schema";
import { customIssue, field, withRule } from "../problems/hints";
import { nameRule } from "../fields/name";
import { filePathRule } from "../fields/field-rules";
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
const login = {
  user: field(withRule(z.string(), loginUserRule), {
    wanted: "a user's name on the hosts",
    example: "root",
  }).optional(),
  port: field(withRule(z.int(), portRule), { wanted: "the port of sshd", example: "22" }).optional(),
  identity: file("the file of a private key", "~/.ssh/id_ed25519").optional(),
  knownHosts: file("a known_hosts file", "known_hosts").optional(),
};

/** A host as given in a config file or a stack output. */
export const hostSchema = field(
  z.union([
    address,
    z.strictObject({
      address,
      name: name("a name for the host in this cluster", "h1").optional(),
      ...login,
      hostKey: field(withRule(z.string(), hostKeyRule), {
        wanted: "the host's public key",
        example: '"ssh-ed25519 AAAA..."',
      }).optional(),
      privateAddress: field(withRule(z.string(), ipRule), {
        wanted: "the IPv4 address at which the other hosts reach it",
        example: "10.0.0.11",
      }).optional(),
      roles: field(
        z.array(
          field(withRule(z.string(), placementRule), {
            wanted: "what the host may run",
            example: "agent",
            editor: { enum: placements },
          }),
        ),
        { wanted: "a list of what the host may run", example: "[agent]" },
      ).optional(),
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
        kind,
        subnet: field(withRule(z.string(), subnetRule), {
          wanted: "an IPv4 range of /20 or larger for the addresses of local clusters",
          example: "10.99.0.0/16",
        }).optional(),
        hosts: field(z.array(hostSchema), { wanted: "a list of hosts", example: "[192.0.2.10]" }).optional(),
        hostsFrom: name("the name of the stack that created the hosts", "my-hosts").optional(),
        ...login,
        ...gcpFields,
        prepare: field(z.boolean(), { wanted: "true or false", example: "true" }).optional(),
        firewall: field(withRule(z.string(), firewallRule), {
          wanted: "managed, strict or unmanaged",
          example: "unmanaged",
          editor: { enum: ["managed", "strict", "unmanaged"] },
        }).optional(),
      })
      .superRefine((target, context) => {
        if (context.issues.length > 0) return;
        const known = targetKeys[target.kind] ?? [];
        for (const key of Object.keys(target)) {
          if (key === "kind" || known.includes(key)) continue;
          const message = `target ${target.kind} takes no ${key}`;
          context.addIssue(customIssue({ message, cure: "remove this key" }, [key]));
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
