// Pulumi only creates the user's containers. They are started here, because that must wait for Mesos, for each other,
// and in a cell for the recording.
import { redactSecretsOf } from "../engine/container-log";
import { docker, DockerError } from "../engine/docker";
import { type HostLinks, linkOf } from "../connection/host-links";
import type { ReadinessNode, ReadinessPlan } from "../model/plan";
import {
  type ExitStreak,
  isUserFailure,
  startableNodes,
  unmetUserConditions,
  withExit,
  withOutdatedJobs,
  withUnawaitedJobs,
} from "../observation/judge-user";
import type { Missing, NodeObservation, Unready } from "../observation/observation";
import { logExcerpt, observe } from "../observation/observe";
import { waitFor } from "../base/wait";
import { WaitProgress } from "../base/wait-progress";
import {
  commandFault,
  type CommandFault,
  commandFaultText,
  notExecutableRemedy,
} from "../observation/command-fault";

/**
 * Which of the user's containers a readiness check starts. Only `all` restarts one that has exited, which in a cell or
 * a loan would hide a crash. The check waits for all of them, except with `before-apps`.
 */
export type Starts = "all" | "new" | "before-apps" | "none";

interface Options {
  readonly onProgress: (line: string) => void;
  readonly signal?: AbortSignal | undefined;
  readonly starts?: Starts | undefined;
}

/** How long a container without a health check must stay up. Most mistakes in a command end it sooner. */
const settleMilliseconds = 1000;

const remedies: Readonly<Record<CommandFault, string>> = {
  missing: "correct its command or entrypoint, or use an image that has the program",
  "not-executable": notExecutableRemedy,
};

/** Starts the user's containers in the order of their dependencies, and waits until they are healthy. */
export async function awaitUserContainers(
  plan: ReadinessPlan,
  links: HostLinks,
  { starts = "none", signal, onProgress }: Options,
): Promise<Unready | undefined> {
  const nodes = plan.nodes.filter(
    ({ user }) => user && !user.isTest && (starts !== "before-apps" || user.beforeApps),
  );
  if (nodes.length === 0) return undefined;
  const started = new Set<string>();
  const refused: Missing[] = [];
  const progress = new WaitProgress(onProgress, performance.now());
  const streaks = new Map<string, ExitStreak>();
  let settled = 0;
  let restarts = "";
  const start = async (node: ReadinessNode, verb = "start"): Promise<void> => {
    const { key, container, host } = node;
    started.add(key);
    await docker([verb, container], { engine: linkOf(links, host).engine, signal }).catch(
      (error: unknown) => {
        if (!(error instanceof DockerError)) throw error;
        const why = error.message.replaceAll("\n", "; ");
        refused.push({ node, condition: `${key} starts (${why})`, problem: `${key} cannot start: ${why}` });
      },
    );
  };
  const lastLinesOf = (node: ReadinessNode): Promise<string[]> =>
    logExcerpt(node, 1, linkOf(links, node.host).engine);
  /** Returns the fault of a container that its restart policy keeps starting in vain. */
  const certainFault = async ({ node, container }: NodeObservation): Promise<CommandFault | undefined> => {
    const before = streaks.get(node.key);
    if (container?.status !== "restarting" || container.times?.started === before?.started) return undefined;
    const fault = commandFault(container.exitCode) ?? commandFault(undefined, await lastLinesOf(node));
    const streak = withExit(before, container.times?.started, fault, performance.now());
    streaks.set(node.key, streak);
    // Docker's pause between restarts grows to a minute, and the user may have repaired a mounted script since.
    if (fault !== undefined && starts === "all" && !started.has(node.key)) await start(node, "restart");
    return streak.isCertain ? fault : undefined;
  };
  const { ended, value, seconds } = await waitFor(
    async () => {
      const observed = await observe({ ...plan, nodes }, links, signal);
      const mayStart = (key: string): boolean => starts === "all" && !started.has(key);
      const seen = starts === "none" ? observed : withUnawaitedJobs(withOutdatedJobs(observed), mayStart);
      const due = starts === "none" ? [] : startableNodes(seen, started, starts === "all");
      await Promise.all(due.map((node) => start(node)));
      // Docker counts a restart before its pause, so only the time shows that another run has begun.
      const restartsNow = seen
        .flatMap(({ container }) =>
          container?.restarts ? [container.restarts, container.times?.started] : [],
        )
        .join();
      if (due.length > 0 || restartsNow !== restarts) settled = performance.now() + settleMilliseconds;
      restarts = restartsNow;
      const missing = unmetUserConditions(seen);
      const [first] = missing;
      if (first !== undefined) progress.report(`waiting until ${first.goal ?? ""}`);
      if (first?.node !== undefined && progress.takeSample(performance.now()))
        progress.reportLastLine(first.node.key, (await lastLinesOf(first.node))[0]);
      const faults = await Promise.all(seen.map(certainFault));
      // A container that failed before this check is about to be started again, or may recover.
      const isOver = ({ node, container }: NodeObservation): boolean =>
        container === undefined ||
        (started.has(node.key) && !due.includes(node)) ||
        (starts !== "all" && container.status !== "running");
      const failed = seen.find((one, i) => faults[i] !== undefined || (isUserFailure(one) && isOver(one)));
      const fault = failed && faults[seen.indexOf(failed)];
      const isUnchecked = seen.some(({ container }) => container?.status === "running" && !container.health);
      const waits = missing.length > 0 || (isUnchecked && performance.now() < settled);
      const state = failed !== undefined || refused.length > 0 ? "hopeless" : waits ? "waiting" : "ready";
      return { state, value: { seen, missing, failed, fault } };
    },
    { timeoutSeconds: plan.timeoutSeconds, pauseMilliseconds: 200, signal },
  );
  const { seen, missing, failed, fault } = value;
  if (refused.length > 0) return { missing: refused, culprit: undefined, seconds };
  if (ended === "ready" || missing.length === 0) return undefined;
  if (failed !== undefined && fault !== undefined) {
    const problem = `${failed.node.key} ${commandFaultText(fault)}`;
    const own = missing.filter(({ node }) => node === failed.node).map((one) => ({ ...one, problem }));
    return { missing: own, culprit: failed, seconds, remedy: remedies[fault] };
  }
  const culprit =
    failed ??
    seen.find(
      ({ healthy, container }) => !healthy && ["running", "restarting"].includes(container?.status ?? ""),
    );
  return { missing: [...missing, ...(await lastCheckOf(culprit, links))], culprit, seconds };
}

async function lastCheckOf(culprit: NodeObservation | undefined, links: HostLinks): Promise<Missing[]> {
  const check = culprit?.container?.status === "running" ? culprit.container.health?.last : undefined;
  if (culprit === undefined || check === undefined) return [];
  const { node } = culprit;
  const [output = ""] = await redactSecretsOf(node, [check.output], linkOf(links, node.host).engine);
  const text = output.trim().split("\n").at(-1)?.slice(0, 200) ?? "";
  const result = `it last exited with code ${check.exitCode}${text === "" ? "" : `: ${text}`}`;
  const name = `the health check of ${node.key}`;
  return [{ node, condition: `${name} passes (${result})`, problem: `${name} has not passed: ${result}` }];
}
