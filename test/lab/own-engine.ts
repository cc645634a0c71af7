import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { packageRoot } from "../../core/system/paths";
import { clusterImages, imageStore, stock } from "./images";
import { finish, type Finished } from "./run";

export interface OwnEngineOptions {
  /** Extra flags for dockerd, such as `--log-driver=none`. */
  readonly flags?: readonly string[];
  /** The engine's socket path, under /run or /run/user/1000. Defaults to Docker's standard socket. */
  readonly socket?: string;
  /** Whether to preload the lab's cluster images. Defaults to true. */
  readonly images?: boolean;
}

const startSeconds = 120;

/**
 * A Docker engine with its own isolated network and /run, for tests that change routes or the engine's
 * settings. It shares this machine's files, so bin/mesos-matrix can run in its namespaces. Needs root.
 */
export class OwnEngine {
  private constructor(
    readonly folder: string,
    readonly holder: ChildProcessWithoutNullStreams,
    /** The environment variables for every command: the engine's address and a separate state folder. */
    readonly env: Readonly<Record<string, string>>,
  ) {}

  static async start({ flags = [], socket, images = true }: OwnEngineOptions = {}): Promise<OwnEngine> {
    // Use /var/tmp, because /tmp may be an overlay or a tmpfs, on which Docker's storage does not work.
    const folder = mkdtempSync("/var/tmp/mesos-matrix-engine-");
    const data = path.join(folder, "docker");
    mkdirSync(data);
    mkdirSync(path.join(folder, "state", "mesos-matrix", "pulumi"), { recursive: true });
    if (images) stock(data, await imageStore(await clusterImages()));
    const address = `unix://${socket ?? "/var/run/docker.sock"}`;
    const holder = spawn("unshare", [
      ...["--net", "--mount", "--propagation", "private"],
      ...[path.join(packageRoot, "test", "lab", "own-engine.sh"), "--data-root", data, "--host", address],
      ...flags,
    ]);
    let log = "";
    holder.stderr.on("data", (chunk: Buffer) => (log = `${log}${chunk.toString()}`.slice(-4000)));
    const engine = new OwnEngine(folder, holder, {
      XDG_STATE_HOME: path.join(folder, "state"),
      ...(socket === undefined ? {} : { DOCKER_HOST: address }),
    });
    await Promise.race([once(holder.stdout, "data"), once(holder, "exit")]);
    if (await engine.#becomesReady()) return engine;
    await engine[Symbol.asyncDispose]();
    throw new Error(`the engine did not start:\n${log}`);
  }

  /** Shuts Docker down as a service manager would, and waits until it has exited. */
  stopDocker(): Promise<void> {
    return this.#send("stop");
  }

  /** Starts Docker again after `stopDocker`, and waits until it responds. */
  async startDocker(): Promise<void> {
    await this.#send("start");
    if (!(await this.#becomesReady())) throw new Error("the engine did not start again");
  }

  /** Stops Docker's daemon as a stalled disk would: it accepts connections, but never answers. */
  freezeDocker(): void {
    const childOf = (pid: string): string => readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();
    const daemon = Number(childOf(childOf(String(this.holder.pid))));
    if (!(daemon > 1)) throw new Error("the engine is not running");
    process.kill(daemon, "SIGSTOP");
  }

  async #send(command: "stop" | "start"): Promise<void> {
    this.holder.stdin.write(`${command}\n`);
    await Promise.race([once(this.holder.stdout, "data"), once(this.holder, "exit")]);
  }

  async #becomesReady(): Promise<boolean> {
    const deadline = Date.now() + startSeconds * 1000;
    while (this.holder.exitCode === null && Date.now() < deadline) {
      if ((await this.run(["docker", "version"])).code === 0) return true;
      await pause(200);
    }
    return false;
  }

  /** Runs a program in the engine's namespaces, with the environment of a user's shell. */
  run(
    argv: readonly string[],
    { env = {}, seconds = 240 }: { env?: Readonly<Record<string, string>>; seconds?: number } = {},
  ): Promise<Finished> {
    const runnersOwn = Object.keys(process.env).filter((name) => /^(MESOS_MATRIX_)?PULUMI_/.test(name));
    return finish(
      [
        ...["nsenter", "--target", String(this.holder.pid), "--net", "--mount", `--wd=${packageRoot}`],
        ...["env", ...runnersOwn.map((name) => `--unset=${name}`)],
        ...Object.entries({ ...this.env, ...env }).map(([name, value]) => `${name}=${value}`),
        ...argv,
      ],
      { seconds },
    );
  }

  /** Runs bin/mesos-matrix in the engine's namespaces. */
  cli(args: readonly string[], options?: Parameters<OwnEngine["run"]>[1]): Promise<Finished> {
    return this.run([path.join(packageRoot, "bin", "mesos-matrix"), ...args], options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ended = this.holder.exitCode === null ? once(this.holder, "exit") : undefined;
    this.holder.stdin.end();
    await ended;
    // Retry the removal, because the engine's processes may still be exiting.
    await rm(this.folder, { recursive: true, force: true, maxRetries: 10 });
  }
}
