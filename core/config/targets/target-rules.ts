import { type Finding, type Rule, show } from "../../validation/fault";
import { destinationOf } from "../../model/spec/destination";
import { placesFinding } from "./gcp-rules";
import { gcpFields } from "./gcp-schema";
import { placements } from "../../model/spec/agent-placement";
import { oneOfRule } from "../../validation/mistake";

/** The keys that each kind of target accepts. */
export const targetKeys: Readonly<Record<string, readonly string[]>> = {
  local: ["subnet"],
  ssh: ["hosts", "hostsFrom", "user", "port", "identity", "knownHosts", "prepare", "firewall", "spread"],
  gcp: [...Object.keys(gcpFields), "firewall", "spread"],
};

const kinds = Object.keys(targetKeys);

export const targetRule = oneOfRule(kinds, "a target");

/** Checks the short form of `target`, which is just the kind: `target: local`. */
export const bareTargetRule: Rule<string> = (kind) => targetRule(kind) ?? locationFinding({ kind });

/** Checks the `firewall` setting, which says whether mesos-matrix or the user manages the hosts' firewall. */
export const firewallRule: Rule<string> = (word) =>
  word === "managed" || word === "strict" || word === "unmanaged"
    ? undefined
    : {
        message: `${show(word)} is not a firewall mode`,
        remedy:
          "write strict (the cluster's own rules), managed (which leaves the apps' service ports open) or unmanaged (yours)",
      };

/** Checks a host's address. It is passed to ssh, so it must not look like an option or contain shell syntax. */
export const addressRule: Rule<string> = (text) => {
  const { user, address, port } = destinationOf(text);
  if (text.includes("://") || !/^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,252}[A-Za-z0-9])?$/.test(address)) {
    return {
      message: `${show(text)} is neither a host's name nor an IPv4 address`,
      remedy: "write what ssh connects to, such as 192.0.2.10, an alias or admin@node1.example.org:2222",
    };
  }
  return (
    (user === undefined ? undefined : loginUserRule(user)) ??
    (port === undefined ? undefined : portRule(port))
  );
};

export const ipRule: Rule<string> = (address) =>
  /^(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)(?:\.(?!$)|$)){4}$/.test(address)
    ? undefined
    : { message: `${show(address)} is not an IPv4 address`, remedy: "write four numbers such as 10.0.0.11" };

export const loginUserRule: Rule<string> = (user) =>
  /^[A-Za-z_][A-Za-z0-9_.-]{0,31}$/.test(user)
    ? undefined
    : {
        message: `${show(user)} is not a valid user name`,
        remedy: "write the user's name on the host, such as root",
      };

export const portRule: Rule<number> = (port) =>
  port >= 1 && port <= 65_535
    ? undefined
    : { message: `${port} is not a port`, remedy: "write a number from 1 to 65535; ssh's own is 22" };

/** Checks an SSH host key, which is written as in known_hosts but without the host name and the comment. */
export const hostKeyRule: Rule<string> = (key) =>
  /^(?:ssh|ecdsa|sk)-[a-z0-9@.-]+ [A-Za-z0-9+/]+={0,2}$/.test(key)
    ? undefined
    : {
        message: `${show(key)} is not a public key of a host`,
        remedy: "write the first two fields of the host's /etc/ssh/ssh_host_ed25519_key.pub",
      };

export const placementRule = oneOfRule(placements, "a host role");

interface Target {
  readonly kind: string;
  readonly hosts?: readonly unknown[] | undefined;
  readonly hostsFrom?: string | undefined;
  readonly region?: string | undefined;
  readonly zones?: readonly string[] | undefined;
}

/**
 * Checks that an ssh target sets exactly one of `hosts` and `hostsFrom`. For a gcp target, checks the zones instead.
 */
export function locationFinding(target: Target): Finding | undefined {
  if (target.kind === "gcp") return placesFinding(target);
  const { kind, hosts, hostsFrom } = target;
  if (kind !== "ssh") return undefined;
  if (hosts !== undefined && hostsFrom !== undefined) {
    return { message: "the hosts are given twice, as hosts and by hostsFrom", remedy: "keep one of the two" };
  }
  if (hostsFrom !== undefined || (hosts !== undefined && hosts.length > 0)) return undefined;
  return {
    message: "target ssh names no hosts",
    remedy:
      'write target: { kind: "ssh", hosts: ["192.0.2.10"] }, or hostsFrom and the name of the stack that created them',
  };
}
