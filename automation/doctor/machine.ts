import { existsSync, statfsSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { findCompose } from "../../core/config/compose/run";
import { DockerTimeoutError, NoEngineError } from "../../core/engine/docker";
import { type EngineChoice, engineChoice } from "../../core/engine/engine-choice";
import { errorMessage } from "../../core/base/errors";
import { answersPing, engineInfo, engineVersion } from "../../core/engine/docker-queries";
import { hasSecurityOption, podmanFacts, type PodmanFacts } from "../../core/engine/podman";
import { pulumiProgram } from "../../core/system/pulumi-program";
import { runProgram } from "../../core/system/program";
import { cgroupV1Boot } from "../../core/mesos/host-needs";
import { firstAnswerSeconds } from "../../core/checks/engine-review";
import { stateDir } from "../../core/system/paths";
import { parseJson } from "../../core/base/json";
import { tryReadText } from "../../core/system/try-read";

/** Facts about this machine that matter to clusters. Undefined means that a value could not be determined. */
export interface Machine {
  readonly platform: string;
  readonly node: string;
  /** The Docker client's version, or undefined if it is not on PATH. */
  readonly client: string | undefined;
  /** Whether the docker command is really Podman's client. */
  readonly podmanClient?: boolean;
  readonly engine: EngineSummary | undefined;
  /** The Docker client's error, if no engine responds. */
  readonly noEngine: string | undefined;
  /** The user's setting that points the client away from the default engine. */
  readonly engineChoice?: EngineChoice | undefined;
  /** The Pulumi CLI's version, or undefined if it is not installed. */
  readonly pulumi: string | undefined;
  /** The installed versions of each Pulumi plugin, by plugin name. */
  readonly plugins: Readonly<Record<string, readonly string[]>>;
  /** Whether Pulumi downloads missing plugins automatically. */
  readonly fetchesPlugins: boolean;
  readonly ssh: boolean;
  readonly compose: boolean;
  /**
   * The tool that edits kernel boot options. Undefined if none was found, or if boot options cannot restore
   * cgroup v1.
   */
  readonly bootOptions: "grubby" | "update-grub" | undefined;
  /** Free memory in bytes. */
  readonly memory: number;
  /** The free disk space in bytes for each folder that mesos-matrix writes to. */
  readonly disks: readonly { readonly what: string; readonly folder: string; readonly free: number }[];
  /** Linux kernel limits, by sysctl name. */
  readonly limits: Readonly<Record<string, number>>;
  /** The per-process limit on open files. */
  readonly openFiles: number | undefined;
}

export interface EngineSummary {
  readonly version: string;
  readonly api: string;
  /** The oldest API version that the engine supports. */
  readonly oldestApi: string | undefined;
  readonly os: string;
  readonly architecture: string;
  readonly cpus?: number | undefined;
  /** The total memory in bytes. */
  readonly memory?: number | undefined;
  readonly cgroup: "v1" | "v2" | undefined;
  readonly storage: string;
  readonly root: string;
  readonly forwarding: boolean;
  readonly rootless?: boolean;
  readonly podman?: PodmanFacts | undefined;
  /** Whether the engine confines containers with SELinux. */
  readonly selinux?: boolean;
}

/** Kernel limits that several clusters on one machine may hit. */
const kernelLimits = [
  "fs.inotify.max_user_instances",
  "fs.inotify.max_user_watches",
  "net.ipv4.neigh.default.gc_thresh3",
  "kernel.pid_max",
];

/** Inspects this machine. Every probe has a timeout, and leaves its value undefined if it fails. */
export async function inspectMachine(): Promise<Machine> {
  const [client, found, pulumi, ssh] = await Promise.all([
    outputOf("docker", ["--version"]),
    engine(),
    pulumiVersion(),
    outputOf("ssh", ["-V"]).then((output) => output !== undefined),
  ]);
  const folders = [
    ...(typeof found === "string" || found.os !== "linux"
      ? []
      : [{ what: "Docker's data", folder: found.root }]),
    { what: "state of clusters", folder: stateDir() },
    { what: "temporary files", folder: os.tmpdir() },
  ];
  return {
    platform: process.platform,
    node: process.versions.node,
    client: client?.match(/version (\S+?),?\s/)?.[1],
    podmanClient: client?.startsWith("podman") === true,
    engine: typeof found === "string" ? undefined : found,
    noEngine: typeof found === "string" ? found : undefined,
    engineChoice: engineChoice(),
    pulumi,
    plugins: pulumi === undefined ? {} : await plugins(),
    fetchesPlugins: process.env.PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION !== "true",
    ssh,
    compose: findCompose() !== undefined,
    bootOptions: await bootOptions(),
    memory: process.availableMemory(),
    disks: folders.flatMap(({ what, folder }) => {
      const free = freeBytes(folder);
      return free === undefined ? [] : [{ what, folder, free }];
    }),
    limits: Object.fromEntries(
      kernelLimits.flatMap((name) => {
        const value = Number(tryReadText(`/proc/sys/${name.replaceAll(".", "/")}`) ?? NaN);
        return Number.isFinite(value) ? [[name, value]] : [];
      }),
    ),
    openFiles: openFiles(),
  };
}

/** Describes the Docker engine, or returns the client's error message if no engine responds. */
async function engine(): Promise<EngineSummary | string> {
  try {
    const isAlive = await answersPing(AbortSignal.timeout(2000));
    const version = await engineVersion({ timeout: isAlive ? 20 : firstAnswerSeconds });
    const info = await engineInfo({ timeout: 20 });
    const cgroup = info.CgroupVersion;
    return {
      version: version.Version,
      api: version.ApiVersion,
      oldestApi: version.MinAPIVersion,
      os: info.OSType ?? "",
      architecture: info.Architecture ?? "",
      cpus: info.NCPU,
      memory: info.MemTotal,
      cgroup: cgroup === "1" ? "v1" : cgroup === "2" ? "v2" : undefined,
      storage: info.Driver ?? "",
      root: info.DockerRootDir ?? "",
      forwarding: info.IPv4Forwarding !== false,
      rootless: hasSecurityOption(info, "rootless"),
      podman: podmanFacts(version, info),
      selinux: hasSecurityOption(info, "selinux"),
    };
  } catch (error) {
    // The finding has a remedy of its own.
    if (error instanceof DockerTimeoutError) return error.message.replace(/\n.*/s, "");
    return error instanceof NoEngineError ? error.detail : errorMessage(error);
  }
}

async function pulumiVersion(): Promise<string | undefined> {
  return (await outputOf(pulumiProgram(), ["version"]))?.trim().replace(/^v/, "");
}

async function plugins(): Promise<Readonly<Record<string, readonly string[]>>> {
  const output = await outputOf(pulumiProgram(), ["plugin", "ls", "--json"]);
  const found: Record<string, string[]> = {};
  for (const { name, version } of parsedList(output ?? "[]")) {
    if (typeof name === "string" && typeof version === "string") (found[name] ??= []).push(version);
  }
  return found;
}

/** Returns the tool that sets the kernel's boot options, if this machine's systemd can still boot with cgroup v1. */
async function bootOptions(): Promise<Machine["bootOptions"]> {
  const systemd = Number((await outputOf("systemctl", ["--version"]))?.match(/^systemd (\d+)/)?.[1]);
  if (!(systemd < cgroupV1Boot.goneSince)) return undefined;
  return (["grubby", "update-grub"] as const).find((name) => existsSync(`/usr/sbin/${name}`));
}

/**
 * Runs a program and returns its stdout, or its stderr if stdout is empty. Returns undefined if the program
 * is missing or fails.
 */
async function outputOf(program: string, args: readonly string[]): Promise<string | undefined> {
  const { code, stdout, stderr } = await runProgram(program, args, { timeout: 20 });
  return code === 0 ? stdout || stderr : undefined;
}

function parsedList(text: string): Readonly<Record<string, unknown>>[] {
  const value = parseJson(text);
  // Treat unexpected output as an empty list of plugins.
  return Array.isArray(value) ? (value as Readonly<Record<string, unknown>>[]) : [];
}

/** Returns the free space in the folder, or in its nearest existing ancestor if the folder is missing. */
function freeBytes(folder: string): number | undefined {
  for (let at = folder; ; at = path.dirname(at)) {
    try {
      const { bavail, bsize } = statfsSync(at);
      return bavail * bsize;
    } catch {
      if (path.dirname(at) === at) return undefined;
    }
  }
}

function openFiles(): number | undefined {
  const value = /^Max open files\s+(\d+)/m.exec(tryReadText("/proc/self/limits") ?? "")?.[1];
  return value === undefined ? undefined : Number(value);
}
