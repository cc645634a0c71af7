import { randomInt } from "node:crypto";
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { tryReadText } from "../../core/system/try-read";
import { LabHost, type HostOptions } from "./host";
import { LabNetwork } from "./network";
import { run, tolerant } from "./run";

/**
 * The emulated hosts' files are kept in /var/tmp, because an overlay file system cannot be mounted on top of
 * another overlay.
 */
const home = "/var/tmp/mesos-matrix-lab";

/**
 * A lab is a group of emulated hosts that look like real machines to ssh and Docker. Each host has its own
 * root file system, processes, hostname, address and sshd (with Debian's settings), and can have its own
 * Docker engine. Several labs can run at once. Starting a lab cleans up any labs whose process was killed. A
 * lab needs root on Linux and the setup step `lab-base`.
 */
export class Lab {
  readonly hosts: readonly LabHost[];

  private constructor(
    readonly network: LabNetwork,
    hosts: readonly HostOptions[],
  ) {
    this.hosts = hosts.map(
      (options, i) => new LabHost(i + 1, network, path.join(folderOf(network.n), `h${i + 1}`), options),
    );
  }

  /** Starts a lab with one host per entry, and waits until sshd and Docker respond on all of them. */
  static async start(hosts: readonly HostOptions[]): Promise<Lab> {
    sweep();
    const lab = new Lab(reserve(), hosts);
    try {
      run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "lab", "-f", lab.identity);
      lab.network.create();
      for (const host of lab.hosts) await host.build(`${lab.identity}.pub`);
      await Promise.all(lab.hosts.map((host) => host.powerOn()));
      return lab;
    } catch (error) {
      await lab[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The path of the private key that can log in to every host. */
  get identity(): string {
    return path.join(folderOf(this.network.n), "id");
  }

  /** Returns host number `n`. Hosts are numbered from 1. */
  host(n: number): LabHost {
    const host = this.hosts[n - 1];
    if (host === undefined) throw new Error(`the lab has no host ${n}`);
    return host;
  }

  /** Writes a known_hosts file with the keys of all hosts, and returns its path. */
  knownHosts(): string {
    const file = path.join(folderOf(this.network.n), "known_hosts");
    writeFileSync(file, this.hosts.map(({ address, hostKey }) => `${address} ${hostKey}\n`).join(""));
    return file;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.powerOff()));
    for (const host of this.hosts) host.dismantle();
    this.network.remove(this.hosts.length);
    rmSync(folderOf(this.network.n), { recursive: true, force: true });
  }
}

function folderOf(n: number): string {
  return path.join(home, String(n));
}

/** Picks an unused network number, and reserves it by creating its folder. */
function reserve(): LabNetwork {
  mkdirSync(home, { recursive: true });
  const routes = run("ip", "-4", "route");
  for (let tries = 0; tries < 1000; tries++) {
    const n = randomInt(1, 255);
    if (routes.includes(`10.77.${n}.`) || routes.includes(`10.78.${n}.`)) continue;
    try {
      mkdirSync(folderOf(n));
    } catch {
      continue;
    }
    writeFileSync(path.join(folderOf(n), "owner"), ownerOf(process.pid) ?? "");
    return new LabNetwork(n);
  }
  throw new Error("no network 10.77.n.0/24 is free for a lab");
}

/** Removes labs whose process was killed. */
export function sweep(): void {
  mkdirSync(home, { recursive: true });
  for (const name of readdirSync(home)) {
    const folder = path.join(home, name);
    const owner = tryReadText(path.join(folder, "owner"));
    // Skip a lab that has no owner file yet, because another process is still creating that lab.
    if (owner === undefined || owner === ownerOf(Number(owner.split(" ")[0]))) continue;
    const network = new LabNetwork(Number(name));
    const parts = readdirSync(folder).filter((part) => /^h\d+$/.test(part));
    for (const part of parts) {
      const pid = tryReadText(path.join(folder, part, "pid"));
      if (pid !== undefined && bootedBy(Number(pid))) tolerant("kill", "-KILL", pid);
    }
    for (const part of parts)
      new LabHost(Number(part.slice(1)), network, path.join(folder, part), {}).dismantle();
    network.remove(parts.length);
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Returns an identifier made of a process's pid and start time, because pids are reused. Returns undefined if
 * the process has exited.
 */
function ownerOf(pid: number): string | undefined {
  const stat = tryReadText(`/proc/${pid}/stat`);
  return stat === undefined ? undefined : `${pid} ${stat.slice(stat.lastIndexOf(")")).split(" ")[20] ?? ""}`;
}

function bootedBy(pid: number): boolean {
  return tryReadText(`/proc/${pid}/cmdline`)?.includes("test/lab/boot.sh") === true;
}
