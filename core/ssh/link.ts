import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import * as os from "node:os";
import * as path from "node:path";
import { HostError } from "../base/errors";
import type { SshLogin } from "../model/spec/spec";
import { shellQuoted } from "../base/shell";
import { type ProcessGuard, startGuard } from "../system/guard";
import { addForward, control, forwardsIn, forwardThrough, type LoginSockets } from "./control";
import { type FailureKind, sshFailure } from "./failure";
import {
  pathOption,
  type Reachable,
  sshOptions,
  sshDestination,
  type SshSettings,
  sshSettings,
  where,
} from "./login";
import { type CommandOptions, ShellSession } from "./session";
import { SharedLogins } from "./shared-logins";
import {
  identityHere,
  invalidateFiles,
  type LoginFiles,
  storedFiles,
  withLoginFiles,
  withRecordedFiles,
} from "./stored-login";
import { defaultSocket } from "../engine/docker-address";
import type { CommandResult } from "../system/program";

export { HostError };

/** Thrown if a login fails. */
export class LoginError extends HostError {
  constructor(
    readonly kind: FailureKind,
    message: string,
  ) {
    super(message);
  }
}

/** Whether a host has answered, but did not let this user in. */
export function isDenial(error: unknown): error is LoginError {
  return error instanceof LoginError && error.kind === "denied";
}

/** Whether the host has answered, and only a key is missing on one side. Nothing then suggests that it is gone. */
export function lacksKey(error: unknown): boolean {
  return error instanceof LoginError && (error.kind === "denied" || error.kind === "untrusted");
}

const loginSeconds = 40;

const logins = new SharedLogins<SshLink>();

/** Runs `work` with one login per host: each link that it opens is reused, and ends only when `work` does. */
export function withSharedLogins<T>(work: () => Promise<T>): Promise<T> {
  return logins.during(work);
}

/**
 * A multiplexed ssh connection that carries all of this process's traffic to a host: commands, the Docker API
 * and forwarded ports. The host only needs sshd and a shell. The connection closes when this process exits,
 * even if it is killed.
 */
export class SshLink {
  /** The arguments of the forwards that were added to the user's own connection, which outlives this one. */
  readonly #borrowed: string[] = [];
  #users = 1;
  readonly #guard: ProcessGuard;

  private constructor(
    readonly host: Reachable,
    private readonly folder: string,
    private readonly session: ShellSession,
    /** The control socket of the user's own connection, if that is used instead of a new one. */
    private readonly shared: string | undefined,
  ) {
    // ssh outlives its input as long as a forward is open, such as that of an orphaned `docker events`.
    const script = 'ssh -F /dev/null -S "$0/c" -O exit host; rm -rf "$0"';
    this.#guard = startGuard(["sh", "-c", script, folder]);
  }

  /**
   * @param given keys to use in place of the login's own
   * @throws HostError if the login fails
   */
  static open(host: Reachable, signal?: AbortSignal, given: LoginFiles = {}): Promise<SshLink> {
    return logins.linkTo(host, () => SshLink.#withKeys(host, signal, given), signal);
  }

  static async #withKeys(
    host: Reachable,
    signal: AbortSignal | undefined,
    given: LoginFiles,
  ): Promise<SshLink> {
    const open = (login: SshLogin, files: LoginFiles): Promise<SshLink> =>
      withLoginFiles(login, files, (usable) => SshLink.#open(host, usable, signal));
    const { login } = host;
    if (login.stored === undefined) return open(login, given);
    const recorded = withRecordedFiles(login, login.stored);
    try {
      if (recorded !== undefined) return await open(recorded, {});
    } catch (error) {
      // Another machine may have stored a newer key than the one that this machine recorded.
      if (!isDenial(error)) throw error;
    }
    const files = await storedFiles(host, login.stored);
    return open(login, files).catch((error: unknown) => {
      invalidateFiles(login);
      if (!isDenial(error) || files.identity === undefined || identityHere(files) !== undefined) throw error;
      throw new LoginError(
        "denied",
        `${where(host)}: this machine lacks the key ${files.identity} (identity), and the host accepts none of its other keys\n  add a key that the host accepts to the ssh agent (ssh-add)`,
      );
    });
  }

  static async #open(host: Reachable, login: SshLogin, signal: AbortSignal | undefined): Promise<SshLink> {
    const settings = await sshSettings(sshDestination(login));
    try {
      return await SshLink.#logIn(host, login, settings, undefined, signal);
    } catch (error) {
      // If the login needs a password or a second factor, the user may have a ControlMaster that has passed it.
      const shared = settings.get("controlpath");
      if (!isDenial(error) || shared === undefined || (await control(shared, ["check"])).code !== 0)
        throw error;
      return SshLink.#logIn(host, login, settings, shared, signal);
    }
  }

  /** @param login the host's login, with the paths of its files on this machine */
  static async #logIn(
    host: Reachable,
    login: SshLogin,
    settings: SshSettings,
    shared: string | undefined,
    signal: AbortSignal | undefined,
  ): Promise<SshLink> {
    // Create a private folder for the sockets. Its name is short, because socket paths are limited in length.
    const folder = await mkdtemp(path.join(socketFolder(), "mm-"));
    const socket = shared ?? path.join(folder, "c");
    const session = new ShellSession("ssh", [
      ...[`-oControlMaster=${shared === undefined ? "yes" : "no"}`, pathOption("ControlPath", socket)],
      ...["-oControlPersist=no", "-oStreamLocalBindUnlink=yes", "-E", path.join(folder, "log")],
      ...sshOptions(login, settings),
      ...sshDestination(login),
      // Every login shell understands this command. It is the only one that the login shell sees.
      "sh",
    ]);
    const link = new SshLink(host, folder, session, shared);
    try {
      const answer = await session.run(":", { timeout: loginSeconds, signal });
      signal?.throwIfAborted();
      if (typeof answer === "string") throw await link.#loginError(login, settings, answer === "timeout");
      await link.#forward("-L", `${link.engineSocket}:${defaultSocket}`);
      return link;
    } catch (error) {
      await link.close();
      throw error;
    }
  }

  /** The address at which the local docker client reaches the host's engine. */
  get engine(): string {
    return `unix://${this.engineSocket}`;
  }

  /** The local socket that leads to the host's engine. */
  get engineSocket(): string {
    return path.join(this.folder, "docker");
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
  try(...argv: readonly string[]): Promise<CommandResult> {
    return this.shell(argv.map(shellQuoted).join(" "), { timeout: 60 });
  }

  /** Runs a command line of sh on the host. @throws HostError if the connection ends first */
  async shell(line: string, options: CommandOptions): Promise<CommandResult> {
    const answer = await this.session.run(line, options);
    if (typeof answer !== "string") return answer;
    const why = answer === "timeout" ? "ssh did not answer in time" : "the ssh connection was lost";
    throw new HostError(`${where(this.host)}: ${why}`);
  }

  /** The messages from ssh so far, such as why it could not forward a connection. */
  log(): Promise<string> {
    return readFile(path.join(this.folder, "log"), "utf8").catch(() => "");
  }

  /** Forwards a local Unix socket to an address that the host can reach, and returns the socket's path. */
  forward(address: string, port: number): Promise<string> {
    return forwardThrough(this.sockets, this.host.key, address, port);
  }

  /** Forwards loopback port `local` to an address that the host can reach. */
  async publish(address: string, port: number, local: number): Promise<void> {
    await this.#forward("-L", `127.0.0.1:${local}:${address}:${port}`);
  }

  /** The paths with which another process of this user can forward through this connection. */
  get sockets(): LoginSockets {
    return { folder: this.folder, control: this.shared ?? path.join(this.folder, "c") };
  }

  /** Resolves when the connection is lost or closed. */
  get ended(): Promise<void> {
    return this.session.ended;
  }

  /** Whether this login can still use the engine. A connection that does not answer in time is ended. */
  async isUsable(signal: AbortSignal | undefined): Promise<boolean> {
    const answer = await this.session.run(`test -w ${defaultSocket}`, { timeout: 15, signal });
    return typeof answer !== "string" && answer.code === 0;
  }

  retain(): void {
    this.#users += 1;
  }

  async close(): Promise<void> {
    this.#users -= 1;
    if (this.#users > 0) return;
    if (this.shared !== undefined) {
      const borrowed = [...this.#borrowed.splice(0), ...forwardsIn(this.folder)];
      if (borrowed.length > 0) await control(this.shared, ["cancel", ...borrowed]);
    }
    await this.session.close();
    await rm(this.folder, { recursive: true, force: true });
    this.#guard.dismiss();
  }

  async #forward(...args: readonly string[]): Promise<void> {
    await addForward(this.sockets.control, this.host.key, args);
    if (this.shared !== undefined) this.#borrowed.push(...args);
  }

  async #loginError(login: SshLogin, settings: SshSettings, timedOut: boolean): Promise<HostError> {
    const { startError, output } = this.session;
    if (startError !== undefined)
      return new HostError(`there is no ssh on PATH (${startError.message})\n  install OpenSSH's client`);
    const log = await this.log();
    // ssh passes on the exit code of the host's command, and has 255 for its own errors. It creates its control socket
    // once it has logged in, and the socket stays if ssh is killed.
    const accepted = timedOut
      ? existsSync(path.join(this.folder, "c"))
      : ![255, null].includes(this.session.exitCode);
    const attempt = {
      key: this.host.key,
      login,
      settings,
      output,
      accepted,
      log: timedOut ? `${log}\nConnection timed out` : log,
    };
    const { kind, message } = await sshFailure(attempt);
    return new LoginError(kind, message);
  }
}

/** Picks a folder for sockets. Their paths must fit in about 100 bytes and be safe in ssh options and Docker URLs. */
function socketFolder(): string {
  return /^[\w./-]{1,55}$/.test(os.tmpdir()) ? os.tmpdir() : "/tmp";
}
