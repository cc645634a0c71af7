// Takes the agents that an update removes or moves out of Mesos. If they were only stopped, the master would go on
// reporting their tasks as running until it has missed enough pings, and no framework would replace them.
import { list } from "../base/text";
import { waitFor } from "../base/wait";
import { docker } from "../engine/docker";
import { listContainers, liveStates } from "../engine/docker-queries";
import { linkOf, withHosts } from "../connection/host-links";
import { runInWorkDir } from "../engine/work-dir";
import { canMarkAgentsGone, latestAgent } from "../mesos/agent-recovery";
import { hostName } from "../model/host-moves";
import { LABEL } from "../model/labels";
import type { ClusterPlan, HostPlan, ReadinessPlan } from "../model/plan";
import { queryLeader } from "../observation/ask";
import type { ListedAgents } from "../readiness/rollout/gone-agents";
import { straysAmong } from "./relocation";
import type { StepOptions } from "./step";

const unregisterWait = { timeoutSeconds: 5, pauseMilliseconds: 100 };

/**
 * Stops the agents that `after` does not have on these hosts, and makes them forget their ids. A master shuts down an agent
 * that returns with an id that is gone, as it would if the update is interrupted and undone.
 * @param running the cluster before the update
 * @returns their ids, which the caller marks as gone
 */
export async function stopLeavingAgents(
  hosts: readonly HostPlan[],
  running: ReadinessPlan,
  after: ClusterPlan,
  work: StepOptions,
): Promise<string[]> {
  const ids: string[] = [];
  for (const host of hosts)
    await withHosts([host], async (links) => {
      const { engine } = linkOf(links, host.key);
      const found = await listContainers({ label: [`${LABEL.cluster}=${after.cluster}`] }, { engine });
      const agents = straysAmong(found, host, after).filter(({ role }) => role === "agent");
      const live = agents.filter(({ name }) =>
        found.some((one) => one.name === name && liveStates.includes(one.state)),
      );
      const names = live.map(({ name }) => name);
      const inWorkDirs = async (script: string): Promise<string[]> => {
        const outputs: string[] = [];
        for (const { name } of agents)
          outputs.push((await runInWorkDir(after.cluster, name, script, engine)) ?? "");
        return outputs.flatMap((output) => output.match(/[^/\s]+$/gm) ?? []);
      };
      if (live.length > 0) {
        const place = host.kind === "local" ? "" : ` on ${hostName(host)}`;
        work.onProgress(`stopping ${list(live.map(({ key }) => key))}${place}`);
        if (!running.nodes.every(({ role, version }) => role !== "master" || canMarkAgentsGone(version)))
          await unregister(names, await inWorkDirs(printId), running, engine, work);
        await docker(["stop", ...names], { engine, timeout: 120 });
      }
      ids.push(...(await inWorkDirs(`${printId}; rm -f ${latestAgent.path}`)));
    });
  return ids;
}

const printId = `readlink ${latestAgent.path} || true`;

/** Signals agents to unregister, and waits until the leader no longer lists them. */
async function unregister(
  containers: readonly string[],
  ids: readonly string[],
  running: ReadinessPlan,
  engine: string | undefined,
  { signal }: StepOptions,
): Promise<void> {
  await docker(["kill", "--signal", "USR1", ...containers], {
    engine,
    ignoreError: /not running|paused|restarting/i,
  });
  await waitFor(
    async () => {
      const listed = (await queryLeader(running, "/slaves").catch(() => undefined)) as
        | ListedAgents
        | undefined;
      const isListed = listed?.slaves?.some(({ id }) => ids.includes(id)) === true;
      return { state: isListed ? "waiting" : "ready", value: undefined };
    },
    { ...unregisterWait, signal },
  );
}
