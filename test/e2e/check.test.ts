import assert from "node:assert/strict";
import { cli, forbidDocker, Scratch, start } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

describe("mesos-matrix without a cluster", function () {
  it("lists a matrix's cells, including incompatible ones, without calling Docker", async () => {
    using scratch = new Scratch();
    const { env, called } = forbidDocker(scratch);
    const agents = [{ count: 1, version: "0.28.3" }];
    const file = scratch.file(
      "m.yaml",
      matrixFile({
        command: ["true"],
        versions: ["0.28.3", "1.11.0"],
        cluster: { mesos: { image: "simulator" }, agents },
      }),
    );
    const { code, stdout, stderr } = await cli(["check", file], { env });
    assert.equal(code, 2);
    assert.match(stderr, /^no cell can test mesos=1\.11\.0, so the run fails$/m);
    assert.match(stdout, /^matrix m: 2 cells, 1 of them refused$/m);
    assert.match(stdout, /^ {2}mesos=0\.28\.3$/m);
    assert.match(stdout, /^ {2}mesos=1\.11\.0 {2}refused: .*0\.28\.3/m);
    assert.equal(called(), false);
  });

  it("accepts the example matrix, cluster and stack files", async () => {
    const quickstart = await cli(["check", "examples/quickstart.yaml"]);
    assert.match(quickstart.stdout, /^matrix quickstart: 3 cells$/m);
    const stack = await cli(["check", "Pulumi.dev.yaml"]);
    assert.match(
      stack.stdout,
      /^cluster dev: Mesos 1\.11\.0, 1 ZooKeeper server, 1 master, 2 agents$/m,
      stack.stderr,
    );
  });

  it("lists every problem in an invalid file", async () => {
    using scratch = new Scratch();
    const file = scratch.file(
      "c.yaml",
      "apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { mesos: 1.10, masterz: 3 }\n",
    );
    const { code, stdout, stderr } = await cli(["check", file]);
    assert.equal(code, 2);
    assert.equal(stdout, "");
    assert.match(stderr, /c\.yaml:3:\d+: .*1\.10/);
    assert.match(stderr, /c\.yaml:3:\d+: .*masterz/);
  });

  it("prints the planned containers without calling Docker", async () => {
    using scratch = new Scratch();
    const { env, called } = forbidDocker(scratch);
    const text = await cli(["plan", "examples/cluster.yaml"], { env });
    assert.equal(text.code, 0, text.stderr);
    assert.match(text.stdout, /^master-1 {2}apache of 1\.11\.0 {2}10\.192\.0\.21:5050$/m);
    assert.match(text.stdout, /^ {2}mesos-agent --master=zk:\/\/10\.192\.0\.11:2181\/mesos /m);
    const json = await cli(["plan", "examples/quickstart.yaml", "--json"], { env });
    const { cells } = JSON.parse(json.stdout) as {
      cells: { cell: string; plan: { containers: unknown[] } }[];
    };
    assert.deepEqual(
      cells.map(({ cell, plan }) => [cell, plan.containers.length]),
      [
        ["mesos=1.4.3", 4],
        ["mesos=1.8.1", 4],
        ["mesos=1.11.0-rc1", 4],
      ],
    );
    assert.equal(called(), false);
  });

  it("exits normally if its output pipe is closed early", async () => {
    const running = start(["bin/mesos-matrix", "plan", "examples/quickstart.yaml", "--json"]);
    running.child.stdout?.destroy();
    const { code, stderr } = await running.ended;
    assert.deepEqual([code, stderr], [0, ""]);
  });

  it("explains a known term and suggests alternatives for an unknown term", async () => {
    const flag = await cli(["explain", "--zk_session_timeout"]);
    assert.match(flag.stdout, /^flag zk_session_timeout: [^]*^ {2}agents +since 1\.5\.0-rc1 /m, flag.stderr);
    const json = await cli(["explain", "agent-ignored", "--json"]);
    assert.equal((JSON.parse(json.stdout) as { kind: string }[])[0]?.kind, "rule");
    const two = await cli(["explain", "1.4.0"]);
    assert.match(two.stderr, /version:1\.4\.0 or marathon:1\.4\.0/);
    const none = await cli(["explain", "isolator"]);
    assert.deepEqual([none.code, none.stdout], [2, ""]);
    assert.match(none.stderr, /did you mean isolation \(flag\)/);
  });

  it("writes a valid starter file but never overwrites an existing file", async () => {
    using scratch = new Scratch();
    for (const kind of ["cluster", "matrix"]) {
      const file = scratch.at(`${kind}.yaml`);
      const created = await cli(["init", file, "--kind", kind]);
      assert.deepEqual([created.code, created.stdout], [0, `${file}\n`]);
      const check = await cli(["check", file, "--json"]);
      assert.equal(check.code, 0, check.stderr);
      assert.doesNotMatch(check.stdout, /"rule"/);
      const again = await cli(["init", file, "--kind", kind]);
      assert.equal(again.code, 3);
      assert.match(again.stderr, /already exists/);
    }
  });

  it('suggests creating a matrix file if "init" is run in a project that has tests', async () => {
    using scratch = new Scratch();
    scratch.file("Makefile", "test:\n\t./run\n");
    const { stdout, stderr } = await cli(["init"], { cwd: scratch.path });
    assert.equal(stdout, "cluster.yaml\n");
    assert.match(stderr, /^to run "make test" against many versions: \S*mesos-matrix init matrix\.yaml$/m);
  });

  it('reports whether a Docker engine is available when "doctor" is run', async () => {
    const fit = await cli(["doctor"]);
    assert.equal(fit.code, 0, fit.stdout);
    assert.match(fit.stdout, /^✓ Docker Engine \d+/m);
    assert.match(
      fit.stdout,
      /^✓ built a small image\n✓ started it .*\n✓ reached it at its own address\n✓ the images/m,
    );
    using scratch = new Scratch();
    const message = "Cannot connect to the Docker daemon at unix:///var/run/docker.sock.";
    scratch.program(
      "docker",
      `#!/bin/sh\n[ "$1" = --version ] || { echo '${message}' >&2; exit 1; }\necho 'Docker version 28.0.1, build 1'\n`,
    );
    const env = { PATH: scratch.searchPath() };
    const failing = await cli(["doctor", "--json"], { env });
    assert.equal(failing.code, 3);
    const findings = JSON.parse(failing.stdout) as {
      check: string;
      level: string;
      what: string;
      mend: string;
    }[];
    const blocking = findings.filter(({ level }) => level === "block");
    assert.deepEqual(
      blocking.map(({ check }) => check),
      ["docker-engine"],
    );
    assert.match(blocking[0]?.what ?? "", /Cannot connect/);
    assert.notEqual(blocking[0]?.mend, "");
  });

  it("prints a JSON Schema for editors", async () => {
    const { stdout } = await cli(["schema", "cluster"]);
    assert.equal((JSON.parse(stdout) as { title: string }).title, "mesos-matrix cluster file");
  });

  it("filters the version list by minimum version, release candidates and vendor", async () => {
    const plain = await cli(["versions", "--since", "1.9.0"]);
    const names = plain.stdout.split("\n").map((line) => line.split(" ")[0] ?? "");
    const clusterd = /^1\.11\.0-\d/;
    assert.deepEqual(
      names.filter((name) => !clusterd.test(name)),
      ["1.9.0", "1.10.0", "1.11.0", "master", ""],
    );
    assert.ok(names.some((name) => clusterd.test(name)));
    const candidates = await cli(["versions", "--since", "1.11.0-rc1", "--rc", "--json"]);
    const tags = (JSON.parse(candidates.stdout) as { tag: string }[]).map(({ tag }) => tag);
    assert.deepEqual(
      tags.filter((tag) => !clusterd.test(tag)),
      ["1.11.0-rc1", "1.11.0", "master"],
    );
    const vendor = await cli(["versions", "--vendor", "redjack"]);
    assert.match(vendor.stdout, /^0\.21\.0 +\d{4}-\d\d-\d\d {2}[0-9a-f]{12} {2}mesosphere, redjack\n$/);
    const wrong = await cli(["versions", "--since", "1.99"]);
    assert.equal(wrong.code, 2);
    assert.match(wrong.stderr, /the nearest are/);
  });
});
