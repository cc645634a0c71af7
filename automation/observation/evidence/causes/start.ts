import { flagFileIsSecret } from "../../../../core/mesos/flags/flag-files";
import { cgroupFolder, hostRequirements, hybridCgroupsRemedy } from "../../../../core/mesos/host-needs";
import { withoutLogNoise } from "../../../../core/mesos/log-noise";
import { oneLine } from "../../../report/text";
import { isDown, type Evidence, type NodeEvidence } from "../evidence";
import { firstLine, firstMatch, versionSuffix, type Cause } from "./cause";
import { taskStart } from "./task-start";

/**
 * Detectors for failures that prevent a single process from starting. The log messages that they match are
 * the same in all Mesos versions, unless an entry's `source` says otherwise.
 */
export const startCauses: readonly Cause[] = [
  {
    id: "unknown-flag",
    title: "a flag that this version does not have",
    source: "apache/mesos 3rdparty/stout/include/stout/flags/flags.hpp",
    find: ({ nodes }) => {
      const found = firstLine(nodes, /Failed to load unknown flag '([^']+)'/);
      if (found === undefined) return undefined;
      const { node, match } = found;
      return `${node.plan.key} exits because the ${node.plan.role}${versionSuffix(node)} has no flag --${match[1] ?? ""}\n  remove it for this version`;
    },
  },
  {
    id: "env-version",
    title: "MESOS_VERSION or MESOS_HELP in the environment",
    source:
      "apache/mesos 3rdparty/stout/include/stout/flags/parse.hpp: version and help are flags of type bool",
    find: ({ nodes }) => {
      const found = firstLine(nodes, /Failed to load flag '(version|help)'/);
      if (found === undefined) return undefined;
      const variable = `MESOS_${(found.match[1] ?? "").toUpperCase()}`;
      return `${found.node.plan.key} exits because ${variable} is in its environment, which Mesos reads as its own flag of that name\n  rename the variable, in the image too`;
    },
  },
  {
    id: "flag-value",
    title: "a flag's value that cannot be read",
    source: "apache/mesos 3rdparty/stout/include/stout/flags/flags.hpp",
    find: ({ nodes }) => {
      const found = firstLine(nodes, /Failed to load (?:non-boolean |boolean )?flag '([^']+)'(?:: (.+))?/);
      if (found === undefined) return undefined;
      const [, flag = "", said] = found.match;
      const quote =
        said === undefined || flagFileIsSecret(flag) ? "" : `\n  Mesos says: ${oneLine(said, 200)}`;
      return `${found.node.plan.key} exits because it cannot parse the value of its flag --${flag}, from its command line or environment${quote}\n  correct the value`;
    },
  },
  {
    id: "port-taken",
    title: "a port that another process uses",
    source: "libprocess process.cpp; docker: 'port is already allocated'",
    find: ({ nodes, up }) => {
      const found = firstLine(nodes.filter(isDownOrRestarted), /address already in use|EADDRINUSE/i);
      const upError = up.kind === "ready" ? "" : up.message;
      const port = /(?:bind for|listen tcp4?) [^\s]*?:(\d+)/i.exec(upError)?.[1];
      if (found !== undefined) {
        return `${found.node.plan.key} cannot listen because another process is using its port${portOf(found.node)}\n  stop that process, or choose another port`;
      }
      if (!/port is already allocated|address already in use/i.test(upError)) return undefined;
      return `cannot publish a container's port${port === undefined ? "" : ` ${port}`}, because another process on this machine is using it\n  stop that process`;
    },
  },
  {
    id: "hybrid-cgroups",
    title: "cgroup v1 and v2 mounted together",
    source: hostRequirements.hybridCgroups.source,
    find: ({ nodes }) => {
      const found = firstLine(
        nodes.filter(isDownOrRestarted),
        /Found cgroups2 mount at an unexpected location '([^']+)'/,
      );
      if (found === undefined) return undefined;
      return `${found.node.plan.key} exits because its host has cgroup v2 at ${found.match[1] ?? ""}, and this Mesos accepts it only at ${cgroupFolder}\n  ${hybridCgroupsRemedy}`;
    },
  },
  {
    id: "no-docker-cli",
    title: "the Docker containerizer without a docker program in the image",
    source: "apache/mesos src/docker/docker.cpp, src/slave/containerizer/docker.cpp",
    find: ({ nodes }) => {
      const agents = nodes.filter(({ plan }) => plan.role === "agent");
      const found = firstLine(
        agents,
        /(?:Failed to (?:create docker|get docker version|validate docker)|Timed out getting docker version)(.*)/i,
      );
      if (found === undefined) return undefined;
      const { node, match } = found;
      if (/cgroup/i.test(match[1] ?? "")) {
        return `${node.plan.key} exits because its Docker containerizer finds no cgroup v1 hierarchy for cpu on this host\n  use a host with cgroup v1, or an image with a dynamically linked mesos-agent, which can load our cgroup v2 library`;
      }
      return `${node.plan.key} exits because its Docker containerizer finds no usable docker client in the image\n  use an image with a docker client, or remove docker from containerizers`;
    },
  },
  {
    id: "work-dir",
    title: "an agent that refuses the work_dir of an earlier run",
    source: "apache/mesos src/slave/slave.cpp, src/slave/compatibility.cpp",
    find: ({ nodes }) => {
      const found = firstLine(nodes, /Incompatible (?:agent|slave) info detected/);
      if (found === undefined) return undefined;
      const { node } = found;
      const what = firstLine([node], /^(hostname|port|attributes|resources|domain) changed/)?.match[1];
      return `${node.plan.key} refuses its work_dir, which belongs to an agent with other ${what ?? "resources or attributes"}\n  give it a fresh work_dir (remove the cluster, and create it again), or restore its earlier settings`;
    },
  },
  {
    id: "reservations-outgrown",
    title: "an agent whose reservations do not fit in its resources",
    source: "apache/mesos src/slave/slave.cpp, src/common/resources_utils.cpp",
    find: ({ nodes }) => {
      const found = firstLine(
        nodes,
        /Checkpointed resources .* are incompatible with (?:agent|slave) resources/,
      );
      if (found === undefined) return undefined;
      return `${found.node.plan.key} refuses its work_dir, whose reservations do not fit in its new resources\n  restore its earlier resources, and change them again while it runs`;
    },
  },
  {
    id: "disk-full",
    title: "no space left on a disk",
    source: "errno ENOSPC",
    find: ({ nodes, test }) => {
      const full = /No space left on device|ENOSPC/i;
      const found = firstLine(nodes, full);
      if (found !== undefined) {
        return `the disk of ${found.node.plan.key} is full: no space left on device\n  free some space (docker system df shows what the engine uses)`;
      }
      return test?.lines.some(({ text }) => full.test(text)) === true
        ? "the disk that the test writes to is full: no space left on device\n  free some space"
        : undefined;
    },
  },
  taskStart,
  {
    id: "hostname",
    title: "a host name that does not resolve",
    source: "apache/mesos src/master/master.cpp, src/slave/slave.cpp; getaddrinfo",
    find: ({ nodes, test }) => {
      const found = firstLine(
        nodes.filter(isDownOrRestarted),
        /Failed to (?:get|obtain|resolve) (?:the )?hostname/i,
      );
      if (found !== undefined) {
        return `${found.node.plan.key} exits because it cannot resolve its own host name\n  set the flag hostname, or hostname_lookup: false from 0.25 on`;
      }
      const name = firstMatch(
        test?.lines ?? [],
        /(?:ENOTFOUND|EAI_AGAIN|Could not resolve host:?|UnknownHostException:?|unknown host|lookup) (\S+)|(?:Name or service not known|nodename nor servname|Temporary failure in name resolution|no such host)/i,
      );
      if (name === undefined) return undefined;
      const host = name[1]?.replace(/[:,;'")]+$/, "");
      // JavaScript, the JVM and Python put these words into a URL for a variable that is not set.
      if (host !== undefined && /^(?:undefined|null|None)$/i.test(host))
        return `the test connects to a host called ${host}, so it reads a variable that is not set\n  read MESOS_MATRIX_MASTER, or pass it under your variable's name: test.env: { NAME: "\${MESOS_MATRIX_MASTER}" }`;
      return `the test cannot resolve the host name${host === undefined ? "" : ` ${host}`}\n  use the addresses in MESOS_MATRIX_* (host:port, with http:// only if a URL is needed), or add the name to this machine's resolver`;
    },
  },
  {
    id: "no-program",
    title: "an image without the program to run",
    source: "docker: exit codes 126 and 127, 'executable file not found'",
    find: ({ nodes, up }) => {
      const lacking = nodes.find(
        ({ finalState }) =>
          finalState !== undefined &&
          /executable file not found|no such file or directory: unknown|permission denied: unknown/i.test(
            finalState.error,
          ),
      );
      if (lacking !== undefined) {
        return `the image of ${lacking.plan.key} has no program ${lacking.plan.entrypoint[0] ?? "to start"}\n  use an image that contains Mesos`;
      }
      if (up.kind === "ready" || !/executable file not found/i.test(up.message)) return undefined;
      return `an image has no program ${/"([^"]+)": executable file not found/.exec(up.message)?.[1] ?? "to start"}\n  use an image that contains Mesos`;
    },
  },
];

/**
 * Fallback detectors, which infer the cause of a failure from a container's exit status alone. They run after
 * the more specific detectors.
 */
export const endCauses: readonly Cause[] = [
  {
    id: "killed",
    title: "exit code 137: the process was killed",
    source: "docker: 128 + SIGKILL; OOMKilled in docker inspect, oom among the engine's events",
    find: (evidence) => {
      const died = evidence.engine.find(({ action, exitCode }) => action === "die" && exitCode === 137)?.node;
      const node = evidence.nodes.find(
        ({ plan, finalState }) => plan.key === died || finalState?.exitCode === 137,
      );
      if (node === undefined || isRunningAgain(evidence, node)) return undefined;
      const { key } = node.plan;
      const oom =
        node.finalState?.outOfMemory === true ||
        evidence.engine.some((event) => event.node === key && event.action === "oom");
      return oom
        ? `${key} ran out of memory and was killed (exit code 137)\n  give it or the machine more memory, or run fewer cells at once`
        : `${key} was killed from outside (exit code 137, SIGKILL)${duringTestSuffix(evidence, key)}\n  it was either ${killers}`;
    },
  },
  {
    id: "failed-check",
    title: "a master or an agent that aborted at one of Mesos' own checks",
    source: "glog: a CHECK that fails logs a fatal line, and aborts",
    find: ({ nodes, test }) => {
      const mesos = nodes
        .filter(({ plan }) => plan.role === "master" || plan.role === "agent")
        .map((node) => ({ ...node, log: node.log.filter(({ at }) => at >= (test?.started ?? "")) }));
      const found = firstLine(mesos, /^F\d{4,8} [^\]]* (\S+:\d+)\] (Check failed: .*|CHECK_\w+\(.*)/);
      if (found === undefined) return undefined;
      const { node } = found;
      const [, place = "", check = ""] = found.match;
      return `${node.plan.key}${versionSuffix(node)} aborted at ${place}: ${oneLine(check, 300)}\n  its log shows what Mesos was doing just before`;
    },
  },
  {
    id: "exits-at-once",
    title: "a container that exits as soon as it starts",
    source: "docker: exit code and restart count",
    find: ({ nodes, engine }) => {
      const found = nodes.find(
        (node) =>
          node.finalState !== undefined &&
          node.plan.role !== "user" &&
          (isDown(node) || node.finalState.restarts >= 2) &&
          exitedImmediately(node, engine),
      );
      if (found?.finalState === undefined) return undefined;
      const last = withoutLogNoise(found.log.map(({ text }) => text)).at(-1);
      const lastOutput = last === undefined ? "It printed nothing" : `Its last line: ${last}`;
      return `the container ${found.plan.name} exits as soon as it starts, with code ${lastExit(found.plan.key, engine) ?? found.finalState.exitCode}. ${lastOutput}\n  see docker logs ${found.plan.name}, or run its image by hand`;
    },
  },
  {
    id: "node-died",
    title: "a process that ended while it was needed",
    source: "docker: exit code",
    find: (evidence) => {
      const died = evidence.engine.find(
        ({ action, exitCode, node, at }) =>
          action === "die" &&
          exitCode !== 0 &&
          evidence.nodes.some(
            (one) => one.plan.key === node && !(exitCode === 137 && isRunningAgain(evidence, one)),
          ) &&
          // Ignore exits that happened before the test began, because a master may restart during normal start-up.
          (evidence.test === undefined || at >= evidence.test.started),
      );
      if (died === undefined) return undefined;
      return `${died.node} ended with exit code ${died.exitCode ?? "?"}${duringTestSuffix(evidence, died.node)}\n  see its log`;
    },
  },
];

const killers = "the test, the kernel (out of memory), or another user of Docker";

/**
 * Whether the node was killed during the test but has since restarted. If so, the kill may be unrelated to the
 * test's failure.
 */
function isRunningAgain({ test, engine }: Evidence, { plan, finalState }: NodeEvidence): boolean {
  const killed = engine.findLast(({ node, action }) => node === plan.key && action === "die");
  return (
    test !== undefined &&
    killed !== undefined &&
    killed.at >= test.started &&
    finalState?.status === "running" &&
    !finalState.outOfMemory
  );
}

/**
 * Detects a node that was killed during the test. This detector runs last, because a test may kill a node on
 * purpose.
 */
export const killedDuringTest: Cause = {
  id: "killed-meanwhile",
  title: "a node that was killed while the test ran, and is back",
  source: "docker: 128 + SIGKILL",
  find: (evidence) => {
    const node = evidence.nodes.find(
      (one) =>
        isRunningAgain(evidence, one) &&
        evidence.engine.some(
          ({ node: key, action, exitCode }) => key === one.plan.key && action === "die" && exitCode === 137,
        ),
    );
    if (node === undefined) return undefined;
    const { key, role } = node.plan;
    const follow =
      role === "master"
        ? "\n  frameworks must switch to the new leading master, which every master redirects to"
        : "";
    return `${key} was killed while the test ran, and restarted; it was either ${killers}${follow}`;
  },
};

/** A container that runs for less than this many seconds is considered to have exited immediately. */
const immediateExitSeconds = 5;

/**
 * Whether a container exited right after it started. Uses the duration from `docker inspect` if available,
 * because Docker's events can be out of order for a very short run. Otherwise, falls back to the events of the
 * container's earlier runs.
 */
function exitedImmediately({ plan, finalState }: NodeEvidence, engine: Evidence["engine"]): boolean {
  return finalState?.lived === undefined
    ? exitsSoonAfterStart(plan.key, engine)
    : finalState.lived < immediateExitSeconds;
}

/**
 * Returns the exit code from the container's last `die` event. `docker inspect` is not used, because it
 * reports 0 for a container that has just restarted.
 */
function lastExit(key: string, engine: Evidence["engine"]): number | undefined {
  return engine.findLast(({ node, action }) => node === key && action === "die")?.exitCode;
}

function exitsSoonAfterStart(key: string, engine: Evidence["engine"]): boolean {
  const own = engine.filter(({ node, action }) => node === key && (action === "start" || action === "die"));
  const lives = own.flatMap((event, i) => {
    const started = own[i - 1];
    if (event.action !== "die" || started?.action !== "start") return [];
    return [(Date.parse(event.at) - Date.parse(started.at)) / 1000];
  });
  return lives.length > 0 && lives.every((seconds) => seconds < immediateExitSeconds);
}

function duringTestSuffix({ test, engine }: Evidence, key: string): string {
  const at = engine.find(({ node, action }) => node === key && action === "die")?.at;
  return test !== undefined && at !== undefined && at >= test.started && at <= test.ended
    ? " while the test ran"
    : "";
}

function isDownOrRestarted(node: NodeEvidence): boolean {
  return isDown(node) || (node.finalState?.restarts ?? 0) > 0;
}

function portOf({ plan, log }: NodeEvidence): string {
  const loggedPort = firstMatch(log, /(?:EADDRINUSE|already in use)[^\n]*?:(\d+)\b/i)?.[1];
  const port = loggedPort ?? plan.listen[0];
  return port === undefined ? "" : ` ${port}`;
}
