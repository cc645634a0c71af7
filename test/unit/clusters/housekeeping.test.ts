import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import fc from "fast-check";
import { extendedExpiry } from "../../../core/model/identity";
import { judgeConfirmed, judgeGarbage } from "../../../core/lifetime/garbage";
import type { KnownCluster } from "../../../core/inventory/known-clusters";
import { LockedError, lockHolderOf, takeLock } from "../../../core/system/lock-file";
import { livenessOf, ownProcess, pidOf, type Liveness } from "../../../core/system/process-name";
import { abandonedTempFolders, removeTempFolder, tempFolder } from "../../../core/system/temp-folders";
import { locksFolder } from "../../../core/system/paths";
import { deadProcess } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { command } from "../cli/command-line";
import { newOwnership } from "../../../core/lifetime/ownership";

const now = new Date("2026-01-31T12:00:00.000Z");
const past = "2026-01-31T11:59:59.000Z";
const future = "2026-01-31T12:00:01.000Z";

function known(change: Partial<KnownCluster>): KnownCluster {
  return {
    name: "a",
    target: "local",
    run: "0a1b2c3d",
    cell: "a",
    mesos: "1.11.0",
    owner: undefined,
    kept: false,
    extended: false,
    created: past,
    expires: undefined,
    containers: 3,
    running: 3,
    pool: false,
    stack: true,
    here: true,
    worker: undefined,
    ...change,
  };
}

/** A process on another machine that holds a lock. This machine cannot tell whether the process is alive. */
const remoteHolder = {
  process: "4711.1@another-boot",
  pid: 4711,
  host: "ci-7",
  since: past,
  work: "run",
  purpose: "test" as const,
  file: "/a.lock",
};
const unseenText =
  /process 4711 on ci-7, which cannot be seen.*\nif that process is gone, remove \/\S+\.(?:lock|test)$/;

describe("garbage collection of clusters", () => {
  const worker = {
    process: ownProcess(),
    pid: 7,
    host: "h",
    since: past,
    work: "up a",
    purpose: "update" as const,
    file: "",
  };
  const scenes: readonly (readonly [
    what: string,
    Partial<KnownCluster>,
    Liveness,
    remove: boolean,
    why: RegExp,
  ])[] = [
    [
      "an expired resource whose label is no cluster name",
      { name: "../a", expires: past },
      "dead",
      false,
      /someone else/,
    ],
    ["a user's cluster without a ttl", {}, "lives", false, /it has no expiry date/],
    ["a user's cluster that has not expired yet", { expires: future }, "lives", false, /it lives until/],
    [
      "a user's cluster that has expired",
      { expires: past },
      "lives",
      true,
      /it expired at 2026-01-31T11:59:59/,
    ],
    ["a cell whose runner is alive", { owner: "1.1@x" }, "lives", false, /its runner, process 1, is alive/],
    [
      "an expired cell whose runner is alive",
      { owner: "1.1@x", expires: past },
      "lives",
      false,
      /its runner/,
    ],
    ["a cell whose runner is dead", { owner: "1.1@x", expires: future }, "dead", true, /process 1, is dead/],
    [
      "a cell that was started from another machine",
      { owner: "1.1@x", expires: future },
      "elsewhere",
      false,
      /another machine/,
    ],
    [
      "an expired cell that was started from another machine",
      { owner: "1.1@x", expires: past },
      "elsewhere",
      true,
      /expired/,
    ],
    [
      "an unexpired cell that was retained with --keep",
      { owner: "1.1@x", kept: true, expires: future },
      "dead",
      false,
      /kept until/,
    ],
    [
      "an expired cell that was retained with --keep",
      { owner: "1.1@x", kept: true, expires: past },
      "dead",
      true,
      /expired/,
    ],
    [
      "an unexpired cell whose lifetime was extended before its runner died",
      { owner: "1.1@x", extended: true, expires: future },
      "dead",
      false,
      /it lives until/,
    ],
    [
      "an expired cell whose lifetime was extended before its runner died",
      { owner: "1.1@x", extended: true, expires: past },
      "dead",
      true,
      /expired/,
    ],
    [
      "an expired cluster that a process is using",
      { expires: past, worker },
      "dead",
      false,
      /process 7 is using it/,
    ],
    [
      "an expired cluster that a process on another machine is using",
      { expires: past, worker: remoteHolder },
      "elsewhere",
      false,
      unseenText,
    ],
    [
      "a resource that has only one of the mesos-matrix labels",
      { run: "", stack: false, expires: past },
      "dead",
      false,
      /belong to someone else/,
    ],
    [
      "the local metadata of a cluster that was removed by hand",
      { here: false },
      "elsewhere",
      false,
      /its containers are gone; `mesos-matrix down a` removes/,
    ],
  ];
  for (const [what, change, life, remove, why] of scenes) {
    it(`${remove ? "removes" : "keeps"} ${what}`, () => {
      const sentence = judgeGarbage(known(change), now, () => life);
      assert.equal(sentence.remove, remove, sentence.why);
      assert.match(sentence.why, why);
    });
  }

  it("uses a default lifetime for a test cluster that has no ttl", () => {
    const minutes = (testSeconds: number, ttl?: number): number => {
      const { expires } = newOwnership({ name: "c", ttl, readyTimeout: 120 }, { kind: "warm", testSeconds });
      return Math.round((Date.parse(expires!) - Date.now()) / 60_000);
    };
    assert.deepEqual([minutes(600), minutes(24 * 3600), minutes(600, 3600)], [24 * 60, 48 * 60 + 4, 60]);
  });
});

describe("extendedExpiry", () => {
  it("never shortens a cluster's lifetime", () => {
    assert.equal(extendedExpiry(past, future), future);
    assert.equal(extendedExpiry(future, past), future);
    assert.equal(extendedExpiry(undefined, future), undefined);
  });
});

describe("process liveness check", () => {
  it("detects whether a process is alive, even if its pid has been reused", () => {
    const own = ownProcess();
    assert.equal(pidOf(own), process.pid);
    assert.equal(livenessOf(own), "lives");
    assert.equal(livenessOf(own.replace(/\.\d+@/, ".1@")), "dead", "the process id has been reused");
    assert.equal(livenessOf(deadProcess()), "dead");
    assert.equal(livenessOf(own.replace(/@.*/, "@another-boot")), "elsewhere");
    assert.equal(livenessOf("no name"), "elsewhere");
  });
});

describe("lock file", () => {
  const folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-test-"));
  const file = path.join(folder, "a.lock");
  after(() => rmSync(folder, { recursive: true }));

  it("cannot be acquired a second time until it is released", () => {
    const lock = takeLock(file, "run 1f2e of nightly");
    assert.equal(lockHolderOf(file)?.pid, process.pid);
    assert.throws(
      () => takeLock(file, "another"),
      (error: unknown) =>
        error instanceof LockedError &&
        new RegExp(`^process ${process.pid} has held the lock since \\S+ \\(run 1f2e of nightly\\)$`).test(
          error.message,
        ),
    );
    lock.release();
    assert.equal(lockHolderOf(file), undefined);
    takeLock(file, "another").release();
    assert.deepEqual(readdirSync(folder), []);
  });

  it("can be taken over if it is corrupt or the process that held it has died", () => {
    for (const text of [JSON.stringify({ process: deadProcess() }), "{", ""]) {
      writeFileSync(file, text);
      const lock = takeLock(file, "next");
      assert.equal(lockHolderOf(file)?.pid, process.pid);
      lock.release();
    }
  });

  it("is respected if a process on another machine holds it", () => {
    writeFileSync(file, JSON.stringify(remoteHolder));
    assert.throws(() => takeLock(file, "me"), unseenText);
    rmSync(file);
  });

  it("is treated as stale if it was taken on this machine before the last reboot", () => {
    const own = { ...remoteHolder, host: os.hostname(), since: new Date(0).toISOString() };
    writeFileSync(file, JSON.stringify(own));
    assert.equal(lockHolderOf(file), undefined);
    takeLock(file, "next").release();
    const container = ownProcess().replace(/\d+$/, "1");
    for (const other of [
      { ...own, since: new Date().toISOString() },
      { ...own, process: container },
    ]) {
      writeFileSync(file, JSON.stringify(other));
      assert.equal(lockHolderOf(file)?.process, other.process);
    }
    rmSync(file);
  });

  it('is named in the error from "down" if another machine holds the lock', async () => {
    using _ = withEnv({ XDG_STATE_HOME: folder });
    try {
      const file = path.join(locksFolder(), "try.1.test");
      takeLock(file, "make the folder").release();
      writeFileSync(file, JSON.stringify(remoteHolder));
      assert.match((await command("down", "try")).stderr.trimEnd(), unseenText);
    } finally {
      rmSync(path.join(folder, "mesos-matrix"), { recursive: true });
    }
  });

  it("is granted to only one process at a time when several try to take over a stale lock", async () => {
    writeFileSync(file, JSON.stringify({ process: deadProcess() }));
    const script = `
      const { takeLock } = require(${JSON.stringify(require.resolve("../../../core/system/lock-file"))});
      const { appendFileSync } = require("node:fs");
      const end = Date.now() + 30000;
      for (;;) {
        try {
          const lock = takeLock(${JSON.stringify(file)}, "race");
          appendFileSync(${JSON.stringify(path.join(folder, "log"))}, "in\\n");
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
          appendFileSync(${JSON.stringify(path.join(folder, "log"))}, "out\\n");
          lock.release();
          break;
        } catch (error) {
          if (error.name !== "LockedError" || Date.now() > end) throw error;
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
        }
      }`;
    const codes = await Promise.all(
      Array.from(
        { length: 6 },
        () =>
          new Promise((resolve) =>
            spawn(process.execPath, ["-e", script], { stdio: "inherit" }).once("exit", resolve),
          ),
      ),
    );
    assert.deepEqual(codes, [0, 0, 0, 0, 0, 0]);
    assert.equal(readFileSync(path.join(folder, "log"), "utf8"), "in\nout\n".repeat(6));
    rmSync(path.join(folder, "log"));
  });
});

describe("abandonedTempFolders", () => {
  it("lists only the folders left behind by mesos-matrix processes that have exited", () => {
    const mine = tempFolder("build");
    const abandoned = tempFolder("build");
    writeFileSync(path.join(abandoned, ".mesos-matrix-owner"), deadProcess());
    const foreign = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-build-"));
    try {
      const found = abandonedTempFolders();
      assert.ok(found.includes(abandoned));
      assert.ok(!found.includes(mine) && !found.includes(foreign));
      removeTempFolder(abandoned);
      assert.ok(!existsSync(abandoned));
    } finally {
      for (const folder of [mine, abandoned, foreign]) rmSync(folder, { recursive: true, force: true });
    }
  });
});

describe("garbage collection of clusters, with what their stacks and engines say", () => {
  const cluster = fc
    .record({
      target: fc.constantFrom("local", "ssh", "gcp"),
      owner: fc.constantFrom(undefined, "1.1@x"),
      expires: fc.constantFrom(undefined, past, future),
      creator: fc.constantFrom(undefined, "jane@ci-7"),
      containers: fc.constantFrom(0, 3),
      kept: fc.boolean(),
      extended: fc.boolean(),
      worker: fc.constantFrom(undefined, undefined, remoteHolder),
    })
    .map(known);
  const flags = {
    isOfProgram: fc.boolean(),
    isStateLost: fc.boolean(),
    hasSilentHost: fc.boolean(),
    hasResources: fc.boolean(),
  };
  const found = fc.option(fc.record({ ...flags, seen: fc.option(cluster, { nil: undefined }) }), {
    nil: undefined,
  });
  const facts = fc.record({ isOfStack: fc.boolean(), isShared: fc.boolean(), found });

  it("removes nothing that is in use, has time left, or may have been extended where it cannot look", async () => {
    let removals = 0;
    const property = fc.property(
      cluster,
      facts,
      fc.constantFrom("lives", "dead", "elsewhere"),
      (listed, all, life) => {
        const decision = judgeConfirmed(listed, all, now, () => life);
        if ("kind" in decision || !decision.remove) return;
        removals++;
        const own = all.isOfStack ? all.found : undefined;
        const { expires, owner, kept, extended } = own?.seen ?? listed;
        assert.equal(listed.worker, undefined);
        assert.ok(expires === past || (owner !== undefined && life === "dead" && !kept && !extended));
        assert.ok(owner === undefined || life !== "lives" || kept);
        if (own?.hasResources === false && judgeGarbage(listed, now, () => life).remove)
          assert.ok(!own.isOfProgram && (listed.owner !== undefined || own.seen?.containers !== 0));
        if (listed.creator !== undefined && listed.owner === undefined && listed.expires === past)
          assert.ok(all.isOfStack && own?.isStateLost !== true);
        if (listed.owner === undefined && listed.expires === past) assert.ok(own?.isStateLost !== true);
        if (listed.target === "gcp") assert.ok(own?.isOfProgram !== true && own?.isStateLost !== true);
        if (all.isShared && owner === undefined && own?.hasSilentHost === true) assert.ok(own.seen);
      },
    );
    await fc.assert(property, { numRuns: 3000 });
    assert.ok(removals > 100);
  });

  it("removes another stack's expired cluster only if it is a temporary one", () => {
    const unseen = { isOfStack: false, isShared: false, found: undefined };
    const judged = (change: Partial<KnownCluster>): string =>
      JSON.stringify(judgeConfirmed(known({ expires: past, ...change }), unseen, now, () => "elsewhere"));
    assert.match(judged({ creator: "jane@ci-7" }), /"remove":false.*pass its --backend/);
    assert.match(judged({ owner: "1.1@x" }), /"remove":true/);
    assert.match(judged({}), /"remove":true/, "a colleague's warm cluster");
    assert.match(judged({ creator: "jane@ci-7", here: false }), /"remove":true/, "only an outdated record");
  });
});

describe("garbage collection of reusable clusters", () => {
  it("removes an unused cluster if it is dirty or has been idle for too long", () => {
    const removes = (state: "ready" | "dirty", expires: string, claim?: typeof remoteHolder): boolean =>
      judgeGarbage(known({ expires, warm: { state, idleUntil: expires, claim } }), now).remove;
    assert.equal(removes("ready", future), false);
    assert.equal(removes("ready", past), true);
    assert.equal(removes("dirty", future), true);
    assert.equal(removes("ready", past, remoteHolder), false);
  });
});
