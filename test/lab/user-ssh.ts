import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { shellQuoted } from "../../core/base/shell";
import { Scratch } from "../helpers/harness";
import { eventually } from "../helpers/mesos";
import type { LabHost } from "./host";
import { run, tolerant } from "./run";

/**
 * Gives this process and its children a home folder with an ssh configuration of their own, until it is disposed of.
 * ssh finds ~/.ssh/config through /etc/passwd, so a script on PATH passes the file to the real ssh.
 */
export class UserSsh {
  readonly #home = new Scratch();
  readonly #before = { ...process.env };
  #agent: ChildProcess | undefined;

  constructor() {
    const bin = path.join(this.#home.path, "bin");
    for (const folder of [bin, this.file("")]) mkdirSync(folder, { mode: 0o700 });
    writeSshWrapper(bin, this.file(""));
    const kept = (name: string, usual: string): Record<string, string> => ({
      [name]: process.env[name] ?? path.join(os.homedir(), usual),
    });
    Object.assign(process.env, {
      ...kept("XDG_CACHE_HOME", ".cache"),
      ...kept("XDG_CONFIG_HOME", ".config"),
      ...kept("XDG_STATE_HOME", ".local/state"),
      ...kept("DOCKER_CONFIG", ".docker"),
      HOME: this.#home.path,
      PATH: `${bin}:${process.env.PATH ?? ""}`,
      SSH_AUTH_SOCK: this.file("agent"),
    });
    this.configure("");
  }

  /** The path of a file in ~/.ssh. */
  file(name: string): string {
    return path.join(this.#home.path, ".ssh", name);
  }

  /** Writes ~/.ssh/config. The real user's keys and known hosts are never used. */
  configure(text: string): void {
    const defaults = `Host *\nUserKnownHostsFile ${this.file("known_hosts")}\nIdentityFile ${this.file("id_none")}\n`;
    writeFileSync(this.file("config"), `${text}\n${defaults}`);
  }

  /** Creates a key pair, and returns the path of its private key. */
  key(name: string): string {
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", this.file(name));
    return this.file(name);
  }

  /** Starts an ssh agent that holds more keys than sshd lets a client try. No host accepts them. */
  async fillAgent(): Promise<void> {
    this.#agent = spawn("ssh-agent", ["-D", "-a", this.file("agent")], { stdio: "ignore" });
    await eventually("a listening ssh-agent", 30, () =>
      Promise.resolve(existsSync(this.file("agent")) || undefined),
    );
    run("ssh-add", "-q", ...[1, 2, 3, 4, 5, 6, 7].map((n) => this.key(`other-${n}`)));
  }

  /** Ends the connections that stay open in the background, as if some minutes had passed. */
  disconnect(): void {
    disconnect(this.file(""));
  }

  [Symbol.dispose](): void {
    this.disconnect();
    this.#agent?.kill();
    for (const name of Object.keys(process.env))
      if (!(name in this.#before)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, this.#before);
    this.#home[Symbol.dispose]();
  }
}

/** Writes an `ssh` into `bin` that uses `folder` in place of ~/.ssh, for its configuration and our control sockets. */
export function writeSshWrapper(bin: string, folder: string): void {
  const wrapper = [
    "#!/bin/sh",
    `folder=${shellQuoted(folder)}`,
    "for word; do",
    '  case $word in "-oControlPath=~/.ssh/"*) word=-oControlPath=$folder/${word##*/} ;; esac',
    '  shift; set -- "$@" "$word"',
    "done",
    `exec ${shellQuoted(run("sh", "-c", "command -v ssh").trim())} -F "$folder/config" "$@"`,
  ];
  writeFileSync(path.join(bin, "ssh"), `${wrapper.join("\n")}\n`, { mode: 0o755 });
}

/** Ends the connections whose control sockets are in a folder. */
export function disconnect(folder: string): void {
  for (const entry of existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
    if (entry.isSocket() && entry.name !== "agent")
      tolerant("ssh", "-S", path.join(folder, entry.name), "-Oexit", "host");
}

/** Restarts a host's sshd with these lines of sshd_config, instead of those of an earlier call. */
export async function configureSshd(host: LabHost, ...lines: readonly string[]): Promise<void> {
  host.write("/etc/ssh/sshd_config.d/test.conf", `${lines.join("\n")}\n`);
  const restart = [
    "kill $(cat /run/sshd.pid); while [ -e /run/sshd.pid ]; do sleep 0.1; done",
    "/usr/sbin/sshd -E /var/log/sshd.log && until [ -s /run/sshd.pid ]; do sleep 0.1; done",
  ];
  await host.must("sh", "-c", restart.join("\n"));
}

/** Lists what clusters have left on a host: containers, volumes and firewall rules. */
export async function tracesOn(host: LabHost): Promise<string[]> {
  const list =
    "docker ps -aq --no-trunc; docker volume ls -q; iptables-save -t mangle | grep -e '^-A.*mesos-'; true";
  return (await host.must("sh", "-c", list)).split("\n").filter(Boolean).sort();
}
