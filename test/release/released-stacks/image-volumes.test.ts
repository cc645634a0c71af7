// Run this test with `npm run test:release released-stacks`. It needs the git history.
import assert from "node:assert/strict";
import * as path from "node:path";
import { docker } from "../../../core/engine/docker";
import { EditedCluster, withDeclaredVolume } from "../../helpers/edited-cluster";
import { root, Scratch, start, succeeds } from "../../helpers/harness";
import { inOrder } from "../../helpers/in-order";
import { checkOut } from "../../helpers/released-tree";

const release = "817ba83a";

describe(`the volumes of images in a cluster that ${release} created`, function () {
  this.timeout(1_200_000);
  inOrder(this);
  const cluster = new EditedCluster();
  const server = { build: withDeclaredVolume, command: ["sleep", "infinity"], init: true, user: "nobody" };
  const db = { ...server, volumes: ["logs:/logs"] };
  const containers = (): Promise<string> =>
    docker(["ps", "--all", "--filter", `name=${cluster.name}-`, "--format", "{{.Names}} {{.ID}}"]);
  const rowOf = (node: string): Promise<string> =>
    cluster.exec(node, "stat -c %U /srv/db /srv/db/row; cat /srv/db/row");

  before(async () => {
    using scratch = new Scratch();
    cluster.write({ containers: { db, cache: server } });
    const program = path.relative(root, path.join(checkOut(release, scratch), "bin", "mesos-matrix"));
    await succeeds(start([program, "up", cluster.file], { seconds: 900 }).ended);
    for (const node of ["db", "cache"]) await cluster.exec(node, "echo precious >/srv/db/row");
  });
  after(() => cluster[Symbol.asyncDispose]());

  it("cost no container in an update without an edit", async () => {
    const before = await containers();
    assert.match(await cluster.expect(0, "preview"), /no change/);
    await cluster.expect(0, "up");
    assert.equal(await containers(), before);
  });

  it("keep their data and owners through two recreations of their container", async () => {
    for (const LOG of ["debug", "trace"]) {
      cluster.write({ containers: { db: { ...db, environment: { LOG } }, cache: server } });
      assert.match(
        await cluster.expect(10, "preview", "--verbose"),
        /keeps the volume logs and volume \S+ of db/,
      );
      await cluster.expect(0, "up");
      assert.deepEqual(
        [await cluster.exec("db", "echo $LOG"), await rowOf("db")],
        [LOG, "nobody\nnobody\nprecious"],
      );
    }
  });

  it("are deleted with their container only if the user accepts that", async () => {
    cluster.write({ containers: { db: { ...db, environment: { LOG: "trace" } } } });
    assert.match(
      await cluster.expect(2, "up"),
      /cache\n +This deletes its volume \/srv\/db\.[^]*data-deleted/,
    );
    assert.match(await rowOf("cache"), /precious/);
  });
});
