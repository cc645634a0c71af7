import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { causes, likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { Evidence } from "../../../automation/observation/evidence/evidence";
import { packageRoot } from "../../../core/system/paths";
import { at, evidence, logLines } from "./fixtures";

const exited = { status: "exited", exitCode: 1, restarts: 5, outOfMemory: false, error: "" };
const test = evidence().test!;

/** Builds the diagnostic data for a test that failed with `message` on the given Mesos version. */
const failedWith = (version: string, message: string): Evidence =>
  evidence({
    nodes: { "master-1": { version } },
    test: { ...test, outcome: { code: 1, signal: undefined, timedOut: false, message } },
  });

const failedOnPurpose = { id: "bad", agent: "agent-1", state: "TASK_FAILED", stdout: "", stderr: "" };

/** Output recorded from real programs. Each entry includes the id of the cause that `likelyCause` should report. */
const recorded: readonly (readonly [id: string, what: string, Evidence, expected: RegExp])[] = [
  [
    "loopback",
    "a libmesos driver's loopback warning",
    evidence({
      test: {
        ...test,
        lines: logLines(
          "W0323 17:41:01.498194  3822 sched.cpp:1642] ",
          "**************************************************",
          "Scheduler driver bound to loopback interface! Cannot communicate with remote master(s). You might want to set 'LIBPROCESS_IP' environment variable to use a routable IP address.",
        ),
      },
    }),
    /bound to 127\.0\.0\.1, where no master can reach it\n {2}set LIBPROCESS_IP to MESOS_MATRIX_HOST_IP/,
  ],
  [
    "failed-task",
    "a missing task program reported by this project's executor",
    evidence({
      test: { ...test, lines: logLines("hello.1 ended as TASK_FAILED") },
      tasks: [
        {
          id: "hello.1",
          agent: "agent-2",
          state: "TASK_FAILED",
          stdout: "",
          stderr:
            "[mesos-executor] Task hello.1 runs as process 24\nsh: 1: my-server: not found\n[mesos-executor] Command exited with status 127\n",
        },
      ],
    }),
    /^the task hello\.1 on agent-2 ended as TASK_FAILED: Command exited with status 127; its last line: sh: 1: my-server: not found\n/,
  ],
  [
    "failed-task",
    "two failed tasks, choosing the one whose exit status the test reports",
    evidence({
      test: { ...test, lines: logLines("assertion failed: Command exited with status 127") },
      tasks: [3, 127].map((status) => ({
        id: `task-${status}`,
        agent: "agent-1",
        state: "TASK_FAILED",
        stdout: `Command exited with status ${status} (pid: 9)\n`,
        stderr: "",
      })),
    }),
    /^the task task-127 on agent-1 ended as TASK_FAILED: Command exited with status 127; it wrote nothing\n {2}its/,
  ],
  [
    "failed-task",
    "a task whose id first appears inside another word",
    evidence({
      test: { ...test, lines: logLines("no result from webserver job web") },
      tasks: [{ id: "web", agent: "agent-1", state: "TASK_FAILED", stdout: "", stderr: "no key\n" }],
    }),
    /^the task web on agent-1 ended as TASK_FAILED/,
  ],
  [
    "failed-task",
    "two failed tasks, choosing the one that printed an error",
    evidence({
      test: { ...test, lines: logLines("expected TASK_FINISHED, got TASK_FAILED") },
      tasks: ["", "sh: 1: ehco: not found\n"].map((stderr, i) => ({
        id: `t${i}`,
        agent: "agent-1",
        state: "TASK_FAILED",
        stdout: `Command exited with status ${i} (pid: 9)\n`,
        stderr,
      })),
    }),
    /^the task t1 on agent-1 .*its last line: sh: 1: ehco: not found; so did t0\n {2}its output is saved as \S+$/,
  ],
  [
    "failed-task",
    "two tasks that failed silently under the Mesos command executor",
    evidence({
      test: { ...test, lines: logLines("expected TASK_FINISHED, got TASK_FAILED") },
      tasks: ["a", "b"].map((id) => ({
        id,
        agent: "agent-1",
        state: "TASK_FAILED",
        stdout: "Received SUBSCRIBED event\nForked command at 9\nCommand exited with status 3 (pid: 9)\n",
        stderr: "I1224 09:12:01.100000     9 exec.cpp:162] Version: 1.11.0\n",
      })),
    }),
    /^the task a on agent-1 ended as TASK_FAILED: Command exited with status 3; it wrote nothing; so did b\n {2}its output is saved as \S+$/,
  ],
  [
    "missing-endpoint",
    "an endpoint that was removed in 1.8",
    evidence({
      test: { ...test, lines: logLines("GET http://10.0.0.1:5050/master/state.json: 404 Not Found") },
    }),
    /asks for \/state\.json, which Mesos 1\.11\.0 does not serve: 1\.7\.3 was the last .*\n {2}use \/state instead$/,
  ],
  [
    "unnamed-path",
    "a 404 from Python's urllib",
    evidence({
      test: {
        ...test,
        command: ["make", "test"],
        lines: logLines("python3 t.py", "urllib.error.HTTPError: HTTP Error 404: Not Found"),
      },
    }),
    /did not print the path/,
  ],
  [
    "unnamed-path",
    'a test that prints only "404 Not Found"',
    evidence({ test: { ...test, command: ["node", "t.js"], lines: logLines("404 Not Found.") } }),
    /did not print the path/,
  ],
  ...[
    "TypeError: fetch failed\n  [cause]: Error: connect ECONNREFUSED 127.0.0.1:5050",
    "requests: HTTPConnectionPool(host='localhost', port=5050): Max retries: Connection refused",
    "dial tcp 127.0.0.1:5050: connect: connection refused",
    "java.net.ConnectException: Connection refused: localhost/127.0.0.1:5050",
    "curl: (7) Failed to connect to localhost port 5050 after 0 ms",
  ].map(
    (text) =>
      [
        "usual-address",
        text.slice(0, 20),
        evidence({ test: { ...test, lines: logLines(...text.split("\n")) } }),
        /port 5050, but .*\n.*env: .*MESOS_MATRIX_MASTER/,
      ] as const,
  ),
  [
    "missing-module",
    "a Python module that is not installed",
    evidence({ test: { ...test, lines: logLines("/usr/bin/python3: No module named pytest") } }),
    /needs the module pytest/,
  ],
  [
    "missing-module",
    "a script whose path is wrong",
    evidence({ test: { ...test, lines: logLines("Error: Cannot find module '/app/tests/test.js'") } }),
    /needs the file \/app\/tests\/test\.js, which does not exist\n {2}correct its path/,
  ],
  [
    "unset-variable",
    "a test that looks up a variable that it does not get",
    evidence({ test: { ...test, lines: logLines("KeyError: 'MESOS_URL'") } }),
    /write env: \{ MESOS_URL: "http:\/\/\$\{MESOS_MATRIX_MASTER\}" \}/,
  ],
  [
    "missing-program",
    "a shell that lacks a program",
    evidence({
      test: {
        ...test,
        outcome: { code: 127, signal: undefined, timedOut: false },
        lines: logLines("sh: 1: pytst: not found"),
      },
    }),
    /runs pytst, which is not on its PATH/,
  ],
  [
    "short-session",
    "masters with fast timings on a busy machine",
    evidence({
      up: { kind: "not-ready", message: "" },
      nodes: {
        "master-1": {
          argv: ["--zk_session_timeout=2secs"],
          log: logLines(
            "W1224 03:20:01.1 12 group.cpp:494] Timed out waiting to connect to ZooKeeper. Forcing ZooKeeper session (sessionId=0) expiration",
          ),
        },
      },
    }),
    /remove timings: fast, or run fewer cells at once/,
  ],
  [
    "no-docker-cli",
    "an agent without a docker client",
    evidence({
      nodes: {
        "agent-1": {
          finalState: exited,
          log: logLines(
            "E0412 09:12:01.100000     1 main.cpp:468] EXIT with status 1: Failed to create a containerizer: Could not create DockerContainerizer: Failed to create docker: Timed out getting docker version",
          ),
        },
      },
    }),
    /agent-1 exits because its Docker containerizer finds no usable docker client/,
  ],
  [
    "no-docker-cli",
    "an agent on a host without cgroup v1",
    evidence({
      nodes: {
        "agent-1": {
          finalState: exited,
          log: logLines(
            "Failed to create a containerizer: Could not create DockerContainerizer: Failed to create docker: Failed to find a mounted cgroups hierarchy for the 'cpu' subsystem; you probably need to mount cgroups manually",
          ),
        },
      },
    }),
    /finds no cgroup v1 hierarchy for cpu on this host/,
  ],
  [
    "hybrid-cgroups",
    "an agent of Clusterd on a host with both cgroup versions",
    evidence({
      nodes: {
        "agent-1": {
          finalState: exited,
          log: logLines(
            "Failed to check if cgroup2 filesystem is mounted: Found cgroups2 mount at an unexpected location '/sys/fs/cgroup/unified'",
          ),
        },
      },
    }),
    /agent-1 exits because its host has cgroup v2 at \/sys\/fs\/cgroup\/unified/,
  ],
  [
    "task-start",
    "a task on a CNI network whose agent lacks ip",
    evidence({
      nodes: {
        "agent-1": {
          log: logLines(
            "Failed to setup hostname and network files: Failed to bring up the loopback interface in the new network namespace of pid 26: exited with status 127",
          ),
        },
      },
    }),
    /needs the program ip/,
  ],
  [
    "work-dir",
    "a 0.28 agent whose resources changed",
    evidence({
      nodes: {
        "agent-1": {
          finalState: exited,
          log: logLines("Failed to perform recovery: Incompatible slave info detected."),
        },
      },
    }),
    /agent-1 refuses its work_dir, which belongs to an agent with other resources or attributes/,
  ],
  [
    "reservations-outgrown",
    "an agent whose disk shrank below a reservation",
    evidence({
      nodes: {
        "agent-1": {
          finalState: exited,
          log: logLines(
            "Failed to perform recovery: Checkpointed resources disk(db):64 are incompatible with agent resources disk:32",
          ),
        },
      },
    }),
    /agent-1 refuses its work_dir, whose reservations do not fit in its new resources/,
  ],
  [
    "port-taken",
    "a host port that is already in use",
    evidence({
      test: undefined,
      up: {
        kind: "error",
        message: "Unable to start container: Bind for 127.0.0.1:43080 failed: port is already allocated",
      },
    }),
    /port 43080, because another process on this machine is using it/,
  ],
  [
    "killed",
    "a container that ran out of memory",
    evidence({
      nodes: { "master-1": { finalState: { ...exited, exitCode: 137, outOfMemory: true } } },
    }),
    /master-1 ran out of memory and was killed \(exit code 137\)/,
  ],
  [
    "killed-meanwhile",
    "an agent that was killed during the test and restarted",
    evidence({
      engine: [
        { at: at(15), node: "agent-1", action: "die", exitCode: 137, signal: undefined },
        { at: at(16), node: "agent-1", action: "start", exitCode: undefined, signal: undefined },
      ],
    }),
    /^agent-1 was killed while the test ran, and restarted/,
  ],
  [
    "failed-task",
    "a task that failed after an agent was killed and restarted",
    evidence({
      test: { ...test, lines: logLines("the task failed") },
      engine: [
        { at: at(15), node: "agent-1", action: "die", exitCode: 137, signal: undefined },
        { at: at(16), node: "agent-1", action: "start", exitCode: undefined, signal: undefined },
      ],
      tasks: [{ id: "a", agent: "agent-1", state: "TASK_FAILED", stdout: "", stderr: "no key\n" }],
    }),
    /its last line: no key/,
  ],
  [
    "killed",
    "an agent that was killed during the test and did not restart",
    evidence({
      nodes: { "agent-1": { finalState: { ...exited, exitCode: 137 } } },
      engine: [{ at: at(15), node: "agent-1", action: "die", exitCode: 137, signal: undefined }],
    }),
    /agent-1 was killed from outside \(exit code 137, SIGKILL\) while the test ran/,
  ],
  [
    "failed-check",
    "an agent that aborted during the test",
    evidence({
      nodes: {
        "agent-1": {
          log: [
            { at: at(1), text: "F0131 12:00:01.000000     7 slave.cpp:1] Check failed: of an earlier test" },
            {
              at: at(15),
              text: "F0131 12:00:15.000000    12 slave.cpp:4212] Check failed: !resources.empty() ",
            },
            { at: at(15), text: "*** Check failure stack trace: ***" },
          ],
        },
      },
      engine: [{ at: at(15), node: "agent-1", action: "die", exitCode: 134, signal: undefined }],
    }),
    /^agent-1 .*aborted at slave.cpp:4212: Check failed: !resources.empty\(\)/,
  ],
  [
    "node-died",
    "a master that exited during the test",
    evidence({
      engine: [
        { at: at(1), node: "master-1", action: "start", exitCode: undefined, signal: undefined },
        { at: at(15), node: "master-1", action: "die", exitCode: 1, signal: undefined },
      ],
    }),
    /master-1 ended with exit code 1 while the test ran/,
  ],
  [
    "quorum",
    "a quorum that is larger than the number of masters",
    evidence({
      up: { kind: "not-ready", message: "not ready" },
      test: undefined,
      nodes: { "master-1": { argv: ["mesos-master", "--quorum=2"] } },
    }),
    /master-1 runs with quorum 2, but 1 master needs 1/,
  ],
  [
    "no-program",
    "an image without Mesos",
    evidence({
      test: undefined,
      nodes: {
        "master-1": {
          finalState: {
            ...exited,
            status: "created",
            exitCode: 127,
            error: 'exec: "mesos-master": executable file not found in $PATH: unknown',
          },
        },
      },
    }),
    /the image of master-1 has no program mesos-master/,
  ],
  [
    "failed-task",
    "a task that reuses an earlier task's id",
    evidence({
      test: { ...test, lines: logLines("TASK_FAILED") },
      tasks: ["TASK_FINISHED", "TASK_FAILED"].map((state) => ({
        id: "once",
        agent: "agent-1",
        state,
        stdout: "hi",
        stderr: "",
      })),
    }),
    /its output is saved as task-once~2-\*\.log$/,
  ],
  ...[
    "TypeError: Failed to parse URL from 10.192.16.21:5050/api/v1/scheduler",
    "urllib.error.URLError: <urlopen error unknown url type: 10.192.16.21>",
    "InvalidSchema: No connection adapters were found for '10.192.16.21:5050/api/v1'",
    'parse "10.192.16.21:5050/api/v1": first path segment in URL cannot contain colon',
    "IllegalArgumentException: Illegal character in scheme name at index 0: 10.192.16.21:5050",
  ].map(
    (text) =>
      [
        "not-a-url",
        text.slice(0, 20),
        evidence({ test: { ...test, lines: logLines(text) } }),
        /needs a URL.*\n.*write "http:\/\/\$\{MESOS_MATRIX_MASTER\}"/,
      ] as const,
  ),
  [
    "failed-task",
    "an assertion that lists the actual states before the expected one",
    {
      ...failedWith("1.11.0", "expected [ 'TASK_FAILED', 'TASK_RUNNING' ] to include 'TASK_FINISHED'"),
      tasks: [failedOnPurpose],
    },
    /the task bad on agent-1 ended as TASK_FAILED/,
  ],
  [
    "unknown-field",
    "a test that waits for a task state that was added in 1.5",
    failedWith("1.4.3", "assert 'TASK_RUNNING' == 'TASK_STARTING'"),
    /^the built-in executors send TASK_STARTING only from 1\.5\.0-rc1 on, and this is Mesos 1\.4\.3$/,
  ],
  [
    "unknown-field",
    "a test that expects a status reason added in 1.6",
    failedWith("1.5.3", 'expected "REASON_MAX_COMPLETION_TIME_REACHED", got nil'),
    /names REASON_MAX_COMPLETION_TIME_REACHED, which Mesos 1\.5\.3 does not have: it was added in 1\.6\.0-rc1$/,
  ],
  [
    "disk-full",
    "a test that fills its disk",
    evidence({ test: { ...test, lines: logLines("write /tmp/x: no space left on device") } }),
    /the disk that the test writes to is full/,
  ],
  [
    "task-start",
    "a failed task image pull that mentions a DNS error",
    evidence({
      test: {
        ...test,
        lines: logLines(
          `E       AssertionError: Failed to launch container: Failed to run 'docker -H unix:///run/docker.sock pull my/tool:1': exited with status 1; stderr='Error response from daemon: Get "https://registry-1.docker.io/v2/": dial tcp: lookup registry-1.docker.io on 10.0.0.2:53: no such host'`,
        ),
      },
    }),
    /^the image my\/tool:1 of a task could not be pulled\n {2}build it on this machine, or/,
  ],
  [
    "task-start",
    "a Docker task on an agent without that containerizer",
    evidence({
      nodes: {
        "agent-1": {
          log: logLines(
            "E1224 12:46:31.518000     9 slave.cpp:6300] Container 'c1' for executor 't1' of framework f1 failed to start: None of the enabled containerizers (mesos) could create a container for the provided TaskInfo/ExecutorInfo message",
          ),
        },
      },
    }),
    /has only the containerizer mesos\n {2}for Docker tasks, write containerizers: "docker,mesos"/,
  ],
  [
    "task-start",
    "a task whose user does not exist in the agent's image",
    evidence({
      test: {
        ...test,
        lines: logLines(
          "Failed to create executor directory '/var/lib/mesos/slaves/s/runs/r': Failed to chown directory to 'ann': No such user",
        ),
      },
    }),
    /run as the user ann, which the agent's image does not have/,
  ],
  [
    "hostname",
    "a test in Java that cannot resolve a master's name",
    evidence({
      test: {
        ...test,
        lines: logLines(
          "Caused by: java.net.UnknownHostException: mesos-master-1: Name or service not known",
        ),
      },
    }),
    /the test cannot resolve the host name mesos-master-1/,
  ],
  [
    "hostname",
    "a test that builds its URL from a variable that is not set",
    evidence({ test: { ...test, lines: logLines("Error: getaddrinfo ENOTFOUND undefined") } }),
    /a variable that is not set\n {2}read MESOS_MATRIX_MASTER/,
  ],
];

/** Logs and cluster states that resemble a known failure, but for which `likelyCause` must report no cause. */
const lookalikes: readonly (readonly [what: string, Evidence])[] = [
  ["a test that failed on a healthy cluster", evidence()],
  [
    "a test that expected a task to fail but saw it finish",
    {
      ...failedWith("1.11.0", 'expected: ["TASK_FAILED"] got: ["TASK_FINISHED"]'),
      tasks: [failedOnPurpose],
    },
  ],
  [
    "a test whose name mentions a failed task",
    evidence({
      test: {
        ...test,
        outcome: { ...test.outcome!, message: "restarts a task that failed: 1 != 2", complaint: "1 != 2" },
      },
      tasks: [failedOnPurpose],
    }),
  ],
  ["a log line about a setting", failedWith("1.11.0", "INFO MESOS: framework role not set, using *")],
  ["a variable with a fallback", failedWith("1.11.0", "MESOS_MASTER not set, using MESOS_MATRIX_MASTER")],
  ["a variable named like an enum value", failedWith("1.4.3", "KeyError: 'HOST_PATH'")],
  ["a task state that the cluster's Mesos release supports", failedWith("1.5.2", "no TASK_STARTING came")],
  [
    "a field that the cluster's Mesos release supports",
    failedWith("1.6.1", "max_completion_time had no effect"),
  ],
  ['a common identifier such as "status_code"', failedWith("1.1.0", "where 500 = response.status_code")],
  ["a task state in a release without the v1 API", failedWith("0.22.1", "no TASK_FINISHED came")],
  [
    "a task that the test expects to fail",
    evidence({
      test: { ...test, lines: logLines("assertion failed: no framework id") },
      tasks: [
        {
          id: "bad",
          agent: "agent-1",
          state: "TASK_FAILED",
          stdout: "Command exited with status 3\n",
          stderr: "",
        },
      ],
    }),
  ],
  [
    "a task that the test mentions only outside its failure message",
    evidence({
      test: {
        ...test,
        outcome: { code: 1, signal: undefined, timedOut: false, message: "counted 6 updates, wanted 7" },
        lines: logLines("bad: TASK_FAILED", "counted 6 updates, wanted 7"),
      },
      tasks: [{ id: "bad", agent: "agent-1", state: "TASK_FAILED", stdout: "", stderr: "" }],
    }),
  ],
  [
    "a failed task whose name appears in the output only inside other words",
    evidence({
      test: { ...test, lines: logLines("assertion failed: no framework id") },
      tasks: [{ id: "a", agent: "agent-1", state: "TASK_FAILED", stdout: "", stderr: "" }],
    }),
  ],
  [
    "a master that came back before the test began",
    evidence({
      engine: [
        { at: at(1), node: "master-1", action: "start", exitCode: undefined, signal: undefined },
        { at: at(8), node: "master-1", action: "die", exitCode: 1, signal: undefined },
        { at: at(9), node: "master-1", action: "start", exitCode: undefined, signal: undefined },
      ],
    }),
  ],
  [
    "a 404 for a valid Mesos path or for another server",
    evidence({
      test: {
        ...test,
        command: ["curl", "http://${MESOS_MATRIX_MASTER}/state"],
        lines: logLines(
          "/state: 404",
          "/my/state.jsonl: 404",
          "/state.json: 200",
          "http://10.192.16.21:5050/master/state: 404",
          "http://example.org:80/stats: 404",
          "404",
        ),
      },
    }),
  ],
  [
    "a refused connection to another service",
    evidence({ test: { ...test, lines: logLines("connect ECONNREFUSED 127.0.0.1:5432") } }),
  ],
  [
    "an invalid URL for another service",
    evidence({ test: { ...test, lines: logLines("Failed to parse URL from db:5432") } }),
  ],
  [
    "a number that is not an HTTP status",
    evidence({ test: { ...test, lines: logLines("404 tests, 1 failed") } }),
  ],
  [
    "tasks that finished, were killed or are still running",
    evidence({
      tasks: ["TASK_FINISHED", "TASK_KILLED", "TASK_RUNNING"].map((state) => ({
        id: state,
        agent: "agent-1",
        state,
        stdout: "",
        stderr: "error: none\n",
      })),
    }),
  ],
  [
    "a test that ran past its deadline",
    evidence({ test: { ...test, outcome: { ...test.outcome!, timedOut: true } } }),
  ],
];

describe("likelyCause", () => {
  for (const [id, what, scene, expected] of recorded) {
    it(`diagnoses "${id}" for ${what}`, () => {
      const cause = likelyCause(scene);
      assert.equal(cause.id, id, cause.text);
      assert.match(cause.text, expected);
    });
  }

  for (const [what, scene] of lookalikes) {
    it(`reports no cause for ${what}`, () => {
      assert.equal(likelyCause(scene).id, "unknown", likelyCause(scene).text);
    });
  }

  it("does not blame a ZooKeeper server that the engine could not start", () => {
    const finalState = { ...exited, status: "created", exitCode: 0, restarts: 0 };
    const scene = evidence({
      test: undefined,
      up: {
        kind: "error",
        message: "zookeeper-1: Unable to start container: setting up Pasta: pasta failed",
      },
      nodes: { "zookeeper-1": { finalState }, "master-1": { finalState }, "agent-1": { finalState } },
    });
    assert.equal(likelyCause(scene).id, "unknown");
  });

  it("knows exactly the causes that are listed in docs/contributing/formats.md", () => {
    const page = readFileSync(path.join(packageRoot, "docs", "contributing", "formats.md"), "utf8");
    const text = page.split(/^## /m).find((section) => section.startsWith("Known causes")) ?? "";
    const rows = [...text.matchAll(/^\| `([a-z-]+)` +\| (.+?) +\|$/gm)].map(
      ([, id, title]) => `${id ?? ""}: ${title ?? ""}`,
    );
    assert.deepEqual(
      rows,
      causes.map(({ id, title }) => `${id}: ${title}`),
    );
  });

  it("gives each cause a unique id and a source", () => {
    const ids = causes.map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
    assert.ok(causes.every(({ source, title }) => source !== "" && title !== ""));
    for (const [, , scene] of recorded)
      assert.match(likelyCause(scene).text, /^.{1,300}(?:\n {2}\S.{0,200})*$/);
  });
});
