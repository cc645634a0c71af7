import assert from "node:assert/strict";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { removeCluster } from "../../automation/clusters/removal/remove-cluster";
import { stateDir } from "../../core/system/paths";
import { openStack } from "../../core/pulumi/stack";
import { forgetStack } from "../helpers/forget-stack";
import { uniqueName } from "../helpers/harness";

describe("a stack that another machine has locked", () => {
  it('causes "down" to stop and name the lock holder', async () => {
    const name = uniqueName("held");
    const { stack } = await openStack(name, () => Promise.resolve());
    const folder = path.join(stateDir(), "pulumi/.pulumi/locks/organization/mesos-matrix", name);
    const lock = path.join(folder, "a5d4.json");
    mkdirSync(folder, { recursive: true });
    const since = "2026-01-31T12:00:00Z";
    const holder = { pid: process.pid, username: "jane", hostname: "ci-7", timestamp: since };
    writeFileSync(lock, JSON.stringify(holder));
    try {
      const left = await removeCluster(name);
      const lockDescription = `all of ${name}: jane on ci-7 (process ${process.pid}, since ${since}) is working on the stack ${name}\n`;
      assert.ok(left[0]?.startsWith(lockDescription), left.join());
      assert.ok(existsSync(lock));
    } finally {
      await stack.cancel();
      await forgetStack(name);
    }
  });
});
