// The only readers of a planned node's arguments and files. Released plans hold these settings nowhere else, and a second
// copy in the plan would change every stack, and could disagree with a node that was held back or rebuilt from the state.
import { type AgentPings, agentPings } from "../mesos/agent-timeout";
import { durationSeconds } from "../mesos/flags/flag-values";
import { defaultZookeeperPath, pathOfUrl } from "./spec/zookeeper-path";
import type { ClusterPlan, ContainerPlan, Role } from "./plan";
import { preloadFolder } from "./node-paths";

type Nodes = Pick<ClusterPlan, "containers">;

/** Reads a flag of a master or agent from its arguments or its environment. */
export function flagOf({ argv, env }: Pick<ContainerPlan, "argv" | "env">, flag: string): string | undefined {
  const prefix = `--${flag}=`;
  return (
    argv.find((word) => word.startsWith(prefix))?.slice(prefix.length) ?? env[`MESOS_${flag.toUpperCase()}`]
  );
}

/** Reads a flag of the first master. */
export function masterFlag(plan: Nodes, flag: string): string | undefined {
  const master = firstWith(plan, "master");
  return master && flagOf(master, flag);
}

export function marathonFlag({ argv }: Pick<ContainerPlan, "argv">, flag: string): string | undefined {
  return argv.find((_, i) => argv[i - 1] === `--${flag}`);
}

/** The znode below which the masters elect their leader. */
export function zookeeperPathIn(plan: Nodes): string {
  return pathOfUrl(masterFlag(plan, "zk")) ?? defaultZookeeperPath;
}

/** ZooKeeper's `tickTime` in milliseconds. */
export function zookeeperTick(plan: Nodes): number {
  const config = fileOf(firstWith(plan, "zookeeper"), "/conf/zoo.cfg") ?? "";
  return Number(/^tickTime=(\d+)$/m.exec(config)?.[1] ?? 2000);
}

/** The default of `--zk_session_timeout` in all Mesos releases, in seconds. */
const defaultSessionSeconds = 10;

/** Seconds until ZooKeeper expires an unresponsive master's session, after which another master can become leader. */
export function masterSessionSeconds(plan: ClusterPlan): number {
  return durationSeconds(masterFlag(plan, "zk_session_timeout") ?? "") ?? defaultSessionSeconds;
}

export function agentPingsOf(plan: Nodes): AgentPings {
  return agentPings((name) => masterFlag(plan, name));
}

/**
 * Marathon's default ZooKeeper session timeout since 0.11. Earlier releases request 30 minutes, but that does not delay
 * a restart, because they do not wait for their old session to expire.
 */
const marathonSessionMilliseconds = 10_000;

/**
 * Seconds until ZooKeeper expires a dead Marathon's session. ZooKeeper grants timeouts of 2 to 20 ticks, and expires
 * sessions at the next tick. Source: ZooKeeper programmer's guide, "ZooKeeper Sessions".
 */
export function marathonSessionSeconds(
  plan: Pick<ClusterPlan, "containers">,
  marathon: ContainerPlan,
): number {
  const requested = marathonFlag(marathon, "zk_session_timeout");
  const tick = zookeeperTick(plan);
  const granted = Math.min(Math.max(Number(requested ?? marathonSessionMilliseconds), 2 * tick), 20 * tick);
  return (granted + tick) / 1000;
}

/** The config of Mesos-DNS, if the cluster has it. */
export function dnsSettings(plan: Nodes): { domain: string; refreshSeconds?: unknown } | undefined {
  const config = fileOf(firstWith(plan, "mesos-dns"), "/config.json");
  return config === undefined ? undefined : { domain: "mesos", ...(JSON.parse(config) as object) };
}

/**
 * A flag of Mesos-DNS. Without it, glog exits at the first warning if it cannot create a file in /tmp. The published
 * image has no /tmp.
 */
export const logToStderr = "-logtostderr";

/** Reads the groups from the settings of our bridge, or from marathon-lb's arguments. Any other program may serve all. */
export function balancerGroups({ uploads: [settings], argv }: ContainerPlan): readonly string[] {
  if (settings !== undefined && "content" in settings)
    return (JSON.parse(settings.content) as { groups: string[] }).groups;
  const groups = argv.filter((_, i) => argv[i - 1] === "--group");
  return groups.length > 0 ? groups : ["*"];
}

function firstWith({ containers }: Nodes, wanted: Role): ContainerPlan | undefined {
  return containers.find(({ role }) => role === wanted);
}

/** Returns a file's text, with placeholders for any generated passwords. A secret file shows no settings. */
function fileOf(node: ContainerPlan | undefined, wanted: string): string | undefined {
  const file = node?.uploads.find(({ path }) => path === wanted);
  if (file === undefined || "content" in file) return file?.content;
  return "generated" in file && file.generated.kind === "text" ? file.generated.template : "{}";
}

export function leaderProxyOf({ containers }: Pick<ClusterPlan, "containers">): ContainerPlan | undefined {
  return containers.find(({ role }) => role === "leader-proxy");
}

/** The znode below which Marathon keeps its state. */
export const marathonPath = "/marathon";

export const simulatedMarathonProgram = "marathon";

/** A real image may have the same entrypoint, so that counts only in a plan whose images were not resolved. */
export function hasSimulatedMarathon({ images: { marathon: image }, containers }: ClusterPlan): boolean {
  if (image?.source !== "unresolved") return image?.env.SIMULATED_MARATHON !== undefined;
  return containers.some(
    ({ role, entrypoint }) => role === "marathon" && entrypoint[0] === simulatedMarathonProgram,
  );
}

/** Returns the name under which a planned Marathon registers with Mesos. */
export function marathonFrameworkName(marathon: ContainerPlan | undefined): string {
  return (marathon && marathonFlag(marathon, "framework_name")) ?? "marathon";
}

export const patchedMesosDnsProgram = "/mesos-dns-patched";

/** The discard port, to which images/preload/key-log.c sends. */
export const keyLogPort = 9;

export const keyLogVariable = "MESOS_MATRIX_KEY_LOG";

/** Returns the address to which a node sends its session keys, if it does. */
export function keyLogAddress({ containers }: ClusterPlan, key: string): string | undefined {
  return containers.find((one) => one.key === key)?.env[keyLogVariable];
}

export function logsKeys({ env }: ContainerPlan): boolean {
  return keyLogVariable in env;
}

/** Whether a container preloads the cgroup-view library. */
export function hasCgroupView({ uploads }: ContainerPlan): boolean {
  return uploads.some(({ path }) => path.startsWith(`${preloadFolder("cgroup-view")}/`));
}

/** The Mesos version that the user has asked for on the masters. */
export function mastersVersion({ readiness }: ClusterPlan): string {
  return readiness.nodes.find(({ role }) => role === "master")?.version ?? "";
}
