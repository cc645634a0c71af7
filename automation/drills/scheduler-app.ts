import { marathonOf } from "../../core/apps/client";
import { refusalText, request } from "../../core/apps/requests";
import { PreconditionError } from "../../core/base/errors";
import { docker } from "../../core/engine/docker";
import { inspectContainers } from "../../core/engine/docker-queries";
import { type HostLinks, linkOf } from "../../core/connection/host-links";
import { taskContainers } from "../../core/engine/task-containers";
import type { ClusterPlan, ReadinessNode } from "../../core/model/plan";
import type { LeaderView } from "./leader-view";

/** Kills the processes whose environment has the entry $1, and prints their ids. None may see another one die. */
const killScript = `
pids=$(grep -lszxF -e "$1" /proc/[0-9]*/environ | cut -d/ -f3)
[ -z "$pids" ] || { kill -STOP $pids; kill -KILL $pids; echo $pids; } 2>/dev/null`;

/**
 * Crashes the tasks of an app, which Marathon then replaces. Returns their ids.
 * @throws PreconditionError if the app has no task
 */
export async function killApp(
  app: string,
  plan: ClusterPlan,
  agents: LeaderView["agents"],
  links: HostLinks,
): Promise<string[]> {
  const marathon = marathonOf(plan.readiness, links);
  const listed = await request(marathon, "GET", `/v2/apps${app}/tasks`);
  const { tasks = [] } = (listed.status === 200 ? listed.body : {}) as {
    tasks?: readonly { readonly id: string; readonly slaveId?: string }[];
  };
  if (tasks.length === 0)
    throw new PreconditionError(
      `Marathon has no task of the app ${app} for scheduler-dies to kill\nname the scheduler's app in the drill, as in app: /scheduler`,
    );
  const kill = async ({ id, slaveId }: (typeof tasks)[number]): Promise<void> => {
    const agent = agents.find((one) => one.id === slaveId)?.node;
    // Marathon's own kill begins with SIGTERM, at which a scheduler may tear its framework down.
    if (agent !== undefined && (await crash(id, agent, plan.cluster, links))) return;
    const answer = await request(marathon, "DELETE", `/v2/apps${app}/tasks/${encodeURIComponent(id)}`);
    if (answer.status >= 300 && answer.status !== 404)
      throw new PreconditionError(
        `Marathon did not kill the task ${id}: ${refusalText(answer)}\nsee its log`,
      );
  };
  await Promise.all(tasks.map(kill));
  return tasks.map(({ id }) => id);
}

/** Sends SIGKILL to a task's Docker container, or to its processes on the agent. Returns whether it found any. */
async function crash(
  task: string,
  agent: ReadinessNode,
  cluster: string,
  links: HostLinks,
): Promise<boolean> {
  const { engine } = linkOf(links, agent.host);
  // Marathon sets this variable in every task.
  const mark = `MESOS_TASK_ID=${task}`;
  const containers = (await inspectContainers(await taskContainers(cluster, engine), { engine }))
    .filter(({ Config, State }) => State.Status === "running" && Config.Env?.includes(mark) === true)
    .map(({ Name }) => Name.replace(/^\//, ""));
  if (containers.length > 0) return docker(["kill", ...containers], { engine }).then(() => true);
  const run = (user: string, script: string): Promise<string> =>
    docker(["exec", "--user", user, agent.container, "sh", "-c", script, "sh", mark], { engine }).catch(
      () => "",
    );
  if ((await run("0", killScript)).trim() !== "") return true;
  // Without CAP_SYS_PTRACE, only a process's own user can read its environment.
  const users = new Set(
    (await run("0", "stat -c %u:%g /proc/[0-9]* 2>/dev/null; true")).match(/^[1-9]\d*:\d+$/gm),
  );
  for (const user of users) if ((await run(user, killScript)).trim() !== "") return true;
  return false;
}
