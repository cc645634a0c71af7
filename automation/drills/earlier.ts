// While a test runs, a file next to the cluster's record lists what was there before it. The `kill` and `drill`
// commands read that file too, so they work in a test whose build tool drops our environment variables.
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import * as path from "node:path";
import { withHosts } from "../../core/connection/host-links";
import { PreconditionError } from "../../core/base/errors";
import { beforeAll, type Earlier } from "../../core/drills/earlier";
import { marathonFlag } from "../../core/model/node-settings";
import type { ClusterPlan } from "../../core/model/plan";
import { located } from "../../core/records/host-record";
import { stackFolder } from "../../core/pulumi/stack-folder";
import { livenessOf, ownProcess } from "../../core/system/process-name";
import { replaceFile } from "../../core/system/replace-file";
import { type LeaderView, leaderView } from "./leader-view";
import { poll } from "./poll";
import { tryReadJson } from "../../core/system/try-read";

interface Entry {
  readonly process: string;
  /** Absent if the leading master did not answer. */
  readonly earlier?: Earlier | undefined;
}

interface RecordOptions {
  /** Whether the cluster is new or was reset, so that Marathon is the only framework that it can have. */
  readonly isFresh: boolean;
  readonly signal: AbortSignal;
}

/** How long to keep asking a master that was ready a moment ago. */
const answerSeconds = 10;

/**
 * Records a cluster's frameworks and tasks. Call this just before a test starts, and dispose of the result when it
 * has ended.
 */
export async function recordEarlier(
  plan: ClusterPlan,
  { isFresh, signal }: RecordOptions,
): Promise<Disposable> {
  if (isFresh && plan.readiness.nodes.every(({ role }) => role !== "marathon"))
    return { [Symbol.dispose]: () => undefined };
  const { cluster, hosts, readiness } = located(plan);
  // Do not fail the test here, because most tests never inject a fault.
  const view = await withHosts(
    hosts,
    (links) => poll(() => leaderView(readiness, links), answerSeconds, signal),
    signal,
  ).catch(() => undefined);
  if (view === undefined) return saveEarlier(cluster, undefined);
  if (isFresh) return saveEarlier(cluster, { ...view.present, residents: residentsIn(view, plan) });
  // Leave out disconnected frameworks, because the test may subscribe with the id that it had in an earlier run.
  const residents =
    plan.apps.length === 0 ? [] : residentsIn(view, plan).filter((id) => view.frameworks.includes(id));
  return saveEarlier(cluster, { ...view.present, frameworks: view.frameworks, residents });
}

/** Any framework but Marathon may have come with the file's apps, and in a fresh cluster it has. */
function residentsIn({ names }: LeaderView, { containers }: ClusterPlan): string[] {
  const marathon = containers.find(({ role }) => role === "marathon");
  const ours = (marathon && marathonFlag(marathon, "framework_name")) ?? "marathon";
  return [...names].flatMap(([id, name]) => (name === ours ? [] : id));
}

function saveEarlier(cluster: string, earlier: Earlier | undefined): Disposable {
  const file = path.join(folderOf(cluster), `${randomUUID()}.json`);
  mkdirSync(folderOf(cluster), { recursive: true });
  replaceFile(file, `${JSON.stringify({ process: ownProcess(), earlier } satisfies Entry)}\n`);
  return { [Symbol.dispose]: () => rmSync(file, { force: true }) };
}

/**
 * Returns what was in the cluster before the running test. The lists are empty if no test is running.
 * @throws PreconditionError if that could not be recorded
 */
export function readEarlier(cluster: string): Earlier {
  const folder = folderOf(cluster);
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith(".json")) : [];
  const entries = names.flatMap((name) => readEntry(path.join(folder, name)) ?? []);
  const live = entries.filter((entry) => livenessOf(entry.process) === "lives");
  const lists = live.flatMap(({ earlier }) => earlier ?? []);
  if (lists.length === live.length) return beforeAll(lists);
  throw new PreconditionError(
    `the leading master of ${cluster} did not list its frameworks before the test, so the test's own are unknown\ncheck that its credentials and ACLs allow /state`,
  );
}

/** Returns undefined if the test has just ended and removed its file. */
function readEntry(file: string): Entry | undefined {
  return tryReadJson(file) as Entry | undefined;
}

function folderOf(cluster: string): string {
  return path.join(stackFolder(cluster), "earlier");
}
