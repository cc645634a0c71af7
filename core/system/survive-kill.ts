import { startProgram } from "./program";

const childVariable = "MESOS_MATRIX_SURVIVOR";
/** How long the work may take to clean up. */
const graceMilliseconds = 5000;

/**
 * Runs `work` in a second process of this program, so that it can clean up even if this process gets SIGKILL. That is
 * how Pulumi's command plugin cancels a command. The programs that `work` has started then get SIGTERM.
 * @param input what this process has read from stdin; the second process reads the same
 * @returns the exit code
 */
export async function survivingKill(
  input: string,
  work: (signal: AbortSignal) => Promise<number>,
): Promise<number> {
  if (process.env[childVariable] === undefined) return runAgain(input);
  Reflect.deleteProperty(process.env, childVariable);
  const cancel = new AbortController();
  process.on("SIGTERM", () => cancel.abort());
  // The plugin may have closed these pipes, and a failed write must not end the cleanup.
  for (const output of [process.stdout, process.stderr]) output.on("error", () => undefined);
  const stop = (): void => {
    cancel.abort();
    process.kill(-process.pid, "SIGTERM");
    setTimeout(() => process.kill(-process.pid, "SIGKILL"), graceMilliseconds).unref();
  };
  if (process.connected) process.once("disconnect", stop).channel?.unref();
  else stop();
  return work(cancel.signal).catch((error: unknown) => {
    // Whatever fails after a cancellation fails because of it. The user would see its message as progress.
    if (cancel.signal.aborted) return 130;
    throw error;
  });
}

async function runAgain(input: string): Promise<number> {
  // The plugin waits until a command's outputs are closed, so by inheriting them the cleanup ends before Pulumi does.
  const { child, ended } = startProgram(process.execPath, process.argv.slice(1), {
    env: { [childVariable]: "true" },
    stdio: ["pipe", "inherit", "inherit", "ipc"],
    detached: true,
  });
  child.stdin?.end(input);
  const { code, startError } = await ended;
  if (startError !== undefined) throw startError;
  return code ?? 1;
}
