import { gte, valid } from "semver";
import { advise } from "../../core/base/advice";
import { deniedRemedy, isDenied, noEngineText } from "../../core/engine/docker";
import { PodmanClientError } from "../../core/engine/podman";
import { cgroupV1Boot, hostRequirements, refusesOldClients } from "../../core/mesos/host-needs";
import { pluginVersions } from "../../core/pulumi/plugins";
import { blocker, good, warning, type DoctorFinding } from "./finding";
import type { EngineSummary, Machine } from "./machine";
import { podmanFindings } from "./podman";
import { oldestPulumi } from "../../core/launch/layout";
import { setUpCommand } from "../../core/system/set-up-command";
import { count } from "../../core/base/text";

const GIB = 2 ** 30;
const { gcp, tls, ...wantedPlugins } = pluginVersions;
/** The plugins that only `target: gcp` needs. */
const cloudPlugins: Readonly<Record<string, string>> = { gcp, tls };

/** Checks a machine for problems. The findings are listed in the order in which a user would run into them. */
export function judgeMachine(machine: Machine): DoctorFinding[] {
  return [
    good("node", `Node ${machine.node}`),
    ...pulumi(machine),
    ...dockerFindings(machine),
    ...machine.disks.map(disk),
    memory(machine),
    ...limits(machine),
    machine.ssh
      ? good("ssh", "an ssh client is installed")
      : warning(
          "ssh",
          "there is no ssh client",
          "target: ssh and target: gcp need it to reach their hosts",
          "apt-get install openssh-client",
        ),
    machine.compose
      ? good("compose", "Docker Compose is installed")
      : warning(
          "compose",
          "Docker Compose 2 or later is missing",
          "containers: needs it to read a Compose file; this package is in Docker's own apt repository",
          "apt-get install docker-compose-plugin",
        ),
  ];
}

function pulumi({ pulumi: version, plugins, fetchesPlugins }: Machine): DoctorFinding[] {
  if (version === undefined) {
    return [blocker("pulumi", "there is no Pulumi CLI", "every cluster is a Pulumi stack", setUpCommand())];
  }
  const old = valid(version) !== null && !gte(version, oldestPulumi);
  return [
    old
      ? blocker(
          "pulumi",
          `the Pulumi CLI ${version} is too old`,
          `mesos-matrix needs ${oldestPulumi} or newer`,
          setUpCommand(),
        )
      : good("pulumi", `Pulumi CLI ${version}`),
    ...Object.entries(wantedPlugins).map(([name, wanted]): DoctorFinding => {
      const check = `plugin-${name}`;
      if (plugins[name]?.includes(wanted) === true) return good(check, `plugin ${name} ${wanted}`);
      const other =
        plugins[name] === undefined ? "is not installed" : `is installed as ${plugins[name].join(", ")} only`;
      const what = `the plugin ${name} ${wanted} ${other}`;
      const mend = advise("pulumi", "plugin", "install", "resource", name, wanted);
      return fetchesPlugins
        ? warning(check, what, "Pulumi downloads it during the first up, which needs internet access", mend)
        : blocker(
            check,
            what,
            "it creates the containers, and Pulumi's automatic downloads are off",
            setUpCommand() || mend,
          );
    }),
    ...Object.entries(cloudPlugins).map(([name, wanted]): DoctorFinding => {
      const check = `plugin-${name}`;
      if (plugins[name]?.includes(wanted) === true) return good(check, `plugin ${name} ${wanted}`);
      if (fetchesPlugins) return good(check, `plugin ${name} ${wanted} is fetched when target: gcp needs it`);
      return warning(
        check,
        `the plugin ${name} ${wanted} is not installed`,
        "target: gcp needs it, and Pulumi's automatic downloads are off",
        advise("pulumi", "plugin", "install", "resource", name, wanted),
      );
    }),
  ];
}

function dockerFindings(machine: Machine): DoctorFinding[] {
  const { client, engine } = machine;
  if (client === undefined) {
    return [
      blocker(
        "docker-client",
        "there is no docker client on PATH",
        "every engine is accessed through it",
        setUpCommand(),
      ),
    ];
  }
  if (machine.podmanClient === true)
    return [blocker("docker-client", PodmanClientError.problem, PodmanClientError.remedy, "")];
  const clientIsThere = good("docker-client", `docker client ${client}`);
  if (engine === undefined) return [clientIsThere, noEngineFinding(machine)];
  return [
    clientIsThere,
    engine.os === "linux"
      ? good(
          "docker-engine",
          `${engineName(engine)} ${engine.version}, API ${engine.oldestApi ?? "?"} to ${engine.api}, ${engine.storage}`,
        )
      : blocker(
          "docker-engine",
          `the Docker engine runs ${engine.os} containers`,
          "Mesos masters and agents run on Linux",
          "docker context ls   # choose a Linux engine with: docker context use NAME",
        ),
    oldImages(engine.version),
    ...(engine.podman === undefined ? [oldClients(engine)] : podmanFindings(engine.podman, engine)),
    ...selinux(engine),
    cgroup(engine.cgroup, machine),
    // Whether another processor can emulate x86-64 is tried later, with a container.
    good("architecture", engine.architecture),
    ...engineSize(engine),
    engine.forwarding
      ? good("ip-forwarding", "containers reach other networks")
      : warning(
          "ip-forwarding",
          "IPv4 forwarding is off",
          "containers cannot reach other networks, and published ports may not work",
          "sysctl -w net.ipv4.ip_forward=1",
        ),
  ];
}

function noEngineFinding({ noEngine = "", engineChoice: choice, platform }: Machine): DoctorFinding {
  const finding = (why: string, remedy: string): DoctorFinding =>
    blocker("docker-engine", `${noEngineText}: ${noEngine}`, why, remedy);
  if (isDenied(noEngine)) return finding(deniedRemedy, 'sudo usermod -aG docker "$USER"');
  if (choice !== undefined)
    return finding(`${choice.text}\nstart that engine, or go back to this machine's own:`, choice.undo);
  return finding(
    "clusters run on it, so start Docker",
    platform === "darwin" ? "open -a Docker" : setUpCommand(),
  );
}

function engineName({ podman, rootless = false }: EngineSummary): string {
  return podman === undefined ? "Docker Engine" : rootless ? "rootless Podman" : "Podman";
}

function selinux(engine: EngineSummary): DoctorFinding[] {
  if (engine.selinux !== true) return [];
  const why =
    "mesos-matrix was never run with it, and does not relabel your folders\n" +
    "if it is enforcing, containers can read the folders of mounts, test.image and libmesos only with this label";
  return [warning("selinux", "the engine uses SELinux", why, "chcon -R -t container_file_t FOLDER")];
}

function engineSize({ cpus, memory: bytes }: EngineSummary): DoctorFinding[] {
  if (cpus === undefined || bytes === undefined) return [];
  const summary = `the engine has ${count(cpus, "processor")} and ${(bytes / GIB).toFixed(1)} GiB of memory`;
  const why = "that leaves little room for tasks; give its virtual machine at least 2 GiB";
  return [bytes < 1.5 * GIB ? warning("engine-size", summary, why, "") : good("engine-size", summary)];
}

function oldImages(version: string): DoctorFinding {
  const refuses = Number(version.split(".")[0]) >= 26;
  return good(
    "schema-1-images",
    refuses
      ? "images from before 2016 are converted when they are first used"
      : "the engine pulls both old and new images",
  );
}

function oldClients({ version, oldestApi }: EngineSummary): DoctorFinding {
  const check = "docker-api";
  if (!refusesOldClients(oldestApi)) {
    return good(check, "the docker clients in old images of Mesos can speak to the engine");
  }
  return warning(
    check,
    `Docker Engine ${version} speaks API ${oldestApi ?? ""} and newer only`,
    `affects Docker tasks of agents whose image has a client of 17.05 or older, as images of Mesos up to 1.2 do: ${hostRequirements.dockerApi.fact}`,
    "systemctl edit docker   # [Service] Environment=DOCKER_MIN_API_VERSION=1.24, then systemctl restart docker",
  );
}

function cgroup(version: EngineSummary["cgroup"], { bootOptions }: Machine): DoctorFinding {
  if (version !== "v2") return good("cgroup", `cgroup ${version ?? "of an unknown version"}`);
  const { options, goneSince } = cgroupV1Boot;
  const mend = {
    grubby: `grubby --update-kernel=ALL --args="${options}"   # then reboot`,
    "update-grub": `mkdir -p /etc/default/grub.d && echo 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX ${options}"' >/etc/default/grub.d/cgroup-v1.cfg && update-grub   # then reboot`,
  };
  return warning(
    "cgroup",
    "the engine's machine has cgroup v2",
    "clusters and Docker tasks work, but up to Mesos 1.11 Docker tasks report no usage, and the linux launcher and cgroups/* and namespaces/* isolators are refused\n" +
      `systemd can boot with cgroup v1 up to version ${goneSince - 1}`,
    bootOptions === undefined ? "" : mend[bootOptions],
  );
}

function disk({ what, folder, free }: Machine["disks"][number]): DoctorFinding {
  const check = `disk-${what.split(" ").at(-1) ?? ""}`;
  const summary = `${(free / GIB).toFixed(1)} GiB are free for ${what} (${folder})`;
  const mend =
    what === "Docker's data" ? "docker system prune" : `du -xh --max-depth=2 ${folder} | sort -h | tail`;
  if (free < 0.5 * GIB)
    return blocker(check, summary, "that is not enough for one cluster's images and logs", mend);
  return free < 4 * GIB
    ? warning(
        check,
        summary,
        "several clusters of different versions need about 4 GiB: an image for each version",
        mend,
      )
    : good(check, summary);
}

function memory({ memory: bytes }: Machine): DoctorFinding {
  const summary = `${(bytes / GIB).toFixed(1)} GiB of memory are free`;
  const why =
    "the smallest cluster takes 1.1 GiB while it is being created, and so does each one that is created in parallel";
  if (bytes < 0.7 * GIB) return blocker("memory", summary, why, "docker ps   # stop what is not needed");
  return bytes < 2 * GIB
    ? warning("memory", summary, why, "docker ps   # stop what is not needed")
    : good("memory", summary);
}

/** The recommended minimum for each kernel limit. These values are enough for about ten clusters at once. */
const wantedLimits: Readonly<Record<string, readonly [least: number, why: string]>> = {
  "fs.inotify.max_user_instances": [
    256,
    "engines, plugins and JVMs take one each; ten clusters come close to 128",
  ],
  "fs.inotify.max_user_watches": [16384, "engines and editors share them with every container"],
  "net.ipv4.neigh.default.gc_thresh3": [
    1024,
    "each container takes an entry, and containers beyond the limit cannot reach each other",
  ],
  "kernel.pid_max": [32768, "each JVM takes about 40, and each task a few"],
};

function limits({ limits: found, openFiles }: Machine): DoctorFinding[] {
  const kernel = Object.entries(wantedLimits).flatMap(([name, [least, why]]): DoctorFinding[] => {
    const value = found[name];
    if (value === undefined) return [];
    return [
      value >= least
        ? good(name, `${name} is ${value}`)
        : warning(name, `${name} is ${value}, less than ${least}`, why, `sysctl -w ${name}=${least}`),
    ];
  });
  if (openFiles === undefined) return kernel;
  const files =
    openFiles >= 1024
      ? good("open-files", `${openFiles} open files for each process`)
      : warning(
          "open-files",
          `${openFiles} open files for each process`,
          "a run of many cells needs more",
          "ulimit -n 4096",
        );
  return [...kernel, files];
}
