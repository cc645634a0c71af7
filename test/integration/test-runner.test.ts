import assert from "node:assert/strict";
import { globSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { leftoverProcessesOf } from "../../core/system/leftover-processes";
import { docker } from "../../core/engine/docker";
import { labelled, root, Scratch, start, succeeds, uniqueName } from "../helpers/harness";
import { eventually } from "../helpers/mesos";

describe("the test runner", () => {
  it("is not kept alive by a file whose tests --grep leaves out", async () => {
    const files = globSync("test/{e2e,integration,release}/**/*.test.ts", { cwd: root }).map(
      (file) => `dist/${file.replace(/ts$/, "js")}`,
    );
    const mocha = [process.execPath, "node_modules/mocha/bin/mocha.js", "--grep", "^$"];
    const stdout = await succeeds(start([...mocha, ...files]).ended);
    assert.match(stdout, /\b0 passing/);
  });

  for (const [signal, file, title, tag] of [
    ["SIGINT", "test/e2e/quick/run.test.ts", "runs the quickstart matrix", " @soak"],
    ["SIGTERM", "test/e2e/local-cluster.test.ts", "starts a cluster without a config file", ""],
  ] as const) {
    it(`stops its tests and removes only their clusters on ${signal}${tag}`, async () => {
      using scratch = new Scratch();
      const other = uniqueName("bystander");
      const argv = [process.execPath, "packages/toolchain/test.js", "test", file, "--grep", title];
      // Without the variable, this runner does not join the run that it is part of.
      const runner = start(argv, { env: { MM_TEST_RUN: "", TMPDIR: scratch.path } });
      await docker(["volume", "create", "--label", `mesos-matrix.cluster=${other}`, other]);
      try {
        const cluster = await eventually("a container of the test's cluster", 200, async () => {
          const [stack] = globSync("*/state/mesos-matrix/stacks/*", { cwd: scratch.path });
          const name = path.basename(stack ?? "none");
          return (await labelled(`mesos-matrix.cluster=${name}`)).includes(`${name}-master-1`)
            ? name
            : undefined;
        });
        assert.notDeepEqual(processesWith(`TMPDIR=${scratch.path}`), []);
        runner.child.kill(signal);
        const { code, stdout, stderr } = await runner.ended;
        assert.deepEqual({ code, stdout }, { code: 130, stdout: "" }, stderr);
        assert.deepEqual(await labelled(`mesos-matrix.cluster=${cluster}`), []);
        assert.deepEqual([...processesWith(`TMPDIR=${scratch.path}`), ...leftoverProcessesOf(cluster)], []);
        assert.deepEqual(await labelled(`mesos-matrix.cluster=${other}`), [other]);
      } finally {
        runner.child.kill(signal);
        await runner.ended;
        await docker(["volume", "rm", other]);
      }
    });
  }
});

/** Returns the command line of every process that has this entry in its environment. */
function processesWith(entry: string): string[] {
  return readdirSync("/proc").flatMap((pid) => {
    try {
      const found = readFileSync(`/proc/${pid}/environ`, "utf8").split("\0").includes(entry);
      return found ? [readFileSync(`/proc/${pid}/cmdline`, "utf8")] : [];
    } catch {
      return [];
    }
  });
}
