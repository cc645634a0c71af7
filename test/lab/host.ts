import { type ChildProcess, spawn } from "node:child_process";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { connect } from "node:net";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { packageRoot } from "../../core/system/paths";
import { load } from "../helpers/load";
import { imageStore, stock } from "./images";
import type { LabNetwork } from "./network";
import { finish, run, tolerant, type Finished } from "./run";

/** `podman` is Debian testing with Podman instead of Docker Engine. */
export type Release = "stable" | "testing" | "podman";

export interface HostOptions {
  /** Whether Docker is installed and running. Defaults to true. */
  readonly docker?: boolean;
  /**
   * A recent Debian release to use instead of Debian 12. Such a host has buildx, containerd's image store and
   * only cgroup v2.
   */
  readonly current?: Release;
  /** Whether a Debian 12 host mounts only cgroup v2. Defaults to false. */
  readonly cgroupV2?: boolean;
  /** The name of an additional user to create. The user has no supplementary groups. */
  readonly user?: string;
  /**
   * The size of the host's /var/lib/docker file system in MiB. By default the host uses the real machine's
   * disk.
   */
  readonly dockerDisk?: number;
  /** Local folders to mount read-only on the host. Maps each path on the host to the local path. */
  readonly shared?: Readonly<Record<string, string>>;
  /** The images to preload into the host's Docker engine. */
  readonly images?: readonly string[];
  /** An extra file system layer on top of Debian 12. */
  readonly layer?: string;
  /**
   * Whether to wait for sshd and Docker to respond when the host boots. Defaults to true. Set it to false if
   * a firewall blocks them.
   */
  readonly waitForBoot?: boolean;
}

type HostNetwork = Pick<LabNetwork, "address" | "plug" | "cable" | "hostNamespace">;

/** Helpers for the hosts' file system layers, which the setup script builds. */
const { labBase, cloudSources } = load("packages/toolchain/rigs/lab-base.js") as {
  labBase: { docker: string; system: string };
  cloudSources: string;
};

const { currentSystem } = load("packages/toolchain/rigs/lab-current.js") as {
  currentSystem: (release: Release) => string;
};

const shell = [
  "env",
  "-i",
  "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  "HOME=/root",
];

/** The boot timeout. It is generous because other tests may be running emulated hosts at the same time. */
const bootSeconds = 120;

/**
 * An emulated SSH host that runs in Linux namespaces on this machine. A group of these hosts is called a lab.
 */
export class LabHost {
  address: string;
  #init: ChildProcess | undefined;

  constructor(
    readonly n: number,
    readonly network: HostNetwork,
    readonly folder: string,
    readonly options: HostOptions,
  ) {
    this.address = network.address(n);
  }

  /** The local path of the host's root file system, which is mounted while the host exists. */
  get root(): string {
    return path.join(this.folder, "root");
  }

  /** The host's public SSH key, in the form `ssh-ed25519 AAAA...`. */
  get hostKey(): string {
    const text = readFileSync(path.join(this.root, "etc/ssh/ssh_host_ed25519_key.pub"), "utf8");
    return text.split(" ").slice(0, 2).join(" ").trim();
  }

  /**
   * Creates the host's file system and network. `key` is the path of a public key, which is authorised for
   * all of the host's users.
   */
  async build(key: string): Promise<void> {
    for (const part of ["upper", "work", "root", "docker"])
      mkdirSync(path.join(this.folder, part), { recursive: true });
    this.network.plug(this.n);
    const { current, docker = true, dockerDisk, images, layer, shared = {}, user } = this.options;
    const debian12 = [layer ?? [], docker ? labBase.docker : [], labBase.system].flat().join(":");
    const lower = current === undefined ? debian12 : currentSystem(current);
    const upper = path.join(this.folder, "upper");
    const work = path.join(this.folder, "work");
    const layers = `lowerdir=${lower},upperdir=${upper},workdir=${work}`;
    run("mount", "-t", "overlay", "overlay", "-o", layers, this.root);
    for (const [hostPath, localPath] of Object.entries(shared)) {
      mkdirSync(path.join(this.root, hostPath), { recursive: true });
      run("mount", "--bind", "--read-only", localPath, path.join(this.root, hostPath));
    }
    const data = path.join(this.root, "var/lib/docker");
    mkdirSync(data, { recursive: true });
    // Copy the images before mounting the folder, because hard links cannot cross a mount point.
    if (images !== undefined) stock(path.join(this.folder, "docker"), await imageStore(images));
    // Give Docker a separate mount, because its storage driver does not work on an overlay file system.
    if (dockerDisk === undefined) run("mount", "--bind", path.join(this.folder, "docker"), data);
    else run("mount", "-t", "tmpfs", "-o", `size=${dockerDisk}m`, "tmpfs", data);
    if (user !== undefined)
      run("chroot", this.root, "useradd", "--create-home", "--shell", "/bin/bash", user);
    for (const home of ["root", ...(user === undefined ? [] : [`home/${user}`])]) this.#accept(home, key);
    const hostKey = path.join(this.root, "etc/ssh/ssh_host_ed25519_key");
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", `h${this.n}`, "-f", hostKey);
    // Use a faster key exchange, because Debian's default takes a quarter of a second of CPU time per
    // connection.
    appendFileSync(path.join(this.root, "etc/ssh/sshd_config"), "KexAlgorithms curve25519-sha256\n");
    if (current === undefined) {
      this.write("/etc/apt/sources.list", cloudSources);
      // Accept expired package lists, because they expire within days and a mirror may lag behind.
      this.write("/etc/apt/apt.conf.d/90lab", 'Acquire::Check-Valid-Until "false";\n');
    }
    this.write("/etc/resolv.conf", readFileSync("/etc/resolv.conf", "utf8"));
    this.write("/etc/hosts", `127.0.0.1 localhost\n${this.address} h${this.n}\n`);
    this.write("/usr/sbin/reboot", "#!/bin/sh\ntouch /var/reboot\nkill -TERM 1\n", 0o755);
  }

  /** Boots the host, and waits for sshd and (if installed) Docker to respond. */
  async powerOn(): Promise<void> {
    const inside = [
      "unshare",
      "--mount",
      "--uts",
      "--pid",
      "--fork",
      "--kill-child",
      "--propagation",
      "private",
    ];
    const namespace = `/run/netns/${this.network.hostNamespace(this.n)}`;
    const { current, cgroupV2 = current !== undefined } = this.options;
    const cgroup = cgroupV2 ? this.#cgroup() : undefined;
    const init = spawn(
      "nsenter",
      [`--net=${namespace}`, ...inside, "bash", path.join(packageRoot, "test", "lab", "boot.sh")],
      {
        env: { ...process.env, LAB_NAME: `h${this.n}`, LAB_ROOT: this.root, LAB_CGROUP: cgroup },
        stdio: "ignore",
        detached: true,
      },
    );
    this.#init = init;
    writeFileSync(path.join(this.folder, "pid"), String(init.pid));
    init.once("exit", () => {
      const wanted = path.join(this.root, "var/reboot");
      if (this.#init !== init || !existsSync(wanted)) return;
      rmSync(wanted);
      void this.powerOn();
    });
    if (this.options.waitForBoot !== false) await this.#answers();
  }

  /** Kills all of the host's processes, as a power cut would. */
  async powerOff(): Promise<void> {
    const init = this.#init;
    this.#init = undefined;
    if (init?.pid === undefined || init.exitCode !== null) return;
    const ended = new Promise((resolve) => init.once("exit", resolve));
    process.kill(init.pid, "SIGKILL");
    await ended;
    // Wait for the host's processes to exit, because their cgroups cannot be removed until then.
    for (let i = 0; i < 300 && populated(this.#cgroup()); i++) await pause(100);
  }

  /** Cuts the power, and boots the host again. It then has the address that ends in `n`, if that is given. */
  async reboot(n?: number): Promise<void> {
    if (n !== undefined) {
      this.address = this.network.address(n);
      const script =
        'ip address flush dev eth0 && ip address add "$0/24" dev eth0 && ip route add default via "$1"';
      await this.must("sh", "-c", script, this.address, this.network.address(254));
      this.write("/etc/hosts", `127.0.0.1 localhost\n${this.address} h${this.n}\n`);
    }
    await this.powerOff();
    await this.powerOn();
  }

  /** Takes the host's network link down or brings it back up. */
  cable(state: "up" | "down"): void {
    this.network.cable(this.n, state);
  }

  /** Returns the command line that runs `argv` as root on the host, bypassing SSH. */
  command(argv: readonly string[]): string[] {
    const namespaces = ["--mount", "--uts", "--pid", "--net", "--cgroup"];
    return ["nsenter", "--target", this.#firstProcess(), ...namespaces, ...shell, ...argv];
  }

  /** Runs a command as root on the host, bypassing SSH. */
  exec(argv: readonly string[], options?: { input?: string; seconds?: number }): Promise<Finished> {
    return finish(this.command(argv), options);
  }

  /** Runs a command as root on the host and returns its standard output. Throws unless it exits with 0. */
  async must(...argv: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.exec(argv);
    if (code !== 0) throw new Error(`h${this.n}: ${argv.join(" ")} exited with ${code}: ${stderr}`);
    return stdout;
  }

  /** Kills the host's Docker daemon. Its containers are left as they are until the next boot. */
  async killEngine(): Promise<void> {
    await this.must("pkill", "-KILL", "-x", "dockerd");
  }

  /**
   * Simulates an engine that died while starting a container: the process is running, but Docker has recorded
   * the container as stopped.
   * @param name the container's name, or its beginning
   */
  async forgetProcess(name = ""): Promise<void> {
    const search = 'grep -l "$0" /var/lib/docker/containers/*/config.v2.json';
    const [running = ""] = (await this.must("sh", "-c", search, `"Running":true.*"Name":"/${name}`)).split(
      "\n",
    );
    await this.must("sed", "-i", 's/"Running":true/"Running":false/; s/"Pid":[0-9]*/"Pid":0/', running);
  }

  async startEngine(): Promise<void> {
    await this.exec(["rm", "-f", "/run/docker.pid", "/var/run/docker.pid"]);
    await this.must("sh", "-c", "dockerd >>/var/log/dockerd.log 2>&1 &");
    await this.#engineAnswers();
  }

  /** Writes a file to the host's file system. */
  write(file: string, text: string, mode = 0o644): void {
    const target = path.join(this.root, file);
    rmSync(target, { force: true });
    writeFileSync(target, text, { mode });
  }

  /**
   * Unmounts the host's file systems and removes its cgroups, skipping any that do not exist. The host must
   * be powered off.
   */
  dismantle(): void {
    const containers = path.join(this.folder, "docker", "containers");
    const ids = existsSync(containers) ? readdirSync(containers) : [];
    tolerant("umount", "--lazy", path.join(this.root, "var/lib/docker"));
    tolerant("umount", "--lazy", this.root);
    for (const controller of readdirSync("/sys/fs/cgroup")) {
      for (const id of ids) removeGroup(path.join("/sys/fs/cgroup", controller, "docker", id));
    }
    const cgroup = this.#cgroup();
    if (cgroup !== undefined && existsSync(cgroup))
      tolerant("find", cgroup, "-depth", "-type", "d", "-delete");
  }

  /**
   * Returns the cgroup that serves as the root of the emulated host's cgroup v2 hierarchy. Returns undefined
   * if the real machine has no cgroup v2.
   */
  #cgroup(): string | undefined {
    const [, hierarchy] = /^\S+ (\S+) cgroup2 /m.exec(readFileSync("/proc/mounts", "utf8")) ?? [];
    return hierarchy === undefined ? undefined : path.join(hierarchy, this.network.hostNamespace(this.n));
  }

  #accept(home: string, key: string): void {
    const folder = path.join(this.root, home, ".ssh");
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(path.join(folder, "authorized_keys"), readFileSync(key, "utf8"), { mode: 0o600 });
    const user = path.basename(home);
    run("chroot", this.root, "chown", "-R", `${user}:${user}`, `/${home}/.ssh`);
  }

  /** Returns the pid of the host's init process, as seen from this machine. */
  #firstProcess(): string {
    const pid = this.#init?.pid ?? 0;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim().split(" ");
    const first = children[0] ?? "";
    if (first === "") throw new Error(`h${this.n} is off`);
    return first;
  }

  async #answers(): Promise<void> {
    await this.#until("sshd", () => listens(this.address, 22));
    if (this.options.docker === false) return;
    await this.#engineAnswers();
  }

  /**
   * Waits for Docker to respond. The socket is checked first, because starting a docker client ten times a
   * second would slow the engine down.
   */
  #engineAnswers(): Promise<void> {
    const look = "[ -S /run/docker.sock ] && exec docker version";
    return this.#until("Docker", async () => (await this.exec(["sh", "-c", look])).code === 0);
  }

  async #until(what: string, look: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + bootSeconds * 1000;
    while (!(await look().catch(() => false))) {
      if (performance.now() > deadline)
        throw new Error(
          `h${this.n}: ${what} does not answer after ${bootSeconds} s; see ${this.root}/var/log`,
        );
      await pause(100);
    }
  }
}

function listens(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 1000 });
    const end = (answer: boolean) => (): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.once("connect", end(true)).once("error", end(false)).once("timeout", end(false));
  });
}

function populated(cgroup: string | undefined): boolean {
  if (cgroup === undefined || !existsSync(cgroup)) return false;
  return readFileSync(path.join(cgroup, "cgroup.events"), "utf8").includes("populated 1");
}

/**
 * Removes a cgroup that the host's Docker created. Cgroups live in the shared kernel, so they remain after
 * the emulated host is powered off.
 */
function removeGroup(folder: string): void {
  try {
    rmdirSync(folder);
  } catch {
    // Ignore the error: the cgroup has already been removed, or never existed under this controller.
  }
}
