// One lab machine with Docker Engine 29 serves both as a user's own machine and as an ssh host.
import assert from "node:assert/strict";
import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { Endpoints } from "../../../automation/clusters/access/endpoints";
import { apacheImage } from "../../../core/images/sources/apache/apache";
import { zookeeperImage } from "../../../core/images/sources/zookeeper";
import { cli, patient, quietOptions, reportOf, root, uniqueName } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { useScratch } from "../../helpers/scratch";
import { nameSteps, probedCluster } from "../../helpers/task-names";
import { inOrder } from "../../helpers/in-order";
import { currentFacts, type CurrentMachine } from "../../lab/current-machine";
import { startDocker29 } from "../../lab/docker-29";
import { inProject, startWithProject } from "../../lab/project";
import { run } from "../../lab/run";
import { needsLab } from "../../helpers/needs";

const versions = ["1.4.3", "1.8.1", "1.11.0"];
const tasks = ["node", "dist/test/soak/docker-29/tasks.js", "debian:bookworm-slim"];

/** With GLOG_v, an agent logs each docker command that it runs. */
const agent = { containerizers: "docker,mesos", resources: "cpus:1;mem:256", env: { GLOG_v: "1" } };
const withoutProxy = { ...agent, flags: { docker_socket: "/run/docker.sock" } };

const clusterFile = (name: string, version: string, more: object): string =>
  JSON.stringify({
    ...{ apiVersion: "mesos-matrix/v1", kind: "Cluster", name },
    cluster: { mesos: { version, image: "apache" }, masters: { flags: patient }, timings: "fast", ...more },
  });

needsLab.describe("Docker Engine 29", function () {
  // The timeout allows for building the local images if no other test has built them yet.
  this.timeout(1_200_000);
  let machine: CurrentMachine;
  const scratch = useScratch("suite");
  /** The name of Mesos 1.11.0's image on the lab machine. */
  let mesosImage: string;

  /** Runs mesos-matrix as the lab machine's user, and returns its standard output. */
  const asUser = (args: string): Promise<string> =>
    machine.must(`${inProject} node dist/automation/cli/main.js ${args}`, 900);

  async function loadImages(): Promise<void> {
    const printed = await machine.must(`${inProject} node dist/test/lab/image-names.js 1.11.0`);
    const { mesos, zookeeper } = JSON.parse(printed) as Record<"mesos" | "zookeeper", string>;
    const names = { [(await zookeeperImage({ version: undefined }, quietOptions)).reference]: zookeeper };
    for (const version of versions)
      names[(await apacheImage(version, quietOptions)).reference] = mesos.replace("1.11.0", version);
    await machine.load(names);
    mesosImage = mesos;
  }

  async function startEngine(settings: object, oldestApi: string): Promise<void> {
    await startDocker29(machine.host, settings);
    const format = "{{.Client.Version}} {{.Server.Version}} {{.Server.MinAPIVersion}}";
    const printed = await machine.must(`docker version --format '${format}'`);
    assert.equal(printed.replaceAll(/\b29\.\S+/g, "29"), `29 29 ${oldestApi}`);
    assert.deepEqual((await machine.facts()).facts, currentFacts);
  }

  /** Checks that an agent has searched the engine for tasks, without inspecting any container of its cluster. */
  async function assertIgnoresCluster(name: string, key: string): Promise<void> {
    const log = await machine.must(`docker logs ${name}-${key} 2>&1 | grep 'Running .*docker -H'`);
    assert.match(log, / ps -a$/m);
    assert.doesNotMatch(log, new RegExp(` inspect .*${name}`));
  }

  async function assertNothingLeft(): Promise<void> {
    assert.equal(await machine.must("docker ps --all --quiet; docker volume ls --quiet"), "");
  }

  /** Starts a cluster on the lab machine, and runs Docker tasks on an agent with the proxy and on one without. */
  async function runLocalTasks(name: string, version: string): Promise<void> {
    const file = clusterFile(name, version, { agents: [agent, withoutProxy] });
    writeFileSync(machine.file("project/cluster.json"), file);
    assert.match(await asUser(`up cluster.json --keep -- ${tasks.join(" ")} 2`), /^4 Docker tasks ran$/m);
    await assertIgnoresCluster(name, "agent-2-1");
  }

  /** Starts a cluster over ssh, and runs Docker tasks on an ordinary agent and on one whose executors are containers. */
  async function runRemoteTasks(): Promise<void> {
    const name = uniqueName("mesos");
    const { address, hostKey } = machine.host;
    const file = clusterFile(name, "1.11.0", {
      target: { kind: "ssh", identity: scratch.at("id"), hosts: [{ address, hostKey }] },
      agents: [agent, { ...agent, flags: { docker_mesos_image: mesosImage } }],
    });
    const options = { seconds: 900 };
    try {
      const up = await cli(
        ["up", scratch.file("cluster.json", file), "--keep", "--", ...tasks, "2"],
        options,
      );
      assert.equal(up.code, 0, up.stderr);
      assert.match(up.stdout, /^4 Docker tasks ran$/m);
      await assertIgnoresCluster(name, "agent-1");
    } finally {
      await cli(["down", name], options);
    }
    await assertNothingLeft();
  }

  before(async () => {
    // Engine 29 asks for a time namespace, which the runc of Debian 13 does not know.
    machine = await startWithProject("testing");
    await loadImages();
    for (const example of ["examples/quickstart.yaml", "examples/node-framework"])
      cpSync(path.join(root, example), machine.file(`project/${example}`), { recursive: true });
    await machine.handOver();
    const key = scratch.at("id");
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key);
    appendFileSync(path.join(machine.host.root, "root/.ssh/authorized_keys"), readFileSync(`${key}.pub`));
  });
  after(async () => {
    await machine[Symbol.asyncDispose]();
  });

  describe("with its default settings", function () {
    before(() => startEngine({}, "1.40"));

    describe("and a local cluster whose name starts with mesos-", function () {
      inOrder(this);
      const name = uniqueName("mesos");
      after(() => asUser(`down ${name}`));

      it("runs Docker tasks with and without the proxy", () => runLocalTasks(name, "1.8.1"));

      it("upgrades Mesos inside the same containers", async () => {
        const ids = `docker ps --quiet --filter label=mesos-matrix.cluster=${name}`;
        const before = await machine.must(ids);
        await asUser(`upgrade ${name} --to 1.11.0`);
        assert.equal(await machine.must(ids), before);
        assert.match(await machine.must(`docker logs ${name}-agent-2-1 2>&1 | grep Version:`), /1\.11\.0$/);
        await runLocalTasks(name, "1.11.0");
      });
    });

    describe("and a local cluster with Mesos-DNS, seen from inside", () => {
      const name = uniqueName("names");
      let endpoints: Endpoints;
      before(async () => {
        const file = clusterFile(name, "1.11.0", probedCluster(1, "debian:bookworm-slim"));
        writeFileSync(machine.file("project/cluster.json"), file);
        endpoints = JSON.parse(await asUser("up cluster.json --json")) as Endpoints;
      });
      after(() => asUser(`down ${name}`));

      nameSteps(() => ({
        endpoints,
        docker: (args) => machine.host.must("docker", ...args),
        otherName: [
          `address/master-1/${endpoints.hostIp.replace(/1$/, "42")}`,
          endpoints.leader.address.split(":")[0]!,
        ],
      }));
    });

    it("runs Docker tasks as an ssh host", runRemoteTasks);

    it("passes the quickstart", async () => {
      assert.match(await asUser("run examples/quickstart.yaml"), /^3 of 3 cells passed/m);
      await assertNothingLeft();
    });
  });

  describe("with a minimum API of 1.44, like 29.0 to 29.2", () => {
    before(() => startEngine({ "min-api-version": "1.44" }, "1.44"));

    it("runs the oldest release's Docker tasks with and without the proxy", async () => {
      const name = uniqueName("mesos");
      await runLocalTasks(name, "1.4.3").finally(() => asUser(`down ${name}`));
      await assertNothingLeft();
    });

    it("runs Docker tasks as an ssh host", runRemoteTasks);

    it("keeps the Docker tasks of a cell without the proxy through the drill agent-restarts", async () => {
      // Mesos' default of two seconds is too short for executors on a busy machine.
      const flags = { ...withoutProxy.flags, executor_reregistration_timeout: "10secs" };
      const matrix = matrixFile({
        cluster: { timings: "default", agents: [{ ...agent, flags }] },
        command: [...tasks, "1"],
        test: { timeout: "8m", drill: { name: "agent-restarts", when: "task", after: "5s" } },
      });
      writeFileSync(machine.file("project/matrix.json"), matrix);
      const [cell] = reportOf(await asUser("run matrix.json --json")).cells;
      assert.equal(cell?.verdict, "passed");
      assert.ok(cell.drill?.claims.some(({ outcome }) => outcome === "passed"));
      await assertNothingLeft();
    });
  });
});
