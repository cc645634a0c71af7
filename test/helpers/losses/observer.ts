// Lists what a cluster holds. It queries Mesos, Marathon, ZooKeeper and Docker, and nothing of ours.
import assert from "node:assert/strict";
import { inZookeeper } from "../../../core/connection/zookeeper-session";
import { eventually } from "../mesos";
import type { Thing } from "./judge";
import { ask } from "./requests";
import { type Node, type Site, workDirOf } from "./site";

/** The name of every file that contents.ts writes, and the start of its znodes' and roles' names. */
export const planted = "planted";

/** The instances that an app has in the file. An app with more has been scaled. */
export const instancesInFile = 1;

interface Resource {
  readonly disk?: { readonly persistence?: { readonly id: string } };
}

interface App {
  readonly id: string;
  readonly instances: number;
  readonly labels?: object;
}

interface MasterState {
  readonly slaves: readonly {
    readonly id: string;
    readonly active: boolean;
    readonly reserved_resources_full?: Readonly<Record<string, readonly Resource[]>>;
  }[];
  readonly frameworks: readonly {
    readonly name: string;
    readonly checkpoint: boolean;
    readonly tasks: readonly { readonly id: string; readonly state: string; readonly slave_id: string }[];
  }[];
}

/** Prints the folder of each running task, and then each planted file in the work_dir with its text. */
const inspectAgent = `
  for process in /proc/[0-9]*; do
    read -r name <$process/comm && [ "$name" = sleep ] && echo "running $(readlink $process/cwd)"
  done 2>/dev/null
  find "$1" -name ${planted} -type f -exec grep -H . {} + || true`;

/** Waits until the masters have a leader that knows every agent, and lists what the cluster holds. */
export async function observe(site: Site): Promise<Thing[]> {
  const nodes = await site.nodes();
  const having = (role: string): Node[] => nodes.filter((node) => node.role === role);
  const { leader, state, ids } = await eventually("every agent to be registered", 120, async () => {
    const leader = await leaderAmong(nodes);
    const state = leader && (await stateOf(leader));
    const ids = await Promise.all(
      having("agent").map(async (agent) => (await ask<{ id?: string }>(agent, "/state"))?.id ?? ""),
    );
    const isSettled = ids.every((id) => state?.slaves.some((one) => one.id === id && one.active));
    return leader && state && isSettled ? { leader, state, ids } : undefined;
  });
  const found = await Promise.all([
    ...having("agent").map((agent, i) => onAgent(agent, ids[i]!, state)),
    ...having("user").map(inContainer),
    inRegistry(leader),
    inEveryServer(having("zookeeper")),
    ...having("marathon").slice(0, 1).map(inMarathon),
  ]);
  return found.flat();
}

/** Lists the ids of the agents that the leader knows or waits for, although no agent has them. */
export async function ghostAgents(site: Site): Promise<string[]> {
  const nodes = await site.nodes();
  type Listed = Partial<Record<"slaves" | "recovered_slaves", { id: string; active?: boolean }[]>>;
  const { slaves = [], recovered_slaves: recovered = [] } = await eventually("the agents", 120, async () => {
    const leader = await leaderAmong(nodes);
    return leader && ask<Listed>(leader, "/master/slaves");
  });
  return [...slaves.filter(({ active }) => active !== true), ...recovered].map(({ id }) => id);
}

export async function leaderAmong(nodes: readonly Node[]): Promise<Node | undefined> {
  for (const master of nodes.filter(({ role }) => role === "master")) {
    const state = await ask<{ pid: string; leader?: string }>(master, "/master/state");
    if (state !== undefined && state.pid === state.leader) return master;
  }
  return undefined;
}

/** Only /slaves lists the reservations in full. */
async function stateOf(leader: Node): Promise<MasterState | undefined> {
  const agents = await ask<Pick<MasterState, "slaves">>(leader, "/master/slaves");
  const frameworks = await ask<Pick<MasterState, "frameworks">>(leader, "/master/frameworks");
  return agents && frameworks && { ...agents, ...frameworks };
}

async function onAgent(agent: Node, id: string, state: MasterState): Promise<Thing[]> {
  const place = { node: agent.key, host: agent.host };
  const seen = await agent.sh(inspectAgent, workDirOf(agent));
  const running = [...seen.matchAll(/^running .*\/executors\/([^/]+)\//gm)].map(([, task]) => task);
  // A task counts only if its process runs and the master knows it, because either can outlive the other.
  const tasks = state.frameworks.flatMap(({ name, checkpoint, tasks }) =>
    tasks
      .filter((task) => task.slave_id === id && task.state === "TASK_RUNNING" && running.includes(task.id))
      .map(({ id: mark }): Thing => ({
        what: checkpoint ? "tasks" : "tasks-without-checkpoints",
        ...place,
        mark,
        ...(name === "marathon" && { app: `/${mark.split(".")[0]?.replaceAll("_", "/")}` }),
      })),
  );
  const sandboxes = [...seen.matchAll(/^\S+\/runs\/[^:]+:(.+)$/gm)].map(([, mark = ""]): Thing => ({
    what: "sandboxes",
    ...place,
    mark,
  }));
  const reserved = Object.entries(state.slaves.find((one) => one.id === id)?.reserved_resources_full ?? {});
  // A volume counts only if Mesos lists it and its file exists.
  const volumes = reserved.flatMap(([role, resources]) =>
    resources
      .flatMap(({ disk }) => disk?.persistence?.id ?? [])
      .filter((volume) => seen.includes(`/volumes/roles/${role}/${volume}/${planted}:${volume}`))
      .map((volume): Thing => ({ what: "persistent-volumes", ...place, volume, mark: volume })),
  );
  return [
    { what: "agent-id", ...place, mark: id },
    ...tasks,
    ...sandboxes,
    ...reserved.map(([mark]): Thing => ({ what: "reservations", ...place, mark })),
    ...volumes,
  ];
}

async function inContainer(container: Node): Promise<Thing[]> {
  const place = { node: container.key, host: container.host };
  const places = [
    { folder: "", held: { what: "files", ...place } as const },
    ...Object.entries(container.volumes).map(([volume, folder]) => ({
      folder,
      held: { what: "volume", ...place, volume } as const,
    })),
  ];
  const found = places.map(async ({ folder, held }) => {
    const mark = await container.sh('[ ! -e "$1" ] || cat "$1"', `${folder}/${planted}`);
    return mark === "" ? [] : [{ ...held, mark }];
  });
  return (await Promise.all(found)).flat();
}

async function inRegistry(leader: Node): Promise<Thing[]> {
  const { infos = [] } = await eventually("the quotas", 60, () =>
    ask<{ infos?: { role: string }[] }>(leader, "/master/quota"),
  );
  const weights = (await ask<{ role: string }[]>(leader, "/master/weights")) ?? [];
  return [...infos, ...weights].map(({ role }) => ({ what: "registry", mark: role }));
}

async function inEveryServer(servers: readonly Node[]): Promise<Thing[]> {
  const [first = [], ...others] = await Promise.all(
    servers.map(async (server) => {
      const names = await inZookeeper(
        await server.address(),
        90,
        (client) =>
          new Promise<string[]>((resolve, reject) =>
            client.getChildren("/", (error, children = []) => (error ? reject(error) : resolve(children))),
          ),
      );
      return names.filter((name) => name.startsWith(planted)).sort();
    }),
  );
  for (const names of others) assert.deepEqual(names, first, "the ZooKeeper servers disagree");
  return first.map((mark) => ({ what: "zookeeper-data", mark }));
}

async function inMarathon(marathon: Node): Promise<Thing[]> {
  const framework = await eventually(
    "Marathon's framework id",
    120,
    async () => (await ask<{ frameworkId: string | null }>(marathon, "/v2/info"))?.frameworkId ?? undefined,
  );
  const apps = await appsOf(marathon);
  const byHand = apps
    .filter(({ labels = {} }) => planted in labels)
    .map(({ id }): Thing => ({ what: "app", node: id, mark: id }));
  const scaled = apps
    .filter(({ instances }) => instances > instancesInFile)
    .map(({ id, instances }): Thing => ({ what: "app-scale", node: id, mark: `${id} ${instances}` }));
  return [{ what: "marathon-state", mark: framework }, ...byHand, ...scaled];
}

export async function appsOf(marathon: Node): Promise<readonly App[]> {
  const { apps } = await eventually("Marathon's apps", 120, () => ask<{ apps: App[] }>(marathon, "/v2/apps"));
  return apps;
}
