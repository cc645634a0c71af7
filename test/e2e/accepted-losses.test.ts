import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { debian } from "../helpers/containers-example";
import { EditedCluster, withDeclaredVolume } from "../helpers/edited-cluster";
import { cli, labelled } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";

describe("mesos-matrix up on a cluster with data", function () {
  inOrder(this);
  const cluster = new EditedCluster();
  const idle = { command: ["sleep", "infinity"], init: true };
  const settings = (log: string, others: object = {}): object => ({
    agents: [{ flags: { http_credentials: { secret: { file: "credential" } } } }],
    containers: { db: { ...idle, build: withDeclaredVolume, environment: { LOG: log } }, ...others },
  });

  before(async () => {
    cluster.scratch.file("credential", "node first-password\n");
    cluster.write(settings("info"));
    await cluster.expect(0, "up");
  });
  after(() => cluster[Symbol.asyncDispose]());

  it("keeps the volume that an image declares, and prints what it loses", async () => {
    await cluster.exec("db", "echo precious >/srv/db/row");
    cluster.write(settings("debug"));
    assert.match(
      await cluster.expect(0, "up"),
      /^this update of \S+ has losses:\n {2}\* Update the container db .*\n +Discards its files/m,
    );
    assert.equal(await cluster.exec("db", 'echo "$LOG" "$(cat /srv/db/row)"'), "debug precious");
  });

  it("refuses an edited secret that would replace an agent, as its preview says", async () => {
    const agent = await cluster.idOf("agent-1");
    cluster.scratch.file("credential", "node second-password\n");
    const said = (await cluster.expect(11, "preview")) + (await cluster.expect(2, "up"));
    assert.match(said, /agents\[0\]\.flags\.http_credentials changed/);
    assert.doesNotMatch(said, /-password/);
    assert.equal(await cluster.idOf("agent-1"), agent);
    cluster.scratch.file("credential", "node first-password\n");
  });

  it("refuses to delete a volume that a failed update has created", async () => {
    const cache = { ...idle, image: debian, volumes: ["rows:/data"] };
    cluster.write(
      settings("debug", { cache, worker: { image: debian, command: ["false"], depends_on: ["cache"] } }),
    );
    await cluster.expect(4, "up");
    await cluster.exec("cache", "echo precious >/data/row");
    cluster.write(settings("debug"));
    assert.match(
      await cluster.expect(2, "up"),
      /Remove the container cache\n +This deletes its volume rows\.[^]*data-deleted/,
    );
    assert.equal(await cluster.exec("cache", "cat /data/row"), "precious");
  });

  it("previews that loss, and deletes the volume with --yes @long", async () => {
    assert.match(await cluster.expect(11, "preview"), /This deletes its volume rows/);
    assert.match(await cluster.expect(0, "up", "--yes"), /cache\n +This deletes its volume rows/);
    assert.equal((await docker(["volume", "ls", "-q", "-f", `name=${cluster.name}-volume-rows`])).trim(), "");
  });

  it("leaves no volume after down", async () => {
    const mounts = [
      "container",
      "inspect",
      "--format",
      "{{range .Mounts}}{{.Name}}{{end}}",
      `${cluster.name}-db`,
    ];
    const volume = (await docker(mounts)).trim();
    assert.equal((await cli(["down", cluster.name])).code, 0);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${cluster.name}`), []);
    await assert.rejects(docker(["volume", "inspect", volume]), /no such volume/i);
  });
});
