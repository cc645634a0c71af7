import { setTimeout as pause } from "node:timers/promises";
import { LABEL } from "../../model/labels";
import { agentsGoFirst } from "../../mesos/upgrades";
import type { ProgramPlan, ReadinessNode, ReadinessPlan } from "../../model/plan";
import { docker, DockerError } from "../../engine/docker";
import { inspectContainers } from "../../engine/docker-queries";
import { type HostLinks, linkOf, withHosts } from "../../connection/host-links";
import { isVoting, judge } from "../judge";
import { currentChoice, dropStalePids, keeperProcessFile, useChoice } from "./keeper";
import { type LostTasks, untilTasksStart, watchTasks } from "./kept-tasks";
import { logExcerpt, observe } from "../../observation/observe";
import type { NodeObservation } from "../../observation/observation";
import type { NotReady } from "../prove";
import { copyRegistry } from "./registry-copy";
import { registryRefusal } from "./registry-refusal";
import { versionMismatch } from "../reported-version";
import {
  actionsOf,
  type Choice,
  commandBeforeIdle,
  isWaiting,
  type ProgramChange,
  type RolloutStep,
  runningNodes,
  rolloutSteps,
} from "./rollout-steps";
import { waitFor } from "../../base/wait";
import { joinMembers } from "./zookeeper-members";

interface KeptNode extends ReadinessNode {
  readonly program: ProgramPlan;
}

interface Change extends ProgramChange<KeptNode> {
  /** False if the node runs its planned program already. */
  readonly isPending: boolean;
}

interface RolloutOptions {
  readonly onProgress: (line: string) => void;
  readonly signal?: AbortSignal;
}

interface Rollout extends RolloutOptions {
  readonly links: HostLinks;
  readonly plan: ReadinessPlan;
}

/**
 * The time limit for one step, in seconds. It includes time for the old leader's ZooKeeper session to expire, because
 * no new leader can be elected until then.
 */
const maxStepSeconds = 90;
/**
 * How long to wait for a leading master, in seconds. The rollout needs to know the leader in order to change it last
 * and to inspect the registry.
 */
const electionSeconds = 20;
const pauseMilliseconds = 200;
/** A Mesos process that has been started this many times without ever responding is considered to have failed. */
const maxStarts = 5;
const maxListedTasks = 8;
const maxLogLines = 8;

/**
 * Updates masters and agents step by step to match the plan, without replacing their containers. Each step waits
 * until the cluster is healthy again.
 * @returns undefined on success, or the reason for the failure after the failed step has been rolled back
 */
export function rollOut(plan: ReadinessPlan, options: RolloutOptions): Promise<NotReady | undefined> {
  const nodes = plan.nodes.filter((node): node is KeptNode => node.program !== undefined);
  return withHosts(
    plan.hosts,
    async (links) => {
      await joinMembers(plan, links, options.onProgress);
      const found = await Promise.all(nodes.map((node) => changeOf(node, links)));
      const running = found.filter((change) => change !== undefined);
      const changes = running.filter(({ isPending }) => isPending);
      if (changes.length === 0) return undefined;
      const { value: seen } = await waitFor(
        async () => {
          const value = await observe(plan, links, options.signal);
          const mayLead = value.some(({ node, healthy }) => node.role === "master" && healthy);
          return { state: mayLead && judge(value).leader === undefined ? "waiting" : "ready", value };
        },
        { timeoutSeconds: electionSeconds, pauseMilliseconds, signal: options.signal },
      );
      const leader = judge(seen).leader?.key;
      const lagging =
        leader === undefined ? undefined : await awaitVoters(changes, { ...options, links, plan });
      if (lagging !== undefined) return lagging;
      const leading = seen.find(({ node }) => node.key === leader);
      const agentsFirst = agentsGoFirst(leading?.version, leading?.node.version);
      const refusal = await registryRefusal(
        leading,
        changes.map(({ node }) => node).filter(({ role }) => role === "master"),
        links,
      );
      if (refusal !== undefined)
        return { kind: "not-ready", message: refusal, missing: [refusal], blame: undefined };
      const masters = plan.nodes.filter(({ role }) => role === "master").length;
      const settled = running.find(({ node, isPending }) => node.role === "master" && !isPending);
      let pending = changes;
      for (const step of rolloutSteps(changes, { masters, leader, agentsFirst, settled })) {
        pending = pending.filter(({ node }) => step.changes.every((change) => change.node !== node));
        const awake = { ...plan, nodes: runningNodes(plan.nodes, pending) };
        const agent = step.changes.find(({ node }) => node.role === "agent")?.node;
        const check =
          agent &&
          (await watchTasks(
            awake,
            changes.map(({ node }) => node),
            links,
            options,
          ));
        const failure = await apply(step, { ...options, links, plan: awake });
        if (failure !== undefined) return failure;
        const lost = await check?.();
        if (lost !== undefined && lost.lines.length > 0) return tasksLost(agent?.key ?? "", lost);
      }
      return undefined;
    },
    options.signal,
  );
}

/** Returns the present command of each agent that `rollOut` would restart, by key. */
export function pendingAgents(plan: ReadinessPlan): Promise<Map<string, Choice>> {
  const agents = plan.nodes.filter(
    (node): node is KeptNode => node.role === "agent" && node.program !== undefined,
  );
  return withHosts(plan.hosts, async (links) => {
    const pending = new Map<string, Choice>();
    for (const node of agents) {
      const change = await changeOf(node, links);
      if (change?.isPending === true) pending.set(node.key, change.from);
    }
    return pending;
  });
}

/** Waits for the masters that need no change, such as a new one, because the quorum needs them while another restarts. */
async function awaitVoters(
  changes: readonly Change[],
  { plan, links, signal }: Rollout,
): Promise<NotReady | undefined> {
  if (changes.every(({ node }) => node.role !== "master")) return undefined;
  const nodes = plan.nodes.filter(
    ({ key, role }) => role === "master" && changes.every(({ node }) => node.key !== key),
  );
  const { value: missing } = await waitFor(
    async () => {
      const seen = await observe({ ...plan, nodes }, links, signal);
      const value = seen
        .filter((one) => !isVoting(one))
        .map(({ node }) => `${node.key} has recovered its log`);
      return { state: value.length === 0 ? "ready" : "waiting", value };
    },
    { timeoutSeconds: stepSeconds(plan), pauseMilliseconds, signal },
  );
  if (missing.length === 0) return undefined;
  const message = [
    "no master was restarted, because that could cost the quorum; missing:",
    ...missing.map((one) => `  - ${one}`),
  ].join("\n");
  return { kind: "not-ready", message, missing, blame: undefined };
}

/**
 * Reports tasks that were lost when an agent restarted. Nothing is rolled back, since another restart would only lose
 * more tasks.
 */
function tasksLost(agent: string, { lines: lost, byOwnExecutors }: LostTasks): NotReady {
  const more = lost.length - maxListedTasks;
  const message = [
    `update incomplete: ${lost.length === 1 ? "a task" : `${lost.length} tasks`} that should have kept running ended when ${agent} restarted:`,
    ...lost.slice(0, maxListedTasks).map((line) => `  - ${line}`),
    ...(more > 0 ? [`  - and ${more} more`] : []),
    "no further agent was changed\nrun the command again to continue",
  ].join("\n");
  return {
    kind: "not-ready",
    message,
    missing: lost,
    blame: undefined,
    ...(byOwnExecutors && { byOwnExecutors }),
  };
}

/**
 * Determines the change that a node needs. Retries on failure, because a crashing container may exit while it is being
 * queried. The next attempt then sees that the container is not running.
 */
async function changeOf(node: KeptNode, links: HostLinks): Promise<Change | undefined> {
  for (let tries = maxStarts; ; tries--) {
    try {
      return await comparedWithPlan(node, links);
    } catch (error) {
      if (!(error instanceof DockerError) || tries === 1) throw error;
    }
    await pause(pauseMilliseconds);
  }
}

async function comparedWithPlan(node: KeptNode, links: HostLinks): Promise<Change | undefined> {
  const { engine } = linkOf(links, node.host);
  const [made] = await inspectContainers([node.container], { engine });
  // Skip a container that is not running, because the readiness check will report it.
  if (made?.State.Status !== "running") return undefined;
  const shown = await currentChoice(node.container, made.Args, engine);
  const rested = commandBeforeIdle(shown);
  const from = rested ?? shown;
  const { image, words: program, folder } = node.program;
  const own = made.Config.Labels?.[LABEL.image] === image;
  const to = [own ? "" : `${folder}/.mesos-releases/${image.split(":").at(-1) ?? ""}`, ...program];
  return { node, from, to, isPending: rested !== undefined || from.join("\0") !== to.join("\0") };
}

async function apply(step: RolloutStep<Change>, rollout: Rollout): Promise<NotReady | undefined> {
  const { changes } = step;
  const { links, plan, signal, onProgress } = rollout;
  const use = ({ node }: Change, choice: Choice): Promise<void> =>
    useChoice(node.container, choice, linkOf(links, node.host).engine);
  changes.forEach((change) => onProgress(describeChange(change)));
  await Promise.all(changes.map((change) => copyLibrary(change, links)));
  for (const { node } of changes.filter((change) => change.node.role === "agent")) {
    await dropStalePids(node.container, node.program.folder, linkOf(links, node.host).engine);
    await untilTasksStart(node, plan, links, rollout);
  }
  for (const act of actionsOf(step)) {
    if (act.kind === "use") await use(act.change, act.choice);
    else await copyRegistry(act.source.node, act.change.node, links);
  }
  const lives = new Map(changes.map(({ node }) => [node.key, new Set<string>()]));
  const outcome = await waitFor(
    async () => {
      const seen = await observe(plan, links, signal);
      const changed = seen.filter(({ node }) => lives.has(node.key));
      const others = otherVersions(changed);
      const missing = [...judge(seen).missing.map(({ condition }) => condition), ...others];
      for (const one of changed.filter(({ healthy }) => !healthy))
        lives.get(one.node.key)?.add(await pidOf(one, links));
      const hopeless = others.length > 0 || [...lives.values()].some(({ size }) => size > maxStarts);
      return { state: missing.length === 0 ? "ready" : hopeless ? "hopeless" : "waiting", value: missing };
    },
    { timeoutSeconds: stepSeconds(plan), pauseMilliseconds, signal },
  );
  if (outcome.ended === "ready") return undefined;
  const logs = await Promise.all(changes.map(({ node }) => lastLines(node, links)));
  // Roll back in reverse order. New masters must stop before the master whose registry they copied is restored.
  for (const change of changes.toReversed()) await use(change, change.from);
  const names = changes.map(({ node }) => node.key).join(" and ");
  const what = outcome.ended === "hopeless" ? "could not become ready" : "did not become ready";
  const message = [
    `update incomplete: ${names} ${what} within ${outcome.seconds.toFixed(0)} s, so the change was rolled back; missing:`,
    ...outcome.value.map((condition) => `  - ${condition}`),
    ...logs.flat(),
  ].join("\n");
  return { kind: "not-ready", message, missing: outcome.value, blame: undefined };
}

/**
 * Returns the time limit for one rollout step. The limit is longer if the cluster has Marathon, because Marathon
 * exits when the leading master changes and may take minutes to come back.
 */
function stepSeconds({ nodes, timeoutSeconds }: ReadinessPlan): number {
  return nodes.some(({ role }) => role === "marathon")
    ? timeoutSeconds
    : Math.min(timeoutSeconds, maxStepSeconds);
}

/** Returns the pid of a node's Mesos process, which changes each time the process is restarted. */
async function pidOf({ node }: NodeObservation, links: HostLinks): Promise<string> {
  const process = ["exec", node.container, "cat", keeperProcessFile];
  return docker(process, linkOf(links, node.host)).catch(() => "");
}

function describeChange({ node: { key, version = "" }, from, to, isPending }: Change): string {
  if (!isPending) return `${key} restarts, so that its registry can be copied`;
  if (isWaiting({ from })) return `${key} joins the masters`;
  return `${key} ${from[0] === to[0] ? "gets other flags" : `becomes Mesos ${version}`}, its container stays`;
}

/**
 * Reports nodes that run the wrong version. Only the changed nodes are checked, because the others may still run the
 * old release.
 */
function otherVersions(changed: readonly NodeObservation[]): string[] {
  return changed.flatMap((one) => {
    const reports = versionMismatch(one);
    return reports === undefined
      ? []
      : [`${one.node.key} is Mesos ${one.node.version ?? ""} (it is ${reports})`];
  });
}

async function lastLines(node: KeptNode, links: HostLinks): Promise<string[]> {
  const lines = await logExcerpt(node, maxLogLines, linkOf(links, node.host).engine);
  return [`the last lines of ${node.container}:`, ...lines.map((line) => `  | ${line}`)];
}

/**
 * Copies the new release's libmesos, or all of a carried build, into the volume of a node's container. The copying is done by a helper container
 * that runs the release's image, which is already on the engine.
 */
async function copyLibrary({ node, to: [folder = ""] }: Change, links: HostLinks): Promise<void> {
  if (folder === "") return;
  const { container, program, host } = node;
  const script = [
    'set -e; [ ! -e "$1" ] || exit 0; rm -rf "$1.new"; mkdir -p "$1.new"; cp -RL /usr/lib/mesos/original/* "$1.new"',
    // Executors of ours that still run load these from the current release, which lacks them if it is the user's build.
    'for name in libmesos.so VERSION; do [ -e "$1.new/$name" ] || ln -s "/usr/lib/mesos/original/$name" "$1.new"; done',
    'mv "$1.new" "$1"',
  ].join("; ");
  const { engine } = linkOf(links, host);
  const [inspected] = await inspectContainers([container], { engine });
  const cluster = inspected?.Config.Labels?.[LABEL.cluster] ?? "";
  // Give the helper container a fixed name and a label, because an interrupted docker client may leave it behind
  // without starting it. The next attempt can then remove it by name, and `down` can remove it by label.
  const name = `${container}-release`;
  await docker(["container", "rm", "--force", name], { engine, ignoreError: /no such container/i });
  const own = ["--rm", "--name", name, "--label", `${LABEL.cluster}=${cluster}`];
  const reach = ["--network", "none", "--volumes-from", container];
  await docker(["run", ...own, ...reach, "--entrypoint", "sh", program.image, "-c", script, "sh", folder], {
    engine,
    timeout: 120,
  });
}
