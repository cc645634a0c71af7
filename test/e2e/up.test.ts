import assert from "node:assert/strict";
import { cli, labelled, Scratch, uniqueName } from "../helpers/harness";

describe("mesos-matrix up", () => {
  it("explains why a cluster did not become ready @long", async () => {
    using scratch = new Scratch();
    const other = uniqueName("cl");
    const masters = { flags: { acls: { secret: { env: "BROKEN" } } } };
    const file = scratch.file(
      "c.yaml",
      JSON.stringify({
        apiVersion: "mesos-matrix/v1",
        kind: "Cluster",
        name: other,
        cluster: { mesos: { version: "1.11.0", image: "apache" }, masters },
      }),
    );
    const env = { BROKEN: '{"run_tasks": "no rule"}' };
    const failed = await cli(["up", file], { env });
    assert.equal(failed.code, 4, failed.stderr);
    assert.equal(failed.stderr.match(/missing:$/gm)?.length, 1, failed.stderr);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${other}`), []);
    const [, , suggested = ""] = /to keep it for inspection: (\S+) (.*)$/m.exec(failed.stderr) ?? [];
    assert.equal(suggested, `up ${file} --keep`);
    try {
      const kept = await cli(suggested.split(" "), { env });
      assert.equal(kept.code, 4, kept.stderr);
      assert.match(kept.stderr, new RegExp(`to remove it: \\S+ down ${other}$`, "m"));
      assert.equal((await cli(["logs", other, "master-1"])).code, 0);
    } finally {
      assert.equal((await cli(["down", other])).code, 0);
    }
  });

  it("runs a command against a temporary cluster and returns the command's exit code", async () => {
    using scratch = new Scratch();
    const other = uniqueName("cl");
    const file = scratch.file(
      "c.yaml",
      JSON.stringify({
        apiVersion: "mesos-matrix/v1",
        kind: "Cluster",
        name: other,
        cluster: { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" },
      }),
    );
    const script = 'echo "$MESOS_MATRIX_MESOS_VERSION at $MESOS_MATRIX_MASTER"; exit 42';
    // Arguments after `--` go to the user's command, even if they look like options.
    const command = ["env", "--unset=NOTHING", "sh", "-c", script];
    const { code, stdout, stderr } = await cli(["up", file, "--mesos", "1.4.3", "--", ...command]);
    assert.equal(code, 42, stderr);
    assert.match(stdout, /^1\.4\.3 at [\d.]+:5050$/m);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${other}`), []);
  });
});
