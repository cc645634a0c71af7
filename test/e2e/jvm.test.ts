import assert from "node:assert/strict";
import { cpSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { withJava } from "../../core/images/sources/java";
import { withCluster } from "../../automation/library/cluster";
import { parseCluster } from "../../core/config/cluster/cluster-file";
import { finish } from "../lab/run";
import { needsRoot } from "../helpers/needs";
import { cli, quietOptions, reportOf, root, Scratch, start, succeeds, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

const checks = path.join(root, "test/soak/libmesos");
const example = path.join(root, "examples", "frameworks", "java");
const runTask = (...args: string[]): string[] => ["java", "-cp", "target:target/*", "RunTask", ...args];
const master = "${MESOS_MATRIX_MASTER}";

/** Runs a single-cell matrix in the folder that contains the compiled Java checks. */
async function runCell(change: Parameters<typeof matrixFile>[0]) {
  using scratch = new Scratch();
  // Use the default timings. JVMs overload a small machine, so the short sessions of `timings: fast` would
  // expire.
  const cluster = { timings: "default", ...change.cluster };
  const file = scratch.file("m.yaml", matrixFile({ ...change, cluster }));
  const { stdout, stderr } = await cli(["run", file, "--out", scratch.path, "--json"], {
    cwd: checks,
    seconds: 800,
  });
  assert.notEqual(stdout, "", stderr);
  const report = reportOf(stdout);
  const cell = report.cells[0]!;
  const log = path.join(report.out, cell.name, "test.log");
  assert.ok(existsSync(log), `the test did not start: ${cell.reason}`);
  return { ...cell, log: readFileSync(log, "utf8") };
}

describe("a matrix run that uses libmesos", () => {
  const file = (test = {}): string => matrixFile({ command: ["true"], cluster: { libmesos: true }, test });

  needsRoot("create network namespaces").it(
    "refuses to start if the Docker engine is on another network",
    async () => {
      using scratch = new Scratch();
      const run = [
        path.join(root, "bin", "mesos-matrix"),
        "run",
        scratch.file("m.yaml", file()),
        "--out",
        scratch.path,
      ];
      const { code, stderr } = await finish(["unshare", "--net", ...run], { seconds: 120 });
      assert.equal(code, 3, stderr);
      assert.match(stderr, /masters cannot connect back[^]*test\.image/);
    },
  );

  it("refuses to start if test.image lacks a required system library @long", async () => {
    using scratch = new Scratch();
    const image = `mesos-matrix-test/${uniqueName("no-stdc")}`;
    scratch.file("Dockerfile", "FROM mesos-matrix/debian:bookworm\nRUN rm /usr/lib/*/libstdc++.so.6*\n");
    assert.equal((await finish(["docker", "build", "--tag", image, scratch.path], { seconds: 120 })).code, 0);
    try {
      const { code, stderr } = await cli([
        "run",
        scratch.file("m.yaml", file({ image })),
        "--out",
        scratch.path,
      ]);
      assert.equal(code, 3, stderr);
      assert.match(stderr, /test\.image cannot load libmesos 1\.11\.0: it has no libstdc\+\+\.so\.6\n/);
    } finally {
      await finish(["docker", "rmi", image]);
    }
  });
});

describe("a JVM framework @soak", function () {
  this.timeout(900_000);

  before(async () => {
    await succeeds(start(["test/soak/libmesos/build.sh"]).ended);
  });

  it('can be tested on two Mesos releases using only the "init" and "run" commands', async () => {
    using project = new Scratch();
    const sources = project.at("src/test/java");
    mkdirSync(sources, { recursive: true });
    cpSync(path.join(example, "pom.xml"), project.at("pom.xml"));
    for (const name of ["RunTask.java", "Callbacks.java"])
      cpSync(path.join(checks, name), path.join(sources, name));
    project.file(
      "src/test/java/TaskTest.java",
      'class TaskTest { @org.junit.jupiter.api.Test void runs() throws Exception { RunTask.main(System.getenv("MESOS_MASTER"), "true"); } }',
    );
    assert.equal((await cli(["init", "matrix.yaml"], { cwd: project.path })).code, 0);
    const { code, stdout, stderr } = await cli(["run", "matrix.yaml", "--json"], {
      cwd: project.path,
      seconds: 800,
    });
    assert.equal(code, 0, stderr);
    const { out, cells } = reportOf(stdout);
    const drivers = cells.map(
      ({ name }) => /^driver (.*)/m.exec(readFileSync(path.join(out, name, "test.log"), "utf8"))?.[1],
    );
    assert.deepEqual(drivers, ["1.4.3", "1.11.0"]);
  });

  it("survives a failover when the oldest driver is used with the newest masters", async () => {
    using scratch = new Scratch();
    const only = ["--only", "mesos=1.11.0 libmesos=1.4.3"];
    const { code, stdout, stderr } = await cli(
      ["run", "failover.yaml", ...only, "--out", scratch.path, "--json"],
      {
        cwd: example,
        seconds: 800,
      },
    );
    assert.equal(code, 0, stderr);
    const { cells } = reportOf(stdout);
    assert.deepEqual(
      cells.map(({ tests }) => [
        tests?.total,
        tests?.cases.flatMap(({ name, outcome }) => (outcome === "passed" ? [] : name)),
      ]),
      [[4, ["survivesADrill"]]],
    );
  });

  it("can authenticate even if the test image lacks the SASL plugins and libevent", async () => {
    using scratch = new Scratch();
    const { reference } = await withJava(
      { ...(await apacheImage("1.11.0", quietOptions)), env: {} },
      quietOptions,
    );
    const flags = {
      authenticate_frameworks: true,
      credentials: { file: scratch.file("credentials", "ann secret\n") },
    };
    const script =
      'rm -rf /usr/lib/mesos /usr/lib/*/sasl2 /usr/lib/*/libevent* /usr/lib/*/libsvn* && exec "$@" 2>&1';
    const { verdict, log } = await runCell({
      cluster: { libmesos: "1.4.3", masters: { flags } },
      command: ["sh", "-c", script, "sh", ...runTask(master, "true", "secret")],
      test: { image: reference },
    });
    assert.equal(verdict, "passed", log);
    assert.match(log, /^driver 1\.4\.3$/m);
  });

  it('can load libmesos using the environment provided by "up", "env" or withCluster', async () => {
    using scratch = new Scratch();
    const name = uniqueName("jvm");
    const text =
      'apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { mesos: "1.11.0", libmesos: "1.4.3" }\n';
    const runWith = async (env: Readonly<Record<string, string>>): Promise<string> => {
      const argv = ["env", "-C", checks, ...Object.entries(env).map((entry) => entry.join("="))];
      const { stdout, stderr } = await finish([...argv, ...runTask(env.MESOS_MATRIX_MASTER!, "true")], {
        seconds: 120,
      });
      return stdout + stderr;
    };
    const finished = /driver 1\.4\.3\nok: the task ended as TASK_FINISHED/;
    try {
      const up = [
        "up",
        scratch.file("c.yaml", text),
        "--name",
        name,
        "--keep",
        "--",
        ...runTask(master, "true"),
      ];
      const { stdout, stderr } = await cli(up, { cwd: checks, seconds: 600 });
      assert.match(stdout, finished, stderr);
      assert.match(
        await runWith(JSON.parse((await cli(["env", name, "--json"])).stdout) as Record<string, string>),
        finished,
      );
    } finally {
      await cli(["down", name]);
    }
    assert.match(
      await withCluster(parseCluster(text, "c.yaml", { defaultName: "jvm" }), ({ env }) => runWith(env)),
      finished,
    );
  });

  const planted = {
    "no-libmesos": { command: runTask(master, "true") },
    "no-java": { command: runTask(master, "java -version"), cluster: { libmesos: true } },
    "no-way-back": {
      // Make the framework advertise an unreachable address: a port on the master's container where nothing
      // is listening.
      command: [
        "sh",
        "-c",
        'LIBPROCESS_ADVERTISE_IP=${MESOS_MATRIX_MASTER%:*} LIBPROCESS_ADVERTISE_PORT=5999 exec "$@"',
        "sh",
        ...runTask(master, "true"),
      ],
      cluster: { libmesos: true },
      test: { timeout: "30s" },
    },
  };
  for (const [id, change] of Object.entries(planted)) {
    it(`gets the diagnosis "${id}" when it fails for that reason`, async () => {
      const { cause, log } = await runCell(change);
      assert.equal(cause?.id, id, `${cause?.text}\n${log}`);
    });
  }
});
