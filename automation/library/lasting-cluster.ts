// Manages a cluster that outlives the script, with the functions behind `mesos-matrix preview`, `up` and `down`.
import * as path from "node:path";
import { rethrowForThisShell, forThisShell } from "../../core/system/invocation";
import { isClusterSpec } from "../../core/config/cluster/settings";
import { findCluster } from "../../core/inventory/find-cluster";
import { requireOwnProject } from "../../core/inventory/origin";
import { nameRule } from "../../core/validation/name";
import { loadClusterFile, parseClusterFile, stackOfFile } from "../../core/config/files/load";
import { ConfigError } from "../../core/validation/problem";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { PreconditionError } from "../../core/base/errors";
import { type Danger, type DangerId, dangers as allDangers } from "../../core/mesos/dangers";
import { unconfirmedDangers } from "../../core/update/changes/dangers";
import type { Change } from "../../core/model/changes";
import { type Endpoints, urlOf } from "../clusters/access/endpoints";
import { setPulumiEnvironment } from "../../core/pulumi/environment";
import { applyUp, planUp, readyEndpoints } from "../operations/up";
import { down } from "../clusters/removal/remove-cluster";
import { delegateRemoval } from "../worker/delegate-removal";
import {
  argumentProblem,
  checkArgument,
  choice,
  flag,
  listOf,
  mustAwait,
  objectOf,
  text,
} from "../../core/system/argument-checks";
import { isMapping } from "../../core/base/json";
import { ClusterError } from "../../core/model/cluster-error";
import { progressKinds, type ProgressOptions, scriptCaller } from "./progress";
import { clusterFrom, type ClusterSource } from "./spec-from-argument";
import { previewInChild } from "./preview-process";

/** The options of {@link upCluster} and {@link previewCluster}. */
export interface UpOptions extends ProgressOptions {
  /**
   * The dangers to accept, in addition to those under the cluster's own `confirm`.
   * @default none
   */
  readonly confirm?: readonly DangerId[];
  /**
   * Whether to check registries again for images that the engine already has.
   * @default false
   */
  readonly refreshImages?: boolean;
  /**
   * Whether a new cluster stays for inspection if it does not become ready. An existing one always does.
   * @default false
   */
  readonly keep?: boolean;
}

/** The options of {@link destroyCluster}. */
export interface DestroyOptions extends ProgressOptions {
  /**
   * The hosts that are gone for good, on which nothing is removed.
   * @default none
   */
  readonly forgetHosts?: readonly string[];
  /**
   * Whether to remove other containers in the cluster's network, instead of only disconnecting them.
   * @default false
   */
  readonly removeAttached?: boolean;
}

/** What `upCluster` would do. */
export interface PreviewResult {
  /** The cluster's name. */
  readonly name: string;
  /** How the cluster would change. Empty if it is up to date. */
  readonly changes: readonly Change[];
  /** The dangers that are not confirmed. `upCluster` refuses the change unless this is empty. */
  readonly dangers: readonly Danger[];
  /** Why `changes` may be incomplete, such as an interrupted update. */
  readonly doubts: readonly string[];
  /** The output of `mesos-matrix preview`. */
  readonly text: string;
  /** The same for a pull request. */
  readonly markdown: string;
}

/** A lasting cluster that is ready. */
export interface UpResult {
  /** The name for `destroyCluster`, `mesos-matrix env` and other commands. */
  readonly name: string;
  /** How the cluster differs from before. */
  readonly changes: readonly Change[];
  /** The addresses of its nodes and services, without tunnels. */
  readonly endpoints: Endpoints;
  /**
   * The URL of the master that was leading when the cluster became ready. On other machines, the managed firewall admits
   * only the cluster's own hosts, so use the `leaderUrl` of {@link connectCluster}, or run `endpoints.connectCommand`.
   */
  readonly leaderUrl: string;
}

/** Thrown if a change has dangers that are not confirmed. Nothing was changed. */
export class DangerError extends Error {
  override readonly name = "DangerError";

  constructor(
    cluster: string,
    /** To apply the change, pass the ids of these as `confirm`. */
    readonly dangers: readonly Danger[],
  ) {
    const titles = dangers.map(({ title }) => title).join("; ");
    const ids = JSON.stringify(dangers.map(({ id }) => id));
    super(
      `this change to ${cluster} is dangerous, so nothing was changed: ${titles}\nto apply it, pass { confirm: ${ids} }`,
    );
  }
}

const upOptions = objectOf<UpOptions>({
  ...progressKinds,
  confirm: listOf(choice(allDangers().map(({ id }) => id))),
  refreshImages: flag,
  keep: flag,
});
const destroyOptions = objectOf<DestroyOptions>({
  ...progressKinds,
  forgetHosts: listOf(text),
  removeAttached: flag,
});

/**
 * Reports what {@link upCluster} would do with the same arguments. It may pull or build images.
 * @throws ConfigError if an argument is wrong
 * @throws PreconditionError if a prerequisite is missing
 */
export async function previewCluster(
  cluster: ClusterSource,
  options: UpOptions = {},
): Promise<PreviewResult> {
  const spec = lastingSpec("previewCluster", cluster, options);
  setPulumiEnvironment();
  const { textPreview } = await import("../preview/formats/text.js");
  const { markdownPreview } = await import("../preview/formats/markdown.js");
  const file = typeof cluster === "string" ? cluster : spec.name;
  const refresh = options.refreshImages === true;
  const report = await previewInChild({ spec, file, refresh }, scriptCaller(options));
  const { changes = [] } = report.cluster ?? {};
  return {
    name: spec.name,
    changes,
    dangers: unconfirmedDangers(spec, changes),
    doubts: report.doubts,
    text: textPreview(report, { verbose: true }),
    markdown: markdownPreview(report),
  };
}

/**
 * Creates or updates a cluster that outlives this process, like `mesos-matrix up`. Resolves when Mesos is ready.
 * Settings need a `name`.
 * @param cluster - the path of a cluster file, or its settings. The result of `readClusterFile` or `clusterSpec` works too.
 * @throws DangerError if the change has a danger that is not confirmed
 * @throws ConfigError if an argument is wrong
 * @throws PreconditionError if a prerequisite is missing, or another process is changing the cluster
 * @throws ClusterError if the cluster does not become ready
 */
export function upCluster(cluster: ClusterSource, options: UpOptions = {}): Promise<UpResult> {
  return mustAwait("upCluster", checkAndUp(cluster, options), ["leaderUrl", "endpoints"]);
}

async function checkAndUp(cluster: ClusterSource, options: UpOptions): Promise<UpResult> {
  const spec = lastingSpec("upCluster", cluster, options);
  setPulumiEnvironment();
  const caller = scriptCaller(options);
  const given = typeof cluster === "string" ? { file: path.resolve(cluster), image: undefined } : undefined;
  const planned = await planUp(
    spec,
    { given, keep: options.keep, refreshImages: options.refreshImages },
    caller,
  ).catch(rethrowForThisShell);
  const { change } = planned;
  if (change.dangers.length > 0) throw new DangerError(spec.name, change.dangers);
  const { up, prepared } = await applyUp(planned, caller).catch(rethrowForThisShell);
  if (up.kind === "ready") {
    const endpoints = await readyEndpoints(prepared, up.leader);
    return {
      name: spec.name,
      changes: change.diff.changes,
      endpoints,
      leaderUrl: urlOf(endpoints.leader),
    };
  }
  caller.signal.throwIfAborted();
  throw up.kind === "precondition" || up.kind === "locked"
    ? new PreconditionError(forThisShell(up.message))
    : new ClusterError(up.kind, forThisShell(up.message));
}

/**
 * Removes a cluster with its data and its stack, like `mesos-matrix down`.
 * @param cluster - its name, or what was passed to {@link upCluster}: the path of its file, or its settings
 * @returns whether the cluster existed
 * @throws PreconditionError if it is in use, out of reach, or another stack's
 * @throws ClusterError if something could not be removed
 */
export async function destroyCluster(cluster: ClusterSource, options: DestroyOptions = {}): Promise<boolean> {
  const name = lastingName("destroyCluster", cluster);
  checkArgument("destroyCluster", "options", options, destroyOptions);
  const { signal, giveUp, warn, working } = scriptCaller(options);
  signal.throwIfAborted();
  setPulumiEnvironment();
  await requireOwnCluster(cluster);
  const { forgetHosts, removeAttached } = options;
  const { existed, left, note } = await down(
    name,
    { forgetHosts, removeAttached, signal, onProgress: working },
    (job) => delegateRemoval(name, job, { signal, giveUp, working }),
  ).catch(rethrowForThisShell);
  if (note !== undefined) warn(note);
  if (left.length === 0) return existed;
  signal.throwIfAborted();
  throw new ClusterError("not-removed", `could not be removed: ${left.join(", ")}`);
}

/** Finds the name that `upCluster` gave a cluster. Its mounts and secrets are not read, because they may be gone by now. */
export function lastingName(call: string, cluster: ClusterSource): string {
  const name: unknown = isPath(cluster)
    ? parseClusterFile(cluster).name
    : isMapping(cluster)
      ? cluster.name
      : cluster;
  const fault = typeof name === "string" && name !== "" ? nameRule(name) : undefined;
  if (fault !== undefined)
    throw new ConfigError([argumentProblem(call, ["name"], fault.message, fault.remedy)]);
  checkArgument(call, "name", name, {
    wanted: "the cluster's name, the path of its file, or settings with a name",
    accepts: (value) => typeof value === "string" && nameRule(value) === undefined,
  });
  return name as string;
}

/** @throws PreconditionError if a file, or its spec, leads to another project's cluster of that name */
export async function requireOwnCluster(cluster: ClusterSource): Promise<void> {
  const spec = isPath(cluster) ? parseClusterFile(cluster) : cluster;
  if (!isClusterSpec(spec) || spec.nameFrom === undefined) return;
  const found = await findCluster(spec.name);
  if (found.kind !== "absent")
    await requireOwnProject(spec, found.kind === "found" ? found.stored.plan?.origin : undefined).catch(
      rethrowForThisShell,
    );
}

function isPath(cluster: ClusterSource): cluster is string {
  return typeof cluster === "string" && /[./]/.test(cluster);
}

function lastingSpec(call: string, cluster: ClusterSource, options: UpOptions): ClusterSpec {
  // A stack's config is refused, because its cluster belongs to `pulumi up`.
  const isStack = typeof cluster === "string" && stackOfFile(cluster) !== undefined;
  const spec = isStack ? loadClusterFile(cluster) : clusterFrom(call, cluster);
  // With a default name, two scripts would overwrite each other's cluster.
  if (typeof cluster !== "string" && cluster.name === undefined)
    throw new ConfigError([
      argumentProblem(call, ["name"], "a lasting cluster needs a name", 'add name: "staging"'),
    ]);
  checkArgument(call, "options", options, upOptions);
  options.signal?.throwIfAborted();
  return { ...spec, confirm: [...spec.confirm, ...(options.confirm ?? [])] };
}
