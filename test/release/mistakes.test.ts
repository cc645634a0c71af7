import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { cli, reportOf, root, Scratch } from "../helpers/harness";

const example = parse(readFileSync(path.join(root, "examples/drills.yaml"), "utf8")) as {
  cluster: { masters: object };
  test: { command: string[] };
};

const sample = "mesos-matrix-sample";
const abandoned =
  /^task hello-\d\.1 still runs on agent-\d, but no scheduler is subscribed under its framework id; /;

/**
 * The deliberate bugs in the sample framework. Each entry names the drill that should catch the bug and the
 * checks that must fail.
 */
const mistakes: Record<string, { drill: string; fails: Record<string, RegExp> }> = {
  "no-resubscription": {
    drill: "leader-dies",
    fails: {
      subscription: new RegExp(`^${sample} did not subscribe again; .* send SUBSCRIBE with the old id$`),
      strays: abandoned,
    },
  },
  "new-framework-id": {
    drill: "leader-dies",
    fails: {
      subscription: new RegExp(
        `^a framework named ${sample} subscribed with a new id; keep the id from SUBSCRIBED`,
      ),
      strays: abandoned,
    },
  },
  "no-heartbeat-timeout": {
    drill: "connection-cut",
    fails: {
      subscription: new RegExp(
        `^${sample} did not subscribe again after .* if no heartbeat arrives for 75 s$`,
      ),
    },
  },
  "no-kill": {
    drill: "agent-partitioned",
    fails: {
      strays:
        /^task hello-\d\.1 still runs on agent-\d after TASK_UNREACHABLE, next to the later task hello-\d\.2 of the same name; kill one of the two/,
    },
  },
  "no-acknowledgement": {
    drill: "agent-partitioned",
    fails: {
      updates: new RegExp(
        `^Mesos still waits for ${sample} to acknowledge TASK_\\w+ of task hello-\\d\\.1; send ACKNOWLEDGE`,
      ),
    },
  },
};

/**
 * Runs the sample framework with one deliberate bug enabled, on the smallest cluster that supports the drill.
 */
async function run(mistake: string, drill: string) {
  using scratch = new Scratch();
  const masters = { ...example.cluster.masters, count: drill === "leader-dies" ? 3 : 1 };
  const cluster = { ...example.cluster, zookeeper: { count: 1 }, masters };
  const command = [...example.test.command, `--mistake=${mistake}`];
  // Use a short recovery timeout, because a drill check fails only when that timeout has expired.
  const test = { ...example.test, command, drill: { name: drill, recovery: "30s" } };
  const file = scratch.file(
    "m.yaml",
    JSON.stringify({ ...example, cluster, axes: { mesos: ["1.11.0"] }, test }),
  );
  return await cli(["run", file, "--out", scratch.path, "--json"], { seconds: 480 });
}

describe("a deliberate bug in the sample framework", function () {
  this.timeout(500_000);

  for (const [mistake, { drill, fails }] of Object.entries(mistakes)) {
    it(`is detected by the ${drill} drill (${mistake})${mistake === "no-acknowledgement" ? "" : " @soak"}`, async () => {
      const { code, stdout, stderr } = await run(mistake, drill);
      assert.equal(code, 5, stdout + stderr);
      const [cell] = reportOf(stdout).cells;
      const failed = cell?.drill?.claims.filter(({ outcome }) => outcome === "failed") ?? [];
      assert.deepEqual(
        failed.map(({ id }) => id),
        Object.keys(fails),
        cell?.reason,
      );
      for (const { id, message } of failed) assert.match(message, fails[id]!);
      assert.ok(cell?.reason.startsWith(failed[0]!.message), cell?.reason);
    });
  }
});
