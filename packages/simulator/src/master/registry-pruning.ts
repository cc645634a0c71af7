import { acceptsFlag } from "../../../../core/mesos/flags/flags";
import { taskHas } from "../releases/task-life";
import type { Flags } from "../flags/flags";
import type { MasterState, PruningConfig } from "./model";
import type { Step } from "./step";
import { dropUnreachable } from "./tasks";

/** What the flags say of it; undefined where the version forgets no agent. */
export function pruningFlags(flags: Flags): PruningConfig | undefined {
  if (!acceptsFlag("master", flags.version, "registry_gc_interval")) return undefined;
  return {
    intervalMs: flags.duration(900_000, "registry_gc_interval"),
    maxAgeMs: flags.duration(1_209_600_000, "registry_max_agent_age"),
    maxCount: flags.integer(102_400, "registry_max_agent_count"),
  };
}

/** When a master that leads since `now`, or has just pruned, does so next; undefined: never. */
export function nextPruning({ config }: MasterState, now: number): number | undefined {
  return config.pruning === undefined ? undefined : now + config.pruning.intervalMs;
}

/** Forgets agents that have been away for too long, or are too many. Source: Master::doRegistryGc in src/master/master.cpp. */
export function pruneRegistry(step: Step): void {
  const { state, now } = step;
  const { config, unreachable, gone, operator } = state;
  if (config.pruning === undefined || state.pruneAt === undefined || state.pruneAt > now) return;
  state.pruneAt = nextPruning(state, now);
  const lost = outdated(
    [...unreachable].map(([id, { at }]) => [id, at] as const),
    config.pruning,
    now,
  );
  // One whose removal never ends is not gone to the real master: see marksAbsentAgentsGone in packages/simulator/src/releases/maintenance.ts.
  const removed = outdated(
    [...gone].filter(([id]) => !operator.leaving.has(id)),
    config.pruning,
    now,
  );
  if (lost.length + removed.length === 0) return;
  for (const id of lost) unreachable.delete(id);
  for (const id of removed) gone.delete(id);
  if (taskHas("areForgottenWithAgent", config.tag)) dropUnreachable(state, new Set(lost));
  step.log(
    `Garbage collected ${lost.length} unreachable and ${removed.length} gone agents from the registry`,
  );
  step.store();
}

/** Ids of those to forget. Where there are too many, those go that were lost first; of the others, who is too old. */
function outdated(
  agents: readonly (readonly [id: string, at: number])[],
  { maxAgeMs, maxCount }: PruningConfig,
  now: number,
): string[] {
  const excess = agents.length - maxCount;
  return agents.filter(([, at], i) => i < excess || now - at > maxAgeMs).map(([id]) => id);
}
