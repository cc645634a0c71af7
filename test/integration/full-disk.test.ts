import assert from "node:assert/strict";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { ClusterHeldError, holdCluster } from "../../core/records/holds/hold";
import { locksFolder, stateDir } from "../../core/system/paths";
import { failureMessage } from "../../core/connection/failure";
import { needsRoot } from "../helpers/needs";
import { SmallDisk } from "../helpers/small-disk";
import { withEnv } from "../helpers/with-env";

needsRoot("mount a file system").describe("a full state folder", () => {
  it("lets a removal hold a cluster, but never together with an update", () => {
    using disk = new SmallDisk();
    using _ = withEnv({ XDG_STATE_HOME: disk.path });
    const update = holdCluster("a", "update");
    disk.fill();
    assert.throws(() => holdCluster("a", "removal"), ClusterHeldError);
    update.release();
    disk.fill();
    const removal = holdCluster("a", "removal");
    assert.throws(() => holdCluster("a", "removal"), ClusterHeldError);
    disk.free();
    assert.throws(() => holdCluster("a", "update"), ClusterHeldError);
    removal.release();
    holdCluster("a", "update").release();
    assert.deepEqual(readdirSync(locksFolder()), []);
  });

  it("is named by a write that fails", () => {
    using disk = new SmallDisk();
    using _ = withEnv({ XDG_STATE_HOME: disk.path });
    mkdirSync(stateDir());
    disk.fill();
    const namesFolder = (error: unknown): boolean =>
      new RegExp(`^cannot use ${stateDir()}\\S*: the disk is full\n`).test(failureMessage(error));
    assert.throws(() => holdCluster("a", "update"), namesFolder);
    assert.throws(() => writeFileSync(path.join(stateDir(), "any"), "text"), namesFolder);
  });
});
