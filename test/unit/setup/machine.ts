import { spawn } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readFileSync, readdirSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { type Ended, endOf, Scratch } from "../../helpers/harness";

/** The root folder of the clone under test. */
export const root = packageRoot;

/** The user and operating system that the setup script sees during a test. */
export interface Identity {
  readonly uid: number;
  readonly platform: string;
  readonly release: string;
}

export const debianRoot: Identity = { uid: 0, platform: "linux", release: 'ID=debian\nVERSION_ID="12"\n' };
export const debianUser: Identity = { ...debianRoot, uid: 1000 };
export const fedoraRoot: Identity = { ...debianRoot, release: "ID=fedora\nVERSION_ID=43\n" };
export const macUser: Identity = { uid: 501, platform: "darwin", release: "" };

/**
 * A fake machine that lives in a folder. It has a home directory, fake programs on PATH, /etc/os-release, /run,
 * /var/run and /proc. The real machine is neither read nor changed.
 */
export class Machine implements Disposable {
  readonly #scratch = new Scratch();
  readonly folder = this.#scratch.path;
  readonly bin = this.make("bin");
  readonly home = this.make("home");
  readonly cache = path.join(this.home, ".cache", "mesos-matrix");
  readonly passphrase = path.join(this.home, ".config", "mesos-matrix", "passphrase");

  /** Creates a folder on the fake machine and returns its path. */
  make(name: string): string {
    const folder = path.join(this.folder, name);
    mkdirSync(folder, { recursive: true });
    return folder;
  }

  /** Writes a file on the fake machine and returns its path. */
  write(name: string, text: string, mode = 0o644): string {
    const file = this.#scratch.file(name, text);
    chmodSync(file, mode);
    return file;
  }

  /** Creates a fake program that logs its arguments and then runs the given shell code. */
  program(name: string, lines: string, folder = "bin"): string {
    const base = path.basename(name);
    const note = `PATH=/usr/bin:/bin; echo "${base} $*" >> '${this.log}'`;
    return this.write(path.join(folder, name), `#!/bin/sh\n${note}\n${lines}\n`, 0o755);
  }

  /** Links real programs into the fake machine's PATH. */
  real(...names: string[]): void {
    for (const name of names) {
      const found = (process.env.PATH ?? "")
        .split(path.delimiter)
        .find((dir) => existsSync(path.join(dir, name)));
      if (found !== undefined) symlinkSync(path.join(found, name), path.join(this.bin, name));
    }
  }

  /** Lists a folder on the fake machine. */
  left(name: string): string[] {
    return readdirSync(path.join(this.folder, name));
  }

  /** Returns all calls to the fake programs, in order. */
  calls(): string[] {
    return existsSync(this.log) ? readFileSync(this.log, "utf8").trim().split("\n") : [];
  }

  /** Runs the setup script with a faked user id and operating system. */
  setup(
    identity: Identity,
    args: readonly string[],
    env: Readonly<Record<string, string>> = {},
  ): Promise<Ended> {
    return this.node(
      [...this.as(identity), path.join(root, "packages", "toolchain", "setup.js"), ...args],
      env,
    );
  }

  /** Runs JavaScript in the repository folder with a faked user id and operating system. */
  script(identity: Identity, code: string, env: Readonly<Record<string, string>> = {}): Promise<Ended> {
    return this.node([...this.as(identity), "-e", code], env);
  }

  /** Runs the current Node binary with the fake machine's home and PATH. */
  node(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<Ended> {
    return run([process.execPath, ...args], this.environment(env));
  }

  environment(env: Readonly<Record<string, string>> = {}): Record<string, string> {
    return { HOME: this.home, PATH: this.bin, TMPDIR: this.make("tmp"), ...env };
  }

  [Symbol.dispose](): void {
    this.#scratch[Symbol.dispose]();
  }

  private get log(): string {
    return path.join(this.folder, "calls");
  }

  /**
   * Returns Node arguments that preload a shim. The shim fakes the uid and platform, and redirects reads of
   * system files to the fake machine.
   */
  private as({ uid, platform, release }: Identity): string[] {
    this.write("etc/os-release", release);
    const code = `
      const fs = require("node:fs");
      process.getuid = () => ${String(uid)};
      Object.defineProperty(process, "platform", { value: ${JSON.stringify(platform)} });
      for (const name of ["existsSync", "readFileSync", "rmSync"]) {
        const real = fs[name];
        fs[name] = (file, ...rest) =>
          real(/^\\/(etc\\/os-release|run|var\\/run|proc)(\\/|$)/.test(file) ? ${JSON.stringify(this.folder)} + file : file, ...rest);
      }`;
    return ["-r", this.write("identity.js", code)];
  }
}

/** Runs a command. If it takes more than 20 seconds, it is killed and its exit code is null. */
export function run(
  argv: readonly string[],
  env: Readonly<Record<string, string>>,
  cwd = root,
): Promise<Ended> {
  const [command = "", ...args] = argv;
  const child = spawn(command, args, {
    cwd,
    env,
    stdio: ["ignore", "pipe", "pipe"],
    timeout: 20_000,
    killSignal: "SIGKILL",
  });
  return endOf(child);
}
