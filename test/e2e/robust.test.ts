import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { simulatorImage } from "../../core/images/sources/simulator";
import { removeLeftovers } from "../../core/inventory/engine-labels";
import { stateDir } from "../../core/system/paths";
import { docker } from "../../core/engine/docker";
import { eventually } from "../helpers/mesos";
import {
  cli,
  labelled,
  objectsOfRun,
  quietOptions,
  reportOf,
  Scratch,
  start,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { inOrder } from "../helpers/in-order";

const up = ["--mesos", "1.11.0", "--image", "apache"];

describe("mesos-matrix under adverse conditions", function () {
  it("rejects an invalid cluster name without changing anything", async () => {
    const witness = path.join(stateDir(), "stacks");
    mkdirSync(witness, { recursive: true });
    for (const verb of ["env", "down", "logs"]) {
      for (const name of ["..", ".", "", "../../x", "A b"]) {
        const { code, stderr } = await cli([verb, name]);
        assert.equal(code, 2, `${verb} ${name}: ${stderr}`);
        assert.doesNotMatch(stderr, /at .*\.js:\d+/);
      }
    }
    assert.ok(existsSync(witness));
  });

  describe("with a single cluster", function () {
    inOrder(this);
    const name = uniqueName("two");
    after(async () => {
      await cli(["down", name]);
      // Remove the Docker resources directly as well, because the suite `faults` runs this test with a
      // deliberately broken `down`.
      await removeLeftovers(name);
    });

    it('lets only one of two concurrent "up" commands for the same cluster proceed', async () => {
      const both = await Promise.all([1, 2].map(() => cli(["up", ...up, "--name", name])));
      const codes = both.map(({ code }) => code).sort();
      assert.equal(codes[0], 0, both.map(({ stderr }) => stderr).join("\n---\n"));
      // The second `up` either finds the lock held, or starts late enough to find the cluster ready.
      assert.ok(codes[1] === 3 || codes[1] === 0, both.map(({ stderr }) => stderr).join("\n---\n"));
      const ls = await cli(["ls"]);
      assert.match(ls.stdout, new RegExp(`^${name} +1\\.11\\.0 real +3/3 `, "m"));
    });

    it("recreates a removed container and waits until the cluster is ready", async () => {
      await docker(["rm", "--force", `${name}-agent-1`]);
      const again = await cli(["up", ...up, "--name", name, "--json"]);
      assert.equal(again.code, 0, again.stderr);
      const { agents } = JSON.parse(again.stdout) as { agents: { published: string }[] };
      const health = await fetch(`http://${agents[0]?.published ?? ""}/health`);
      assert.equal(health.status, 200);
    });

    it("removes the cluster even if its Pulumi state file is truncated", async () => {
      const state = path.join(stateDir(), "pulumi", ".pulumi", "stacks", "mesos-matrix", `${name}.json`);
      assert.ok(existsSync(state));
      writeFileSync(state, "");
      await succeeds(cli(["down", name]));
      assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
      assert.equal(existsSync(state), false);
      assert.equal((await cli(["ls"])).stdout.includes(name), false);
    });
  });

  it("removes a volume that no stack knows, with --without-state", async () => {
    const name = uniqueName("stray");
    const label = `mesos-matrix.cluster=${name}`;
    await docker(["volume", "create", "--label", label, name]);
    try {
      const { code, stderr } = await cli(["down", name, "--without-state"]);
      assert.deepEqual([code, await labelled(label)], [0, []], stderr);
    } finally {
      await docker(["volume", "rm", "--force", name]);
    }
  });

  it('lists the resources that an interrupted "up" could not remove, even with --quiet @long', async () => {
    const name = uniqueName("held");
    const guest = `${name}-guest`;
    const { reference } = await simulatorImage("1.11.0", quietOptions);
    // The `sleep` command keeps `up` running until the test interrupts it.
    const running = start(["bin/mesos-matrix", "--quiet", "up", ...up, "--name", name, "--", "sleep", "600"]);
    try {
      const label = `mesos-matrix.cluster=${name}`;
      const network = await eventually("the cluster's network", 120, async () => {
        const found = await docker(["network", "ls", "--filter", `label=${label}`, "--format", "{{.Name}}"]);
        return found.trim() === "" ? undefined : found.trim();
      });
      const program = ["--entrypoint", "sleep", reference, "600"];
      // Start an extra container that uses a volume, so that the volume cannot be removed. The network can
      // still be removed once the container is detached.
      await docker(["volume", "create", "--label", label, guest]);
      const place = ["--network", network, "--volume", `${guest}:/held`];
      await docker(["run", "--detach", "--name", guest, ...place, ...program]);
      running.child.kill("SIGINT");
      const { code, stderr } = await running.ended;
      assert.equal(code, 130, stderr);
      assert.match(stderr, new RegExp(`^could not be removed: volume ${guest} \\(`, "m"));
      assert.equal(await docker(["network", "ls", "--quiet", "--filter", `name=${network}`]), "");
    } finally {
      running.child.kill("SIGINT");
      await running.ended;
      await docker(["rm", "--force", guest]);
      assert.equal((await cli(["down", name])).code, 0);
    }
  });

  it("prints advice instead of a stack trace if Docker is unreachable", async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", matrixFile({ command: ["true"] }));
    const env = { DOCKER_HOST: `unix://${scratch.path}/nowhere.sock` };
    for (const args of [["ls"], ["up", ...up], ["logs", "x"], ["run", file, "--out", scratch.path]]) {
      const { code, stderr } = await cli(args, { env });
      assert.equal(code, 3, `${args.join(" ")}: ${stderr}`);
      assert.match(stderr, /no Docker engine answers/);
      assert.doesNotMatch(stderr, /at .*\.js:\d+/);
    }
  });

  it("reports a missing secret before creating anything", async () => {
    using scratch = new Scratch();
    const test = { env: { TOKEN: { secret: { env: "NOT_SET_ANYWHERE" } } } };
    const file = scratch.file("m.yaml", matrixFile({ command: ["true"], test }));
    const { code, stderr } = await cli(["run", file, "--out", scratch.path]);
    assert.equal(code, 3, stderr);
    assert.match(stderr, /test\.env\.TOKEN: the environment variable NOT_SET_ANYWHERE is not set/);
    assert.doesNotMatch(stderr, /: create/);
  });

  it("refuses to take down a cluster that an active run is using @long", async () => {
    using scratch = new Scratch();
    const wait = `until test -e '${scratch.path}/asked'; do sleep 0.1; done`;
    const file = scratch.file("m.yaml", matrixFile({ command: ["sh", "-c", wait] }));
    const running = start(["bin/mesos-matrix", "run", file, "--out", scratch.path, "--json"]);
    await running.sees(/: test$/m);
    const [run = ""] = readdirSync(scratch.path).filter((name) => /^[0-9a-f]{8}$/.test(name));
    const cell = readdirSync(scratch.at(run)).find((name) => name.startsWith("mesos-1-11-0-")) ?? "";
    const down = await cli(["down", cell]);
    scratch.file("asked", "");
    assert.equal(down.code, 3, down.stderr);
    assert.match(down.stderr, /is in use by process \d+/);
    const stdout = await succeeds(running.ended);
    assert.deepEqual(await objectsOfRun(reportOf(stdout).run), []);
  });
});
