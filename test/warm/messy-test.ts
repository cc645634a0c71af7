// A test command that fails if it finds leftovers from an earlier test, and then deliberately leaves every
// kind of leftover behind. With the argument `look`, it only checks for leftovers.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { zookeeperTree } from "../../automation/observation/evidence/zookeeper-tree";
import { docker } from "../../engine/docker";
import { taskContainers } from "../../engine/task-containers";
import { inDocker, launchWith, newVolume, volumeOwner } from "../e2e/agent-cluster";
import { TestScheduler } from "../integration/scheduler";
import { until } from "../integration/until";
import { writeNode } from "../integration/zookeeper-client";

const { MESOS_MATRIX_CLUSTER: cluster = "", MESOS_MATRIX_MASTER: address = "" } = process.env;
const master = `http://${address}`;
const marathon = process.env.MESOS_MATRIX_MARATHON ?? "";
const zookeeper = new URL(process.env.MESOS_MATRIX_ZK ?? "").host;
const agent = `${cluster}-agent-1`;

async function mentions(url: string, word: string): Promise<boolean> {
  const response = await fetch(url);
  assert.equal(response.status, 200, url);
  return (await response.text()).includes(word);
}

/** Returns whether a process with this name is running on this machine, including in containers. */
async function runs(name: string): Promise<boolean> {
  const pids = (await readdir("/proc")).filter((entry) => /^\d+$/.test(entry));
  const commands = await Promise.all(
    pids.map((pid) => readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "")),
  );
  return commands.some((command) => command.startsWith(`${name}\0`));
}

async function agentHas(folder: string, name: string): Promise<boolean> {
  return (await docker(["exec", agent, "find", folder, "-name", name])) !== "";
}

async function workDir(): Promise<string> {
  const args = JSON.parse(await docker(["inspect", "--format", "{{json .Args}}", agent])) as string[];
  return args.find((arg) => arg.startsWith("--work_dir="))?.split("=")[1] ?? "";
}

const leftovers: Record<string, () => Promise<boolean>> = {
  framework: () => mentions(`${master}/frameworks`, "messy-framework"),
  task: () => mentions(`${master}/tasks`, "messy-task"),
  "task's process": () => runs(`messy-task-${cluster}`),
  "test's daemon": () => runs(`messy-daemon-${cluster}`),
  "Docker container": async () => (await taskContainers(cluster)).length > 0,
  sandbox: async () => agentHas(await workDir(), "messy-task"),
  "file outside the sandbox": () => agentHas("/tmp", "messy-file"),
  reservation: () => mentions(`${master}/slaves`, '"tester"'),
  "persistent volume": async () => agentHas(await workDir(), "messy-row"),
  quota: () => mentions(`${master}/quota`, "messy-role"),
  weight: () => mentions(`${master}/weights`, "messy-role"),
  "maintenance schedule": () => mentions(`${master}/maintenance/schedule`, "messy-host"),
  "Marathon app": () => mentions(`${marathon}/v2/apps`, "/messy-app"),
  "ZooKeeper node": async () =>
    (await zookeeperTree(zookeeper, 30)).some((line) => line.startsWith("/messy")),
  "log line": async () => (await docker(["logs", agent], { both: true })).includes("messy-task"),
};

async function found(): Promise<string[]> {
  const all = Object.entries(leftovers).map(async ([kind, exists]) => ((await exists()) ? [kind] : []));
  return (await Promise.all(all)).flat();
}

async function send(method: string, url: string, body: object): Promise<void> {
  const headers = { "Content-Type": "application/json" };
  const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
  assert.ok(response.ok, `${url}: ${response.status} ${await response.text()}`);
}

async function makeMess(): Promise<void> {
  const [host = "", port] = address.split(":");
  const info = { ...volumeOwner, name: "messy-framework", checkpoint: true, failover_timeout: 3600 };
  using scheduler = await TestScheduler.subscribe({ host, port: Number(port) }, info);
  await launchWith(scheduler, "messy-docker", "touch $MESOS_SANDBOX/data/messy-row; sleep 3600", {
    ...newVolume,
    ...inDocker(),
  });
  const daemon = `setsid bash -c 'exec -a messy-task-${cluster} sleep 3600' &`;
  await launchWith(scheduler, "messy-task", `touch /tmp/messy-file; ${daemon} sleep 3600`);
  await scheduler.reached("messy-docker", "TASK_RUNNING");
  await scheduler.reached("messy-task", "TASK_RUNNING");

  spawn("sleep", ["3600"], { argv0: `messy-daemon-${cluster}`, detached: true, stdio: "ignore" }).unref();
  const guarantee = [{ name: "cpus", type: "SCALAR", scalar: { value: 0.1 } }];
  const unavailability = { start: { nanoseconds: 4e18 } };
  await Promise.all([
    send("POST", `${master}/quota`, { role: "messy-role", guarantee, force: true }),
    send("PUT", `${master}/weights`, [{ role: "messy-role", weight: 3 }]),
    send("POST", `${master}/maintenance/schedule`, {
      windows: [{ machine_ids: [{ hostname: "messy-host" }], unavailability }],
    }),
    send("POST", `${marathon}/v2/apps`, { id: "/messy-app", cmd: "sleep 3600", cpus: 0.1, mem: 32 }),
    writeNode(zookeeper, "/messy/node", "left behind"),
  ]);
}

async function main(): Promise<void> {
  assert.deepEqual(await found(), [], "an earlier test left these behind");
  assert.ok(await mentions(`${marathon}/v2/tasks`, '"/from-the-file"'), "the file's app has no task");
  if (process.argv[2] === "look") return;
  await makeMess();
  // Confirm that every leftover is detected, to make sure that none of the checks always passes.
  let missing: string[] = [];
  await until("every kind of leftover", async () => {
    const seen = await found();
    missing = Object.keys(leftovers).filter((kind) => !seen.includes(kind));
    return missing.length === 0 ? true : undefined;
  }).catch(() => assert.fail(`the test failed to leave behind: ${missing.join(", ")}`));
}

void main();
