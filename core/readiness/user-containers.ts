// Pulumi only creates the user's containers. They are started here, because that must wait for Mesos, for each other,
// and in a cell for the recording.
import { hideSecretsOf } from "../engine/container-log";
import { docker, DockerError } from "../engine/docker";
import { type HostLinks, linkOf } from "../engine/hosts";
import type { ReadinessNode, ReadinessPlan } from "../plan/types";
import {
  isUserFailure,
  startableNodes,
  unmetUserConditions,
  withOutdatedJobs,
  withUnawaitedJobs,
} from "./judge-user";
import type { Missing, NodeObservation, Unready } from "./observation";
import { observe } from "./observe";
import { waitFor } from "../base/wait";
import { sum } from "../base/collections";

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
  let [progress, settled] = ["", 0];
  let restarts: number | undefined;
  const start = async (node: ReadinessNode): Promise<void> => {
    const { key, container, host } = node;
    started.add(key);
    await docker(["start", container], { engine: linkOf(links, host).engine, signal }).catch(
      (error: unknown) => {
        if (!(error instanceof DockerError)) throw error;
        const why = error.message.replaceAll("\n", "; ");
        refused.push({ node, condition: `${key} starts (${why})`, problem: `${key} cannot start: ${why}` });
      },
    );
  };
  const { ended, value, seconds } = await waitFor(
    async () => {
      const observed = await observe({ ...plan, nodes }, links, signal);
      const mayStart = (key: string): boolean => starts === "all" && !started.has(key);
      const seen = starts === "none" ? observed : withUnawaitedJobs(withOutdatedJobs(observed), mayStart);
      const due = starts === "none" ? [] : startableNodes(seen, started, starts === "all");
      await Promise.all(due.map(start));
      const restartsNow = sum(seen.map(({ container }) => container?.restarts ?? 0));
      if (due.length > 0 || restartsNow > (restarts ?? restartsNow))
        settled = performance.now() + settleMilliseconds;
      restarts = restartsNow;
      const missing = unmetUserConditions(seen);
      const line = `waiting until ${missing[0]?.goal ?? ""}`;
      if (missing.length > 0 && line !== progress) onProgress((progress = line));
      // A container that failed before this check is about to be started again, or may recover.
      const isOver = ({ node, container }: NodeObservation): boolean =>
        container === undefined ||
        (started.has(node.key) && !due.includes(node)) ||
        (starts !== "all" && container.status !== "running");
      const failed = seen.find((one) => isUserFailure(one) && isOver(one));
      const isUnchecked = seen.some(({ container }) => container?.status === "running" && !container.health);
      const waits = missing.length > 0 || (isUnchecked && performance.now() < settled);
      const state = failed !== undefined || refused.length > 0 ? "hopeless" : waits ? "waiting" : "ready";
      return { state, value: { seen, missing, failed } };
    },
    { timeoutSeconds: plan.timeoutSeconds, pauseMilliseconds: 200, signal },
  );
  const { seen, missing, failed } = value;
  if (refused.length > 0) return { missing: refused, culprit: undefined, seconds };
  if (ended === "ready" || missing.length === 0) return undefined;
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
  const [output = ""] = await hideSecretsOf(node, [check.output], linkOf(links, node.host).engine);
  const text = output.trim().split("\n").at(-1)?.slice(0, 200) ?? "";
  const result = `it last exited with code ${check.exitCode}${text === "" ? "" : `: ${text}`}`;
  const name = `the health check of ${node.key}`;
  return [{ node, condition: `${name} passes (${result})`, problem: `${name} has not passed: ${result}` }];
}
