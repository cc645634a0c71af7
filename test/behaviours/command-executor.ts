import assert from "node:assert/strict";
import type { Behaviour } from "./behaviour";
import { duration, forever, killPolicy, exitsOnSigterm, role, stubborn } from "./messages";

const executor = "src/launcher/executor.cpp";
const launcher = "src/slave/containerizer/mesos/launch.cpp";
const tests = "src/tests/command_executor_tests.cpp";

export const commandExecutor: readonly Behaviour[] = [
  {
    title: "a successful task reports TASK_STARTING (since 1.5.0), TASK_RUNNING and TASK_FINISHED",
    source: `${executor}, docs/upgrades.md`,
    test: async (scene) => {
      const task = await scene.launch({ shell: "true" });
      const { message, source, executor_id } = await task.ends("TASK_FINISHED");
      assert.deepEqual(
        [message, source, executor_id?.value],
        ["Command exited with status 0", "SOURCE_EXECUTOR", task.id],
      );
      assert.deepEqual(
        task.updates().map(({ state }) => state),
        [...(scene.since("1.5.0") ? ["TASK_STARTING"] : []), "TASK_RUNNING", "TASK_FINISHED"],
      );
      await task.executorExits();
    },
  },
  {
    title: "a non-zero exit status or a signal fails the task and appears in the message",
    source: executor,
    test: async (scene) => {
      const exits = await scene.launch({ shell: "exit 42" });
      assert.equal((await exits.ends("TASK_FAILED")).message, "Command exited with status 42");
      const dies = await scene.launch({ shell: "kill -USR1 $$" });
      assert.equal(
        (await dies.ends("TASK_FAILED")).message,
        "Command terminated with signal User defined signal 1",
      );
    },
  },
  {
    title: "a command runs in its own session with the task's sandbox, user and environment",
    source: `${executor}, docs/sandbox.md`,
    test: async (scene) => {
      const shell =
        'test "$MESOS_SANDBOX" -ef . && test $(cut -d" " -f6 /proc/$$/stat) = $$ && echo "$(id -un) $A"';
      assert.equal(
        await scene.output({ shell, env: { A: "é 'b'" }, command: { user: "nobody" } }),
        "nobody é 'b'",
      );
    },
  },
  {
    title: "without a shell, the program is found on the PATH and the arguments start with argv[0]",
    source: "include/mesos/mesos.proto",
    test: async (scene) => {
      const command = { shell: false, value: "echo", arguments: ["first", "$HOME", "a  b"] };
      assert.equal(await scene.output({ command }), "$HOME a  b");
    },
  },
  {
    title: "argv[0] is empty for a command with no shell and no arguments",
    source: launcher,
    test: async (scene) => {
      const task = await scene.launch({ command: { shell: false, value: "/usr/bin/basename" } });
      await task.ends("TASK_FAILED");
      assert.match(await task.file("stderr"), /^: missing operand/m);
    },
  },
  {
    title: "without a shell, a script that lacks #! is run by sh",
    source: launcher,
    test: async (scene) => {
      const uris = [scene.uri("bare-script", { executable: true })];
      const command = { shell: false, value: "./bare-script", arguments: ["bare-script", "anyway"] };
      assert.equal(await scene.output({ uris, command }), "started anyway");
    },
  },
  {
    title: "a missing program fails the task with status 1 after TASK_RUNNING",
    source: launcher,
    test: async (scene) => {
      const task = await scene.launch({ command: { shell: false, value: "/no/such/program" } });
      assert.equal((await task.ends("TASK_FAILED")).message, "Command exited with status 1");
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_FAILED"]);
      assert.match(await task.file("stderr"), /Failed to execute '\/no\/such\/program'/);
    },
  },
  {
    title: "a task fails if sh is not on its PATH",
    source: launcher,
    test: async (scene) => {
      const task = await scene.launch({ shell: "true", env: { PATH: "/opt/app/bin" } });
      assert.equal((await task.ends("TASK_FAILED")).message, "Command exited with status 1");
    },
  },
  {
    title: "since 1.9.0 MESOS_ALLOCATION_ROLE is set, even if the task sets it too",
    source: `${tests} AllocationRoleEnvironmentVariable`,
    test: async (scene) => {
      const output = await scene.output({
        shell: "echo $MESOS_ALLOCATION_ROLE",
        env: { MESOS_ALLOCATION_ROLE: "own" },
      });
      assert.equal(output, scene.since("1.9.0") ? role : "own");
    },
  },
  {
    title: "a task is killed without a TASK_KILLING update if the framework lacks that capability",
    source: `${tests} NoTaskKillingCapability`,
    test: async (scene) => {
      const task = await scene.launch({ shell: forever });
      await task.running();
      await task.kill();
      assert.equal((await task.ends("TASK_KILLED")).message, "Command terminated with signal Terminated");
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_KILLED"]);
    },
  },
  {
    title: "a killed task is TASK_KILLED even if it exits with 0",
    source: `${tests} TaskKillingCapability`,
    killingState: true,
    test: async (scene) => {
      const task = await scene.launch({ shell: exitsOnSigterm, info: killPolicy(60) });
      await task.wrote("up");
      await task.kill();
      assert.equal((await task.ends("TASK_KILLED")).message, "Command exited with status 0");
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_KILLING", "TASK_KILLED"]);
    },
  },
  {
    title: "SIGTERM reaches the whole process tree, including children in other sessions",
    source: executor,
    test: async (scene) => {
      const child = "trap 'echo signalled; exit' TERM; echo up; while :; do sleep 1; done";
      const shell = 'setsid sh -c "$CHILD" & trap "" TERM; wait';
      const task = await scene.launch({ shell, env: { CHILD: child }, info: killPolicy(60) });
      await task.wrote("up");
      await task.kill();
      await task.ends("TASK_KILLED");
      assert.match(await task.file("stdout"), /signalled/);
    },
  },
  {
    title: "a task that ignores SIGTERM gets SIGKILL after 3 seconds",
    source: executor,
    killingState: true,
    test: async (scene) => {
      const task = await scene.launch({ shell: stubborn });
      await task.wrote("up");
      await task.kill();
      assert.equal((await task.ends("TASK_KILLED")).message, "Command terminated with signal Killed");
      assert.ok(task.secondsToDie() >= 3);
    },
  },
  {
    title: "a KILL call overrides the task's kill policy, and a later call can shorten the grace period",
    source: executor,
    killingState: true,
    test: async (scene) => {
      const task = await scene.launch({ shell: stubborn, info: killPolicy(0) });
      await task.wrote("up");
      await task.kill(killPolicy(600));
      await scene.framework.reached(task.id, "TASK_KILLING");
      await task.kill(killPolicy(4));
      await task.ends("TASK_KILLED");
      assert.ok(task.secondsToDie() >= 4);
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_KILLING", "TASK_KILLED"]);
    },
  },
  {
    title: "shutting the executor down kills its task",
    source: executor,
    test: async (scene) => {
      const task = await scene.launch({ shell: exitsOnSigterm, info: killPolicy(60) });
      await task.wrote("up");
      await task.shutDownExecutor();
      assert.equal((await task.ends("TASK_KILLED")).message, "Command exited with status 0");
    },
  },
  {
    title: "since 1.6.0 a task that exceeds max_completion_time fails without TASK_KILLING",
    source: `${tests} MaxCompletionTime`,
    killingState: true,
    test: async (scene) => {
      const shell = scene.since("1.6.0") ? forever : "sleep 2";
      const task = await scene.launch({ shell, info: { max_completion_time: duration(1) } });
      if (!scene.since("1.6.0")) {
        await task.ends("TASK_FINISHED");
        return;
      }
      assert.equal((await task.ends("TASK_FAILED")).reason, "REASON_MAX_COMPLETION_TIME_REACHED");
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_FAILED"]);
    },
  },
];
