// Earlier releases gave all `pulumi up` stacks of one name the same labels. Run this with
// `npm run test:release released-stacks`. It needs the git history.
import assert from "node:assert/strict";
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { docker } from "../../../core/engine/docker";
import { type Ended, labelled, root, Scratch, start, succeeds, uniqueName } from "../../helpers/harness";
import { mesos, now } from "../../helpers/team";
import { checkOut } from "../../helpers/released-tree";

describe("two stacks with one name that 459712c7 has both tried to create", function () {
  this.timeout(1_200_000);

  it("leave the cluster to the one that has its containers", async () => {
    using scratch = new Scratch();
    const name = uniqueName("twice");
    const old = checkOut("459712c7", scratch);
    const config = `Pulumi.${name}.yaml`;
    const run = (who: string, tree: string, program: string, ...args: string[]): Promise<Ended> => {
      const env = { XDG_STATE_HOME: scratch.at(who) };
      return start([path.relative(root, path.join(tree, "bin", program)), ...args], {
        cwd: tree,
        env,
        seconds: 600,
      }).ended;
    };
    const up = (who: string, tree: string): Promise<Ended> =>
      run(who, tree, "pulumi", "up", ...now, "--stack", name);
    const objects = async (): Promise<string[]> => [
      await docker(["ps", "--quiet", "--filter", `label=mesos-matrix.cluster=${name}`]),
      ...(await labelled(`mesos-matrix.cluster=${name}`)),
    ];
    writeFileSync(path.join(old, config), `config:\n  mesos-matrix:cluster: ${JSON.stringify({ mesos })}\n`);
    for (const who of ["ann", "bob"]) await succeeds(run(who, old, "pulumi", "stack", "init", name));
    await succeeds(up("ann", old));
    assert.notEqual((await up("bob", old)).code, 0);
    const before = await objects();
    copyFileSync(path.join(old, config), path.join(root, config));
    try {
      assert.match((await up("bob", root)).stdout, /belongs to another stack/);
      await succeeds(run("bob", root, "mesos-matrix", "down", name));
      assert.equal((await run("bob", root, "mesos-matrix", "down", name)).code, 3);
      await succeeds(up("ann", root));
      assert.deepEqual(await objects(), before);
      await succeeds(run("ann", root, "mesos-matrix", "down", name));
      assert.deepEqual(await objects(), [""]);
    } finally {
      rmSync(path.join(root, config));
    }
  });
});
