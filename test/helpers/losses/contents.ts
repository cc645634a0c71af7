// Fills a cluster with one of everything that an update can lose.
import { randomBytes } from "node:crypto";
import type { Holding } from "../../../core/model/losses";
import { eventually } from "../mesos";
import { scalars, TestScheduler } from "../scheduler";
import { until } from "../until";
import { writeNode } from "../zookeeper-client";
import { label, type Thing } from "./judge";
import { appsOf, instancesInFile, leaderAmong, observe, planted } from "./observer";
import { ask, send } from "./requests";
import { type Node, type Site, workDirOf } from "./site";

/** Further agents get no volume, so that an update can also be tried on an agent without data. */
const agentsWithVolumes = 2;

/** An app for the cluster's file, which `fill` scales up. */
export const app = {
  id: "/web",
  cmd: "exec sleep infinity",
  cpus: 0.01,
  mem: 32,
  instances: instancesInFile,
};

/** Something that the cluster should hold, and how to create it. */
interface Wanted {
  readonly what: Holding;
  readonly node?: string;
  readonly volume?: string;
  plant(): Promise<unknown>;
}

/**
 * Creates whatever the cluster lacks, and returns all that it then holds.
 * @param known what the cluster holds, if it has just been observed
 */
export async function fill(site: Site, known?: readonly Thing[]): Promise<readonly Thing[]> {
  const things = known ?? (await observe(site));
  const nodes = await site.nodes();
  const having = (role: string): Node[] => nodes.filter((node) => node.role === role);
  const leader = await eventually("a leading master", 120, () => leaderAmong(nodes));
  const idOf = (agent: Node): string =>
    things.find(({ what, node }) => what === "agent-id" && node === agent.key)!.mark;
  const apps = await Promise.all(having("marathon").slice(0, 1).map(appsIn));
  const wanted: Wanted[] = [
    ...having("agent").flatMap((agent, i) => onAgent(agent, idOf(agent), leader, i < agentsWithVolumes)),
    ...having("user").flatMap(inContainer),
    { what: "registry", plant: () => setQuota(leader) },
    {
      what: "zookeeper-data",
      plant: async () => writeNode(await having("zookeeper")[0]!.address(), `/${newMark()}`, "a value"),
    },
    ...apps.flat(),
  ];
  const missingIn = (found: readonly Thing[]): Wanted[] =>
    wanted.filter((one) => !found.some((thing) => isInstance(thing, one)));
  // One after another, because a framework that holds an offer keeps the others and the reservations waiting.
  for (const one of missingIn(things)) await one.plant();

  const scale = (found: readonly Thing[]): number => found.filter((thing) => thing.app !== undefined).length;
  const isFull = (found: readonly Thing[]): boolean =>
    missingIn(found).length === 0 && scale(found) === apps.flat().length * (instancesInFile + 1);
  if (isFull(things)) return things;
  let latest = things;
  return eventually("the planted things", 120, async () => {
    latest = await observe(site);
    return isFull(latest) ? latest : undefined;
  }).catch(async (cause: unknown) => {
    const missing = missingIn(latest).map(label).join(", ");
    const ofMarathon = having("marathon").flatMap((one) => [ask(one, "/v2/tasks"), ask(one, "/v2/queue")]);
    const facts = (await Promise.all(ofMarathon)).map((answer) => `\n${JSON.stringify(answer)}`).join("");
    throw new Error(`the cluster has ${scale(latest)} tasks of apps, and lacks: ${missing}${facts}`, {
      cause,
    });
  });
}

/** Gives the first agent a further persistent volume. */
export async function addVolume(site: Site): Promise<void> {
  const things = await observe(site);
  const nodes = await site.nodes();
  const { node, mark } = things.find(({ what }) => what === "agent-id")!;
  const leader = await eventually("a leading master", 120, () => leaderAmong(nodes));
  await createVolume(
    nodes.find(({ key }) => key === node)!,
    mark,
    leader,
  );
}

/**
 * Stores a weight in the registry, so that `fill` sets no quota. A quota would forbid a downgrade to before 1.9, and an old
 * master would hold a single agent back for it.
 */
export async function addWeight(site: Site): Promise<void> {
  const leader = await eventually("a leading master", 120, async () => leaderAmong(await site.nodes()));
  await send(leader, "PUT", "/master/weights", [{ role: newMark(), weight: 2 }]);
}

/** Deploys apps that the cluster's file does not have. */
export async function addApps(site: Site, ids: readonly string[]): Promise<void> {
  const marathon = (await site.nodes()).find(({ role }) => role === "marathon")!;
  await appsOf(marathon);
  for (const id of ids)
    await send(marathon, "PUT", `/v2/apps${id}?force=true`, { ...app, id, labels: { [planted]: "" } });
}

function isInstance(thing: Thing, { what, node, volume }: Wanted): boolean {
  const isSameVolume = volume === undefined || thing.volume === volume;
  return thing.what === what && thing.node === node && isSameVolume && thing.app === undefined;
}

function onAgent(agent: Node, id: string, leader: Node, hasVolume: boolean): Wanted[] {
  const node = agent.key;
  const volume: Wanted = { what: "persistent-volumes", node, plant: () => createVolume(agent, id, leader) };
  return [
    ...(hasVolume ? [volume] : []),
    { what: "tasks", node, plant: () => launchTask(id, leader, true) },
    { what: "tasks-without-checkpoints", node, plant: () => launchTask(id, leader, false) },
  ];
}

function inContainer(container: Node): Wanted[] {
  const node = container.key;
  const write = (folder: string) => () => writeMark(container, folder, newMark());
  return [
    { what: "files", node, plant: write("") },
    ...Object.entries(container.volumes).map(([volume, folder]): Wanted => ({
      what: "volume",
      node,
      volume,
      plant: write(folder),
    })),
  ];
}

async function appsIn(marathon: Node): Promise<Wanted[]> {
  return (await appsOf(marathon)).map(({ id }) => ({
    what: "app-scale",
    node: id,
    plant: () => send(marathon, "PUT", `/v2/apps${id}?force=true`, { instances: instancesInFile + 1 }),
  }));
}

/** The framework then disconnects, and its failover timeout keeps the task running. */
async function launchTask(agent: string, leader: Node, checkpoint: boolean): Promise<void> {
  const info = { name: planted, checkpoint, failover_timeout: 86_400 };
  using scheduler = await TestScheduler.subscribe(await leader.address(), info);
  const offer = await until("an offer of the agent", async () => {
    const next = scheduler.offers.shift();
    if (next === undefined || next.agent_id.value === agent) return next;
    // An old master holds a whole agent back for the quota, unless another one is free.
    const decline = { offer_ids: [next.id], filters: { refuse_seconds: 600 } };
    await scheduler.call({ type: "DECLINE", decline });
    return undefined;
  });
  scheduler.offers.unshift(offer);
  const id = newMark();
  await scheduler.launch(id, `echo ${id} >${planted} && exec sleep infinity`, 0.01);
  const { uuid, agent_id, task_id } = await scheduler.reached(id, "TASK_RUNNING");
  // The scheduler's own acknowledgement may still be on its way when the connection closes.
  await scheduler.call({ type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } });
}

/** Reserves half of the agent's free disk, so that an edit can choose whether the reservation still fits. */
async function createVolume(agent: Node, slaveId: string, leader: Node): Promise<void> {
  const { slaves } = await eventually("the agents", 60, () =>
    ask<{ slaves: { id: string; unreserved_resources: { disk: number } }[] }>(leader, "/master/slaves"),
  );
  const free = slaves.find(({ id }) => id === slaveId)?.unreserved_resources.disk ?? 0;
  const role = newMark();
  const id = newMark();
  const reserved = { ...scalars({ disk: Math.floor(free / 2) })[0], role, reservation: {} };
  const volume = {
    ...reserved,
    disk: { persistence: { id }, volume: { mode: "RW", container_path: "data" } },
  };
  const form = (name: string, resource: object): URLSearchParams =>
    new URLSearchParams({ slaveId, [name]: JSON.stringify([resource]) });
  // The master answers 409 if it has just offered the disk to Marathon.
  const insist = (path: string, body: object): Promise<unknown> =>
    eventually(`the master to accept ${path}`, 60, () =>
      send(leader, "POST", path, body).then(
        () => true,
        (error: unknown) => (String(error).includes("with 409") ? undefined : Promise.reject(error as Error)),
      ),
    );
  await insist("/master/reserve", form("resources", reserved));
  await insist("/master/create-volumes", form("volumes", volume));
  const folder = `${workDirOf(agent)}/volumes/roles/${role}/${id}`;
  await eventually("the volume's folder", 60, async () =>
    (await agent.sh('[ ! -d "$1" ] || echo yes', folder)) === "" ? undefined : true,
  );
  await writeMark(agent, folder, id);
}

function setQuota(leader: Node): Promise<void> {
  const quota = { role: newMark(), force: true, guarantee: scalars({ disk: 1 }) };
  return send(leader, "POST", "/master/quota", quota);
}

function writeMark(node: Node, folder: string, mark: string): Promise<string> {
  return node.sh('echo "$1" >"$2"', mark, `${folder}/${planted}`);
}

/** Each mark is new, so that an older thing that reappears is not taken for the one that was lost. */
function newMark(): string {
  return `${planted}-${randomBytes(4).toString("hex")}`;
}
