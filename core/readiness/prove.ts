import { marathonExit } from "../mesos/services/marathon-exit-codes";
import { count, withCounts } from "../base/text";
import type { ReadinessNode, ReadinessPlan } from "../model/plan";
import { judge, type ReadinessJudgement } from "./judge";
import { type HostLinks, linkOf, withHosts } from "../connection/host-links";
import { logExcerpt, observe } from "../observation/observe";
import type { NodeObservation, Unready } from "../observation/observation";
import { waitFor } from "../base/wait";
import { awaitUserContainers, type Starts } from "./user-containers";

/** The container that prevents a cluster from becoming ready, with its state and last log lines. */
export interface Culprit {
  readonly container: string;
  readonly status: string;
  readonly exitCode: number;
  readonly restarts: number;
  readonly lastLines: readonly string[];
  /** The meaning of the exit code, if the program documents it. */
  readonly cause: string | undefined;
}

/** Why a cluster is not ready. */
export interface NotReady {
  readonly kind: "not-ready" | "wrong-version";
  readonly message: string;
  /** Set if the message continues "CLUSTER is". Otherwise, it is a whole sentence. */
  readonly needsSubject?: true;
  readonly missing: readonly string[];
  readonly blame: Culprit | undefined;
  /** Set if an upgrade stopped only because frameworks' own executors ended. `missing` then lists their tasks. */
  readonly byOwnExecutors?: true;
}

export type ReadinessProof =
  | {
      readonly ready: true;
      readonly leader: ReadinessNode;
      readonly seconds: number;
      /** The observation that showed it, made before any readiness task. */
      readonly seen: readonly NodeObservation[];
    }
  | NotReady;

const pauseMilliseconds = 200;
const culpritLogLines = 12;

/** Waits until the cluster is ready. Gives up if it can no longer become ready or if the timeout expires. */
export function proveReady(
  plan: ReadinessPlan,
  options: { onProgress: (line: string) => void; signal?: AbortSignal; starts?: Starts },
): Promise<ReadinessProof> {
  return withHosts(plan.hosts, (links) => proveOverLinks(links, plan, options), options.signal);
}

async function proveOverLinks(
  links: HostLinks,
  plan: ReadinessPlan,
  options: Parameters<typeof proveReady>[1],
): Promise<ReadinessProof> {
  let progress = "";
  const outcome = await waitFor(
    async () => {
      const seen = await observe(plan, links, options.signal);
      const judgement = judge(seen);
      if (judgement.progress !== progress) options.onProgress((progress = judgement.progress));
      const done = judgement.missing.length === 0 && judgement.leader !== undefined;
      const hopeless = judgement.wrongVersions.length > 0 || judgement.dead.length > 0;
      return { state: hopeless ? "hopeless" : done ? "ready" : "waiting", value: { seen, judgement } };
    },
    { timeoutSeconds: plan.timeoutSeconds, pauseMilliseconds, signal: options.signal },
  );
  const { seen, judgement } = outcome.value;
  if (outcome.ended === "ready" && judgement.leader !== undefined) {
    for (const { key, commit = "" } of judgement.nodesWithoutCommit)
      options.onProgress(`${key} does not report its commit, so ${commit} cannot be verified`);
    const failure =
      (plan.task === true ? await failedTasks(plan, links, seen, options) : undefined) ??
      (await proveUserContainers(plan, links, options));
    return failure ?? { ready: true, leader: judgement.leader, seconds: outcome.seconds, seen };
  }
  if (judgement.wrongVersions.length > 0) return wrongVersion(judgement);
  // Prefer a dead container as the cause, and fall back to the first node with an unmet condition.
  const named = judgement.missing.find((m) => m.node !== undefined)?.node;
  const culprit = judgement.dead[0] ?? seen.find((o) => o.node === named);
  return notReady(plan, links, { missing: judgement.missing, culprit, seconds: outcome.seconds });
}

/** Waits for the user's containers in a cluster whose Mesos is ready. Returns why they are not healthy, if so. */
export async function proveUserContainers(
  plan: ReadinessPlan,
  links: HostLinks,
  options: Parameters<typeof proveReady>[1],
): Promise<NotReady | undefined> {
  const failure = await awaitUserContainers(plan, links, options);
  return failure && notReady(plan, links, failure);
}

async function failedTasks(
  { timeoutSeconds }: ReadinessPlan,
  links: HostLinks,
  seen: readonly NodeObservation[],
  options: Parameters<typeof proveReady>[1],
): Promise<NotReady | undefined> {
  // Import this module lazily, because the current file is loaded on every `up` but few clusters use the task
  // check.
  const { failureLines, proveByTasks } = await import("./ready-task/prove.js");
  const failures = await proveByTasks(seen, links, { ...options, timeoutSeconds });
  if (failures.length === 0) return undefined;
  const message = ["not ready for tasks; missing:", ...failureLines(failures)].join("\n");
  return {
    kind: "not-ready",
    message,
    needsSubject: true,
    missing: failures.map(({ condition }) => condition),
    blame: undefined,
  };
}

function wrongVersion(judgement: ReadinessJudgement): NotReady {
  const lines = judgement.wrongVersions.map(
    ({ node, reports }) =>
      `${node.container} runs ${node.role === "marathon" ? "Marathon" : "Mesos"} ${reports}, but ${node.commit === undefined ? (node.version ?? "") : `commit ${node.commit}`} was requested: its image contains a different version`,
  );
  return { kind: "wrong-version", message: lines.join("\n"), missing: lines, blame: undefined };
}

async function notReady(
  plan: ReadinessPlan,
  links: HostLinks,
  { missing: unmet, culprit, seconds, remedy }: Unready,
): Promise<NotReady> {
  const missing = unmet.map((m) => m.condition);
  const problems = unmet.flatMap(({ problem }) => problem ?? []);
  const areProblems = problems.length === unmet.length;
  const blame = await inspectCulprit(links, culprit);
  const message = [
    `not ready after ${seconds.toFixed(1)} s (deadline ${plan.timeoutSeconds} s)${areProblems ? ":" : "; missing:"}`,
    ...(areProblems ? problems : missing).map((text) => `  - ${text}`),
    ...(blame === undefined ? [] : describeCulprit(blame)),
    ...(remedy === undefined ? [] : [remedy]),
  ].join("\n");
  return { kind: "not-ready", message, needsSubject: true, missing, blame };
}

async function inspectCulprit(
  links: HostLinks,
  one: NodeObservation | undefined,
): Promise<Culprit | undefined> {
  if (one?.container === undefined) return undefined;
  const { status, exitCode, restarts } = one.container;
  const { engine } = linkOf(links, one.node.host);
  const lines = await logExcerpt(one.node, Infinity, engine);
  const cause =
    one.node.role === "marathon" && status !== "running"
      ? marathonExit(one.node.version, exitCode)
      : undefined;
  return {
    container: one.node.container,
    status,
    exitCode,
    restarts,
    lastLines: lines,
    cause: cause === undefined ? undefined : `${cause.cause} (${cause.remedy})`,
  };
}

/** Describes the container that keeps a cluster from being ready. */
function describeCulprit(blame: Culprit): string[] {
  const state = blame.status === "running" ? "runs" : `exited with code ${blame.exitCode}`;
  const status = blame.restarts > 0 ? `${state}, ${count(blame.restarts, "restart")}` : state;
  const distinct = withCounts(blame.lastLines).slice(-culpritLogLines);
  const lines = distinct.length > 0 ? distinct : ["(it wrote nothing)"];
  const why = blame.cause === undefined ? "" : `, because ${blame.cause}`;
  return [
    `container ${blame.container} ${status}${why}; its last lines:`,
    ...lines.map((line) => `  | ${line}`),
  ];
}
