import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { ClusterHeldError, holdCluster, holdersOf, holdWhenIdle } from "../../../core/records/holds/hold";
import { newOwnership } from "../../../core/lifetime/ownership";
import type { Purpose } from "../../../core/records/record-kinds";
import { locksFolder } from "../../../core/system/paths";
import { ownProcess } from "../../../core/system/process-name";
import { until } from "../../helpers/until";
import { withEnv } from "../../helpers/with-env";
import { needsLinux } from "../../helpers/needs";
import { useStateFolder } from "../../helpers/scratch";

const holdModule = JSON.stringify(require.resolve("../../../core/records/holds/hold"));
const purposes: readonly Purpose[] = ["update", "test", "reset", "fault", "removal", "extension"];

function canHold(purpose: Purpose, options: Parameters<typeof holdCluster>[2] = {}): boolean {
  try {
    holdCluster("a", purpose, options).release();
    return true;
  } catch (error) {
    if (error instanceof ClusterHeldError) return false;
    throw error;
  }
}

describe("holding a cluster", () => {
  let children: ChildProcess[];
  beforeEach(() => {
    children = [];
  });
  afterEach(() => {
    for (const child of children) child.kill("SIGKILL");
  });
  const scratch = useStateFolder();

  /** Runs a script in a child process that then stays alive. Resolves to `held` or to the message of its error. */
  async function inChild(script: string, shell = 'exec "$@"'): Promise<string> {
    const program = `const { holdCluster, workFor } = require(${holdModule});
      try { ${script}; console.log("held"); } catch (error) { console.log(error.message); }
      setTimeout(() => undefined, 60000);`;
    const child = spawn("sh", ["-c", shell, "sh", process.execPath, "-e", program], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    children.push(child);
    return String(await once(child.stdout, "data")).trim();
  }

  it("admits a fault during a test, an extension during anything but a removal, and nothing else", () => {
    const overlaps = purposes.map((held) => {
      using _hold = holdCluster("a", held);
      return `${held}: ${purposes.filter((wanted) => canHold(wanted)).join(" ")}`;
    });
    assert.deepEqual(overlaps, [
      "update: extension",
      "test: fault extension",
      "reset: extension",
      "fault: extension",
      "removal: ",
      "extension: update test reset fault extension",
    ]);
    assert.deepEqual(readdirSync(locksFolder()), []);
  });

  it("does not confuse clusters whose names begin alike", () => {
    using _hold = holdCluster("a-1", "removal");
    assert.ok(canHold("update"));
  });

  it("lets only the test itself upgrade its cluster, and not during a fault", async () => {
    await inChild('holdCluster("a", "test")');
    assert.ok(!canHold("update"));
    using _variable = withEnv({ MESOS_MATRIX_CLUSTER: "a" });
    assert.ok(canHold("update"));
    assert.ok(!canHold("removal"));
    using _fault = holdCluster("a", "fault");
    assert.ok(!canHold("update"));
  });

  it("recognises a command that the test's holder started without the cluster's variables", async () => {
    using _hold = holdCluster("a", "test");
    assert.equal(await inChild('holdCluster("a", "update")'), "held");
  });

  it("lets a worker act under its parent's hold, and no other process", async () => {
    using _hold = holdCluster("a", "removal", { work: "gc" });
    const nested = 'holdCluster("a", "removal", { nested: true })';
    assert.match(
      await inChild(nested),
      new RegExp(`^a is in use by process ${process.pid} for its removal \\(gc\\)\n.* kill ${process.pid}$`),
    );
    assert.equal(await inChild(`workFor(${JSON.stringify(ownProcess())}); ${nested}`), "held");
  });

  it("lets the test's holder, or the owner, remove the cluster although a drill still runs", async () => {
    const test = holdCluster("a", "test");
    assert.equal(await inChild('holdCluster("a", "fault")'), "held");
    assert.ok(canHold("removal", { nested: true }));
    assert.ok(!canHold("reset", { nested: true }));
    test.release();
    assert.ok(!canHold("removal", { nested: true }));
    scratch.file("mesos-matrix/stacks/a/cluster.json", {
      schema: 1,
      name: "a",
      ownership: { owner: ownProcess() },
    });
    assert.ok(canHold("removal", { nested: true }));
  });

  needsLinux.it("ends when its process is killed, even if no parent reaps that process", async () => {
    await inChild('holdCluster("a", "update")', '"$@" & exec sleep 60');
    const [holder] = holdersOf("a");
    assert.ok(holder !== undefined && !canHold("update"));
    process.kill(holder.pid, "SIGKILL");
    await until("the end of the hold", () => canHold("update") || undefined, 20);
  });

  it("is granted to exactly one of several processes that ask at once", async () => {
    const go = scratch.at("go");
    const script = `const fs = require("node:fs");
      fs.writeFileSync(${JSON.stringify(go)} + process.pid, "");
      while (fs.readdirSync(${JSON.stringify(scratch.path)}).filter((file) => file.startsWith("go")).length < 4);
      holdCluster("a", "update")`;
    const answers = await Promise.all([1, 2, 3, 4].map(() => inChild(script)));
    assert.equal(answers.filter((answer) => answer === "held").length, 1);
  });

  it("waits for a reset on request, but not for a test or a fault", async () => {
    const { signal } = new AbortController();
    const reset = holdCluster("a", "reset");
    const test = await holdWhenIdle("a", "test", { signal, onWait: () => reset.release() });
    const impatient = { signal, onWait: () => assert.fail("waited") };
    await assert.rejects(holdWhenIdle("a", "test", impatient), /for a test/);
    test.release();
    using _fault = holdCluster("a", "fault");
    await assert.rejects(holdWhenIdle("a", "test", impatient), /for a fault/);
  });
});

describe("newOwnership", () => {
  const spec = { name: "no-such-cluster", ttl: undefined, readyTimeout: 120 };

  it("gives a temporary cluster an expiry even without a ttl, and an owner unless it stays warm", () => {
    const own = newOwnership(spec, { kind: "process" });
    const warm = newOwnership(spec, { kind: "warm" });
    assert.deepEqual([own.owner, warm.owner], [ownProcess(), undefined]);
    for (const { expires = "" } of [own, warm]) assert.ok(Date.parse(expires) > Date.now());
  });

  it("gives a permanent cluster no owner, and an expiry only if it has a ttl", () => {
    assert.deepEqual([newOwnership(spec).owner, newOwnership(spec).expires], [undefined, undefined]);
    assert.notEqual(newOwnership({ ...spec, ttl: 60 }).expires, undefined);
  });
});
