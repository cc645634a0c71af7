import assert from "node:assert/strict";
import { Resolver } from "node:dns/promises";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { zookeeperTree } from "../../automation/observation/evidence/zookeeper-tree";
import type { CellResult } from "../../automation/report/run-report";
import { docker } from "../../core/engine/docker";
import { inspectContainers } from "../../core/engine/docker-queries";
import { clusterText, patient, succeeds, uniqueName } from "../helpers/harness";
import { services } from "../helpers/service-steps";
import { until } from "../helpers/until";
import { Project } from "../helpers/warm-project";
import { writeNode } from "../helpers/zookeeper-client";

const zookeeper = { path: "/team/staging/mesos" };
const command = ["sh", "-c", "env > saved; mv saved started; until [ -e go ]; do sleep 0.1; done"];
const test = { framework: false, timeout: "10m" };

type Variable = (name: string) => string;

describe("a cluster with a nested ZooKeeper path", function () {
  this.timeout(900_000);
  let project: Project;
  beforeEach(() => void (project = new Project()));
  afterEach(() => project[Symbol.asyncDispose]());

  /** Does something while a test runs on the warm cluster, and waits for the reset. */
  async function during(action: (variable: Variable) => Promise<unknown>): Promise<CellResult> {
    const file = (name: string): string => project.scratch.at(name);
    for (const name of ["go", "started"]) rmSync(file(name), { force: true });
    const run = project.run();
    await Promise.race([run, until("the test", () => existsSync(file("started")) || undefined, 600)]);
    const env = readFileSync(file("started"), "utf8");
    const variable: Variable = (name) => new RegExp(`^MESOS_MATRIX_${name}=(.*)`, "m").exec(env)?.[1] ?? "";
    await action(variable).finally(() => project.scratch.file("go", ""));
    const [cell] = await run;
    await project.reaches(cell.cluster, "ready");
    return cell;
  }

  const znodes = async (variable: Variable): Promise<string> =>
    (await zookeeperTree(variable("ZK_SERVERS"), 60)).join("\n");
  const eventually = <T>(what: string, probe: () => Promise<T | undefined>): Promise<T> =>
    until(what, () => probe().catch(() => undefined), 180, 300);

  /** Waits until the proxy, Mesos-DNS and Marathon all work with one leader. Returns its number. */
  async function agreedLeader(variable: Variable, app: string, killed = 0): Promise<number> {
    const masters = variable("MASTERS").split(",");
    const dns = new Resolver({ timeout: 1000, tries: 1 });
    dns.setServers([variable("DNS")]);
    const leader = await eventually("one leader", async () => {
      const response = await fetch(`http://${variable("LEADER")}/state`, { redirect: "error" });
      const { pid } = (await response.json()) as { pid: string };
      const [ip] = await dns.resolve4("leader.mesos");
      const number = masters.findIndex((one) => pid.endsWith(`@${one}`) && one.startsWith(`${ip}:`)) + 1;
      return number === 0 || number === killed ? undefined : number;
    });
    const body = JSON.stringify({ id: app, cmd: "sleep 600", cpus: 0.1, mem: 32 });
    await eventually(`the app ${app}`, async () => {
      const headers = { "Content-Type": "application/json" };
      await fetch(`${variable("MARATHON")}/v2/apps`, { method: "POST", headers, body });
      return (await dns.resolve4(`${app}.marathon.mesos`))[0];
    });
    return leader;
  }

  it("passes a failover and a warm reset, with Marathon, Mesos-DNS and the leader's address", async () => {
    const cluster = {
      zookeeper,
      masters: { count: 3, flags: patient },
      marathon: { ...services.marathon, count: 1 },
      mesosDns: services.mesosDns,
      leaderAddress: true,
      readyTimeout: "5m",
    };
    project.write({ versions: [services.mesos.version], command, test, cluster });
    await during(async (variable) => {
      assert.equal(variable("ZK"), `zk://${variable("ZK_SERVERS")}${zookeeper.path}`);
      const leader = await agreedLeader(variable, "first");
      await docker(["stop", "--time", "0", `${variable("CLUSTER")}-master-${leader}`]);
      await agreedLeader(variable, "second", leader);
    });
    const again = await during(async (variable) => {
      const tree = await znodes(variable);
      assert.equal(tree.match(/^\/team\/staging\/mesos\/json\.info_/gm)?.length, 3, tree);
      assert.doesNotMatch(tree, /^\/mesos|first|second/m);
      await agreedLeader(variable, "third");
    });
    assert.equal(again.reused, true, again.warnings.join("\n"));
  });

  it("keeps its ZooKeeper in a reset, without what a test wrote beside the path @soak", async () => {
    project.write({ command, test, cluster: { zookeeper, masters: { flags: patient } } });
    const ids: (string | undefined)[] = [];
    // Another test's container may vanish before it is inspected, which is reason enough for a replacement.
    while (new Set(ids).size === ids.length) {
      assert.ok(ids.length < 4, "ZooKeeper was replaced every time");
      await during(async (variable) => {
        assert.doesNotMatch(await znodes(variable), /messy/);
        ids.push((await inspectContainers([`${variable("CLUSTER")}-zookeeper-1`]))[0]?.Id);
        await writeNode(variable("ZK_SERVERS"), "/team/messy", "");
      });
    }
  });

  it("refuses another path, even with --yes, and stays as it was @soak", async () => {
    const name = uniqueName("zp");
    const run = (verb: string, keys: object, ...options: string[]): ReturnType<Project["cli"]> => {
      const cluster = { mesos: { version: "1.11.0", image: "apache" }, ...keys };
      const text = clusterText(cluster, name);
      return project.cli(verb, project.scratch.file("cluster.yaml", text), ...options);
    };
    try {
      assert.equal((await run("up", { zookeeper })).code, 0);
      for (const { code, stderr } of [await run("up", {}, "--yes"), await run("preview", {})]) {
        assert.match(stderr, /cannot change from \/team\/staging\/mesos to \/mesos/);
        assert.equal(code, 3);
      }
      await succeeds(run("preview", { zookeeper }, "--detailed-exitcode"));
    } finally {
      await project.cli("down", name);
    }
  });
});
