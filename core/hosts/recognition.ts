// Decides which of a cluster's hosts each listed machine is. An address alone does not say: a machine may get a new one
// when it reboots, and its old one may pass to another machine. Pure.
import type { Deployed } from "../model/cluster-change";
import type { RemoteHost } from "../model/inputs";
import { hostId } from "../model/logical-names";
import type { SshHostPlan } from "../model/plan";
import { sshHostsOf } from "../model/host-moves";

/** A machine of the cluster's file, with what it showed. */
export interface SeenHost extends Pick<RemoteHost, "ip" | "login" | "volumes"> {
  /** The name and the address that the file gives it, if any. */
  readonly writtenName?: string | undefined;
  readonly privateAddress?: string | undefined;
  /** All of its IPv4 addresses. */
  readonly addresses: readonly string[];
  /** The ids of its containers that have the cluster's name. */
  readonly containerIds: readonly string[];
}

/**
 * - `known`: the evidence shows which host it is, and `ip` is the address for its nodes;
 * - `by-address`: it is the host that has its address, or else a new one;
 * - `unclear`: it may be this host, or a former one that had the same nodes.
 */
export type Recognition =
  | { readonly kind: "known"; readonly host: SshHostPlan; readonly ip: string }
  | { readonly kind: "by-address" }
  | { readonly kind: "unclear"; readonly host: SshHostPlan };

type Stack = Pick<Deployed, "plan" | "hosts" | "containerHosts">;

/**
 * Recognises a host by a container whose id the stack has, or else by its address, or else by its volumes together with
 * its name or login. The names of containers prove nothing, because a former host has the same ones as its successor.
 * @param recorded the cluster's recorded hosts, which an unfinished update may have given their new addresses
 */
export function recognizeHosts(
  seen: readonly SeenHost[],
  { plan, hosts = [], containerHosts = {} }: Stack,
  recorded: readonly SshHostPlan[],
): Recognition[] {
  const known = sshHostsOf(plan).filter((host) => hosts.includes(hostId(host)));
  const hasContainerOf = ({ containerIds }: SeenHost, host: SshHostPlan): boolean =>
    containerIds.some((id) => containerHosts[id] === hostId(host));
  // A copy of a machine has its containers too, so the one at the old address comes first.
  const proven = new Map(
    known.flatMap((host) => {
      const having = seen.filter((one) => hasContainerOf(one, host));
      const machine = having.find(({ ip }) => ip === host.ip) ?? having[0];
      return machine === undefined ? [] : [[machine, host] as const];
    }),
  );
  const unproven = known.filter((host) => ![...proven.values()].includes(host));
  const others = seen.filter((one) => !proven.has(one));
  const missing = unproven.filter((host) => others.every(({ ip }) => ip !== host.ip));
  const hasVolumeOf = ({ volumes = [] }: SeenHost, { key }: SshHostPlan): boolean =>
    plan?.volumes.some(({ host, name }) => host === key && volumes.includes(name)) === true;

  // A host without nodes has nothing to show, and nothing to lose. Any empty machine may take its place once its
  // login no longer leads to it.
  const idle = missing.filter(
    (host) =>
      plan?.containers.every((node) => node.host !== host.key) === true &&
      seen.some((one) => one.ip === host.ip || hasLoginOf(one, host)),
  );

  return seen.map((one): Recognition => {
    const found = proven.get(one);
    if (found !== undefined) return asKnown(one, found);
    if (unproven.some(({ ip }) => ip === one.ip)) return { kind: "by-address" };
    const { id } = recorded.find(({ ip }) => ip === one.ip) ?? {};
    const begun = missing.find((host) => hostId(host) === id);
    if (begun !== undefined) return asKnown(one, begun);
    if (one.containerIds.length > 0) return { kind: "by-address" };
    const host = missing.find((old) => hasVolumeOf(one, old));
    if (host !== undefined)
      return one.writtenName === host.key || hasLoginOf(one, host)
        ? asKnown(one, host)
        : { kind: "unclear", host };
    const replaced = idle.shift();
    return replaced === undefined ? { kind: "by-address" } : asKnown(one, replaced);
  });
}

function hasLoginOf({ login }: SeenHost, host: SshHostPlan): boolean {
  return login.address === host.login.address && login.port === host.login.port;
}

/** A machine that is only listed under another of its addresses keeps its nodes as they are. */
function asKnown({ ip, privateAddress, addresses }: SeenHost, host: SshHostPlan): Recognition {
  return {
    kind: "known",
    host,
    ip: privateAddress === undefined && addresses.includes(host.ip) ? host.ip : ip,
  };
}
