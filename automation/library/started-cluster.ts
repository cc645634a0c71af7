import * as path from "node:path";
import { rethrowForThisShell } from "../../core/system/invocation";
import { ConfigError } from "../../core/validation/problem";
import { PreconditionError } from "../../core/base/errors";
import type { Endpoints, NodeEndpoint } from "../clusters/access/endpoints";
import type { DrillResult } from "../report/report-types.generated";
import {
  argumentProblem,
  checkArgument,
  wholeNumber,
  flag,
  objectOf,
  text,
} from "../../core/system/argument-checks";
import type { DrillConfig, DrillOptions } from "./drill";
import { ClusterError } from "../../core/model/cluster-error";
import type { BorrowedCluster } from "./lending/lend";
import type { Opened } from "./lending/open";
import type { ScriptCaller } from "./progress";

/** A cluster that is ready. */
export interface RunningCluster {
  /** The addresses of its nodes and services. */
  readonly endpoints: Endpoints;
  /**
   * The environment that a test command would get (docs/matrix.md). These names all start with `MESOS_MATRIX_`:
   * `MASTER` (the leader's `host:port`), `MASTERS` (comma-separated), `SCHEME` (`http` or `https`), `ZK` (a `zk://` URL),
   * `MESOS_VERSION`, `HOST_IP` (where the cluster reaches you), `CLUSTER`, `CELL` and `DRILL` (names), `OUT` (a folder
   * that becomes part of the evidence) and `CLUSTER_FILE` (`endpoints` as JSON). Depending on the cluster, there are also
   * `LEADER`, `MARATHON`, `DNS`, `LB`, `PROXY`, `CA_FILE`, `PRINCIPAL`, `SECRET`, and each container's `<NAME>_HOST` and
   * `<NAME>_PORT`. Other variables configure libmesos (`MESOS_NATIVE_JAVA_LIBRARY`, `LIBPROCESS_*`) and bypass your
   * proxy (`no_proxy`).
   */
  readonly env: Readonly<Record<string, string>>;
  /** Whether the cluster was warm (see `reuse`). */
  readonly reused?: boolean;
  /**
   * Injects a fault once a task is running, undoes it, and checks that the cluster and its frameworks recover
   * (docs/drills.md).
   * @throws DrillError if a claim fails or could not be checked, or the drill is never triggered
   * @throws PreconditionError if the drill is impossible on this cluster
   */
  readonly drill: (drill: DrillConfig, options?: DrillOptions) => Promise<DrillResult>;
}

/**
 * A temporary cluster. Its nodes have names such as `master-1`, `agent-2` and `zookeeper-1`. Read `leaderUrl`, `env`
 * and `endpoints` again after `killNode`, `startNode` or `drill`, even with one master: the leader may change, and a
 * restarted node gets a new published port. While no master leads, they name the last leader.
 */
export interface StartedCluster extends RunningCluster {
  /** The cluster's unique name, for `mesos-matrix status` and other commands. */
  readonly name: string;
  /** The URL at which this process reaches the leading master. */
  readonly leaderUrl: string;
  /** Returns the output of a node, of the `leader`, or by default of all nodes. Secrets are hidden. */
  readonly logs: (node?: string, options?: LogOptions) => Promise<string>;
  /**
   * Kills a node or the `leader`, which stays down until `startNode`. If it was leading and a quorum is left, waits
   * until another master leads.
   * @throws PreconditionError if the node is unknown or already down
   * @throws ClusterError if no master takes over, or no task runs in time
   */
  readonly killNode: (node: string, options?: KillOptions) => Promise<KillResult>;
  /**
   * Starts a node, or by default all that are down. Unless another is still down, waits until the cluster is ready.
   * The node keeps its `address`, but its `published` port changes.
   * @throws ClusterError if it does not become ready
   */
  readonly startNode: (node?: string) => Promise<void>;
  /**
   * Saves the logs and Mesos' state in a new subfolder of `folder`, which defaults to the option `evidence`, and returns
   * that subfolder's path. Call it when a test has failed, before `stop`. Secrets are hidden, except in binary files
   * that you wrote to `MESOS_MATRIX_OUT`.
   * @throws ConfigError if neither names a folder
   * @throws PreconditionError if the evidence could not be saved
   */
  readonly saveEvidence: (folder?: string) => Promise<string>;
  /**
   * Removes the cluster, or with `reuse` keeps it warm. Calling it again is harmless.
   * @throws ClusterError if something could not be removed
   */
  readonly stop: () => Promise<void>;
  /** Calls `stop`, for `await using`. */
  readonly [Symbol.asyncDispose]: () => Promise<void>;
}

/** The options of a cluster's `logs`. */
export interface LogOptions {
  /**
   * How many of each node's last lines to return.
   * @default 20,000
   */
  readonly tail?: number;
  /**
   * Leaves out earlier lines.
   * @default no limit
   */
  readonly since?: Date;
}

/** The options of a cluster's `killNode`. */
export interface KillOptions {
  /**
   * Whether to wait first, for up to five minutes, until a task runs.
   * @default false
   */
  readonly whenTaskRuns?: boolean;
}

/** What `killNode` did. */
export interface KillResult {
  /** The node's name, to pass to `startNode`. */
  readonly killed: string;
  /** The master that leads now, if any. */
  readonly leader: string | undefined;
}

const logOptions = objectOf<LogOptions>({
  tail: wholeNumber,
  since: { wanted: "a Date", accepts: (value) => value instanceof Date && !Number.isNaN(value.getTime()) },
});

/** The operations are loaded on first use, so that a warm cluster is lent sooner. */
export function startedCluster(
  { value: loan, close }: Opened<BorrowedCluster>,
  script: ScriptCaller,
): StartedCluster {
  const { name, reused } = loan;
  const stopping = new AbortController();
  const caller = { ...script, signal: AbortSignal.any([script.signal, stopping.signal]) };
  const pending = new Set<Promise<unknown>>();
  let access: Pick<BorrowedCluster, "endpoints" | "env"> = loan;
  // A lookup does not show that these are down: it needs a leader, and opens tunnels to stopped nodes too.
  const killed = new Set<string>();

  const whileRunning = <T>(work: () => Promise<T>): Promise<T> => {
    if (stopping.signal.aborted)
      return Promise.reject(
        new PreconditionError(`${name} has been stopped\ncall startCluster for a new cluster`),
      );
    const result = work().catch(rethrowForThisShell);
    const settled: Promise<unknown> = result.catch(() => undefined).then(() => pending.delete(settled));
    pending.add(settled);
    return result;
  };
  // The operations refuse this too, but recommend the CLI's command.
  const refuseIfKilled = (node: string): void => {
    if (killed.has(node))
      throw new PreconditionError(`${node} is down\nstart it with startNode(${JSON.stringify(node)})`);
  };
  const update = ({ env, endpoints }: typeof access): void => {
    access = { env, endpoints: [...killed].reduce(withNodeDown, endpoints) };
  };
  const followLeader = async (): Promise<void> => {
    if (!caller.signal.aborted) update((await loan.reconnect()) ?? access);
  };
  const stop = async (): Promise<void> => {
    // Abort any fault that the test did not await, so that it cannot restart a node during the removal.
    stopping.abort();
    await Promise.all(pending);
    await close();
  };

  return {
    name,
    reused,
    get endpoints() {
      return access.endpoints;
    },
    get leaderUrl() {
      const { MESOS_MATRIX_SCHEME: scheme = "http", MESOS_MATRIX_MASTER: master = "" } = access.env;
      return `${scheme}://${master}`;
    },
    get env() {
      return access.env;
    },
    logs: (node, options = {}) =>
      whileRunning(async () => {
        if (node !== undefined) checkArgument("logs", "node", node, text);
        checkArgument("logs", "options", options, logOptions);
        const { readLogs } = await import("../operations/logs.js");
        const logs = await readLogs(
          name,
          { node, tail: options.tail, since: options.since?.toISOString() },
          caller,
        );
        if (logs.unreachable.length > 0) throw new PreconditionError(logs.unreachable.join("\n"));
        return logs.inOrder().map(logs.format).join("");
      }),
    killNode: (node, options = {}) =>
      whileRunning(async () => {
        checkArgument("killNode", "node", node, text);
        checkArgument("killNode", "options", options, objectOf<KillOptions>({ whenTaskRuns: flag }));
        refuseIfKilled(node);
        const { killNode } = await import("../operations/kill.js");
        const request = { node, whenTaskRuns: options.whenTaskRuns === true, restart: false };
        const outcome = await killNode(await loan.plan(), request, caller);
        if (outcome.kind === "timeout") throw new ClusterError("not-ready", outcome.message);
        killed.add(outcome.killed);
        update(access);
        await followLeader();
        return { killed: outcome.killed, leader: outcome.leader };
      }),
    startNode: (node) =>
      whileRunning(async () => {
        if (node !== undefined) checkArgument("startNode", "node", node, text);
        const { startNodes } = await import("../operations/start.js");
        const { problem } = await startNodes({ plan: await loan.plan() }, node, caller);
        if (node === undefined) killed.clear();
        else killed.delete(node);
        caller.signal.throwIfAborted();
        if (problem !== undefined) throw new ClusterError("not-ready", problem);
        await followLeader();
      }),
    drill: (config, options = {}) =>
      whileRunning(async () => {
        checkArgument("drill", "options", options, objectOf<DrillOptions>({ yes: flag }));
        killed.forEach(refuseIfKilled);
        const { drillInProgram } = await import("./drill.js");
        const { signal, onProgress, isSilent } = caller;
        return drillInProgram(await loan.plan(), config, {
          signal,
          onProgress,
          isSilent,
          registry: loan.registry(),
          yes: options.yes === true,
        }).finally(followLeader);
      }),
    saveEvidence: (parent) =>
      whileRunning(async () => {
        if (parent !== undefined) checkArgument("saveEvidence", "folder", parent, text);
        const { folder, notes } = await loan.saveEvidence(
          parent === undefined ? undefined : path.resolve(parent),
        );
        if (folder !== undefined) return folder;
        if (notes.length > 0) throw new PreconditionError(notes.join("\n"));
        const remedy = "pass one, or start the cluster with the option evidence";
        throw new ConfigError([argumentProblem("saveEvidence", [], "no folder was given", remedy)]);
      }),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

function withNodeDown(endpoints: Endpoints, key: string): Endpoints {
  const now = (node: NodeEndpoint): NodeEndpoint =>
    node.key === key ? { ...node, published: undefined } : node;
  const { leader, masters, agents } = endpoints;
  return { ...endpoints, leader: now(leader), masters: masters.map(now), agents: agents.map(now) };
}
