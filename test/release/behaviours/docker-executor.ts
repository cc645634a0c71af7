import assert from "node:assert/strict";
import type { Json, Status } from "../../helpers/framework";
import type { Behaviour } from "./behaviour";
import {
  commandHealth,
  duration,
  forever,
  healthCheck,
  killPolicy,
  noGrace,
  exitsOnSigterm,
  role,
  stubborn,
  type TaskSpec,
} from "./messages";
import type { Scene } from "./scene";
import { webTask } from "./web-task";

const executor = "src/docker/executor.cpp";
const options = "src/docker/docker.cpp";
const tests = "src/tests/containerizer/docker_containerizer_tests.cpp";
const healthTests = "src/tests/health_check_tests.cpp";
/** A command that exits with 2 on the second SIGTERM. It prints `up` once the trap is set, and `TERM` for each signal. */
const needsTwoSignals = `n=0; trap 'n=$((n+1)); echo TERM' TERM; echo up; while [ $n -lt 2 ]; do sleep 0.2; done; exit 2`;

export const dockerExecutor: readonly Behaviour[] = [
  {
    title: "a container's output goes to the sandbox, and the status message gives its exit status",
    source: `${tests} ROOT_DOCKER_Logs`,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch(inDocker(scene, { shell: "echo out; echo err >&2; exit 42" }));
      assert.equal((await task.ends("TASK_FAILED")).message, "Container exited with status 42");
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_FAILED"]);
      assert.match(await task.file("stdout"), /^out$/m);
      assert.match(await task.file("stderr"), /^err$/m);
    },
  },
  {
    title: "a container gets the task's environment, sandbox, fetched URIs and (since 1.9.0) role",
    source: `${tests} ROOT_DOCKER_AllocationRoleEnvironmentVariable`,
    evidence: "recorded",
    test: async (scene) => {
      const shell = 'cat $MESOS_SANDBOX/text; echo "$A/${MESOS_CONTAINER_NAME%%-*}/$MESOS_ALLOCATION_ROLE"';
      const output = await scene.output(
        inDocker(scene, { shell, env: { A: "a=b c" }, uris: [scene.uri("text")] }),
      );
      assert.equal(output, `text\na=b c/mesos/${scene.since("1.9.0") ? role : ""}`);
    },
  },
  {
    title: "without a shell, the value and all arguments go to the image's entry point",
    source: `${tests} ROOT_DOCKER_Default_CMD_Args`,
    evidence: "recorded",
    test: async (scene) => {
      const command = { shell: false, value: "first", arguments: ["second"] };
      const docker = { parameters: [{ key: "entrypoint", value: "echo" }] };
      assert.equal(await scene.output(inDocker(scene, { command }, docker)), "first second");
    },
  },
  {
    title: "a shell command without a value fails before Docker is called",
    source: options,
    evidence: "recorded",
    test: async (scene) => {
      assert.equal(
        await refusal(scene, inDocker(scene, {})),
        "Failed to create docker run options: Shell specified but no command value provided",
      );
    },
  },
  {
    title: "TASK_RUNNING carries the output of docker inspect, with the task's CPU shares and memory",
    source: `${tests} ROOT_DOCKER_Launch`,
    evidence: "recorded",
    test: async (scene) => {
      const { HostConfig } = inspected(
        await (await scene.launch(inDocker(scene, { shell: forever }))).running(),
      );
      assert.deepEqual(
        [HostConfig.NetworkMode, HostConfig.CpuShares, HostConfig.Memory],
        ["host", 512, 64 << 20],
      );
    },
  },
  {
    title: "since 1.10.0 limits set the CPU quota, the memory limit and an OOM score",
    source: `${tests} ROOT_DOCKER_CGROUPS_CFS_CommandTaskLimits`,
    evidence: "recorded",
    test: async (scene) => {
      const info = { limits: { cpus: { value: 1.5 }, mem: { value: 256 } } };
      const task = await scene.launch(inDocker(scene, { shell: forever, info }));
      const { CpuQuota, Memory, OomScoreAdj } = inspected(await task.running()).HostConfig;
      const expected = scene.since("1.10.0") ? [150_000, 256 << 20, true] : [0, 64 << 20, false];
      assert.deepEqual([CpuQuota, Memory, Number(OomScoreAdj) > 900], expected);
    },
  },
  {
    title: "a bridged container reports its address and gets the requested hostname and ports",
    source: `${tests} ROOT_DOCKER_NC_PortMapping`,
    evidence: "recorded",
    test: async (scene) => {
      const { port } = scene;
      const resources = [{ name: "ports", type: "RANGES", ranges: { range: [{ begin: port, end: port }] } }];
      const docker = { network: "BRIDGE", port_mappings: [{ host_port: port, container_port: 80 }] };
      const shell = `hostname; hostname -i; ${forever}`;
      const task = await scene.launch(inDocker(scene, { shell, resources }, docker, { hostname: "web" }));
      const status = await task.running();
      const value = status.container_status?.network_infos?.[0]?.ip_addresses[0]?.ip_address ?? "none";
      await task.wrote(`web\n${value}`);
      const labels = { labels: [{ key: "Docker.NetworkSettings.IPAddress", value }] };
      assert.deepEqual(status.labels, scene.since("1.5.0") ? undefined : labels);
      assert.match(
        JSON.stringify(inspected(status).HostConfig.PortBindings),
        new RegExp(`"80/tcp".*"${port}"`),
      );
    },
  },
  {
    title: "a task fails if it maps a port that it does not own or sets a hostname on the host network",
    source: options,
    evidence: "recorded",
    test: async (scene) => {
      const docker = { network: "BRIDGE", port_mappings: [{ host_port: scene.port, container_port: 80 }] };
      assert.match(
        await refusal(scene, inDocker(scene, { shell: "true" }, docker)),
        /: Port mappings require port resources$/,
      );
      assert.match(
        await refusal(scene, inDocker(scene, { shell: "true" }, {}, { hostname: "web" })),
        /: Unable to set hostname with host network mode$/,
      );
    },
  },
  {
    title: "a volume can mount a path relative to the sandbox, and can be read-only",
    source: options,
    evidence: "recorded",
    test: async (scene) => {
      const volumes = [{ host_path: "conf", container_path: "/conf", mode: "RO" }];
      const spec = {
        shell: "cat /conf/text; ! touch /conf/new",
        uris: [scene.uri("text", { output_file: "conf/text" })],
      };
      assert.equal(await scene.output(inDocker(scene, spec, {}, { volumes })), "text");
    },
  },
  {
    title: "a volume with two relative paths fails the task, even with a volume driver",
    source: options,
    evidence: "recorded",
    test: async (scene) => {
      const volumes = [{ host_path: "data", container_path: "data", mode: "RW" }];
      const spec = inDocker(scene, { shell: "true" }, { volume_driver: "none-such" }, { volumes });
      assert.match(await refusal(scene, spec), /docker run options/);
    },
  },
  {
    title: "an unknown Docker parameter fails the task with status 125",
    source: executor,
    evidence: "recorded",
    test: async (scene) => {
      const spec = inDocker(
        scene,
        { shell: "true" },
        { parameters: [{ key: "no-such-option", value: "1" }] },
      );
      assert.equal(await refusal(scene, spec), "Container exited with status 125");
    },
  },
  {
    title: "a killed container is TASK_KILLED even if it exits with 0",
    source: `${tests} ROOT_DOCKER_NoTransitionFromKillingToFinished`,
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const task = await scene.launch(inDocker(scene, { shell: exitsOnSigterm, info: killPolicy(60) }));
      await task.wrote("up");
      await task.kill();
      assert.equal((await task.ends("TASK_KILLED")).message, "Container exited with status 0");
      assert.deepEqual(task.states(), ["TASK_RUNNING", "TASK_KILLING", "TASK_KILLED"]);
    },
  },
  {
    title: "a kill uses the task's kill policy, which the KILL call can override since 1.9.0",
    source: `${tests} ROOT_DOCKER_OverrideKillPolicy`,
    evidence: "recorded",
    killingState: true,
    test: async (scene) => {
      const [own, override] = scene.since("1.9.0") ? [600, 2] : [2, 600];
      const task = await scene.launch(inDocker(scene, { shell: stubborn, info: killPolicy(own) }));
      await task.wrote("up");
      await task.kill(killPolicy(override));
      assert.equal((await task.ends("TASK_KILLED")).message, "Container exited with status 137");
      assert.ok(task.secondsToDie() >= 2);
    },
  },
  {
    title: "since 1.6.0 a container that exceeds max_completion_time fails",
    source: `${tests} ROOT_DOCKER_MaxCompletionTime`,
    evidence: "recorded",
    test: async (scene) => {
      const shell = scene.since("1.6.0") ? forever : "sleep 2";
      const task = await scene.launch(inDocker(scene, { shell, info: { max_completion_time: duration(1) } }));
      if (!scene.since("1.6.0")) {
        await task.ends("TASK_FINISHED");
        return;
      }
      assert.equal((await task.ends("TASK_FAILED")).reason, "REASON_MAX_COMPLETION_TIME_REACHED");
    },
  },
  {
    title: "a command health check runs inside the container, and its failures kill the task",
    source: `${healthTests} ROOT_DOCKER_DockerHealthStatusChange`,
    evidence: "recorded",
    test: async (scene) => {
      const info = { ...commandHealth("rm /only-inside"), ...killPolicy(0) };
      const task = await scene.launch(inDocker(scene, { shell: `touch /only-inside; ${forever}`, info }));
      assert.equal((await task.ends("TASK_KILLED")).healthy, false);
      assert.deepEqual(task.health(), [true, false, false]);
    },
  },
  {
    title: "before 1.6.0 a health check command is expanded by the agent's shell first",
    source: `${healthTests} ROOT_DOCKER_DockerHealthyTaskWithQuotedCommand`,
    evidence: "recorded",
    test: async (scene) => {
      const info = commandHealth("test x$INSIDE = xyes", { ...noGrace, consecutive_failures: 1000 });
      const docker = { parameters: [{ key: "env", value: "INSIDE=yes" }] };
      const task = await scene.launch(inDocker(scene, { shell: forever, info }, docker));
      assert.equal(
        (await task.running(({ healthy }) => healthy !== undefined)).healthy,
        scene.since("1.6.0"),
      );
    },
  },
  {
    title: "HTTP and TCP health checks reach a bridged container's loopback and report its address",
    source: `${healthTests} ROOT_DOCKER_USERNETWORK_NETNAMESPACE_HealthyTaskViaHTTP`,
    evidence: "recorded",
    test: async (scene) => {
      const { port } = scene;
      for (const fields of [
        { type: "HTTP", http: { port, path: "/text" } },
        { type: "TCP", tcp: { port } },
      ]) {
        const web = webTask(scene, healthCheck(fields));
        const shell = `cd $MESOS_SANDBOX; ${web.shell ?? ""}`;
        const task = await scene.launch(inDocker(scene, { ...web, shell }, { network: "BRIDGE" }));
        const first = await task.running();
        const healthy = await task.healthy();
        assert.deepEqual(healthy.container_status?.network_infos, first.container_status?.network_infos);
        assert.equal(healthy.data, undefined);
      }
    },
  },
  {
    title: "a general check (CheckInfo) aborts the executor",
    source: executor,
    evidence: "recorded",
    test: async (scene) => {
      const info = { check: { type: "COMMAND", command: { command: { value: "true" } } } };
      const task = await scene.launch(inDocker(scene, { shell: forever, info }));
      assert.equal((await task.ends("TASK_FAILED")).reason, "REASON_EXECUTOR_TERMINATED");
      for (const { source, check_status } of task.updates())
        if (source === "SOURCE_EXECUTOR") assert.equal(check_status, undefined);
    },
  },
  {
    title: "a second KILL call sends another SIGTERM",
    source: executor,
    evidence: "recorded",
    test: async (scene) => {
      const task = await scene.launch(inDocker(scene, { shell: needsTwoSignals, info: killPolicy(600) }));
      await task.wrote("up");
      await task.kill();
      await task.wrote("TERM");
      await task.kill();
      assert.equal((await task.ends("TASK_KILLED")).message, "Container exited with status 2");
    },
  },
  {
    title: "an unhealthy container gets another SIGTERM if it keeps running",
    source: executor,
    evidence: "recorded",
    test: async (scene) => {
      const info = {
        ...commandHealth("! rm /ready", { ...noGrace, consecutive_failures: 1 }),
        ...killPolicy(600),
      };
      const shell = needsTwoSignals.replace("echo up", "touch /ready");
      const task = await scene.launch(inDocker(scene, { shell, info }));
      assert.equal((await task.ends("TASK_KILLED")).message, "Container exited with status 2");
    },
  },
  {
    title: "an entrypoint parameter replaces the shell",
    source: options,
    evidence: "read",
    test: async (scene) => {
      const docker = { parameters: [{ key: "entrypoint", value: "echo" }] };
      assert.equal(await scene.output(inDocker(scene, { shell: "text" }, docker)), "-c text");
    },
  },
];

/**
 * Turns a task into a Docker task. `docker` and `container` are extra fields for the DockerInfo and the
 * ContainerInfo.
 */
function inDocker(scene: Scene, spec: TaskSpec, docker: Json = {}, container: Json = {}): TaskSpec {
  const info = {
    container: { type: "DOCKER", docker: { image: scene.stage.image, ...docker }, ...container },
  };
  return { ...spec, agent: "docker", info: { ...spec.info, ...info } };
}

/** Launches a task that must fail before it runs, and returns the failure message. */
async function refusal(scene: Scene, spec: TaskSpec): Promise<string> {
  const task = await scene.launch(spec);
  const { message = "" } = await task.ends("TASK_FAILED");
  assert.deepEqual(task.states(), ["TASK_FAILED"]);
  return message;
}

function inspected({ data = "" }: Status): { readonly HostConfig: Json } {
  return (JSON.parse(Buffer.from(data, "base64").toString()) as [{ HostConfig: Json }])[0];
}
