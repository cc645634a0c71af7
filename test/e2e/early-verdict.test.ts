import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { stackFolder } from "../../core/pulumi/stack-folder";
import { workerOf } from "../../core/system/leftover-processes";
import { eventually } from "../helpers/mesos";
import { needsRoot } from "../helpers/needs";
import { cli, objectsOfRun, reportOf, Scratch, start } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

/** Runs a test that fails. The removal of its network is held up until the verdict is shown and `disturb` has run. */
async function disturbRemoval(disturb: (cluster: string) => void) {
  using scratch = new Scratch();
  const client = execFileSync("sh", ["-c", "command -v docker"], { encoding: "utf8" }).trim();
  const hold = scratch.file("hold", "");
  const held = scratch.at("held");
  const wait = `touch ${held}; while [ -e ${hold} ]; do sleep 0.1; done`;
  const script = `#!/bin/sh\ncase "$*" in *"network rm"*) ${wait};; esac\nexec ${client} "$@"\n`;
  scratch.program("docker", script);
  const command = ["sh", "-c", `printf %s "$MESOS_MATRIX_CLUSTER" >${scratch.path}/name; exit 7`];
  const file = scratch.file("m.yaml", matrixFile({ command }));
  const env = { PATH: scratch.searchPath() };
  const running = start(["bin/mesos-matrix", "run", file, "--out", scratch.path, "--json"], { env });

  await running.sees(/^✗ mesos=1\.11\.0 {2}failed .*\nmesos=1\.11\.0: destroy$/m);
  await eventually("the removal", 120, () => Promise.resolve(existsSync(held) || undefined));
  disturb(readFileSync(scratch.at("name"), "utf8"));
  rmSync(hold);

  const { code, stdout, stderr } = await running.ended;
  const { run, cells } = reportOf(stdout);
  assert.deepEqual([code, cells[0]?.verdict, stderr.match(/^✗ /gm)?.length], [5, "failed", 1], stderr);
  assert.deepEqual(await objectsOfRun(run), []);
  return cells[0]!;
}

describe("the verdict of a failed test", () => {
  it("is shown before the removal, and stays if the worker dies in it", async () => {
    const cell = await disturbRemoval((cluster) => process.kill(-workerOf(cluster)!, "SIGKILL"));
    assert.match(cell.reason, /exit code 7/);
    assert.ok(cell.events.some(({ text }) => text.includes("ended unexpectedly (SIGKILL)")));
  });

  needsRoot("mount a small file system").it("stays if the removal ends with an error @soak", async () => {
    await using cleanUp = new AsyncDisposableStack();
    const cell = await disturbRemoval((cluster) => {
      const busy = path.join(stackFolder(cluster), "busy");
      mkdirSync(busy);
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", busy]);
      cleanUp.defer(async () => {
        execFileSync("umount", [busy]);
        await cli(["down", cluster]);
      });
    });
    assert.match(cell.reason, /exit code 7[^]*could not be removed: all of [^]*mesos-matrix down /);
    assert.doesNotMatch(cell.reason, /\n +at /);
  });
});
