import assert from "node:assert/strict";
import type { Behaviour } from "./behaviour";
import {
  commandCheck,
  commandHealth,
  duration,
  forever,
  healthCheck,
  killPolicy,
  noGrace,
  exitsOnSigterm,
  persistentVolume,
  role,
  stubborn,
} from "./messages";
import { webTask } from "./web-task";

const executor = "src/launcher/default_executor.cpp";
const checker = "src/checks/checker_process.cpp";
const tests = "src/tests/default_executor_tests.cpp";

export const defaultExecutor: readonly Behaviour[] = [
  {
    title: "each task has its own nested container and a sandbox at tasks/ID",
    source: `${tests} ROOT_ContainerStatusForTask`,
    evidence: "recorded",
    test: async (scene) => {
      const tasks = await scene.launchGroup({ shell: "echo left" }, { shell: "echo right" });
      assert.deepEqual(await Promise.all(tasks.map((task) => task.output())), ["left", "right"]);
      const [left, right] = tasks.map((task) => task.updates().at(-1)?.container_status?.container_id);
      assert.notEqual(left?.value, right?.value);
      assert.ok(left?.parent);
      assert.deepEqual(left.parent, right?.parent);
    },
  },
  {
    title: "a task that finishes leaves its group running",
    source: "docs/nested-container-and-task-group.md",
    evidence: "recorded",
    test: async (scene) => {
      const [short, long] = await scene.launchGroup({ shell: "true" }, { shell: "sleep 4" });
      await short.ends("TASK_FINISHED");
      await long.ends("TASK_FINISHED");
    },
  },
  {
    title: "a failed task causes its group to be killed and the executor to exit",
    source: `${tests} KillTaskGroupOnTaskFailure, CommitSuicideOnTaskFailure`,
    evidence: "recorded",
    test: async (scene) => {
      const [fails, waits] = await scene.launchGroup({ shell: "exit 3" }, { shell: forever });
      assert.equal((await fails.ends("TASK_FAILED")).message, "Command exited with status 3");
      await waits.ends("TASK_KILLED");
      await waits.executorExits();
    },
  },
  {
    title: "killing a task kills its group, but no other group of the executor",
    source: `${tests} KillTask`,
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const [killed, sibling] = await scene.launchGroup({ shell: forever }, { shell: forever });
      await Promise.all([killed.running(), sibling.running()]);
      const [other] = await scene.launchGroup({ shell: forever });
      await other.running();
      await killed.kill();
      await Promise.all([killed.ends("TASK_KILLED"), sibling.ends("TASK_KILLED")]);
      assert.deepEqual(sibling.states(), ["TASK_RUNNING", "TASK_KILLING", "TASK_KILLED"]);
      assert.deepEqual(other.states(), ["TASK_RUNNING"]);
    },
  },
  {
    title: "a killed task is TASK_KILLED even if it exits with 0",
    source: `${tests} ROOT_NoTransitionFromKillingToFinished`,
    evidence: "recorded",
    test: async (scene) => {
      const [task] = await scene.launchGroup({ shell: exitsOnSigterm, info: killPolicy(60) });
      await task.wrote("up");
      await task.kill();
      assert.equal((await task.ends("TASK_KILLED")).message, "Command exited with status 0");
    },
  },
  {
    title: "a killed task uses its own grace period, and since 1.6.0 its sibling tasks get 3 seconds",
    source: executor,
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const [policy, expected] = scene.since("1.6.0") ? [600, 3] : [5, 5];
      const [killed, sibling] = await scene.launchGroup(
        { shell: stubborn, info: killPolicy(4) },
        { shell: stubborn, info: killPolicy(policy) },
      );
      await Promise.all([killed.wrote("up"), sibling.wrote("up")]);
      await killed.kill();
      await Promise.all([killed.ends("TASK_KILLED"), sibling.ends("TASK_KILLED")]);
      assert.ok(killed.secondsToDie() >= 4 && sibling.secondsToDie() >= expected);
    },
  },
  {
    title: "a task's URIs are fetched into its own sandbox",
    source: `${tests} TaskWithFileURI`,
    evidence: "recorded",
    test: async (scene) => {
      const [task] = await scene.launchGroup({ shell: "cat text", uris: [scene.uri("text")] });
      assert.equal(await task.output(), "text");
    },
  },
  {
    title: "a failed launch fails the task's group (before 1.5.1 it stops the executor instead)",
    source: `${tests} ROOT_LaunchGroupFailure`,
    evidence: "recorded",
    test: async (scene) => {
      const [bad, good] = await scene.launchGroup(
        { shell: "true", uris: [scene.uri("missing")] },
        { shell: forever },
      );
      const { message = "", reason } = await bad.ends("TASK_FAILED");
      if (!scene.since("1.5.1")) {
        assert.equal(reason, "REASON_EXECUTOR_TERMINATED");
        return;
      }
      assert.match(message, /^Command (?:exited with status 1|terminated with signal Killed)$/);
      await good.ends("TASK_KILLED");
    },
  },
  {
    title: "a task gets MESOS_CONTAINER_IP, and since 1.9.0 MESOS_ALLOCATION_ROLE",
    source: `${tests} AllocationRoleEnvironmentVariable`,
    evidence: "recorded",
    test: async (scene) => {
      const [task] = await scene.launchGroup({ shell: "echo $MESOS_CONTAINER_IP/$MESOS_ALLOCATION_ROLE" });
      assert.equal(await task.output(), `${task.offer.url.address.ip}/${scene.since("1.9.0") ? role : ""}`);
    },
  },
  {
    title: "a task finds its persistent volume in its own sandbox",
    source: `${tests} ROOT_TaskSandboxPersistentVolume`,
    evidence: "recorded",
    test: async (scene) => {
      const [task] = await scene.launchGroup({
        ...persistentVolume(),
        shell: "echo kept > volume/f; cat ../../volume/f",
      });
      assert.equal(await task.output(), "kept");
    },
  },
  {
    title: "a command check sees the task's variables and working directory",
    source: "src/tests/check_tests.cpp CommandCheckSeesParentsEnv, CommandCheckSharesWorkDirWithTask",
    evidence: "recorded",
    test: async (scene) => {
      const info = commandCheck("test -e text && exit $STATUS");
      const [task] = await scene.launchGroup({
        shell: forever,
        uris: [scene.uri("text")],
        env: { STATUS: "42" },
        info,
      });
      assert.deepEqual(await task.checked(), [{ type: "COMMAND", command: { exit_code: 42 } }]);
    },
  },
  {
    title: "since 1.5.0 the output of a command check goes to the executor's stderr",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      const [task] = await scene.launchGroup({ shell: forever, info: commandHealth("echo all is well") });
      await task.healthy();
      assert.equal(/^all is well$/m.test(await task.file("../../stderr")), scene.since("1.5.0"));
    },
  },
  {
    title: "the sandbox of the last command check stays",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      const [task] = await scene.launchGroup({
        shell: "echo $PWD; exec sleep 600",
        info: commandHealth("exit 1", noGrace),
      });
      await task.ends("TASK_KILLED");
      const sandbox = (await task.file("stdout")).trim();
      assert.match(await scene.output({ shell: `ls ${sandbox}/containers` }), /^check-[\w-]+$/);
    },
  },
  {
    title: "since 1.5.0 a command health check that times out while it is starting kills the task",
    source: `${checker}, src/slave/http.cpp`,
    evidence: "recorded",
    test: async (scene) => {
      const info = commandHealth("sleep 600", { ...noGrace, timeout_seconds: 0.001 });
      // An older agent leaves the check running, so its result arrives only when the task ends.
      const [task] = await scene.launchGroup({ shell: scene.since("1.5.0") ? forever : "sleep 10", info });
      if (scene.since("1.5.0")) await task.ends("TASK_KILLED");
      // That result races with the task's end, so the state varies.
      else assert.equal((await task.lastUpdate()).message, "Command exited with status 0");
    },
  },
  {
    title: "a command check that dies from a signal aborts the executor",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      const [task] = await scene.launchGroup({ shell: forever, info: commandHealth("kill -USR1 $$") });
      assert.equal((await task.ends("TASK_FAILED")).message, "Executor terminated");
    },
  },
  {
    title: "an HTTP health check reaches a task in a task group",
    source: checker,
    evidence: "recorded",
    test: async (scene) => {
      const info = healthCheck({ type: "HTTP", http: { port: scene.port, path: "/text" } });
      const [task] = await scene.launchGroup(webTask(scene, info));
      await task.healthy();
    },
  },
  {
    title: "an unhealthy task causes its whole group to be killed and reported as unhealthy",
    source: executor,
    evidence: "recorded",
    test: async (scene) => {
      const tasks = await scene.launchGroup(
        { shell: forever, info: commandHealth("exit 1", noGrace) },
        { shell: forever },
      );
      for (const task of tasks) assert.equal((await task.ends("TASK_KILLED")).healthy, false);
    },
  },
  {
    title: "since 1.6.0 a task that exceeds max_completion_time fails, and its group is killed",
    source: `${tests} MaxCompletionTime`,
    evidence: "recorded",
    test: async (scene) => {
      const shell = scene.since("1.6.0") ? forever : "sleep 2";
      const [late, sibling] = await scene.launchGroup(
        { shell, info: { max_completion_time: duration(1) } },
        { shell },
      );
      if (!scene.since("1.6.0")) {
        await late.ends("TASK_FINISHED");
        return;
      }
      assert.equal((await late.ends("TASK_FAILED")).reason, "REASON_MAX_COMPLETION_TIME_REACHED");
      await sibling.ends("TASK_KILLED");
    },
  },
  {
    title: "no task is reported as running before its whole group has been fetched",
    source: executor,
    evidence: "recorded",
    test: async (scene) => {
      const [quick, slow] = await scene.launchGroup(
        { shell: forever },
        { shell: "date -r text +%s.%N", uris: [scene.uri("slow/5/text")] },
      );
      const { timestamp = NaN } = await quick.running();
      assert.ok(timestamp >= Number(await slow.output()));
    },
  },
  {
    title: "a kill is dropped while the task is fetching",
    source: executor,
    evidence: "recorded",
    test: async (scene) => {
      // Older releases send no TASK_STARTING, so the test could not tell when the download has begun.
      if (!scene.since("1.5.0")) return;
      const [task] = await scene.launchGroup({ shell: "sleep 2", uris: [scene.uri("slow/15/text")] });
      await scene.framework.reached(task.id, "TASK_STARTING");
      await task.kill();
      await task.ends("TASK_FINISHED");
    },
  },
  {
    title: "a task id that is used again aborts the executor, and fails all its tasks",
    source: executor,
    evidence: "recorded",
    test: async (scene) => {
      const [long, short] = await scene.launchGroup({ shell: forever }, { shell: "true" });
      await short.ends("TASK_FINISHED");
      await scene.launchGroup({ shell: "true", info: { task_id: { value: short.id } } });
      assert.equal((await long.ends("TASK_FAILED")).message, "Executor terminated");
    },
  },
  {
    title: "before 1.6.0 a shutdown fails a task whose kill policy exceeds the executor's grace period",
    source: `${executor}, src/executor/executor.cpp`,
    evidence: "recorded",
    test: async (scene) => {
      const [task] = await scene.launchGroup({
        shell: scene.since("1.6.0") ? exitsOnSigterm : stubborn,
        info: killPolicy(600),
      });
      await task.wrote("up");
      await task.shutDownExecutor();
      const { message } = await task.ends(scene.since("1.6.0") ? "TASK_KILLED" : "TASK_FAILED");
      assert.equal(message === "Executor terminated", !scene.since("1.6.0"));
    },
  },
];
