// The decisions of `forget-host`. Pure.
import { advise } from "../../../core/base/advice";
import { printable } from "../../../core/base/text";
import type { SshLogin } from "../../../core/model/spec/spec";
import { destinationOf } from "../../../core/model/spec/destination";
import { addressRule } from "../../../core/config/targets/target-rules";
import { PreconditionError } from "../../../core/base/errors";
import { isMade } from "../../../core/model/host-moves";
import type { SshHostPlan } from "../../../core/model/plan";
import { hostId, hostOfResource, isSameHost } from "../../../core/model/logical-names";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import type { FoundObjects } from "../../../core/inventory/labelled-clusters";
import { dockerIdsIn, guardsIn, hostsWithResources } from "../../../core/pulumi/state";
import { withoutStateCommand } from "../../../core/inventory/namesakes";

export interface ForgettingFacts {
  readonly name: string;
  /** The host, as the user named it. */
  readonly wanted: string;
  readonly host: SshHostPlan;
  readonly found: Pick<StackOfCluster, "cluster" | "state" | "copy">;
  /** The cluster's Docker objects on that host. */
  readonly seen: Pick<FoundObjects, "own" | "objects">;
}

type ForgettingPlan =
  | { readonly refusal: string }
  /** The host leaves the stack, which keeps the hosts with these ids. */
  | { readonly action: "drop"; readonly staying: readonly string[] }
  /** The stack no longer has the host, so the cluster's objects are removed from it. */
  | { readonly action: "clean" };

export function planForgetting({ name, wanted, host, found, seen }: ForgettingFacts): ForgettingPlan {
  const { resources = [] } = found.state ?? {};
  const { hosts, containerHosts = {} } = hostsWithResources(found.cluster, resources);
  // Without a state that shows the other hosts, this one may well be in use.
  if (hosts === undefined || found.copy !== undefined)
    return {
      refusal: `nothing changed: the state of ${name} is damaged, or shows no host\nto remove the whole cluster: ${withoutStateCommand(name, true)}`,
    };
  const self = hostId(host);
  // The user may have given a host that is in use by another of its names, and its address may have passed to another host.
  const isAnother = seen.objects.some(({ id }) => (containerHosts[id] ?? self) !== self);
  const isInUse = hosts.includes(self)
    ? seen.own !== undefined && !isAnother
    : seen.objects.some(({ kind, id }) => kind === "container" && dockerIdsIn(found.state).includes(id));
  if (isInUse)
    return {
      refusal: `nothing changed: ${wanted} answers, and ${name} still uses it\nif it has a new address, update the cluster\nto give it up, remove it from target.hosts, and update the cluster`,
    };
  if (!hosts.includes(self)) return { action: "clean" };
  const [guard] = guardsIn(resources.filter(({ urn, protect }) => protect && hostOfResource(urn) === self));
  if (guard !== undefined)
    return {
      refusal: `nothing changed: the ${guard.name} is protected\nfirst run ${advise("pulumi", "state", "unprotect")}`,
    };
  return { action: "drop", staying: hosts.filter((id) => id !== self) };
}

interface KnownHosts {
  /** The cluster's name, for messages. */
  readonly name: string;
  readonly recorded: readonly SshHostPlan[];
  /** The hosts of the stored plan, which has a forgotten host until the next update. */
  readonly planned: readonly SshHostPlan[];
}

/**
 * Finds the host that the user named, and a login for it if the stack no longer has one.
 * @throws PreconditionError if `wanted` is neither one host of the cluster, nor an address that a former host can have
 */
export function hostCalled(wanted: string, { name, recorded, planned }: KnownHosts): SshHostPlan {
  const [sibling] = recorded;
  if (sibling === undefined) throw new PreconditionError(`${name} has no ssh hosts`);
  // The key of a forgotten host has left the stack and the record, so it gets that of the others.
  const { identity } = sibling.login;
  // The file of a pinned host key would reject every other host.
  const knownHosts = sibling.login.hostKey === undefined ? sibling.login.knownHosts : undefined;
  const withSiblingsKey = ({ address, port, user, hostKey }: SshLogin): SshLogin => ({
    address,
    port,
    user,
    hostKey,
    identity,
    knownHosts,
  });
  const former = planned
    .filter((one) => recorded.every((host) => !isSameHost(host, one)))
    .map((host) => ({ ...host, login: withSiblingsKey(host.login) }));
  const all = [...recorded, ...former];
  const { address, user = sibling.login.user, port } = destinationOf(wanted);
  const [known, ...others] = all.filter(
    ({ key, ip, login }) =>
      key === wanted || ip === wanted || (login.address === address && (port ?? login.port) === login.port),
  );
  if (known !== undefined && others.length === 0) return known;
  // We name hosts h1, h2 and so on, which ssh does not know.
  const isAddress = addressRule(wanted) === undefined && !/^h\d+$/.test(wanted);
  if (known !== undefined || isMade(sibling) || !isAddress)
    throw new PreconditionError(
      `${printable(wanted)} does not name one host of ${name}\nchoose one of ${all.map(({ ip }) => ip).join(", ")}, or give a former host's full address`,
    );
  const login = withSiblingsKey({
    ...sibling.login,
    address,
    user,
    port: port ?? sibling.login.port,
    hostKey: undefined,
  });
  return { kind: "ssh", key: address, ip: address, login };
}
