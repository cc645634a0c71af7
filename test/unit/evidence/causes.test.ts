import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { causes, likelyCause } from "../../../automation/evidence/causes/table";
import type { Evidence } from "../../../automation/evidence/evidence";
import { packageRoot } from "../../../automation/system/paths";
import { at, evidence, logLines } from "./fixtures";

const exited = { status: "exited", exitCode: 1, restarts: 5, outOfMemory: false, error: "" };
const test = evidence().test!;

/**
 * Builds the diagnostic data for a failed cell. The agent's log contains a task's first status update, followed by
 * `lines`.
 */
const afterUpdate = (...lines: string[]): Evidence =>
  evidence({
    nodes: {
      "agent-1": {
        log: logLines(
          "task_status_update_manager.cpp:328] Received task status update TASK_STARTING (Status UUID: ca77cf7b) for task ok of framework 9811-0000",
          ...lines,
        ),
      },
    },
  });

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
    "loopback",
    "a framework that registered from 127.0.0.1",
    evidence({
      nodes: {
        "master-1": {
          state: { frameworks: [{ name: "jvm", pid: "scheduler-0b3c@127.0.0.1:41321", tasks: [] }] },
        },
      },
    }),
    /bound to 127\.0\.0\.1:41321/,
  ],
  [
    "unknown-call",
    "an API call that was added in 1.9",
    evidence({
      test: {
        ...test,
        lines: logLines("HTTP 400: Failed to validate scheduler::Call: Expecting 'type' to be present"),
      },
    }),
    /does not know the type of a call/,
  ],
  [
    "unknown-call",
    "a Mesos 1.9 API call that is mentioned in the test's output",
    evidence({
      nodes: { "master-1": { version: "1.8.1" } },
      test: {
        ...test,
        lines: logLines(
          "UPDATE_FRAMEWORK: 400 Failed to validate scheduler::Call: Expecting 'type' to be present",
        ),
      },
    }),
    /sends the call UPDATE_FRAMEWORK, which Mesos 1\.8\.1 does not know: it was added in 1\.9\.0-rc1$/,
  ],
  [
    "missing-endpoint",
    "an endpoint path in a source line that pytest prints",
    evidence({
      test: {
        ...test,
        lines: logLines(
          '>       state = requests.get(MASTER + "/master/state.json", timeout=5)',
          "E       requests.exceptions.HTTPError: 404 Client Error: Not Found",
        ),
      },
    }),
    /asks for \/state\.json, which Mesos 1\.11\.0 does not serve/,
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
    "missing-endpoint",
    "an endpoint that no release has",
    evidence({
      test: {
        ...test,
        lines: logLines("POST http://10.192.16.21:5050/api/v2/scheduler: HTTP 404 Not Found"),
      },
    }),
    /asks for \/api\/v2\/scheduler, which no Mesos serves\n {2}did you mean \/api\/v1\/scheduler\?$/,
  ],
  [
    "missing-endpoint",
    "a curl 404 whose path appears only in the test command",
    evidence({
      test: {
        ...test,
        command: ["curl", "--fail", "http://${MESOS_MATRIX_MASTER}/state.json"],
        lines: logLines("curl: (22) The requested URL returned error: 404"),
      },
    }),
    /asks for \/state\.json, which Mesos 1\.11\.0 does not serve/,
  ],
  [
    "missing-endpoint",
    "a URL and its 404 printed on separate lines",
    evidence({
      test: {
        ...test,
        lines: logLines("GET http://10.192.16.21:5050/master/stats", "HTTP Error 404: Not Found"),
      },
    }),
    /asks for \/stats, which no Mesos serves/,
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
          fate: exited,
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
          fate: exited,
          log: logLines(
            "Failed to create a containerizer: Could not create DockerContainerizer: Failed to create docker: Failed to find a mounted cgroups hierarchy for the 'cpu' subsystem; you probably need to mount cgroups manually",
          ),
        },
      },
    }),
    /finds no cgroup v1 hierarchy for cpu on this host/,
  ],
  [
    "work-dir",
    "a 0.28 agent whose resources changed",
    evidence({
      nodes: {
        "agent-1": {
          fate: exited,
          log: logLines("Failed to perform recovery: Incompatible slave info detected."),
        },
      },
    }),
    /agent-1 refuses its work_dir, which belongs to an agent with other resources or attributes/,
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
      nodes: { "master-1": { fate: { ...exited, exitCode: 137, outOfMemory: true } } },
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
      nodes: { "agent-1": { fate: { ...exited, exitCode: 137 } } },
      engine: [{ at: at(15), node: "agent-1", action: "die", exitCode: 137, signal: undefined }],
    }),
    /agent-1 was killed from outside \(exit code 137, SIGKILL\) while the test ran/,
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
          fate: {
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
    "offers",
    "a task that is larger than its offers",
    evidence({
      nodes: {
        "master-1": {
          log: logLines(
            "I0412 09:12:01.100000     1 master.cpp:6000] Sending status update TASK_ERROR for task t1 of framework f1 'Total resources cpus(*):8; mem(*):64 required by task and its executor is more than available cpus(*):1; mem(*):128'",
          ),
        },
      },
    }),
    /a task asks for more than its offers contain \(asked: cpus\(\*\):8; mem\(\*\):64 - offered: cpus\(\*\):1/,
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
  [
    "offers",
    "a resource whose name is misspelt",
    evidence({
      test: {
        ...test,
        lines: logLines(
          "Total resources cpu(allocated: *):0.1; mem(allocated: *):32 required by task and its executor is more than available cpus(allocated: *):2; mem(allocated: *):512",
        ),
      },
    }),
    /^a task asks for the resource cpu, which Mesos does not know\n {2}did you mean cpus\?$/,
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
    "unacknowledged",
    "an agent that keeps resending a status update",
    evidence({
      nodes: {
        "agent-1": {
          log: logLines(
            "W1224 13:45:08.784327     9 task_status_update_manager.cpp:484] Resending task status update TASK_STARTING (Status UUID: c7ce66f9) for task ok of framework 481abd9f-0000",
          ),
        },
      },
      tasks: [{ id: "bad", agent: "agent-1", state: "TASK_FAILED", stdout: "", stderr: "" }],
    }),
    /agent-1 reported TASK_STARTING of the task ok repeatedly, .*\n {2}send ACKNOWLEDGE for each/,
  ],
  [
    "unacknowledged",
    "a test that gives up before the agent resends a status update",
    afterUpdate(),
    /agent-1 reported TASK_STARTING of the task ok, and waited 20 s for an answer\n {2}send ACKNOWLEDGE/,
  ],
  [
    "unknown-call",
    "an API call that 1.4 cannot parse",
    evidence({
      nodes: { "master-1": { version: "1.4.3" } },
      test: {
        ...test,
        lines: logLines(
          "400 Failed to convert JSON into Call protobuf: Failed to find enum for 'UPDATE_FRAMEWORK'",
        ),
      },
    }),
    /sends the call UPDATE_FRAMEWORK, which Mesos 1\.4\.3 does not know/,
  ],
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
    "offers",
    "a task that uses a different role than its offer",
    evidence({
      test: {
        ...test,
        lines: logLines(
          "Total resources cpus(allocated: *):0.1; mem(allocated: *):32 required by task and its executor is more than available cpus(allocated: dev):2; mem(allocated: dev):512",
        ),
      },
    }),
    /allocated to the role \*, those of the offer to dev: copy their allocation_info$/,
  ],
  [
    "offers",
    "a task that omits the reservation of its offered resources",
    evidence({
      test: {
        ...test,
        lines: logLines(
          "Total resources cpus(allocated: dev):0.1; mem(allocated: dev):32 required by task and its executor is more than available cpus(allocated: dev)(reservations: [(STATIC,dev)]):1; mem(allocated: dev)(reservations: [(STATIC,dev)]):512; ports(allocated: dev):[31000-32000]'",
        ),
      },
    }),
    /ports\(allocated: dev\):\[31000-32000\]\)\n {2}these resources are reserved, so copy the role and reservations/,
  ],
  [
    "offers",
    "two frameworks, choosing the one that keeps declining offers",
    evidence({
      test: { ...test, outcome: { code: undefined, signal: undefined, timedOut: true } },
      nodes: {
        "master-1": {
          log: logLines(
            ...["quick", "picky", "picky"].map(
              (name) =>
                `Processing DECLINE call for offers: [ o1 ] for framework f1 (${name}) with 5 seconds filter`,
            ),
          ),
          state: { completed_frameworks: ["quick", "picky"].map((name) => ({ name, tasks: [] })) },
        },
      },
    }),
    /^the framework picky declined all 2 offers and launched nothing/,
  ],
  [
    "offers",
    "a framework that answers none of its offers",
    evidence({
      test: { ...test, outcome: { code: undefined, signal: undefined, timedOut: true } },
      nodes: {
        "master-1": {
          log: logLines("Sending offers [ o1 ] to framework f1 (hello)"),
          state: { frameworks: [{ name: "hello", tasks: [] }] },
        },
      },
    }),
    /^the framework hello got offers but answered none\n {2}it must ACCEPT or DECLINE each$/,
  ],
  [
    "missing-endpoint",
    "a misspelt endpoint path that appears only in the master's log",
    evidence({
      nodes: {
        "master-1": {
          log: logLines("http.cpp:1436] HTTP POST for /master/api/v1/schedulers from 10.0.0.1:51234"),
        },
      },
    }),
    /asks for \/api\/v1\/schedulers, which no Mesos serves\n {2}did you mean \/api\/v1\/scheduler\?$/,
  ],
  [
    "offers",
    "a framework that gets no offer because of a quota",
    evidence({
      nodes: {
        "master-1": {
          metrics: { "allocator/mesos/quota/roles/prod/resources/cpus/guarantee": 2 },
          state: { frameworks: [{ name: "hello", tasks: [] }] },
        },
      },
    }),
    /^the framework hello got no offer\n {2}also check the quota of prod/,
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
  ["a variable named like an enum value", failedWith("1.4.3", "KeyError: 'HOST_PATH'")],
  [
    "a framework that lost its connection right after a status update",
    {
      ...afterUpdate(),
      nodes: afterUpdate().nodes.map((node) =>
        node.plan.role === "master"
          ? { ...node, log: logLines("Framework 9811-0000 (mine) disconnected") }
          : node,
      ),
    },
  ],
  ["a task state that the cluster's Mesos release supports", failedWith("1.5.2", "no TASK_STARTING came")],
  [
    "a field that the cluster's Mesos release supports",
    failedWith("1.6.1", "max_completion_time had no effect"),
  ],
  ['a common identifier such as "status_code"', failedWith("1.1.0", "where 500 = response.status_code")],
  ["a task state in a release without the v1 API", failedWith("0.22.1", "no TASK_FINISHED came")],
  [
    "a status update that was acknowledged",
    afterUpdate("Received task status update acknowledgement (UUID: ca77cf7b) for task ok"),
  ],
  ["a framework that left right after a status update", afterUpdate("Shutting down framework 9811-0000")],
  [
    "a framework that declined some offers and ran its tasks",
    evidence({
      nodes: {
        "master-1": {
          log: logLines("Processing DECLINE call for offers: [ o1 ] for framework f1"),
          state: { completed_frameworks: [{ name: "f", tasks: [], completed_tasks: [{}] }] },
        },
      },
    }),
  ],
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
    "a framework that had nothing to launch",
    evidence({
      test: { ...test, lines: logLines("AssertionError: assert 1 == 5") },
      nodes: {
        "master-1": {
          log: logLines("Processing DECLINE call for offers: [ o1 ] for framework f1"),
          state: { completed_frameworks: [{ name: "f", tasks: [], completed_tasks: [] }] },
        },
      },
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

  it("knows exactly the causes that are listed in docs/reports.md", () => {
    const text = readFileSync(path.join(packageRoot, "docs", "reports.md"), "utf8");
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
