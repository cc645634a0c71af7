import { stackLock } from "../system/paths";
import type { KnownCluster } from "./known-clusters";
import { holderText } from "../system/lock-file";
import { lifeOf, pidOf, type Life } from "../system/process-name";

/** What becomes of one cluster, and why. */
export interface Decision {
  readonly remove: boolean;
  readonly why: string;
}

/**
 * Only what is proven to be ours and of no more use is garbage: expired, or left by a runner that is dead. What
 * somebody works on stays, and so does what a user made without a `ttl`; what a run was told to keep, or a user
 * extended, stays until its end.
 * @param life whether a process lives; replaced in tests
 */
export function judgeGarbage(
  cluster: KnownCluster,
  now: Date,
  life: (process: string) => Life = lifeOf,
): Decision {
  const { name, expires, owner, kept, extended, worker, run, stack } = cluster;
  if (worker !== undefined) {
    const unseen = life(worker.process) === "elsewhere";
    const why = unseen ? holderText(worker, stackLock(name)) : `process ${worker.pid} works on it`;
    return { remove: false, why };
  }
  // Anybody may write one label; ours come together.
  if (run === "" && !stack)
    return { remove: false, why: "it carries no label of a run, so it may be somebody else's" };
  const lives = owner === undefined ? undefined : life(owner);
  if (lives === "lives" && !kept)
    return { remove: false, why: `its runner, process ${pidOf(owner ?? "")}, lives` };
  if (expires !== undefined && Date.parse(expires) <= now.getTime()) {
    return { remove: true, why: `it expired at ${expires}` };
  }
  if (kept)
    return { remove: false, why: expires === undefined ? "it is kept" : `it is kept until ${expires}` };
  if (lives === "dead" && !extended)
    return { remove: true, why: `its runner, process ${pidOf(owner ?? "")}, is dead` };
  if (lives === "elsewhere") return { remove: false, why: "its runner is, or was, on another machine" };
  if (expires !== undefined) return { remove: false, why: `it lives until ${expires}` };
  const gone = cluster.target === "local" && !cluster.here && !cluster.pool;
  return {
    remove: false,
    why: gone
      ? `its containers are gone; \`mesos-matrix down ${name}\` removes its record`
      : "it has no expiry date",
  };
}
