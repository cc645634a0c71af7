import assert from "node:assert/strict";
import type { Json } from "../../helpers/framework";
import type { Behaviour } from "./behaviour";
import { check, commandCheck, commandHealth, forever } from "./messages";
import { startServer } from "./web-task";

const tests = "src/tests/check_tests.cpp";
const exited = (exit_code: number): Json => ({ type: "COMMAND", command: { exit_code } });
const noResult = { type: "COMMAND", command: {} };

export const checks: readonly Behaviour[] = [
  {
    title: "a task's first and last status updates carry an empty check result",
    source: `${tests} CommandCheckDeliveredAndReconciled`,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({ shell: forever, info: commandCheck("true") });
      await task.checked();
      await task.kill();
      assert.deepEqual((await task.ends("TASK_KILLED")).check_status, noResult);
      assert.deepEqual(task.updates()[0]?.check_status, noResult);
    },
  },
  {
    title: "a change in the check's exit status is reported without killing the task",
    source: `${tests} CommandCheckStatusChange`,
    evidence: "recorded",
    test: async (scene) => {
      const info = commandCheck("echo >> runs; test $(wc -l < runs) -gt 5 || exit 42");
      assert.deepEqual(await (await scene.launch({ shell: forever, info })).checked(2), [
        exited(42),
        exited(0),
      ]);
    },
  },
  {
    title: "a check that times out reports an empty result",
    source: `${tests} CommandCheckTimeout`,
    evidence: "recorded",
    test: async (scene) => {
      const info = commandCheck("test -e ran && sleep 600; touch ran", { timeout_seconds: 3 });
      assert.deepEqual(await (await scene.launch({ shell: forever, info })).checked(2), [
        exited(0),
        noResult,
      ]);
    },
  },
  {
    title: "a status update carries the latest results of both the general check and the health check",
    source: `${tests} CommandCheckAndHealthCheckNoShadowing`,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({
        shell: forever,
        info: { ...commandCheck("exit 1"), ...commandHealth("true") },
      });
      await Promise.all([task.checked(), task.healthy()]);
      const last = task.updates().at(-1);
      assert.deepEqual([last?.healthy, last?.check_status], [true, exited(1)]);
    },
  },
  {
    title: "an HTTP check reports a status code only once the port is open",
    source: `${tests} HTTPCheckDelivered`,
    evidence: "recorded",
    test: async (scene) => {
      const info = check({ type: "HTTP", http: { port: scene.port, path: "/status/418" } });
      const task = await scene.launch({ shell: forever, info });
      await task.running();
      await startServer(scene);
      assert.deepEqual(await task.checked(), [{ type: "HTTP", http: { status_code: 418 } }]);
    },
  },
  {
    title: "a TCP check reports whether it could connect",
    source: `${tests} TCPCheckDelivered`,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({
        shell: forever,
        info: check({ type: "TCP", tcp: { port: scene.port } }),
      });
      await task.checked();
      await startServer(scene);
      assert.deepEqual(
        await task.checked(2),
        [false, true].map((succeeded) => ({ type: "TCP", tcp: { succeeded } })),
      );
    },
  },
  {
    title: "since 1.5.0, a check whose program is missing reports the error number as its exit code",
    source: "3rdparty/libprocess/src/posix/subprocess.hpp",
    evidence: "read",
    test: async (scene) => {
      const command = { shell: false, value: "/no/such/program" };
      const task = await scene.launch({
        shell: forever,
        info: check({ type: "COMMAND", command: { command } }),
      });
      if (scene.since("1.5.0")) assert.deepEqual(await task.checked(), [exited(2)]);
      else await task.losesExecutor();
    },
  },
];
