import assert from "node:assert/strict";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { docker } from "../../core/engine/docker";
import { addressOf, eventually } from "../helpers/mesos";
import { TestStack } from "../helpers/stack";
import {
  cli,
  labelled,
  objectsOfRun,
  patient,
  reportOf,
  Scratch,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { webTask } from "../helpers/web-task";
import { inOrder } from "../helpers/in-order";

const agents = { count: 3, resources: "cpus:1;mem:512;disk:1024;ports:[31000-31099]" };

const web = {
  id: "/web",
  ...webTask("$ZK", { ZK: "${MESOS_MATRIX_ZK}" }),
  cpus: 0.1,
  mem: 32,
  instances: 3,
  constraints: [["hostname", "UNIQUE"]],
  healthChecks: [{ protocol: "HTTP", path: "/", gracePeriodSeconds: 60, intervalSeconds: 1 }],
};

interface Task {
  readonly id: string;
  readonly host: string;
  readonly ports: readonly number[];
}

const clusterFile = (name: string, apps: readonly object[], change: object = {}): string =>
  JSON.stringify({
    apiVersion: "mesos-matrix/v1",
    kind: "Cluster",
    name,
    cluster: {
      mesos: { version: "1.7.3", image: "apache" },
      timings: "fast",
      masters: { flags: patient },
      agents: [agents],
      marathon: { version: "1.7.216", image: "simulator", count: 2 },
      apps,
      ...change,
    },
  });

const tasksOf = async (marathon: string, app: string): Promise<readonly Task[]> => {
  const response = await fetch(`${marathon}/v2/apps${app}`, { signal: AbortSignal.timeout(5_000) });
  return response.status === 200 ? ((await response.json()) as { app: { tasks: Task[] } }).app.tasks : [];
};

const restartsOf = async (container: string): Promise<number> =>
  Number(await docker(["container", "inspect", "--format", "{{.RestartCount}}", container]));

describe("a cluster with two Marathon instances and apps", function () {
  inOrder(this);
  const name = uniqueName("ma");
  const scratch = new Scratch();
  let endpoints: Endpoints;
  let marathon = "";

  after(async () => {
    await cli(["down", name]);
    scratch[Symbol.dispose]();
  });

  it("becomes ready once Marathon has a leader and the apps are healthy", async () => {
    const { code, stdout, stderr } = await cli([
      "up",
      scratch.file("c.yaml", clusterFile(name, [web])),
      "--json",
    ]);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /1\/1 masters, leader elected, 3\/3 agents, [012]\/2 Marathons/);
    assert.match(stderr, /^\/web is healthy$/m);
    endpoints = JSON.parse(stdout) as Endpoints;
    assert.equal(endpoints.marathon?.version, "1.7.216");
    assert.equal(endpoints.marathon.all.length, 2);
    const env = await cli(["env", name]);
    marathon = /^export MESOS_MATRIX_MARATHON='(http:.*)'$/m.exec(env.stdout)?.[1] ?? "";
    assert.equal(marathon, `http://${endpoints.marathon.leader?.address ?? ""}`);
    const tasks = await tasksOf(marathon, "/web");
    assert.equal(new Set(tasks.map(({ host }) => host)).size, 3);
    for (const { host, ports } of tasks) {
      const answer = await fetch(`http://${host}:${ports[0] ?? 0}`);
      assert.equal(
        await answer.text(),
        endpoints.zookeeper,
        "the token expands to the cluster's ZooKeeper URL",
      );
    }
  });

  it("stays ready if someone scales an app down, and says so", async () => {
    const request = {
      method: "PUT",
      headers: { "Content-Type": "application/json" },
      body: '{"instances":2}',
    };
    assert.equal((await fetch(`${marathon}/v2/apps/web`, request)).status, 200);
    const { code, stdout } = await cli(["status", name]);
    assert.match(stdout, /^app \/web: .*scaled down from 3 in Marathon/m);
    assert.equal(code, 0, stdout);
  });

  it("applies app changes, additions and removals from the config file", async () => {
    const other = { id: "/shop", apps: [{ id: "db", cmd: "exec sleep 600", cpus: 0.1, mem: 32 }] };
    const file = scratch.file("c.yaml", clusterFile(name, [{ ...web, instances: 1 }, other]));
    const changed = await cli(["up", file]);
    assert.equal(changed.code, 0, changed.stderr);
    assert.doesNotMatch(changed.stderr, /containers/, "no container was created");
    assert.equal((await tasksOf(marathon, "/web")).length, 1);
    assert.equal((await tasksOf(marathon, "/shop/db")).length, 1);
    const removed = await cli(["up", scratch.file("c.yaml", clusterFile(name, [other]))]);
    assert.equal(removed.code, 0, removed.stderr);
    assert.match(removed.stderr, /^\/web is removed$/m);
    const gone = await fetch(`${marathon}/v2/apps/web`);
    assert.equal(gone.status, 404);
  });

  it("warns before an upgrade that Marathon will restart", async () => {
    const { stdout, stderr } = await cli(["upgrade", name, "--to", "1.8.1", "--plan"]);
    assert.match(stdout, /Marathon exits when the leading master changes/, stderr);
  });

  it("restarts a killed Marathon only after its ZooKeeper session has expired", async () => {
    const standby =
      endpoints.marathon?.all.find(({ key }) => key !== endpoints.marathon?.leader?.key)?.key ?? "";
    const container = `${name}-${standby}`;
    const before = await restartsOf(container);
    await succeeds(cli(["kill", name, standby]));
    // Also compare the timestamps. Otherwise, on a slow machine, the test could pass even if the command did
    // not wait for the session to expire.
    const times = await docker([
      "container",
      "inspect",
      "--format",
      "{{.State.FinishedAt}} {{.State.StartedAt}}",
      container,
    ]);
    const [ended = 0, started = 0] = times.trim().split(" ").map(Date.parse);
    assert.ok(started - ended >= 2000, `Marathon was down for at least its 2 s session timeout: ${times}`);
    await succeeds(cli(["wait", name]));
    assert.ok((await restartsOf(container)) <= before, "Marathon did not exit with code 104");
  });

  it("keeps its tasks when the master is killed and the Marathon leader restarts", async () => {
    const leader = `${name}-${endpoints.marathon?.leader?.key ?? ""}`;
    const tasks = await tasksOf(marathon, "/shop/db");
    const restarts = await restartsOf(leader);
    for (const command of [
      ["kill", name, "leader"],
      ["wait", name],
    ]) {
      await succeeds(cli(command));
    }
    assert.ok((await restartsOf(leader)) > restarts);
    assert.deepEqual(
      (await tasksOf(marathon, "/shop/db")).map(({ id }) => id),
      [tasks[0]?.id],
    );
  });

  it("fails over to the standby Marathon without losing tasks", async () => {
    const named = (await (await fetch(`${marathon}/v2/leader`)).json()) as { leader: string };
    const leader = endpoints.marathon?.all.find(({ address }) => address === named.leader);
    const other = endpoints.marathon?.all.find(({ key }) => key !== leader?.key);
    assert.ok(leader !== undefined && other !== undefined);
    const [before] = await tasksOf(marathon, "/shop/db");
    await docker(["kill", `${name}-${leader.key}`]);
    await eventually("a leader with the same task", 60, async () => {
      const at = `http://${other.address}`;
      const answer = await fetch(`${at}/v2/leader`, { signal: AbortSignal.timeout(3_000) }).catch(
        () => undefined,
      );
      if (answer?.status !== 200) return undefined;
      const { leader: now } = (await answer.json()) as { leader: string };
      const [task] = await tasksOf(at, "/shop/db");
      return now === other.address && task?.id === before?.id ? true : undefined;
    });
  });

  it("leaves nothing behind when it is torn down", async () => {
    const { code, stderr } = await cli(["down", name]);
    assert.equal(code, 0, stderr);
    assert.doesNotMatch(stderr, /is removed\n.*removed\n/);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });
});

describe("a cluster with Marathon @soak", () => {
  it("is not ready while its config includes an unhealthy app", async () => {
    using scratch = new Scratch();
    const other = uniqueName("ma");
    // The health check keeps the app from counting as healthy if its exit is reported late.
    const healthChecks = [{ protocol: "TCP" }];
    const bad = {
      id: "/bad",
      cmd: "echo broken; exit 3",
      cpus: 0.1,
      mem: 32,
      backoffSeconds: 1,
      healthChecks,
    };
    const one = { agents: [{ ...agents, count: 1 }], marathon: { version: "1.7.216", image: "simulator" } };
    const file = scratch.file("bad.yaml", clusterFile(other, [bad], { ...one, appsTimeout: "1s" }));
    try {
      const first = await cli(["up", file, "--keep"]);
      assert.equal(first.code, 4, first.stderr);
      // Try again once a task has failed, because no deadline is certain to be long enough for that.
      const instance = await addressOf(`${other}-marathon-1`, 8080);
      await eventually("a failed task", 180, async () => {
        const app = await (await fetch(`http://${instance}/v2/apps/bad`)).text();
        return app.includes("TASK_FAILED") || undefined;
      });
      const { code, stderr } = await cli(["up", file, "--keep"]);
      assert.equal(code, 4, stderr);
      assert.match(
        stderr,
        /not ready: \/bad is not healthy after .* s: appsTimeout\): \/bad: 0 of 1 instances are healthy, the last failure: TASK_FAILED/,
      );
      const without = await cli(["up", scratch.file("bad.yaml", clusterFile(other, [], one)), "--json"]);
      assert.equal(without.code, 0, without.stderr);
      const address = (JSON.parse(without.stdout) as Endpoints).marathon?.leader?.address ?? "";
      assert.deepEqual(await (await fetch(`http://${address}/v2/apps`)).json(), { apps: [] });
    } finally {
      await cli(["down", other]);
    }
  });
});

describe('an app whose first deployment with "pulumi up" failed @soak', function () {
  it("is deleted from Marathon when it is removed from the stack config", async () => {
    await using stack = new TestStack();
    await stack.init();
    const cluster = {
      mesos: { version: "1.7.3", image: "apache" },
      agents: [{ ...agents, count: 1 }],
      marathon: { version: "1.7.216", image: "simulator" },
    };
    const sick = { id: "/shop/sick", cmd: "exec sleep 600", cpus: 0.1, healthChecks: [{ protocol: "TCP" }] };
    stack.configure({ ...cluster, apps: [sick], appsTimeout: "2s" });
    const failed = await stack.pulumi("up", "--yes", "--skip-preview");
    assert.match(failed.stdout + failed.stderr, /\/shop\/sick is not healthy/);
    stack.configure(cluster);
    assert.match(await stack.must("up", "--yes", "--skip-preview"), /\/shop\/sick is removed/);
  });
});

describe("a matrix with a Marathon axis @soak", function () {
  it("runs only the compatible pairs of Mesos and Marathon versions", async () => {
    using scratch = new Scratch();
    const script =
      'fetch(process.env.MESOS_MATRIX_MARATHON + "/v2/info").then((r) => r.json()).then((info) => process.exit(info.version === "1.4.13" && info.frameworkId ? 0 : 9))';
    const file = scratch.file(
      "m.yaml",
      JSON.stringify({
        apiVersion: "mesos-matrix/v1",
        kind: "Matrix",
        cluster: {
          mesos: { image: "apache" },
          timings: "fast",
          agents: [{ ...agents, count: 1 }],
          marathon: { image: "simulator" },
        },
        axes: { mesos: ["1.4.3"], marathon: ["1.4.13", "1.8.222"] },
        test: { command: ["node", "-e", script], timeout: "1m" },
      }),
    );
    const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"]);
    assert.equal(code, 2, stderr);
    const report = reportOf(stdout);
    assert.deepEqual(
      report.cells.map(({ displayName, verdict }) => [displayName, verdict]),
      [
        ["mesos=1.4.3 marathon=1.4.13", "passed"],
        ["mesos=1.4.3 marathon=1.8.222", "refused"],
      ],
    );
    assert.match(report.cells[1]?.reason ?? "", /allow: \[marathon-master-too-old\]/);
    const image = report.cells[0]?.images.find(({ role }) => role === "marathon");
    assert.equal(image?.simulated, true);
    assert.deepEqual(await objectsOfRun(report.run), []);
  });
});
