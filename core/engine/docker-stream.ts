import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import {
  attachFailed,
  checkedApiVariable,
  docker,
  dockerFailure,
  type DockerOptions,
  dockerArgs,
} from "./docker";
import { collectOutput, startProgram } from "./program";

/** Options for a long-running docker command whose output is reported line by line. */
export interface StreamOptions extends Pick<DockerOptions, "engine" | "config" | "signal" | "both" | "env"> {
  /** The timeout in seconds. */
  readonly timeout: number;
  readonly stdin?: Readable;
  readonly onLine?: (line: string, stream: "stdout" | "stderr") => void;
}

/**
 * Runs a docker command to completion, and returns the tail of its standard output.
 * @throws DockerError if the command fails or times out, or the signal's reason if it is aborted
 */
export async function dockerStream(args: readonly string[], options: StreamOptions): Promise<string> {
  const { engine, signal, stdin, timeout } = options;
  const env = { ...(await checkedApiVariable(engine)), ...options.env };
  signal?.throwIfAborted();
  const { child, ended } = startProgram("docker", dockerArgs(args, options), {
    stdio: [stdin === undefined ? "ignore" : "pipe", "pipe", "pipe"],
    env,
    timeout,
    signal,
  });
  const stdout = collectOutput(child.stdout);
  for (const stream of options.both === true ? (["stdout", "stderr"] as const) : (["stdout"] as const)) {
    const input = child[stream];
    if (input !== null) createInterface({ input }).on("line", (line) => options.onLine?.(line, stream));
  }
  if (child.stdin !== null) stdin?.pipe(child.stdin);
  const end = await ended;
  stdin?.destroy();
  if (end.code === 0) return stdout();
  // `--rm` does not apply to a container that never started.
  if (args[0] === "run" && args.includes("--name") && end.stderr.includes(attachFailed)) {
    const name = args[args.indexOf("--name") + 1] ?? "";
    await docker(["rm", "--force", name], { engine, detached: true }).catch(() => undefined);
  }
  signal?.throwIfAborted();
  throw dockerFailure(args, end, timeout);
}

/** Progress reporting and cancellation for work that may take minutes. */
export interface WorkOptions {
  readonly say: (line: string) => void;
  readonly signal: AbortSignal | undefined;
}
