import * as worker from "../../../automation/worker/delegate-removal";
import * as plugins from "../../../core/pulumi/plugins";
import { ownProcess } from "../../../core/system/process-name";
import { replace } from "../../helpers/replace";
import { useEnv } from "../../helpers/scratch";
import { command, type CommandResult } from "../cli/command-line";
import type { FakeMachine } from "../fake/machine";

/** A process that has died: it has this one's pid, but another start time. */
export const dead = ownProcess().replace(/\.\d+@/, ".1@");

export interface Mishaps {
  /** The objects that each removal fails to remove. */
  readonly left?: readonly string[];
  /** Whether the user presses Ctrl-C at once. */
  readonly isInterrupted?: boolean;
}

interface RemovalResult extends CommandResult {
  /** The clusters that it has passed to the worker of `down`. */
  readonly removed: string[];
  /** The identity by which each removal tells its cluster from a namesake. */
  readonly identities: (string | undefined)[];
}

/** Returns a function that runs a command with some arguments on a fake machine, which has no workers. */
export function useRemoval(
  machine: FakeMachine,
  verb: "gc" | "down",
): (args?: string, mishaps?: Mishaps) => Promise<RemovalResult> {
  useEnv(() => ({ TMPDIR: machine.path }));
  // With Google's plugin, gc would also visit the project that the developer's environment names.
  beforeEach(() => void replace(plugins, "isInstalled", () => false));
  return async (args = "", { left = [], isInterrupted = false } = {}) => {
    const removals = replace(worker, "delegateRemoval", () => ({ left }));
    const running = command(verb, ...args.split(" ").filter(Boolean));
    // A real signal would also reach Mocha's own listener.
    if (isInterrupted) process.listeners("SIGINT").at(-1)!("SIGINT");
    const result = await running;
    const identities = removals.map(([, { identity }]) => identity);
    return { ...result, removed: removals.map(([name]) => name), identities };
  };
}
