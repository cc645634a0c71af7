import assert from "node:assert/strict";
import { eventually } from "../../helpers/framework";
import type { Behaviour } from "./behaviour";
import { duration, forever, killPolicy, exitsOnSigterm, role, stubborn } from "./messages";

const executor = "src/launcher/executor.cpp";
const launcher = "src/slave/containerizer/mesos/launch.cpp";
const driver = "src/exec/exec.cpp";
const libprocess = "3rdparty/libprocess/src/process.cpp";
const tests = "src/tests/command_executor_tests.cpp";

/** A command that exits with 0 once its agent is down. It leaves its executor's pid in /tmp/executor. */
const untilAgentStops =
  'echo $PPID > /tmp/executor; echo up; while curl -so /dev/null "$MESOS_AGENT_ENDPOINT/health"; do sleep 0.5; done';

export const commandExecutor: readonly Behaviour[] = [
  {
    title: "a successful task reports TASK_STARTING (since 1.5.0), TASK_RUNNING and TASK_FINISHED",
    source: `${executor}, docs/upgrades.md`,
    evidence: "recorded",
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
    evidence: "recorded",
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
    evidence: "recorded",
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
    evidence: "recorded",
    test: async (scene) => {
      const command = { shell: false, value: "echo", arguments: ["first", "$HOME", "a  b"] };
      assert.equal(await scene.output({ command }), "$HOME a  b");
    },
  },
  {
    title: "argv[0] is empty for a command with no shell and no arguments",
    source: launcher,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({ command: { shell: false, value: "/usr/bin/basename" } });
      await task.ends("TASK_FAILED");
      assert.match(await task.file("stderr"), /^: missing operand/m);
    },
  },
  {
    title: "without a shell, a script that lacks #! is run by sh",
    source: launcher,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("bare-script", { executable: true })];
      const command = { shell: false, value: "./bare-script", arguments: ["bare-script", "anyway"] };
      assert.equal(await scene.output({ uris, command }), "started anyway");
    },
  },
  {
    title: "a missing program fails the task with status 1 after TASK_RUNNING",
    source: launcher,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({ command: { shell: false, value: "/no/such/program" } });
      assert.equal((await task.ends("TASK_FAILED")).message, "Command exited with status 1");
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_FAILED"]);
      const subject = scene.since("1.5.0") ? "'/no/such/program'" : "command";
      assert.match(await task.file("stderr"), new RegExp(`^Failed to execute ${subject}: No such file`, "m"));
    },
  },
  {
    title: "a task fails if sh is not on its PATH",
    source: launcher,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({ shell: "true", env: { PATH: "/opt/app/bin" } });
      assert.equal((await task.ends("TASK_FAILED")).message, "Command exited with status 1");
    },
  },
  {
    title: "since 1.9.0 MESOS_ALLOCATION_ROLE is set, even if the task sets it too",
    source: `${tests} AllocationRoleEnvironmentVariable`,
    evidence: "recorded",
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
    evidence: "recorded",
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
    evidence: "recorded",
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
    evidence: "recorded",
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
    evidence: "recorded",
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
    title: "the kill policy of a KILL call is ignored",
    source: driver,
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const task = await scene.launch({ shell: stubborn, info: killPolicy(5) });
      await task.wrote("up");
      await task.kill(killPolicy(0));
      await task.ends("TASK_KILLED");
      assert.ok(task.secondsToDie() >= 5);
    },
  },
  {
    title: "with --http_command_executor, a KILL call sets the grace period, and a later call can shorten it",
    source: executor,
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const task = await scene.launch({ shell: stubborn, info: killPolicy(0), agent: "http" });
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
    evidence: "recorded",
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
    evidence: "recorded",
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
  {
    title: "a stopped task is continued, so that it can handle SIGTERM",
    source: "3rdparty/stout/include/stout/os/posix/killtree.hpp",
    evidence: "recorded",
    test: async (scene) => {
      const announce = "until grep -q stopped /proc/$$/status; do sleep 0.1; done; echo up";
      const shell = `trap 'exit 0' TERM; (${announce}) & kill -STOP $$; sleep 600`;
      const task = await scene.launch({ shell, info: killPolicy(30) });
      await task.wrote("up");
      await task.kill();
      assert.equal((await task.ends("TASK_KILLED")).message, "Command exited with status 0");
    },
  },
  {
    title: "a command without a value crashes the executor",
    source: executor,
    evidence: "recorded",
    test: async (scene) => (await scene.launch({})).losesExecutor(),
  },
  {
    title: "a command that exceeds 128 KB as JSON fails after TASK_RUNNING",
    source: "3rdparty/libprocess/src/posix/subprocess.hpp",
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch({ shell: `true #${'"'.repeat(70_000)}` });
      const end = scene.since("1.5.0") ? "exited with status 7" : "terminated with signal Aborted";
      assert.equal((await task.ends("TASK_FAILED")).message, `Command ${end}`);
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_FAILED"]);
    },
  },
  {
    title: "a command ends at a NUL byte, and a variable's name may contain =",
    source: launcher,
    evidence: "recorded",
    sample: true,
    test: async (scene) => {
      assert.equal(await scene.output({ shell: "echo $c\0 more", env: { "c=d": "2" } }), "d=2");
    },
  },
  {
    title: "the executor occupies the task's LIBPROCESS_PORT",
    source: libprocess,
    evidence: "recorded",
    test: async (scene) => {
      const shell = `python3 -c "import socket; socket.create_server(('', ${scene.port}))" 2>&1 | tail -1`;
      const output = await scene.output({ shell, env: { LIBPROCESS_PORT: String(scene.port) } });
      assert.match(output, /Address already in use/);
    },
  },
  {
    title: "a busy LIBPROCESS_PORT or an invalid LIBPROCESS_IP ends the executor before the task starts",
    source: libprocess,
    evidence: "recorded",
    test: async (scene) => {
      for (const [name, value] of Object.entries({ LIBPROCESS_PORT: "5051", LIBPROCESS_IP: "nowhere" })) {
        const task = await scene.launch({ shell: "true", env: { [name]: value } });
        await task.losesExecutor();
        assert.equal(task.updates().length, 1);
      }
    },
  },
  {
    title: "a task survives a restart of its agent, but fails if it ends while the agent is down",
    source: `${executor}, ${driver}`,
    evidence: "recorded",
    test: async (scene) => {
      const stays = await scene.launch({ shell: forever, agent: "restarted" });
      const ends = await scene.launch({ shell: untilAgentStops, agent: "restarted" });
      await Promise.all([stays.running(), ends.wrote("up")]);
      await scene.restartAgent("! kill -0 $(cat /tmp/executor)");
      await ends.losesExecutor();
      await eventually("the kill to arrive", async () => {
        await stays.kill();
        return stays.states().length > 1;
      });
      assert.equal((await stays.ends("TASK_KILLED")).message, "Command terminated with signal Terminated");
    },
  },
];
