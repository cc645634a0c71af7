import { everyEndpoint, servesEndpoint } from "../../../mesos/api/endpoints";
import { everyCall, knowsCall } from "../../../mesos/api/calls";
import { nearest } from "../../../config/problems/nearest";
import { atLeast } from "../../../mesos/versions";
import type { AgentState, Evidence, FrameworkState, TestEvidence } from "../evidence";
import { failedTask } from "./failed-task";
import { despiteFailovers, marathonRestarted } from "./marathon";
import { jvmCauses, unreachableScheduler } from "./jvm";
import { killedDuringTest } from "./start";
import { unacknowledged } from "./unacknowledged";
import { unknownField } from "./unknown-field";
import { firstLine, firstMatch, nodesWithRole, type Cause } from "./cause";

/** Detectors for problems that make a framework fail or hang even though the cluster is healthy. */
export const testCauses: readonly Cause[] = [
  {
    id: "loopback",
    title: "a framework that is bound to 127.0.0.1",
    source: "apache/mesos src/sched/sched.cpp, src/scheduler/scheduler.cpp",
    find: (evidence) => {
      const warned = firstMatch(evidence.test?.lines ?? [], /driver bound to loopback interface/);
      const seen = frameworksOf(evidence).find(({ pid }) => /@(?:127\.|\[::1\])/.test(pid ?? ""));
      const tried = firstLine(
        nodesWithRole(evidence, "master"),
        /(?:framework|scheduler)[^\n]*?@(127\.\d+\.\d+\.\d+:\d+)/i,
      )?.match[1];
      if (warned === undefined && seen === undefined && tried === undefined) return undefined;
      const where = seen?.pid?.split("@")[1] ?? tried ?? "127.0.0.1";
      return `the framework is bound to ${where}, where no master can reach it\n  set LIBPROCESS_IP to MESOS_MATRIX_HOST_IP`;
    },
  },
  ...jvmCauses,
  unreachableScheduler,
  {
    id: "usual-address",
    title: "a test that looks for Mesos at its usual ports on this machine",
    source: "messages of Node, Python, Go, Java and curl for a refused connection",
    find: ({ test }) => {
      const asked = firstMatch(
        test?.lines ?? [],
        /^(?=.*(?:refused|connect to))[^\n]*?(?:localhost|127\.0\.0\.1)\b\D{0,12}(5050|5051|2181)\b/i,
      );
      if (asked === undefined) return undefined;
      const name = asked[1] === "2181" ? "ZK" : "MASTER";
      return `the test looks for Mesos on this machine's port ${asked[1] ?? ""}, but its cluster is elsewhere\n  pass it the address with env: { MY_ADDRESS: "\${MESOS_MATRIX_${name}}" } under test:${name === "ZK" ? "" : " (add http:// if it needs a URL)"}`;
    },
  },
  {
    id: "not-a-url",
    title: "a test that needs a URL and gets host:port",
    source: "messages of Node's fetch, Python's urllib and requests, Go's net/url, Java's URI and URL",
    find: (evidence) => {
      const noScheme =
        /Failed to parse URL|unknown url type|No connection adapters|first path segment in URL|in scheme name|no protocol/;
      const complaints = (evidence.test?.lines ?? []).filter(({ text }) => noScheme.test(text));
      const named = nodesWithRole(evidence, "master").some(({ plan: { address } }) =>
        complaints.some(({ text }) => text.includes(address) && !text.includes(`//${address}`)),
      );
      return named
        ? 'the test needs a URL, but gets the master as host:port\n  in test.env or test.command write "http://${MESOS_MATRIX_MASTER}"'
        : undefined;
    },
  },
  {
    id: "missing-module",
    title: "a test whose program lacks a module",
    source: "messages of Python and Node.js",
    find: ({ test }) => {
      const [, name] =
        firstMatch(test?.lines ?? [], /(?:No module named|Cannot find module) '?([\w./@-]+)/) ?? [];
      return name === undefined
        ? undefined
        : `the test needs the module ${name}, which is not installed where it ran\n  install it, or run mesos-matrix in the environment in which you normally run your tests`;
    },
  },
  {
    id: "unknown-call",
    title: "a call of a framework that this release does not know",
    source: "apache/mesos src/master/validation.cpp; an unknown type is read as none",
    find: (evidence) => {
      const lines = evidence.test?.lines ?? [];
      const noType = firstMatch(lines, /Failed to validate \S*Call: Expecting 'type' to be present/);
      // Older Mesos releases reject an unknown call type during JSON parsing, so their error message is different.
      if ((noType ?? firstMatch(lines, /Failed to find enum for '/)) === undefined) return undefined;
      const version = nodesWithRole(evidence, "master")[0]?.version ?? "";
      const unknown = everyCall().find(
        ({ api, type }) =>
          api === "scheduler" &&
          !knowsCall(api, version, type) &&
          firstMatch(lines, new RegExp(`\\b${type}\\b`)) !== undefined,
      );
      if (unknown === undefined && noType === undefined) return undefined;
      return unknown === undefined
        ? `Mesos ${version} does not know the type of a call that the test sent, or the call has none\n  mesos-matrix explain CALL shows which releases support a call`
        : `the test sends the call ${unknown.type}, which Mesos ${version} does not know: it was added in ${unknown.range[0]}`;
    },
  },
  {
    id: "missing-endpoint",
    title: "an HTTP endpoint that this release does not serve",
    source: "apache/mesos docs/upgrades.md, src/master/master.cpp, src/slave/slave.cpp",
    find: missingEndpoint,
  },
  unacknowledged,
  {
    id: "offers",
    title: "offers that are too small, or of another role",
    source: "apache/mesos src/master/master.cpp, src/master/validation.cpp, docs/roles.md",
    find: (evidence) => {
      if (evidence.test === undefined) return undefined;
      const lines = [...evidence.nodes.flatMap(({ log }) => log), ...evidence.test.lines];
      const refused = firstMatch(
        lines,
        /(?:Total resources (.+?) required by task.* more than available (.+)|Task uses more resources (.+?) than available (.*))/,
      );
      if (refused !== undefined) {
        const [, total = refused[3] ?? "", available = refused[4] ?? ""] = refused;
        const held = available.replace(/['\s]+$/, "");
        const [wanted, offered] = [total, held].map((text) => /\ballocated: ([^)]+)\)/.exec(text)?.[1]);
        const remedy =
          wanted !== offered
            ? `the task's resources are allocated to the role ${wanted ?? "*"}, those of the offer to ${offered ?? "*"}: copy their allocation_info`
            : held.includes("reservations:") && cpusIn(total) <= cpusIn(held)
              ? "these resources are reserved, so copy the role and reservations of the offer's resources to the task"
              : `ask for less, or give agents more (agents[].resources)${quotas(evidence)}`;
        return (
          misspeltResource(total, held) ??
          `a task asks for more than its offers contain (asked: ${total} - offered: ${held})\n  ${remedy}`
        );
      }
      const idle = frameworksOf(evidence).filter((framework) => !hasTasks(framework));
      const [framework] = idle;
      if (framework === undefined || idle.length < frameworksOf(evidence).length) return undefined;
      return otherRole(evidence, framework) ?? tooSmall(evidence, idle) ?? unanswered(evidence, framework);
    },
  },
  failedTask,
  unknownField,
  marathonRestarted,
  despiteFailovers(killedDuringTest),
  {
    id: "unnamed-path",
    title: "a 404 response to a test that does not say what it asked for",
    source: "urllib of Python, curl: their messages of a 404 have no address",
    find: ({ test }) =>
      firstMatch(test?.lines ?? [], /\b(?:HTTP|status|error|code)\W{1,2}404\b|\b404 Not Found\b/i) ===
        undefined || notFoundRequests(test).length > 0
        ? undefined
        : "the test got a 404 but did not print the path\n  make it print the URL, then see which versions serve it: mesos-matrix explain /PATH",
  },
];

/** Detects a 404 for an endpoint that exists in other Mesos releases but not in the release under test. */
function missingEndpoint(evidence: Evidence): string | undefined {
  const version = nodesWithRole(evidence, "master")[0]?.version;
  const requests = notFoundRequests(evidence.test);
  if (version === undefined) return undefined;
  if (requests.length === 0) return misspelt(evidence, version);
  const serves = (path: string): boolean =>
    servesEndpoint("master", version, path) || servesEndpoint("agent", version, path);
  const row = everyEndpoint()
    .filter(({ path }) => path !== "/" && !serves(path))
    .find(({ path }) => requests.some((text) => mentionsPath(text, path)));
  if (row === undefined) return neverServed(evidence, requests, version);
  const [first, last] = row.range;
  const since = atLeast(version, first) ? `${last} was the last release with it` : `it was added in ${first}`;
  const next = row.path.replace(/\.json$/, "");
  const remedy = next !== row.path && serves(next) ? `\n  use ${next} instead` : "";
  return `the test asks for ${row.path}, which Mesos ${version} does not serve: ${since}${remedy}`;
}

/**
 * Finds the requests that received a 404. Some error messages, such as curl's, do not include the path, so the last
 * URL before the error is used instead. That URL may come from the test's command line or from source code in
 * pytest's output.
 */
function notFoundRequests({ lines, command = [] }: Partial<TestEvidence> = {}): string[] {
  const texts = [command.join(" "), ...(lines ?? []).map(({ text }) => text)];
  return texts.flatMap((text, i) => {
    if (i === 0 || !/\b404\b/.test(text)) return [];
    if (/\/\w/.test(text)) return [text];
    return texts.slice(0, i).findLast((one) => one.includes("://") || /^>.*["'`}]\/\w/.test(one)) ?? [];
  });
}

/** Detects a request to a master or agent for an endpoint that does not exist in any Mesos release. */
function neverServed(evidence: Evidence, requests: readonly string[], version: string): string | undefined {
  const paths = everyEndpoint().map(({ path }) => path);
  const nodes = [...nodesWithRole(evidence, "master"), ...nodesWithRole(evidence, "agent")].map(
    ({ plan }) => plan.address,
  );
  for (const text of requests) {
    const [, host = "", asked = ""] =
      /\/\/(\$\{MESOS_MATRIX_MASTER\}|[\w.-]+(?=:\d))[:\d]*(?:\/master(?=\/)|\/slave\(1\))?(\/[\w./-]*\w)/.exec(
        text,
      ) ?? [];
    if (![...nodes, "${MESOS_MATRIX_MASTER}"].includes(host) || paths.includes(asked)) continue;
    const served = paths.filter((path) => servesEndpoint("master", version, path));
    const near = nearest(asked, served);
    return `the test asks for ${asked}, which no Mesos serves${near === undefined ? "" : `\n  did you mean ${near}?`}`;
  }
  return undefined;
}

/** Detects a misspelled endpoint in the masters' request logs. */
function misspelt(evidence: Evidence, version: string): string | undefined {
  const paths = everyEndpoint().map(({ path }) => path);
  const lines = nodesWithRole(evidence, "master").flatMap(({ log }) => log);
  for (const { text } of lines) {
    const asked = /HTTP (?:GET|POST) for (?:\/master)?(\/api\/[\w./-]+) from/.exec(text)?.[1];
    if (asked === undefined || paths.includes(asked)) continue;
    const near = nearest(
      asked,
      paths.filter((path) => servesEndpoint("master", version, path)),
    );
    if (near !== undefined)
      return `the test asks for ${asked}, which no Mesos serves\n  did you mean ${near}?`;
  }
  return undefined;
}

/** Whether the text contains exactly this path, rather than a longer path that starts or ends with it. */
function mentionsPath(text: string, path: string): boolean {
  const end = text.indexOf(path) + path.length;
  return text.includes(path) && !/^[\w./-]*\w/.test(text.slice(end));
}

/** Returns the active and completed frameworks that any of the masters report. */
function frameworksOf(evidence: Evidence): FrameworkState[] {
  return nodesWithRole(evidence, "master").flatMap(({ state }) => [
    ...(state?.frameworks ?? []),
    ...(state?.completed_frameworks ?? []),
  ]);
}

function hasTasks({ tasks = [], completed_tasks: completed = [] }: FrameworkState): boolean {
  return tasks.length + completed.length > 0;
}

/** Detects the case in which all CPUs are reserved for roles other than the framework's. */
function otherRole(evidence: Evidence, framework: FrameworkState): string | undefined {
  const agents = nodesWithRole(evidence, "master").flatMap(({ state }) => state?.slaves ?? []);
  const own = framework.roles ?? [framework.role ?? "*"];
  const reserved = agents.flatMap(({ reserved_resources: all = {} }) =>
    Object.entries(all)
      .filter(([, resources]) => cpusOf(resources) > 0)
      .map(([role]) => role),
  );
  const others = [...new Set(reserved)].filter((role) => !own.includes(role));
  const open = agents.some(
    (agent) => unreservedCpus(agent) > 0 || own.some((role) => cpusOf(agent.reserved_resources?.[role]) > 0),
  );
  if (others.length === 0 || open) return undefined;
  return `the framework ${nameOf(framework)} has the role ${own.join(", ")}, but all CPUs are reserved for ${others.join(", ")}, so its offers contain none\n  give it that role, or give the agents unreserved resources`;
}

/**
 * Matches the output of a test that gave up waiting for a task. This output is needed as evidence, because declined
 * offers alone do not indicate a problem: an idle framework declines offers too.
 */
const gaveUpWaiting = /time[d -]?out|deadline|\bwait(?:ed|ing)\b|\bin \d+ ?m?s\b|\boffers?\b|\bresources?\b/i;

/** Detects a framework that declined every offer and launched nothing. */
function tooSmall(evidence: Evidence, idle: readonly FrameworkState[]): string | undefined {
  const { outcome, lines: testOutput = [] } = evidence.test ?? {};
  if (outcome?.timedOut !== true && firstMatch(testOutput, gaveUpWaiting) === undefined) return undefined;
  if (firstMatch(testOutput, /\b400\b|\bBad Request\b/i) !== undefined) return undefined;
  const lines = nodesWithRole(evidence, "master").flatMap(({ log }) => log.map(({ text }) => text));
  if (lines.some((text) => text.includes("Processing ACCEPT call for offers"))) return undefined;
  const declines = lines.filter((text) => text.includes("Processing DECLINE call for offers"));
  const of = ({ name = "" }: FrameworkState): number =>
    idle.length === 1 ? declines.length : declines.filter((text) => text.includes(`(${name})`)).length;
  const [framework] = idle.toSorted((a, b) => of(b) - of(a));
  const declined = framework === undefined ? 0 : of(framework);
  if (framework === undefined || declined === 0) return undefined;
  const agents = nodesWithRole(evidence, "master").flatMap(({ state }) => state?.slaves ?? []);
  const largest = ["cpus", "mem"].map(
    (name) => `${name}:${Math.max(0, ...agents.map((agent) => amountOf(agent.unreserved_resources, name)))}`,
  );
  return `the framework ${nameOf(framework)} declined ${declined === 1 ? "its only offer" : `all ${declined} offers`} and launched nothing\n  if it had a task to launch, the offers were too small (at most ${largest.join(";")} on an agent): give agents more (agents[].resources)${quotas(evidence)}`;
}

/** Detects a framework that receives no offers because of a quota, or that never responds to its offers. */
function unanswered(evidence: Evidence, framework: FrameworkState): string | undefined {
  const lines = nodesWithRole(evidence, "master").flatMap(({ log }) => log);
  const quota = quotas(evidence);
  if (firstMatch(lines, /Sending .*offers? .*to framework/) === undefined)
    return quota === "" ? undefined : `the framework ${nameOf(framework)} got no offer${quota}`;
  const isAnswered = firstMatch(lines, /Processing (?:ACCEPT|DECLINE) call for offers/) !== undefined;
  return isAnswered || evidence.test?.outcome?.timedOut !== true
    ? undefined
    : `the framework ${nameOf(framework)} got offers but answered none\n  it must ACCEPT or DECLINE each`;
}

/**
 * Returns a hint that lists the roles with a quota, because a quota affects the offers to every role. Returns
 * an empty string if no role has a quota.
 */
function quotas(evidence: Evidence): string {
  const names = nodesWithRole(evidence, "master").flatMap(({ metrics }) =>
    Object.keys(metrics).flatMap(
      (key) => /^allocator\/mesos\/quota\/roles\/(.+?)\/resources\//.exec(key)?.[1] ?? [],
    ),
  );
  const roles = [...new Set(names)];
  if (roles.length === 0) return "";
  return `\n  also check the quota of ${roles.join(", ")}: it limits what that role gets, and withholds resources from others`;
}

/** Common misspellings of the standard resource names (apache/mesos docs/attributes-resources.md). */
const resourceSpellings = {
  cpus: /^(?:cpus?|cores)$/i,
  mem: /^(?:mem|memory|ram)$/i,
  disk: /^disks?$/i,
  ports: /^ports?$/i,
  gpus: /^gpus?$/i,
};

/**
 * Detects a misspelled resource name. Mesos allows resources to have any name, so it reports such a typo as
 * insufficient resources rather than as an unknown name.
 */
function misspeltResource(asked: string, offered: string): string | undefined {
  const namesIn = (text: string): string[] => text.split(";").flatMap((part) => /\w+/.exec(part)?.[0] ?? []);
  for (const name of namesIn(asked).filter((one) => !namesIn(offered).includes(one))) {
    const [meant = name] = Object.entries(resourceSpellings).find(([, like]) => like.test(name)) ?? [];
    if (meant !== name)
      return `a task asks for the resource ${name}, which Mesos does not know\n  did you mean ${meant}?`;
  }
  return undefined;
}

/** Sums the CPUs of all roles in a resource string such as `cpus(allocated: dev):0.1; mem:32`. */
function cpusIn(text: string): number {
  const parts = text.split(";").filter((part) => part.trim().startsWith("cpus"));
  return parts.reduce((sum, part) => sum + Number(/:([\d.]+)\s*$/.exec(part)?.[1] ?? 0), 0);
}

function nameOf({ name = "" }: FrameworkState): string {
  return name === "" ? "without a name" : name;
}

function unreservedCpus({ unreserved_resources: resources }: AgentState): number {
  return cpusOf(resources);
}

function cpusOf(resources: Readonly<Record<string, unknown>> | undefined): number {
  return amountOf(resources, "cpus");
}

function amountOf(resources: Readonly<Record<string, unknown>> | undefined, name: string): number {
  const amount = resources?.[name];
  return typeof amount === "number" ? amount : 0;
}
