import { oneLine } from "../../../report/text";
import { abortedDriver } from "./aborted-driver";
import { failedTask } from "./failed-task";
import { despiteFailovers, marathonRestarted } from "./marathon";
import { jvmCauses, unreachableScheduler } from "./jvm";
import { noOffer } from "./no-offer";
import { unfitOffers } from "./offers";
import { missingEndpoint, unknownCall, unnamedPath } from "./refused";
import { killedDuringTest } from "./start";
import { unacknowledged } from "./unacknowledged";
import {
  type Cause,
  failureMessageOf,
  firstMatch,
  gaveUpWaiting,
  libprocessRemedy,
  messagesOf,
  nodesWithRole,
} from "./cause";
import { testNodeIn } from "../../../../core/model/user-dependencies";
import { CrashLoops, loopText } from "../crash-loops";
import { taskFile } from "../evidence";
import { lastOwnLine } from "../task-output";
import { fieldsAdded, knowsField } from "../../../../core/mesos/api/fields";
import { wireChanges } from "../../../../core/mesos/changes/wire";
import { atLeast } from "../../../../core/mesos/versions";

/** Detects a framework that relaunches a failing task until the test gives up, often without printing anything. */
const crashLoop: Cause = {
  id: "crash-loop",
  title: "a framework that keeps relaunching a task that fails",
  source: "apache/mesos docs/task-state-reasons.md, docs/sandbox.md",
  find: (evidence) => {
    const { test, tasks } = evidence;
    // A test may also make its tasks fail on purpose, and fail for another reason.
    if (test === undefined || !gaveUpWaiting(evidence)) return undefined;
    const found = new CrashLoops();
    for (const message of messagesOf(evidence)) found.add(message);
    const loop = found
      .loops()
      .find(({ first, last }) => Date.parse(test.ended) - last <= Math.max(quietMilliseconds, last - first));
    if (loop === undefined) return undefined;
    const ids = new Set(loop.tasks);
    const task = tasks.findLast(
      (one) => ids.has(one.id) && one.state === loop.state && lastOwnLine(one) !== undefined,
    );
    return task === undefined
      ? loopText(loop, undefined)
      : `${loopText(loop, lastOwnLine(task))}\n  the output of one is saved as ${taskFile(task, tasks, "*")}`;
  },
};

/**
 * Detects a test that uses a protobuf field that is missing from this Mesos release. Mesos silently ignores
 * unknown fields, so the only evidence is the test's failure message.
 */
const unknownField: Cause = {
  id: "unknown-field",
  title: "a field or a value of the API that this release does not have",
  source: "apache/mesos include/mesos/v1/mesos.proto, 3rdparty/stout/include/stout/protobuf.hpp",
  find: (evidence) => {
    const words = new Set(failureMessageOf(evidence.test)?.match(/\w+_\w+/g));
    const mesos = [...nodesWithRole(evidence, "master"), ...nodesWithRole(evidence, "agent")];
    for (const version of new Set(mesos.flatMap((node) => node.version ?? []))) {
      const found = fieldsAdded(version, "master").find(
        ({ of, name }) => words.has(name) && frameworkMessages.includes(of) && !knowsField(name, version),
      );
      if (found !== undefined)
        return `the test names ${found.name}, which Mesos ${version} does not have: it was added in ${found.ranges.at(-1)?.[0] ?? ""}`;
      // Also check for enum values that this Mesos release defines, but that only later releases actually send.
      const later = wireChanges().find(
        ({ since, fact }) => words.has(/ send (\w+)$/.exec(fact)?.[1] ?? "") && !atLeast(version, since),
      );
      if (later !== undefined)
        return `${later.fact} only from ${later.since} on, and this is Mesos ${version}`;
    }
    return undefined;
  },
};

/** Detectors for problems that make a framework fail or hang even though the cluster is healthy. */
export const testCauses: readonly Cause[] = [
  {
    id: "loopback",
    title: "a framework that is bound to 127.0.0.1",
    source: "apache/mesos src/sched/sched.cpp, src/scheduler/scheduler.cpp",
    find: (evidence) => {
      const warned = firstMatch(evidence.test?.lines ?? [], /driver bound to loopback interface/);
      const seen = messagesOf(evidence).find(({ pid = "" }) => /@(?:127\.|\[::1\])/.test(pid));
      if (warned === undefined && seen === undefined) return undefined;
      const where = oneLine(seen?.pid?.split("@")[1] ?? "127.0.0.1", 80);
      return `the framework is bound to ${where}, where no master can reach it\n  ${libprocessRemedy(evidence, where) ?? "set LIBPROCESS_IP to MESOS_MATRIX_HOST_IP"}`;
    },
  },
  ...jvmCauses,
  abortedDriver,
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
    id: "unset-variable",
    title: "a test that reads the master's address from a variable that is not set",
    source: "messages of Python, Ruby and shells",
    find: ({ test }) => {
      if (test?.outcome?.contact === "framework") return undefined;
      const variable =
        /\b(?!MESOS_MATRIX_)(?:[A-Z]+_){0,5}(?:MASTER|MESOS)(?:_(?:UR[LI]|ADDR|ADDRESS|ENDPOINT))?\b/.source;
      const complaint =
        /['"]?:? (?:unbound variable|(?:parameter |is |environment variable (?:is )?)?not set|must be set)\b(?!, using)/
          .source;
      const pattern = new RegExp(
        `(?<=(?:KeyError:|key not found:) ['"])${variable}|${variable}(?=${complaint})`,
      );
      const [name] = firstMatch(test?.lines ?? [], pattern) ?? [];
      if (name === undefined) return undefined;
      const value = `${/UR[LI]$/.test(name) ? "http://" : ""}\${MESOS_MATRIX_MASTER}`;
      return `the test reads ${name}, which is not set\n  write env: { ${name}: "${value}" } under test:`;
    },
  },
  {
    id: "missing-program",
    title: "a test whose shell cannot find a program",
    source: "POSIX: a shell exits with 127 if it cannot find a command",
    find: ({ test }) => {
      const lines = test?.outcome?.code === 127 ? test.lines : [];
      const [, name] = firstMatch(lines, /: ([\w./-]{1,80}): (?:command )?not found$/) ?? [];
      return (
        name && `the test runs ${name}, which is not on its PATH\n  correct the name, or install that program`
      );
    },
  },
  {
    id: "missing-module",
    title: "a test whose program lacks a module",
    source: "messages of Python and Node.js",
    find: ({ test, plan }) => {
      const service = testNodeIn(plan.readiness.nodes)?.key;
      const remedy =
        service === undefined
          ? "install it, or run mesos-matrix in the environment in which you normally run your tests"
          : `add it to the image of containers.${service}`;
      const [, name] =
        firstMatch(test?.lines ?? [], /(?:No module named|Cannot find module) '?([\w./@-]+)/) ?? [];
      // Node.js calls a file a module too, but there is nothing to install.
      if (name !== undefined && /^[./]/.test(name) && !name.includes("node_modules"))
        return `the test needs the file ${name}, which does not exist\n  correct its path, or create it in test.build`;
      return name === undefined
        ? undefined
        : `the test needs the module ${name}, which is not installed where it ran\n  ${remedy}`;
    },
  },
  unknownCall,
  missingEndpoint,
  unacknowledged,
  noOffer,
  unfitOffers,
  crashLoop,
  failedTask,
  unknownField,
  marathonRestarted,
  despiteFailovers(killedDuringTest),
  unnamedPath,
];

/** A loop whose last failure is older than this, and than its earlier rounds took, has probably ended. */
const quietMilliseconds = 10_000;

/**
 * The protobuf messages that frameworks build or receive. Other messages are skipped, because their generic
 * field names, such as `status_code`, would cause false matches.
 */
const frameworkMessages = [
  ...["TaskInfo", "FrameworkInfo", "ExecutorInfo"],
  ...["TaskState", "TaskStatus.Reason", "FrameworkInfo.Capability.Type", "Offer.Operation.Type"],
];
