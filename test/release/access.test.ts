import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import type { CellResult } from "../../automation/report/run-report";
import { until } from "../helpers/until";
import { Project } from "../helpers/warm-project";
import { Borrower } from "../helpers/borrower";
import { debian } from "../helpers/containers-example";
import { clusterText, labelled, quietOptions, reportOf, succeeded, uniqueName } from "../helpers/harness";
import { needsClusters } from "../helpers/needs";

type Variables = Record<string, string>;

/** The environment and the argument that a test received. */
interface Given {
  readonly env: Variables;
  /** The argument that was written as `${MESOS_MATRIX_MASTER}`. */
  readonly argument?: string;
  /** The status with which the master answered a request that used the variables. */
  readonly status?: number;
}

const subscribe = `
import base64, json, os, ssl, urllib.request
env = os.environ
login = base64.b64encode((env["MESOS_MATRIX_PRINCIPAL"] + ":" + env["MESOS_MATRIX_SECRET"]).encode()).decode()
info = {"name": "in-container", "user": "root", "principal": env["MESOS_MATRIX_PRINCIPAL"]}
request = urllib.request.Request(
    "https://" + env["MESOS_MATRIX_MASTER"] + "/api/v1/scheduler",
    json.dumps({"type": "SUBSCRIBE", "subscribe": {"framework_info": info}}).encode(),
    {"Content-Type": "application/json", "Authorization": "Basic " + login})
context = ssl.create_default_context(cafile=env["MESOS_MATRIX_CA_FILE"])
for _ in urllib.request.urlopen(request, context=context):
    open("/tmp/subscribed", "w").close()
`;

/** A child process also inherits this process's variables, and two with which our own processes recognise each other. */
function isForTests(name: string): boolean {
  const isInherited = name in process.env || /^MESOS_MATRIX_(?:TYPED|WORKER)$/.test(name);
  return name === "no_proxy" || (/^(?:MESOS|LIBPROCESS)_/.test(name) && !isInherited);
}

/** Replaces what must differ between two clusters, or two temporary folders. */
function shapeOf(env: Variables): Variables {
  const shapes = Object.entries(env)
    .filter(([name]) => isForTests(name))
    .map(([name, value]) => [
      name,
      value
        .replace(env.MESOS_MATRIX_OUT!, "OUT")
        .replace(path.dirname(env.MESOS_MATRIX_CA_FILE!), "TLS")
        .replace(env.MESOS_MATRIX_SECRET!, "PASSWORD")
        .replace(env.MESOS_MATRIX_CLUSTER!, "NAME")
        .replace(env.MESOS_MATRIX_CELL!, "NAME")
        .replaceAll(/\b(?!127)\d+\.\d+\.\d+(?=\.\d+)/g, "SUBNET"),
    ]);
  return Object.fromEntries(shapes) as Variables;
}

needsClusters(3).describe("the ways into a secured cluster with a user's container", function () {
  this.timeout(900_000);
  const given = new Map<string, Given>();
  const clusters: string[] = [];
  let project: Project;
  let cell: CellResult;
  let upOutput: string;
  let lend: Borrower | undefined;

  function succeeds(...args: string[]): Promise<{ stdout: string; stderr: string }> {
    return succeeded(project.cli(...args));
  }

  const fileOf = (way: string): string => project.scratch.at(`${way}.json`);
  const probe = (way: string): string[] => [
    ...[process.execPath, require.resolve("../fixtures/programs/access-probe"), fileOf(way)],
    "${MESOS_MATRIX_MASTER}",
  ];
  const note = (way: string): unknown =>
    given.set(way, JSON.parse(readFileSync(fileOf(way), "utf8")) as Given);

  // `up -- CMD` and `lend` create their own clusters. The other three commands share the cluster of a cell.
  before(async () => {
    project = new Project();
    project.env.all_proxy = "socks5://127.0.0.1:9";
    const scheduler = {
      image: (await apacheImage("1.11.0", quietOptions)).reference,
      entrypoint: ["python3", "-c", subscribe],
      healthcheck: { test: "test -e /tmp/subscribed", interval: "500ms", retries: 120 },
      ports: [8000],
    };
    const cluster = { tls: true, authentication: true, timings: "default", containers: { scheduler } };
    const agents = [{ containerizers: "docker,mesos", resources: "cpus:1;mem:512" }];
    const test = { env: { MY_URL: "https://${MESOS_MATRIX_MASTER}" } };
    project.write({ command: probe("run"), cluster: { ...cluster, agents }, test });
    const mesos = { version: "1.11.0", image: "apache" };
    const content = { apiVersion: "mesos-matrix/v1", kind: "Cluster", name: uniqueName("access") };
    const file = project.scratch.file(
      "cluster.yaml",
      JSON.stringify({ ...content, cluster: { ...cluster, mesos } }),
    );

    const ran = await project.cli("run", "matrix.yaml", "--keep", "always", "--json");
    assert.notEqual(ran.stdout, "", ran.stderr);
    cell = reportOf(ran.stdout).cells[0]!;
    clusters.push(cell.name);
    assert.equal(ran.code, 0, cell.reason + ran.stderr);
    note("run");
    await succeeds("connect", cell.name, "--", ...probe("connect"));
    note("connect");
    given.set("env", {
      env: JSON.parse((await succeeds("env", cell.name, "--json")).stdout) as Variables,
    });

    lend = new Borrower(project, ["mesos-matrix", "lend", file]);
    upOutput = (await succeeds("up", file, "--", ...probe("up"))).stderr;
    note("up");
    const loan = JSON.parse(await lend.prints(/^(\{.*\})\n/m)) as Given & { cluster: string };
    clusters.push(loan.cluster);
    given.set("lend", loan);
  });

  after(async () => {
    lend?.[Symbol.dispose]();
    for (const name of clusters) await project.cli("down", name);
    await project[Symbol.asyncDispose]();
  });

  for (const [way, runsCommand, hasKey] of [
    ["run", true, true],
    ["up", true, true],
    ["connect", true, true],
    ["lend", false, true],
    // A shell's files stay on disk, so it gets the key only on a cluster that needs one.
    ["env", false, false],
  ] as const) {
    it(`${way} gives the same variables as the others`, () => {
      const { env, argument, status } = given.get(way)!;
      const { no_proxy: bypass = "", ...shape } = shapeOf(env);
      const ssl = Object.entries(shapeOf(given.get("run")!.env)).filter(([name]) =>
        name.startsWith("LIBPROCESS_SSL"),
      );
      assert.ok(ssl.some(([name, value]) => name === "LIBPROCESS_SSL_KEY_FILE" && value === "TLS/key.pem"));
      assert.deepEqual(shape, {
        MESOS_MATRIX_MASTER: "SUBNET.21:5050",
        MESOS_MATRIX_MASTERS: "SUBNET.21:5050",
        MESOS_MATRIX_ZK: "zk://SUBNET.11:2181/mesos",
        MESOS_MATRIX_ZK_SERVERS: "SUBNET.11:2181",
        MESOS_MATRIX_MESOS_VERSION: "1.11.0",
        MESOS_MATRIX_SCHEDULER_HOST: "SUBNET.60",
        MESOS_MATRIX_SCHEDULER_PORT: "8000",
        MESOS_MATRIX_SCHEDULER_PORT_8000: "8000",
        MESOS_MATRIX_HOST_IP: "SUBNET.1",
        MESOS_MATRIX_CELL: "NAME",
        MESOS_MATRIX_CLUSTER: "NAME",
        MESOS_MATRIX_DRILL: "",
        MESOS_MATRIX_OUT: "OUT",
        MESOS_MATRIX_CLUSTER_FILE: "OUT/cluster.json",
        MESOS_MATRIX_SCHEME: "https",
        MESOS_MATRIX_CA_FILE: "TLS/ca.pem",
        MESOS_MATRIX_PRINCIPAL: "test",
        MESOS_MATRIX_SECRET: "PASSWORD",
        ...Object.fromEntries(hasKey ? ssl : []),
      });
      assert.match(bypass, /,SUBNET\.21,/);
      if (!runsCommand) return;
      assert.deepEqual([argument, status], [env.MESOS_MATRIX_MASTER, 200]);
      assert.ok(!existsSync(env.LIBPROCESS_SSL_KEY_FILE!), "the key outlived the command");
    });
  }

  it("gives a kept cell's name and test.env to connect and env", () => {
    const own = (way: string): unknown[] => {
      const { MY_URL, MESOS_MATRIX_CELL } = given.get(way)!.env;
      return [MY_URL, MESOS_MATRIX_CELL];
    };
    const expected = [`https://${given.get("run")!.env.MESOS_MATRIX_MASTER}`, cell.displayName];
    assert.deepEqual(["run", "connect", "env"].map(own), [expected, expected, expected]);
  });

  it("counts a scheduler in a container as the framework, in up as in a cell", () => {
    assert.equal(cell.contact, "framework");
    assert.doesNotMatch(upOutput, /no framework/);
  });

  it("asks an agent with Docker tasks for its build", () => {
    assert.deepEqual([cell.builds?.map(({ role }) => role), cell.warningIds], [["masters", "agents"], []]);
  });

  it("removes the key, the folder and the cluster of a lend that is killed", async () => {
    const {
      LIBPROCESS_SSL_KEY_FILE: key,
      MESOS_MATRIX_OUT: out,
      MESOS_MATRIX_CLUSTER: name,
    } = given.get("lend")!.env;
    assert.ok(existsSync(key!) && existsSync(out!));
    lend!.killTree();
    await until("the files are gone", () => (!existsSync(key!) && !existsSync(out!)) || undefined);
    await until(
      "the cluster is gone",
      async () => (await labelled(`mesos-matrix.cluster=${name}`)).length === 0 || undefined,
      120,
    );
  });
});

describe("up -- CMD with a container that crashes @soak", function () {
  this.timeout(600_000);

  it("quotes the container, does not run the command, and removes the cluster", async () => {
    await using project = new Project();
    const name = uniqueName("access");
    const containers = { db: { image: debian, command: ["sh", "-c", "echo giving up; exit 7"] } };
    const cluster = { mesos: { version: "1.11.0", image: "apache" }, containers };
    const content = clusterText(cluster, name);
    const file = project.scratch.file("cluster.yaml", content);
    const { code, stdout, stderr } = await project.cli("up", file, "--", "echo", "it ran");
    assert.deepEqual([code, stdout], [4, ""], stderr);
    assert.match(
      stderr,
      /db is not ready: it exited with code 7[^]*\| giving up[^]*it was removed; to keep it/,
    );
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });
});
