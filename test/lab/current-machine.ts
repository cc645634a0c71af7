import { existsSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../../core/images/debian-base";
import { docker } from "../../core/engine/docker";
import type { HostOptions, LabHost, Release } from "./host";
import { Lab } from "./lab";
import { startPodman } from "./podman";
import { copyPulumi } from "./pulumi-copy";
import { finish, run, type Finished } from "./run";

const user = "ann";
const bundle = "/etc/ssl/certs/ca-certificates.crt";

/** The expected properties of the emulated developer machine, as seen by its non-root user. */
export const currentFacts = {
  root: false,
  buildx: true,
  imageStore: "io.containerd.snapshotter.v1",
  cgroupVersion: "2",
  cgroupMounts: ["cgroup2"],
};

/**
 * An emulated host that models a modern developer machine. It has Docker with buildx and containerd's image
 * store, only cgroup v2, and a non-root user in the `docker` group. It cannot reach image registries or
 * Pulumi's server, so those downloads are copied to it in advance. The host shares the real machine's kernel.
 * If that kernel uses cgroup v1 for its controllers, the host's Docker cannot set resource limits, and
 * /proc/PID/cgroup still lists the v1 hierarchies.
 */
export class CurrentMachine {
  readonly home = `/home/${user}`;
  readonly host: LabHost;

  private constructor(readonly lab: Lab) {
    this.host = lab.host(1);
  }

  static async start(release: Release, shared?: HostOptions["shared"]): Promise<CurrentMachine> {
    const host = { current: release, docker: release !== "podman", user, shared: shared ?? {} };
    const machine = new CurrentMachine(await Lab.start([host]));
    try {
      if (host.docker) await machine.host.must("usermod", "--append", "--groups", "docker", user);
      else await startPodman(machine.host, user);
      machine.#copyMirrorSettings();
      copyPulumi(machine.file(".cache"));
      await machine.load({ [localBase]: "debian:bookworm-slim" });
      await machine.handOver();
      return machine;
    } catch (error) {
      await machine[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Returns the local path of a file in the lab user's home folder. */
  file(name: string): string {
    return path.join(this.host.root, this.home, name);
  }

  /** Changes the owner of all files in the home folder to the host's non-root user. */
  async handOver(): Promise<void> {
    await this.host.must("chown", "--recursive", `${user}:`, this.home);
  }

  /** Returns the command line that runs a script in the user's login shell, with no inherited variables. */
  command(script: string): string[] {
    return this.host.command(["su", "--login", user, "--command", script]);
  }

  shell(script: string, seconds = 120): Promise<Finished> {
    return finish(this.command(script), { seconds });
  }

  /** Runs a script as the user and returns its standard output. Throws if the script fails. */
  async must(script: string, seconds?: number): Promise<string> {
    const { code, stdout, stderr } = await this.shell(script, seconds);
    if (code !== 0) throw new Error(`${script} exited with ${code}:\n${stdout}${stderr}`);
    return stdout.trim();
  }

  /**
   * Copies images from the local engine to the lab machine.
   * @param names maps each local image name to its name on the lab machine
   */
  async load(names: Readonly<Record<string, string>>): Promise<void> {
    const archive = "/var/tmp/images.tar";
    await docker(["save", "--output", path.join(this.host.root, archive), ...Object.keys(names)], {
      timeout: 600,
    });
    const { code, stderr } = await this.host.exec(["docker", "load", "--input", archive], { seconds: 600 });
    if (code !== 0) throw new Error(`docker load exited with ${code}: ${stderr}`);
    await this.host.must("rm", archive);
    for (const [localName, labName] of Object.entries(names)) {
      if (localName === labName) continue;
      await this.host.must("docker", "tag", localName, labName);
      await this.host.must("docker", "image", "rm", localName);
    }
  }

  /** Returns the machine's Docker version and the observed values of the properties in `currentFacts`. */
  async facts(): Promise<{ readonly docker: string; readonly facts: object }> {
    const info = JSON.parse(await this.must("docker info --format '{{json .}}'")) as {
      ServerVersion: string;
      CgroupVersion: string;
      DriverStatus: [string, string][];
      ClientInfo: { Plugins: { Name: string }[] };
    };
    const facts = {
      root: (await this.must("id -u")) === "0",
      buildx: info.ClientInfo.Plugins.some(({ Name }) => Name === "buildx"),
      imageStore: Object.fromEntries(info.DriverStatus)["driver-type"],
      cgroupVersion: info.CgroupVersion,
      cgroupMounts: (await this.must("findmnt -n -o FSTYPE -t cgroup,cgroup2")).split("\n"),
    };
    return { docker: info.ServerVersion, facts };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.lab[Symbol.asyncDispose]();
  }

  /**
   * Copies the local npm and pip registry settings to the lab machine, as config files rather than variables.
   */
  #copyMirrorSettings(): void {
    const npm = (key: string): string => run("npm", "config", "get", key).trim();
    const settings = [`registry=${npm("registry")}`];
    if (existsSync(bundle)) {
      this.host.write(bundle, readFileSync(bundle, "utf8"));
      settings.push(`cafile=${bundle}`);
    }
    writeFileSync(this.file(".npmrc"), `${settings.join("\n")}\n`);
    if (existsSync("/etc/pip.conf")) this.host.write("/etc/pip.conf", readFileSync("/etc/pip.conf", "utf8"));
  }
}
