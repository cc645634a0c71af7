import { executorKey, type AgentState, type AgentStep, type Executor, type OldSandbox } from "./model";

/** An {@link OldSandbox} as a new life of the agent finds it. */
export interface FoundSandbox extends OldSandbox {
  /** When something was last made or removed in it, or it was done with; ms since 1970. */
  readonly modifiedAt: number;
}

/** Notes what earlier lives left; executors that are restored take theirs back. Source: Slave::recoverFramework in src/slave/slave.cpp. */
export function noteOldSandboxes(state: AgentState, found: readonly FoundSandbox[]): void {
  for (const sandbox of found.toSorted((a, b) => a.modifiedAt - b.modifiedAt)) {
    // One from the future would keep all that come after it.
    const modifiedAt = Math.min(sandbox.modifiedAt, state.startedAt);
    state.garbage.set(sandbox.containerId, { sandbox, modifiedAt });
  }
}

/** An executor is done with: its sandbox may be looked at for a while. Source: Slave::removeExecutor in src/slave/slave.cpp. */
export function leaveSandbox({ state, now }: AgentStep, { frameworkId, id, containerId }: Executor): void {
  const sandbox = { agentId: state.agentId ?? "", frameworkId, id, containerId };
  state.garbage.set(containerId, { sandbox, modifiedAt: now });
}

/** Has sandboxes removed that are older than `ageMs`. */
export function removeSandboxes(step: AgentStep, ageMs: number): void {
  const { garbage, doomed } = step.state;
  // Whoever is being ended still works in its sandbox.
  if (doomed.size > 0) return;
  // The oldest are the first.
  for (const [key, { sandbox, modifiedAt }] of garbage) {
    if (modifiedAt + ageMs > step.now) return;
    garbage.delete(key);
    step.log(`Deleting the sandbox of executor '${sandbox.id}' of framework ${sandbox.frameworkId}`);
    step.effects.push({ kind: "remove-sandbox", sandbox });
  }
}

/** The fuller the disk, the sooner sandboxes go. Source: Slave::_checkDiskUsage in src/slave/slave.cpp. */
export function diskUsed(step: AgentStep, share: number): void {
  step.state.diskShare = share;
  removeSandboxes(step, maxAgeMs(step.state));
}

/** How old sandboxes may get on a disk that is as full as this. Source: Slave::age in src/slave/slave.cpp. */
export function maxAgeMs({ config, diskShare }: AgentState): number {
  return config.gcDelayMs * Math.max(0, 1 - config.gcDiskHeadroom - diskShare);
}

/** When the next sandbox goes, if the disk does not fill up. */
export function nextRemoval({ config, garbage, doomed }: AgentState): number | undefined {
  const [oldest] = garbage.values();
  return oldest === undefined || doomed.size > 0 ? undefined : oldest.modifiedAt + config.gcDelayMs;
}

/** Folders that wait to be removed: with the last sandbox of an executor or framework its own folder goes, and counts. */
export function pendingRemovals({ agentId, executors, garbage }: AgentState): number {
  const frameworks = new Set([...executors.values()].map(({ frameworkId }) => frameworkId));
  const folders = [...garbage.values()].flatMap(({ sandbox }) => {
    const { agentId: of, frameworkId, id, containerId } = sandbox;
    const isOwn = of === agentId;
    return [
      containerId,
      ...(isOwn && executors.has(executorKey(frameworkId, id)) ? [] : [`${of} ${frameworkId} ${id}`]),
      ...(isOwn && frameworks.has(frameworkId) ? [] : [`${of} ${frameworkId}`]),
    ];
  });
  return new Set(folders).size;
}
