import assert from "node:assert/strict";
import type { Json } from "../../helpers/framework";
import type { Behaviour } from "./behaviour";
import { commandHealth, environment, forever, healthCheck, killPolicy, noGrace, stubborn } from "./messages";
import type { Scene } from "./scene";
import { startServer, webTask } from "./web-task";

const checker = "src/checks/checker_process.cpp";
const judge = "src/checks/health_checker.cpp";
const tests = "src/tests/health_check_tests.cpp";

/**
 * Returns a health check command that exits with the next of the given statuses on each run. Once they are
 * used up, it exits with 0. Each run prints `run N` to the task's stderr.
 */
const exits = (...statuses: number[]): string =>
  `echo >> runs; n=$(wc -l < runs); echo run $n; set -- ${statuses.join(" ")}; eval exit \\\${$n:-0}`;

export const healthChecks: readonly Behaviour[] = [
  {
    title: "only the first of several successful checks is reported, and check output goes to stderr",
    source: `${tests} HealthyTask`,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({ shell: forever, info: commandHealth(exits(0)) });
      await task.wrote("run 4", "stderr");
      await task.healthy();
      assert.deepEqual(task.health(), [true]);
    },
  },
  {
    title: "every failure is reported, and a success resets the failure count",
    source: `${tests} HealthStatusChange`,
    evidence: "recorded",
    test: async (scene) => {
      const info = commandHealth(exits(0, 1, 1, 0, 1, 1, 1), { consecutive_failures: 3 });
      const task = await scene.launch({ shell: forever, info });
      await task.ends("TASK_KILLED");
      assert.deepEqual(task.health(), [true, false, false, true, false, false, false]);
    },
  },
  {
    title: "the task is killed and reported as unhealthy after consecutive_failures failures",
    source: `${tests} ConsecutiveFailures`,
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const task = await scene.launch({ shell: forever, info: commandHealth("exit 1", noGrace) });
      assert.equal((await task.ends("TASK_KILLED")).healthy, false);
      assert.deepEqual(task.states().slice(-2), ["TASK_KILLING", "TASK_KILLED"]);
      assert.deepEqual(task.health(), [false, false]);
    },
  },
  {
    title: "the first failure kills the task if consecutive_failures is 0",
    source: judge,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({
        shell: forever,
        info: commandHealth(exits(0, 0, 1), { consecutive_failures: 0 }),
      });
      await task.ends("TASK_KILLED");
      assert.deepEqual(task.health(), [true, false]);
    },
  },
  {
    title: "failures in the grace period are ignored until the first success",
    source: `${tests} GracePeriod, HealthyToUnhealthyTransitionWithinGracePeriod`,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({ shell: forever, info: commandHealth(exits(1, 1, 1, 0, 1, 1)) });
      await task.ends("TASK_KILLED");
      assert.deepEqual(task.health(), [true, false, false]);
    },
  },
  {
    title: "the first check waits for delay_seconds",
    source: "docs/health-checks.md",
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({ shell: forever, info: commandHealth("true", { delay_seconds: 3 }) });
      const running = await task.running();
      const healthy = await task.healthy();
      assert.ok((healthy.timestamp ?? 0) - (running.timestamp ?? 0) > 2.5);
    },
  },
  {
    title: "a check command fails if it exceeds a non-zero timeout_seconds",
    source: `${tests} CheckCommandTimeout`,
    evidence: "recorded",
    test: async (scene) => {
      const late = commandHealth("sleep 600", { ...noGrace, timeout_seconds: 0.5 });
      await (await scene.launch({ shell: forever, info: late })).ends("TASK_KILLED");
    },
  },
  {
    title: "timeout_seconds: 0 means no limit; before 1.7.0 the check fails and the task never ends",
    source: `${checker}, 3rdparty/libprocess/include/process/timeout.hpp`,
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const info = commandHealth("sleep 1", { ...noGrace, timeout_seconds: 0 });
      const task = await scene.launch({ shell: forever, info });
      await task.running(({ healthy }) => healthy !== undefined);
      await task.kill();
      await scene.framework.reached(task.id, "TASK_KILLING");
      assert.deepEqual(task.health(), [scene.since("1.7.0")]);
      // The old executor misses the task's exit, so the agent has to destroy it.
      await task.shutDownExecutor();
      await (scene.since("1.7.0") ? task.ends("TASK_KILLED") : task.losesExecutor());
    },
  },
  {
    title: "a check command that dies from a signal crashes the executor",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      await (await scene.launch({ shell: forever, info: commandHealth("kill -USR1 $$") })).losesExecutor();
    },
  },
  {
    title: "a check command runs as the task's user with both the task's and the check's variables",
    source: `${tests} EnvironmentSetup`,
    evidence: "recorded",
    test: async (scene) => {
      const command = {
        value: 'test "$A $B $(id -un)" = "task check nobody"',
        ...environment({ B: "check" }),
      };
      const info = healthCheck({ type: "COMMAND", command, ...noGrace });
      const env = { A: "task", B: "task" };
      await (await scene.launch({ shell: forever, env, command: { user: "nobody" }, info })).healthy();
    },
  },
  {
    title: "a check command can run without a shell, and a missing program fails it (crashes before 1.5.0)",
    source: `${tests} HealthyTaskNonShell`,
    evidence: "recorded",
    test: async (scene) => {
      const running = (value: string): Json =>
        healthCheck({
          type: "COMMAND",
          command: { shell: false, value, arguments: ["test", "a b"] },
          ...noGrace,
        });
      await (await scene.launch({ shell: forever, info: running("test") })).healthy();
      const missing = await scene.launch({ shell: forever, info: running("/no/such/program") });
      await (scene.since("1.5.0") ? missing.ends("TASK_KILLED") : missing.losesExecutor());
    },
  },
  {
    title: "checks stop once a task is being killed",
    source: "src/tests/command_executor_tests.cpp NoTransitionFromKillingToRunning",
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const info = { ...commandHealth("test ! -e dying"), ...killPolicy(3) };
      const task = await scene.launch({
        shell: "trap 'touch dying' TERM; echo up; while :; do sleep 1; done",
        info,
      });
      await Promise.all([task.healthy(), task.wrote("up")]);
      await task.kill();
      await task.ends("TASK_KILLED");
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_RUNNING", "TASK_KILLING", "TASK_KILLED"]);
    },
  },
  {
    title: "an unhealthy task gets the grace period of its kill policy",
    source: "src/launcher/executor.cpp",
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const info = { ...commandHealth("! grep -q up stdout", noGrace), ...killPolicy(5) };
      const task = await scene.launch({ shell: stubborn, info });
      await task.ends("TASK_KILLED");
      assert.ok(task.secondsToDie() >= 5);
    },
  },
  {
    title: "HTTP statuses from 200 to 399 are healthy, and others are not",
    source: `${tests} HealthyTaskViaHTTP`,
    evidence: "recorded",
    test: async (scene) => {
      const paths = ["/status/204", "/status/304", "/status/400", "/status/503"];
      assert.deepEqual(await healthOf(scene, paths), [true, true, false, false]);
    },
  },
  {
    title: "an HTTP check follows redirects and uses the final status",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      assert.deepEqual(await healthOf(scene, ["/redirect/302/text", "/redirect/302/missing"]), [true, false]);
    },
  },
  {
    title: "a redirect loop counts as unhealthy",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      assert.deepEqual(await healthOf(scene, ["/loop"]), [false]);
    },
  },
  {
    title: "a response that is not HTTP counts as unhealthy",
    source: checker,
    evidence: "recorded",
    sample: true,
    test: async (scene) => {
      assert.deepEqual(await healthOf(scene, ["/not-http"]), [false]);
    },
  },
  {
    title: "a 200 response with a truncated body counts as unhealthy",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      assert.deepEqual(await healthOf(scene, ["/cut"]), [false]);
    },
  },
  {
    title: "timeout_seconds applies to the whole HTTP response",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      assert.deepEqual(await healthOf(scene, ["/trickle"], { timeout_seconds: 2 }), [false]);
    },
  },
  {
    title: "an HTTP check goes through the task's http_proxy",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      await startServer(scene);
      // Without the proxy, the server would respond to this path with 404.
      const info = healthCheck({ type: "HTTP", http: { port: scene.port, path: "/missing" }, ...noGrace });
      const env = { http_proxy: `http://127.0.0.1:${scene.port}` };
      await (await scene.launch({ shell: forever, env, info })).healthy();
    },
  },
  {
    title: "an HTTPS check accepts any certificate",
    source: `${tests} ROOT_INTERNET_CURL_HealthyTaskViaHTTPSWithContainerImage`,
    evidence: "recorded",
    test: async (scene) => {
      const info = healthCheck({ type: "HTTP", http: { scheme: "https", port: scene.port, path: "/text" } });
      await (await scene.launch(webTask(scene, info, "https"))).healthy();
    },
  },
  {
    title: "a missing health check type is inferred from the other fields",
    source: `${tests} HealthyTaskViaHTTPWithoutType`,
    evidence: "recorded",
    test: async (scene) => {
      await (
        await scene.launch(webTask(scene, healthCheck({ http: { port: scene.port, path: "/text" } })))
      ).healthy();
    },
  },
  {
    title: "a TCP check fails until the port is open",
    source: `${tests} HealthyTaskViaTCP`,
    evidence: "recorded",
    test: async (scene) => {
      const info = healthCheck({
        type: "TCP",
        tcp: { port: scene.port },
        ...noGrace,
        consecutive_failures: 1000,
      });
      const task = await scene.launch({ shell: forever, info });
      await task.running(({ healthy }) => healthy === false);
      await startServer(scene);
      await task.healthy();
    },
  },
  {
    title: "a TCP check with protocol IPv6 connects over IPv4, except in 1.5",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      await startServer(scene);
      const info = healthCheck({ type: "TCP", tcp: { port: scene.port, protocol: "IPv6" }, ...noGrace });
      const task = await scene.launch({ shell: forever, info });
      const { healthy } = await task.running((status) => status.healthy !== undefined);
      assert.equal(healthy, !scene.since("1.5.0") || scene.since("1.6.0"));
    },
  },
  {
    title: "before 1.5.0, curl expands braces in the path of an HTTP check, which then fails",
    source: checker,
    evidence: "read",
    test: async (scene) => {
      assert.deepEqual(await healthOf(scene, ["/text?{a,b}"]), [scene.since("1.5.0")]);
    },
  },
];

/**
 * Runs an HTTP health check against each of the given server.py paths, and returns each check's first result.
 */
async function healthOf(scene: Scene, paths: readonly string[], fields: Json = {}): Promise<unknown[]> {
  await startServer(scene);
  const results = [];
  for (const path of paths) {
    const info = healthCheck({ type: "HTTP", http: { port: scene.port, path }, ...noGrace, ...fields });
    const task = await scene.launch({ shell: forever, info });
    results.push((await task.running(({ healthy }) => healthy !== undefined)).healthy);
  }
  return results;
}
