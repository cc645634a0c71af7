// A ZooKeeper server keeps its member list on its volume, where no container's settings reach it. This brings the lists in
// line with a plan before Pulumi starts, so that each server can start and then join. A server adopts another's list only
// if that has a higher version, and does not start if it is missing from its own.
import { docker, runAsRoot } from "../engine/docker";
import { listContainers, listVolumes } from "../engine/docker-queries";
import { type HostLinks, linkOf } from "../connection/host-links";
import { majorityOf } from "../mesos/majority";
import { joiningList, volumeScript, withAddresses } from "../plan/containers/zookeeper-members";
import { LABEL } from "../model/labels";
import type { ClusterPlan } from "../model/plan";
import { observeContainers } from "../observation/observe";
import { waitFor } from "../base/wait";
import {
  dropMembers,
  findVeteran,
  isAmong,
  isServing,
  joinMembers,
  type EnsembleMember,
  membersOf,
} from "../readiness/rollout/zookeeper-members";
import { electionWait, type StepOptions } from "./step";

export interface EnsembleChange extends StepOptions {
  /** The plan after the update. */
  readonly plan: ClusterPlan;
  /** The connections to the hosts that the cluster already has. */
  readonly links: HostLinks;
  /** The keys of the hosts that have a new address. */
  readonly readdressed: readonly string[];
}

/** Takes the servers' old addresses out of the ensemble, and takes in again the servers that have left it. */
export async function mendEnsemble(change: EnsembleChange): Promise<void> {
  const { plan, links, readdressed, onProgress } = change;
  const planned = membersOf(plan.readiness);
  const reachable = planned.filter(({ host }) => links.has(host));
  const moved = reachable.filter(({ host }) => readdressed.includes(host));
  let serving = await awaitQuorum(
    reachable.filter((server) => !moved.includes(server)),
    change,
  );
  if (moved.length > 0 && serving.length === 0) {
    await rewriteAddresses(reachable, moved, change);
    serving = await awaitQuorum(reachable, change);
  }
  const members = await dropMembers(serving, planned, links, onProgress);
  if (members === undefined) return;
  const outside = reachable.filter((server) => !isAmong(server, members));
  for (const server of outside) {
    await stop(server, links);
    await onVolume(server, change, "reset", joiningList(server.member, members).join("\n"));
  }
  // A server that has run without joining cannot start again, so it must join before Pulumi may recreate it.
  const returning = outside.filter((server) => !moved.includes(server));
  for (const server of returning) await start(server, links);
  const nodes = [
    ...serving.filter((server) => !outside.includes(server)),
    ...(await running(returning, change)),
  ];
  await joinMembers({ ...plan.readiness, nodes }, links, onProgress);
}

/** Without a quorum, the ensemble cannot change its own list. No server serves then, so restarting them costs nothing. */
async function rewriteAddresses(
  servers: readonly EnsembleMember[],
  moved: readonly EnsembleMember[],
  change: EnsembleChange,
): Promise<void> {
  const { links, onProgress } = change;
  onProgress("giving the ZooKeeper servers their new addresses");
  for (const server of servers) {
    await stop(server, links);
    const list = (await onVolume(server, change, "list")).split("\n");
    await onVolume(
      server,
      change,
      "write",
      withAddresses(
        list,
        moved.map(({ member }) => member),
      ).join("\n"),
    );
  }
  for (const server of servers) await start(server, links);
}

async function running(
  servers: readonly EnsembleMember[],
  { plan, links }: EnsembleChange,
): Promise<EnsembleMember[]> {
  const seen = await observeContainers({ ...plan.readiness, nodes: servers }, links);
  return servers.filter((_, i) => seen[i]?.container?.status === "running");
}

/** Returns the servers that serve clients, which is none without a quorum. It waits only if enough of them run. */
async function awaitQuorum(
  servers: readonly EnsembleMember[],
  change: EnsembleChange,
): Promise<EnsembleMember[]> {
  const { plan, links, signal } = change;
  const nodes = await running(servers, change);
  const { value } = await waitFor(
    async () => {
      const seen = await observeContainers({ ...plan.readiness, nodes }, links);
      const serves = await Promise.all(seen.map((one) => isServing(one, links)));
      const value = nodes.filter((_, i) => serves[i]);
      if (value.length > 0) return { state: "ready", value };
      // A server that keeps crashing may exit while it is asked.
      const { members = [] } = (await findVeteran(nodes, links).catch(() => undefined)) ?? {};
      return { state: nodes.length < majorityOf(members.length) ? "hopeless" : "waiting", value };
    },
    { ...electionWait, signal },
  );
  return value;
}

const noContainer = /no such container/i;

async function start({ container, host }: EnsembleMember, links: HostLinks): Promise<void> {
  await docker(["start", container], { engine: linkOf(links, host).engine, ignoreError: noContainer });
}

async function stop({ container, host }: EnsembleMember, links: HostLinks): Promise<void> {
  await docker(["stop", "-t", "1", container], {
    engine: linkOf(links, host).engine,
    ignoreError: noContainer,
  });
}

/** Runs `volumeScript` in a container of its own, because the server's may be missing. A new server has no volume yet. */
async function onVolume(
  { key, host }: EnsembleMember,
  { plan, links }: EnsembleChange,
  ...args: string[]
): Promise<string> {
  const { engine } = linkOf(links, host);
  const server = plan.containers.find((one) => one.key === key);
  const volume = plan.volumes.find((one) => one.key === server?.mounts[0]?.volume)?.name ?? "";
  const label = [`${LABEL.cluster}=${plan.cluster}`];
  if ((await listVolumes({ label }, { engine })).every(({ Name }) => Name !== volume)) return "";
  // The planned image may not be on the host yet.
  const [existing] = await listContainers({ label: [...label, `${LABEL.role}=zookeeper`] }, { engine });
  const image = existing?.imageId ?? server?.labels[LABEL.image] ?? "";
  const options = ["--pull", "never", "--volume", `${volume}:/data`];
  return runAsRoot(image, ["sh", "-c", volumeScript, "sh", ...args], options, engine);
}
