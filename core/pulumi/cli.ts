// Runs Pulumi's CLI without its SDK, which is slow to load.
import { helperVariables } from "../system/helper-command";
import { PreconditionError } from "../base/errors";
import { type ProgramOptions, runProgram } from "../system/program";
import { pulumiProgram } from "../system/pulumi-program";
import { shortened } from "./failure";

interface Call {
  readonly folder: string;
  readonly env: ProgramOptions["env"];
  readonly input?: string | undefined;
  /** In seconds. */
  readonly timeout: number;
}

/**
 * Returns Pulumi's standard output. It starts the process before it returns.
 * @throws an error like those of the SDK, with Pulumi's reason
 */
export async function runPulumi(
  args: readonly string[],
  { folder, env, input, timeout }: Call,
): Promise<string> {
  const all = [...args, "--cwd", folder, "--non-interactive"];
  const options = { env: { ...helperVariables(), ...env }, timeout, ...(input !== undefined && { input }) };
  const { code, stdout, stderr, timedOut, startError } = await runProgram(pulumiProgram(), all, options);
  if (code === 0) return stdout;
  if (startError !== undefined) throw new PreconditionError((await import("./plugins.js")).noPulumi());
  const reason = timedOut ? `error: timed out after ${timeout} s` : stderr;
  throw shortened(
    Object.assign(new Error(), { commandResult: { stderr: reason, err: { stdout, stderr: reason } } }),
    args,
  );
}
