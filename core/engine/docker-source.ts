import { PassThrough, type Readable } from "node:stream";
import { checkedApiVariable, dockerArgs, type DockerOptions } from "./docker";
import { startProgram } from "../system/program";
import { within } from "../base/wait";

/** A docker command, such as `docker save`, whose output is streamed to another command. */
export interface DockerSource {
  readonly output: Readable;
  /**
   * Call this if the consumer of `output` fails, to find out whether the docker command was the cause. Stops the
   * command if it is still running.
   */
  readonly failure: () => Promise<SourceFailure | undefined>;
  readonly end: () => void;
}

export interface SourceFailure {
  /** The exit code, or null if the command was killed or could not be started. */
  readonly code: number | null;
  /** The tail of the command's stderr. */
  readonly stderr: string;
}

/**
 * How many seconds to wait for the process to exit. The wait is needed because its output may end shortly before
 * its exit is reported.
 */
const exitSeconds = 2;

/** Starts the docker client and exposes its output as a stream. @param args the arguments after `docker` */
export function dockerSource(
  args: readonly string[],
  options: Pick<DockerOptions, "engine"> = {},
): DockerSource {
  const output = new PassThrough();
  const stop = new AbortController();
  const ended = checkedApiVariable(options.engine).then(async (env): Promise<SourceFailure> => {
    const client = startProgram("docker", dockerArgs(args, options), { env, signal: stop.signal });
    client.child.stdout?.pipe(output);
    const { code, stderr, startError } = await client.ended;
    // End the stream explicitly: piping does not end it if the docker client was killed or never started.
    if (code === undefined) output.end();
    return { code: code ?? null, stderr: startError?.message ?? stderr.trim() };
  });
  const end = (): void => stop.abort();
  return {
    output,
    end,
    failure: async () => {
      const result = await within(ended, exitSeconds, () => undefined);
      end();
      return result === undefined || result.code === 0 ? undefined : result;
    },
  };
}
