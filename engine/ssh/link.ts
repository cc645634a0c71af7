import type { ChildProcess } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import * as os from "node:os";
import * as path from "node:path";
import { shellQuoted } from "../../plan/hosts/shell";
import { collect, runProgram, startProgram } from "../program";
import { sshFailure } from "./failure";
import { type Reachable, sshOptions, sshDestination } from "./login";

/** Thrown if one of a cluster's hosts is unusable. The message names the host, the cause and the remedy. */
export class HostError extends Error {
  override readonly name = "HostError";
}
const loginSeconds = 40;

const engineSocket = "/var/run/docker.sock";

/**
 * A multiplexed ssh connection that carries all of this process's traffic to a host: commands, the Docker API
 * and forwarded ports. The host only needs sshd and a shell. The connection closes when this process exits,
 * even if it is killed.
 */
export class SshLink {
  private constructor(
    readonly host: Reachable,
    readonly folder: string,
    readonly child: ChildProcess,
  ) {}

  /** @throws HostError if the login fails */
  static async open(host: Reachable, signal?: AbortSignal): Promise<SshLink> {
    // Create a private folder for the sockets. Its name is short, because socket paths are limited in length.
    const folder = await mkdtemp(path.join(socketFolder(), "mm-"));
    const args = [
      ...["-T", "-oControlMaster=yes", `-oControlPath=${path.join(folder, "c")}`, "-oControlPersist=no"],
      ...["-oStreamLocalBindUnlink=yes", "-L", `${path.join(folder, "docker")}:${engineSocket}`],
      ...sshOptions(host.login),
      ...sshDestination(host.login),
      // Run `cat` on the host to confirm the login: it has succeeded once `cat` echoes our input. `cat` then keeps
      // running until this process exits.
      "cat",
    ];
    const { child } = startProgram("ssh", args, { stdio: "pipe", detached: true });
    const link = new SshLink(host, folder, child);
    try {
      await loggedIn(link, child, signal);
    } catch (error) {
      await link.close();
      throw error;
    }
    // Unreference the ssh process, so that an idle connection does not keep this process alive.
    child.unref();
    for (const stream of [child.stdin, child.stdout, child.stderr])
      (stream as unknown as { unref(): void }).unref();
    return link;
  }

  /** The address at which the local docker client reaches the host's engine. */
  get engine(): string {
    return `unix://${path.join(this.folder, "docker")}`;
  }

  /** Runs a command on the host and returns its stdout. @throws HostError if the exit code is not 0 */
  async run(...argv: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.try(...argv);
    if (code === 0) return stdout;
    throw new HostError(
      `${this.host.key}: ${argv[0] ?? ""} exited with code ${code} there: ${stderr.trim()}`,
    );
  }

  /** Runs a command on the host without throwing if it fails. Arguments are quoted, so they arrive unchanged. */
  try(...argv: readonly string[]): Promise<{ code: number; stdout: string; stderr: string }> {
    return this.#control(["--", argv.map(shellQuoted).join(" ")]);
  }

  /** Forwards a local Unix socket to an address that the host can reach, and returns the socket's path. */
  async forward(address: string, port: number): Promise<string> {
    const socket = path.join(this.folder, `${address}-${port}`);
    await this.#request("forward", ["-L", `${socket}:${address}:${port}`]);
    return socket;
  }

  /** Forwards loopback port `local` to an address that the host can reach. */
  async publish(address: string, port: number, local: number): Promise<void> {
    await this.#request("forward", ["-L", `127.0.0.1:${local}:${address}:${port}`]);
  }

  /** Opens a SOCKS proxy on a loopback port. Its connections originate from the host. */
  async proxy(local: number): Promise<void> {
    await this.#request("forward", ["-D", `127.0.0.1:${local}`]);
  }

  /** Resolves when the connection is lost or closed. */
  get ended(): Promise<void> {
    return new Promise((resolve) => {
      if (this.child.exitCode !== null || this.child.signalCode !== null) resolve();
      else this.child.once("exit", () => resolve());
    });
  }

  async close(): Promise<void> {
    // Keep the process alive until ssh has exited.
    this.child.ref();
    this.child.stdin?.end();
    this.child.kill();
    await this.ended;
    await rm(this.folder, { recursive: true, force: true });
  }

  async #request(what: string, args: readonly string[]): Promise<void> {
    const { code, stderr } = await this.#control(["-O", what, ...args]);
    if (code === 0) return;
    throw new HostError(`${this.host.key}: ssh cannot ${what} ${args.join(" ")}: ${stderr.trim()}`);
  }

  async #control(args: readonly string[]): Promise<{ code: number; stdout: string; stderr: string }> {
    const [options, rest] = args[0] === "--" ? [[], args.slice(1)] : [args, []];
    const argv = [
      `-S${path.join(this.folder, "c")}`,
      "-oBatchMode=yes",
      ...options,
      ...sshDestination(this.host.login),
      ...rest,
    ];
    const { code, stdout, stderr } = await runProgram("ssh", argv, { timeout: 60 });
    if (code === undefined) throw new HostError(`${this.host.key}: ssh did not answer in time`);
    return { code, stdout, stderr };
  }
}

/** Picks a folder for sockets. Their paths must fit in about 100 bytes and be safe in ssh options and Docker URLs. */
function socketFolder(): string {
  return /^[\w./-]{1,55}$/.test(os.tmpdir()) ? os.tmpdir() : "/tmp";
}

/** Waits for the remote `cat` to echo our input. @throws HostError with an explanation of ssh's error */
async function loggedIn(link: SshLink, child: ChildProcess, signal: AbortSignal | undefined): Promise<void> {
  const stderr = collect(child.stderr, 20_000);
  const timedOut = { yes: false };
  const stop = (): void => {
    child.kill();
  };
  const timer = setTimeout(() => {
    timedOut.yes = true;
    stop();
  }, loginSeconds * 1000);
  signal?.addEventListener("abort", stop);
  try {
    const echoed = await new Promise<boolean>((resolve, reject) => {
      child.once("error", (error) => {
        reject(new HostError(`there is no ssh on PATH (${error.message})\n  install OpenSSH's client`));
      });
      child.once("exit", () => resolve(false));
      child.stdout?.once("data", () => resolve(true));
      child.stdin?.write("\n");
    });
    signal?.throwIfAborted();
    if (!echoed)
      throw new HostError(
        await sshFailure(link.host, timedOut.yes ? `${stderr()}\nConnection timed out` : stderr()),
      );
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", stop);
  }
}
