import { gcCommand, type GcCommandOptions } from "../../../automation/cli/cluster/gc";
import { CommandInterruption } from "../../../automation/cli/interruption";
import * as messages from "../../../automation/cli/messages";
import * as worker from "../../../automation/worker/delegate-removal";
import * as plugins from "../../../core/pulumi/plugins";
import { ownProcess } from "../../../core/system/process-name";
import { replace } from "../../helpers/replace";
import { useEnv } from "../../helpers/scratch";
import type { FakeMachine } from "../fake/machine";

/** A process that has died: it has this one's pid, but another start time. */
export const dead = ownProcess().replace(/\.\d+@/, ".1@");

export interface GcRequest extends GcCommandOptions {
  readonly names?: readonly string[];
  /** The objects that each removal fails to remove. */
  readonly left?: readonly string[];
  readonly isInterrupted?: boolean;
}

interface GcResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The clusters that it has passed to the worker of `down`. */
  readonly removed: string[];
  /** The identity by which each removal tells its cluster from a namesake. */
  readonly identities: (string | undefined)[];
}

/** Returns a function that runs `mesos-matrix gc` in this process, on a fake machine. */
export function useGc(machine: FakeMachine): (request?: GcRequest) => Promise<GcResult> {
  useEnv(() => ({ TMPDIR: machine.path }));
  // With Google's plugin, it would also visit the project that the developer's environment names.
  beforeEach(() => void replace(plugins, "isInstalled", () => false));
  return async ({ names = [], left = [], isInterrupted = false, ...options } = {}) => {
    const output = { stdout: "", stderr: "" };
    replace(messages, "print", (text) => void (output.stdout += text));
    for (const level of ["info", "warn"] as const)
      replace(messages, level, (text) => void (output.stderr += `${text}\n`));
    replace(messages, "working", () => undefined);
    const removals = replace(worker, "delegateRemoval", () => ({ left }));
    const interruption = new CommandInterruption();
    if (isInterrupted) interruption.interrupt();
    const code = await gcCommand(names, options, interruption).finally(() => interruption.close());
    const identities = removals.map(([, { identity }]) => identity);
    return { code, ...output, removed: removals.map(([name]) => name), identities };
  };
}
