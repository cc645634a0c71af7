import assert from "node:assert/strict";
import { statSync } from "node:fs";
import * as path from "node:path";
import { stateDir } from "../../core/system/paths";
import { docker } from "../../core/engine/docker";
import { cli, clusterText, labelled, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { withImages } from "../helpers/with-images";
import { addressOf, leadingState } from "../helpers/mesos";
import { inOrder } from "../helpers/in-order";

const up = ["--mesos", "1.8.1", "--image", "apache"];

describe("mesos-matrix with a local cluster", function () {
  inOrder(this);
  const name = uniqueName("cl");
  withImages();
  after(() => cli(["down", name]));

  it("starts a cluster without a config file", async () => {
    const { code, stdout, stderr } = await cli(["up", ...up, "--name", name]);
    assert.equal(code, 0, stderr);
    assert.match(
      stdout,
      new RegExp(`^${name} is ready: real Mesos 1\\.8\\.1, leading master master-1$`, "m"),
    );
    assert.match(stdout, /http:\/\/127\.0\.0\.1:\d+/);
    assert.match(stderr, /^3\/3 containers$/m);
    assert.doesNotMatch(stderr, /\n\n/, "the progress output has no blank lines");
    assert.match(stdout, new RegExp(`mesos-matrix down ${name}`));
  });

  /** Returns the time at which Pulumi last wrote the stack's state. */
  const written = (): number =>
    statSync(path.join(stateDir(), "pulumi", ".pulumi", "stacks", "mesos-matrix", `${name}.json`)).mtimeMs;

  it('skips Pulumi when "up" is run again on an unchanged cluster', async () => {
    const before = await labelled(`mesos-matrix.cluster=${name}`);
    const state = written();
    const { code, stdout, stderr } = await cli([
      "up",
      ...up,
      "--name",
      name,
      "--json",
      "--log-format",
      "json",
    ]);
    assert.equal(code, 0, stderr);
    assert.equal((JSON.parse(stdout) as { cluster: string }).cluster, name);
    assert.doesNotMatch(stderr, /containers/, "no container was created");
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), before);
    assert.equal(written(), state);
  });

  it("warns if the user's command succeeds without registering a framework", async () => {
    const { code, stderr } = await cli(["up", ...up, "--name", name, "--", "true"]);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /^no framework registered .* MESOS_MATRIX_MASTER$/m);
  });

  it("restarts a manually stopped container when the up command runs again", async () => {
    await docker(["stop", "--time", "0", `${name}-agent-1`]);
    await succeeds(cli(["up", ...up, "--name", name]));
    assert.match((await cli(["status", name])).stdout, /^agent-1 +running/m);
  });

  it("prints shell variables that point to the leading master", async () => {
    const { code, stdout } = await cli(["env", name]);
    assert.equal(code, 0);
    const master = /^export MESOS_MATRIX_MASTER='([\d.:]+)'$/m.exec(stdout)?.[1];
    assert.ok(master, stdout);
    assert.equal((await fetch(`http://${master}/health`)).status, 200);
  });

  it("prints the logs of a single node or of all nodes", async () => {
    const one = await cli(["logs", name, "master-1"]);
    assert.equal(one.code, 0);
    assert.match(one.stdout, /Elected as the leading master/);
    const all = await cli(["logs", name]);
    assert.match(all.stdout, /^agent-1 \| /m);
    assert.match(all.stdout, /^zookeeper-1 \| /m);
    const json = await cli(["logs", name, "master-1", "--json"]);
    const [logs] = JSON.parse(json.stdout) as { node: string; lines: string[] }[];
    assert.equal(logs?.node, "master-1");
    assert.match(logs.lines.join("\n"), /Elected as the leading master/);
    const none = await cli(["logs", name, "master-9"]);
    assert.equal(none.code, 3);
    assert.match(none.stderr, /write leader, or one of agent-1, master-1, zookeeper-1/);
  });

  it("previews no change for the running version, and an upgrade for a newer one", async () => {
    using scratch = new Scratch();
    const preview = (version: string) => {
      const cluster = { mesos: { version, image: "apache" } };
      const file = clusterText(cluster, name);
      return cli(["preview", scratch.file("cluster.yaml", file), "--detailed-exitcode"]);
    };
    const same = await preview("1.8.1");
    assert.equal(same.code, 0, same.stdout + same.stderr);
    assert.match(same.stdout, /against what is deployed: no change$/m);
    const newer = await preview("1.11.0");
    assert.equal(newer.code, 10, newer.stdout + newer.stderr);
    assert.match(newer.stdout, /1\.8\.1 -> 1\.11\.0/);
  });

  it("upgrades Mesos inside the same containers", async () => {
    const ids = () => docker(["ps", "--quiet", "--filter", `label=mesos-matrix.cluster=${name}`]);
    const before = await ids();
    await succeeds(cli(["upgrade", name, "--to", "1.11.0"]));
    assert.equal(await ids(), before);
    const state = await leadingState([await addressOf(`${name}-master-1`, 5050)]);
    assert.deepEqual([state?.version, state?.slaves.map(({ version }) => version)], ["1.11.0", ["1.11.0"]]);
  });

  it("lists the cluster and then removes all its resources", async () => {
    const ls = await cli(["ls"]);
    assert.match(ls.stdout, new RegExp(`^${name} +1\\.11\\.0 real +3/3 `, "m"));
    const down = await cli(["down", name]);
    assert.equal(down.code, 0, down.stderr);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
    const quiet = await cli(["--quiet", "down", name]);
    assert.deepEqual([quiet.code, quiet.stdout, quiet.stderr], [0, "", ""]);
    const missingCluster = await cli(["logs", name, "--quiet"]);
    assert.equal(missingCluster.code, 3);
    assert.match(missingCluster.stderr, /there is no cluster/, "--quiet does not hide errors");
    const again = await cli(["down", name, "--json", "--log-format", "json"]);
    const { at, ...news } = JSON.parse(again.stderr) as { at: string };
    assert.deepEqual(news, { event: "note", text: `there is no cluster ${name}; nothing to remove` });
    assert.match(at, /^\d{4}-\d\d-\d\dT[\d:.]+Z$/);
    assert.equal(again.code, 0);
    assert.deepEqual(JSON.parse(again.stdout), { cluster: name, removed: false });
    assert.match(again.stderr, /there is no cluster/);
    const env = await cli(["env", name]);
    assert.equal(env.code, 3);
    assert.match(env.stderr, new RegExp(`there is no cluster ${name}`));
  });
});
