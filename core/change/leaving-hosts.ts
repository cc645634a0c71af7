// The checks that come before the hosts of a cluster change. Each refuses while nothing has changed yet.
import { engineVersion } from "../engine/docker-queries";
import { HostError, PreconditionError, refuseWith } from "../base/errors";
import { where } from "../ssh/login";
import type { Deployed } from "../model/cluster-change";
import { hostName, isMade, sshHostsOf } from "../model/host-moves";
import type { OwnIds } from "../model/identity";
import type { ClusterPlan, SshHostPlan } from "../model/plan";
import { type AllEnginesResult, onHosts } from "../inventory/all-engines";
import { lookFor } from "../inventory/labelled-clusters";
import { cleanHostCommand, forgetHostRemedy, silentHostRemedies } from "../model/host-remedies";
import { located, recordedHosts } from "../records/host-record";
import { hostId, isSameHost } from "../model/logical-names";
import { draftRefusal, lostNodes } from "../update/draft";
import type { RemoteInputs } from "../model/inputs";

/** @throws PreconditionError if too few ZooKeeper servers or masters would keep their data */
export function requireSafeMoves(
  running: Deployed,
  after: ClusterPlan,
  remote: RemoteInputs | undefined,
): void {
  refuseWith(draftRefusal(running, after, lostNodes(running, remote)));
}

/** @throws PreconditionError if a host that the stack does not have runs old nodes, which the firewalls would let in */
export async function requireCleanNewHosts(
  { applied, hosts }: Deployed,
  after: ClusterPlan,
  ownIds: OwnIds,
): Promise<void> {
  if (applied === undefined || hosts === undefined) return;
  for (const host of sshHostsOf(after).filter((one) => !hosts.includes(hostId(one)) && !isMade(one))) {
    const { objects } = await lookFor(after.cluster, ownIds, [host], false);
    if (objects.some(({ kind }) => kind === "container"))
      throw new PreconditionError(
        [
          `nothing changed: ${where(host)} is not in the stack, but has containers of ${after.cluster}`,
          `if it has come back, clean it: ${cleanHostCommand(after.cluster, host)}`,
        ].join("\n"),
      );
  }
}

/**
 * Lists the hosts from which an update removes the cluster. It leaves out a machine of the stack's own that does not
 * answer, because the update deletes it.
 * @throws PreconditionError if another one does not answer, because its nodes may still run
 */
export async function reachLeavingHosts(before: Deployed, after: ClusterPlan): Promise<SshHostPlan[]> {
  const planned = sshHostsOf(after);
  const leaving = hostsInStack(before).filter((old) => !planned.some((host) => isSameHost(host, old)));
  for (const old of leaving) {
    const { address, port } = old.login;
    const now = planned.find(({ login }) => login.address === address && login.port === port);
    if (now !== undefined && !isMade(old))
      throw new PreconditionError(
        [
          `nothing changed: ${where(old)} now leads to another machine, and ${after.cluster} may still run on the old one`,
          ...silentHostRemedies(after.cluster, old),
        ].join("\n"),
      );
  }
  const silent = await silentAmong(leaving);
  const blocking = silent.filter(({ host }) => !isMade(host));
  if (blocking.length === 0) return leaving.filter((one) => silent.every(({ host }) => host !== one));
  // A host without nodes cannot be recognised at a new address.
  const remedies = (host: SshHostPlan): string[] =>
    before.plan?.containers.some((node) => node.host === host.key) === true
      ? silentHostRemedies(after.cluster, host)
      : [forgetHostRemedy(after.cluster, host)];
  const lines = blocking.flatMap(({ host, why, lacksKey }) => [
    why,
    `nothing changed, because ${after.cluster} may still run on ${hostName(host)}`,
    ...(lacksKey ? [] : remedies(host)),
  ]);
  throw new PreconditionError(lines.join("\n"));
}

/** Adds the way on to an error about hosts, if some of the cluster's do not answer. */
export async function withWayPastDeadHosts(error: unknown, before: Deployed | undefined): Promise<unknown> {
  if (!(error instanceof HostError) || before?.plan === undefined) return error;
  const { cluster } = before.plan;
  const silent = (await silentAmong(hostsInStack(before))).filter(({ lacksKey }) => !lacksKey);
  if (silent.length === 0) return error;
  return new HostError(
    [error.message, ...new Set(silent.flatMap(({ host }) => silentHostRemedies(cluster, host)))].join("\n"),
  );
}

async function silentAmong(hosts: readonly SshHostPlan[]): Promise<AllEnginesResult<unknown>["unreachable"]> {
  return (await onHosts(hosts, ({ engine }) => engineVersion({ engine }), false)).unreachable;
}

function hostsInStack({ plan, applied, hosts = [] }: Deployed): SshHostPlan[] {
  if (plan === undefined) return [];
  const known = [...recordedHosts(plan.cluster), ...[plan, applied ?? plan].map(located).flatMap(sshHostsOf)];
  return hosts.flatMap((id) => known.find((host) => hostId(host) === id && host.login.address !== "") ?? []);
}
