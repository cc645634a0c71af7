import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { EditedCluster } from "../helpers/edited-cluster";
import { patient, Scratch } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { TestStack } from "../helpers/stack";

const aclsFor = (...roles: string[]): string =>
  JSON.stringify({ register_frameworks: [{ principals: { type: "ANY" }, roles: { values: roles } }] });
const masters = (file: string): object => ({ masters: { count: 3, flags: { ...patient, acls: { file } } } });

/** Runs an update, and returns the most masters that were down at once, and how many were created. */
async function watching(
  cluster: string,
  update: () => Promise<unknown>,
): Promise<[down: number, created: number]> {
  const created = ["container", "ls", "--all", "--quiet", "--filter", `name=${cluster}-master-`];
  const before = (await docker(created)).split("\n");
  let down = 0;
  let isOver = false;
  const done = update().finally(() => (isOver = true));
  // The engine keeps only its last events, and other tests cause many.
  const count = async (): Promise<void> => {
    const running = await docker(["ps", "--quiet", "--filter", `name=${cluster}-master-`]);
    down = Math.max(down, 3 - running.split("\n").filter(Boolean).length);
    if (!isOver) return count();
  };
  await Promise.all([done, count()]);
  return [down, (await docker(created)).split("\n").filter((id) => !before.includes(id)).length];
}

describe("three masters whose file changes", function () {
  this.timeout(900_000);

  describe("under mesos-matrix up", function () {
    inOrder(this);
    const cluster = new EditedCluster();
    const acls = (node: string): Promise<string> => cluster.exec(node, "cat /etc/mesos-matrix/flags/acls");

    before(async () => {
      cluster.scratch.file("acls.json", aclsFor("web"));
      cluster.write(masters("acls.json"));
      await cluster.expect(0, "up");
    });
    after(() => cluster[Symbol.asyncDispose]());

    it("are replaced one at a time, without a danger", async () => {
      cluster.scratch.file("acls.json", aclsFor("web", "batch"));
      assert.match(await cluster.expect(10, "preview", "--verbose"), /recreated one after another/);
      assert.deepEqual(await watching(cluster.name, () => cluster.expect(0, "up")), [1, 3]);
      for (const node of ["master-1", "master-2", "master-3"]) assert.match(await acls(node), /batch/);
    });

    it("keep their quorum if Mesos refuses the file, and recover once it is corrected", async () => {
      cluster.scratch.file("acls.json", JSON.stringify({ register_frameworks: [{ roles: 7 }] }));
      cluster.write({ ...masters("acls.json"), readyTimeout: "20s" });
      const failing = async (): Promise<void> =>
        assert.match(
          await cluster.expect(4, "up"),
          /update incomplete: master-\d is not ready after 20 s[^]*acls/,
        );
      assert.equal((await watching(cluster.name, failing))[1], 1);
      cluster.scratch.file("acls.json", aclsFor("cron"));
      cluster.write(masters("acls.json"));
      assert.deepEqual(await watching(cluster.name, () => cluster.expect(0, "up")), [1, 3]);
    });
  });

  it("are replaced one at a time by pulumi up too", async () => {
    using scratch = new Scratch();
    await using stack = new TestStack(600);
    stack.configure({
      mesos: { version: "1.11.0", image: "apache" },
      ...masters(scratch.file("acls.json", aclsFor("web"))),
    });
    await stack.init();
    await stack.must("up", "--yes", "--skip-preview");
    scratch.file("acls.json", aclsFor("batch"));
    const update = async (): Promise<void> =>
      assert.doesNotMatch(await stack.must("up", "--yes", "--skip-preview"), /dangerous/);
    assert.deepEqual(await watching(stack.name, update), [1, 3]);
  });
});
