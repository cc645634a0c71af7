import { dockerArgs, dockerFailure } from "../../../../core/engine/docker";
import { startProgram, type StartedProgram } from "../../../../core/system/program";
import { LABEL } from "../../../../core/model/labels";

export interface PipedOptions {
  readonly cluster: string;
  readonly engine: string | undefined;
  /** Further options of `docker run`, the image and its arguments. */
  readonly args: readonly string[];
  /** A running container to use instead of a new one. `args` is then only the command. */
  readonly inside?: string | undefined;
  /** The result of `checkedApiVariable`. */
  readonly env: object;
  /** Receives the frames that one chunk of output has completed, without their lengths. */
  readonly onFrames: (frames: readonly Buffer[]) => void;
}

/** How long a container may take to exit after its input has closed. */
const exitMilliseconds = 10_000;

/**
 * A container that sees a cluster's traffic, and writes frames that begin with their length in four bytes. It exits
 * when its input closes, so it does not outlive this process.
 */
export class PipedContainer {
  readonly #program: StartedProgram;
  readonly #kill = new AbortController();
  #rest: Buffer = Buffer.alloc(0);
  /** Resolves when the container has ended, with Docker's account of why. */
  readonly ended: Promise<{ readonly failed: boolean; readonly why: string }>;

  constructor({ cluster, engine, args, inside, env, onFrames }: PipedOptions) {
    const create = [
      ...["run", "--rm", "--interactive", "--pull", "never", "--cap-drop", "ALL"],
      // Without this, the engine would write the traffic, and the credentials in it, to its log.
      ...["--log-driver", "none"],
      ...["--label", `${LABEL.cluster}=${cluster}`, "--label", `${LABEL.role}=recorder`],
    ];
    const run = [...(inside === undefined ? create : ["exec", "--interactive", inside]), ...args];
    this.#program = startProgram("docker", dockerArgs(run, { engine }), {
      stdio: "pipe",
      env: { ...env },
      detached: true,
      signal: this.#kill.signal,
    });
    this.#program.child.stdout?.on("data", (chunk: Buffer) => onFrames(this.#framesAfter(chunk)));
    this.ended = this.#program.ended.then((end) => ({
      failed: end.code !== 0,
      why: dockerFailure(run, end, 0).message,
    }));
  }

  write(data: Buffer | string): void {
    const { stdin } = this.#program.child;
    if (stdin?.writable === true) stdin.write(data);
  }

  close(): void {
    this.#program.child.stdin?.end();
    setTimeout(() => this.kill(), exitMilliseconds).unref();
  }

  kill(): void {
    this.#kill.abort();
  }

  #framesAfter(chunk: Buffer): Buffer[] {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const frames: Buffer[] = [];
    let at = 0;
    while (at + 4 <= bytes.length && at + 4 + bytes.readUInt32BE(at) <= bytes.length) {
      const frame = bytes.subarray(at + 4, at + 4 + bytes.readUInt32BE(at));
      at += 4 + frame.length;
      frames.push(frame);
    }
    this.#rest = bytes.subarray(at);
    return frames;
  }
}
