// Tests the locks, key and guards that protect a stack, with real files and a fake Pulumi.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { gzipSync } from "node:zlib";
import {
  deleteStackAndRecord,
  gatherStackFacts,
  requireUnguarded,
} from "../../../automation/clusters/removal/remove-cluster";
import { fromRecord } from "../../../core/inventory/find-stack";
import { localBackend } from "../../../core/pulumi/backend-choice";
import { prepareStackFolder, stackFolder } from "../../../core/pulumi/stack-folder";
import { clearLocks, StackLockedError } from "../../../core/pulumi/stack-lock";
import { claimStack, listStacks, readStack } from "../../../core/pulumi/stack-state";
import { ownProcess } from "../../../core/system/process-name";
import { withEnv } from "../../helpers/with-env";
import { json } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";
import type { Reply } from "../fake/programs";

describe("the facts about a stack", () => {
  const name = "facts";
  const remote = "s3://team";
  const timestamp = "2026-01-31T12:00:00Z";
  const holder = { username: "jane", hostname: os.hostname(), pid: process.pid, timestamp };
  /** A process that had our pid before us. */
  const ended = ownProcess().replace(/\.\d+@/, ".1@");
  const machine = useFakeMachine(name);

  const inBackend = (file: string): string => machine.at(`mesos-matrix/pulumi/.pulumi/${file}`);
  const lockFile = (id = "a", change: object = {}): string =>
    machine.file(inBackend(`locks/organization/mesos-matrix/${name}/${id}.json`), { ...holder, ...change });

  const commands = (): string[] => machine.pulumiCalls.map((call) => call.split(" ")[0]!);
  const failure = (reason: string): Reply => ({ code: 255, stderr: `error: ${reason}\n` });

  /** Notes that we started the lock's holder. Pulumi may round the time of its lock down to before that start. */
  function noteHolder(process: string): void {
    const note = { process, hostname: holder.hostname, started: Date.parse(timestamp) + 400 };
    machine.file(path.join(stackFolder(name), `pulumi-${holder.pid}.json`), note);
  }

  describe("with a lock in a folder", () => {
    it("keep the lock until we know that we started its process, and that it has ended here", async () => {
      const file = lockFile();
      for (const process of [undefined, ended.replace(/@.*/, "@another-boot"), ownProcess()]) {
        if (process !== undefined) noteHolder(process);
        assert.match(JSON.stringify(await clearLocks(name)), /jane on .* cancel --yes/);
        assert.ok(existsSync(file));
      }
      noteHolder(ended);
      assert.equal(await clearLocks(name), "free");
      assert.ok(!existsSync(file));
    });

    for (const [whose, change, isKept] of [
      ["our killed process, 30 seconds after its start", { timestamp: "2026-01-31T12:00:30Z" }, false],
      ["a later job with the same host name and pid", { timestamp: "2026-01-31T12:00:31Z" }, true],
      ["an earlier job with the same host name and pid", { timestamp: "2026-01-31T11:59:59Z" }, true],
      ["another host with the same pid", { hostname: `not-${holder.hostname}` }, true],
      ["another job with the same host name", { pid: holder.pid + 1 }, true],
    ] as const)
      it(`${isKept ? "keep" : "release"} our dead process's lock and that of ${whose}`, async () => {
        const files = [lockFile(), lockFile("b", change)];
        noteHolder(ended);
        for (const isFull of [false, true])
          assert.equal((await clearLocks(name, undefined, () => isFull)) !== "free", isKept);
        assert.deepEqual(files.map(existsSync), [isKept, isKept]);
      });

    it("name a colleague who holds it, and wait only for our own process to end", async () => {
      lockFile("a", { timestamp: "2026-01-31T12:00:00.923Z" });
      const refused = clearLocks(name);
      noteHolder(ownProcess());
      const waiting = clearLocks(name);
      noteHolder(ended);
      const who = `jane on ${holder.hostname} (process ${holder.pid}, since ${timestamp}) is working`;
      assert.ok(JSON.stringify(await refused).includes(who));
      assert.equal(await waiting, "free");
    });

    it("keep a lock that cannot be read", async () => {
      mkdirSync(inBackend(`locks/organization/mesos-matrix/${name}/a.json`), { recursive: true });
      for (const isFull of [false, true])
        assert.match(
          JSON.stringify(await clearLocks(name, undefined, () => isFull)),
          /another update is working/,
        );
    });

    it("keep a lock that was cut off, except for a removal on a full disk", async () => {
      const file = machine.file(lockFile(), "");
      noteHolder(ended);
      assert.match(JSON.stringify(await clearLocks(name)), /another update .* cancel --yes/);
      await assert.rejects(deleteStackAndRecord(name, fromRecord(name)), /cancel --yes/);
      assert.ok(existsSync(file));
      assert.equal(await clearLocks(name, undefined, () => true), "free");
    });
  });

  describe("with a lock that only Pulumi sees", () => {
    const lockedBy = (count: number): Reply =>
      failure(
        `the stack is currently locked by ${count} lock(s).\n  a.json: created by jane@${holder.hostname} (pid ${holder.pid}) at ${timestamp}`,
      );

    it("never call the stack free", async () => {
      using _backend = withEnv({ PULUMI_BACKEND_URL: remote });
      assert.equal(await clearLocks(name), "unseen");
    });

    it("have Pulumi cancel the lock only if our own dead process holds it", async () => {
      machine.on(/^pulumi/, () => (commands().includes("cancel") ? {} : lockedBy(1)));
      await assert.rejects(claimStack({ name, state: {} }), StackLockedError);
      noteHolder(ended);
      await claimStack({ name, state: {} });
      assert.deepEqual(commands(), ["refresh", "refresh", "cancel", "refresh"]);
    });

    it("keep all locks if Pulumi does not name every holder", async () => {
      noteHolder(ended);
      for (const refusal of [
        lockedBy(2),
        failure("[409] Conflict: Another update is currently in progress."),
      ]) {
        machine.on(/^pulumi/, refusal);
        await assert.rejects(claimStack({ name, state: {} }), StackLockedError);
        assert.ok(!commands().includes("cancel"));
      }
    });
  });

  it("call it absent only if Pulumi says so", async () => {
    machine.on(/^pulumi/, failure(`no stack named '${name}' found`));
    assert.equal((await readStack(name, remote)).kind, "absent");
    machine.on(/^pulumi/, failure("access denied"));
    assert.equal((await readStack(name, remote)).kind, "unknown");
  });

  it("include the stacks of another organization", async () => {
    const stacks = ["jane", "acme"].map((owner) => ({ name: `${owner}/mesos-matrix/dev`, current: false }));
    machine.on(/^pulumi .*--fully-qualify-stack-names/, json(stacks));
    assert.deepEqual(await listStacks("http://127.0.0.1:1"), stacks);
  });

  it("give the newest intact copy of a state that was cut off", async () => {
    const state = (day: number): object => ({ manifest: { time: `2026-01-0${day}T12:00:00Z` } });
    const text = (day: number): string => JSON.stringify({ checkpoint: { latest: state(day) } });
    const backup = (ending: string): string => inBackend(`backups/mesos-matrix/${name}/${name}.${ending}`);
    machine.file(inBackend(`stacks/mesos-matrix/${name}.json`), text(5).slice(0, 20));
    machine.file(inBackend(`stacks/mesos-matrix/${name}.json.bak`), text(2));
    machine.file(backup("1.json"), text(1));
    const file = backup("3.json.gz");
    writeFileSync(file, gzipSync(text(3)));
    machine.file(backup("4.json"), text(4).slice(0, 20));
    machine.on(/^pulumi/, failure("failed to load checkpoint: unexpected end of JSON input"));
    assert.deepEqual(await readStack(name, localBackend()), {
      kind: "found",
      state: state(3),
      copy: { file },
    });
  });

  it("replace the key that an earlier command left with the state's own", () => {
    const file = machine.file(
      path.join(stackFolder(name), `Pulumi.${name}.yaml`),
      "encryptionsalt: v1:wrong\n",
    );
    prepareStackFolder(name, { secrets_providers: { state: { salt: "v1:right" } } });
    assert.equal(readFileSync(file, "utf8"), "encryptionsalt: v1:right\n");
    prepareStackFolder(name, { secrets_providers: { state: { url: "awskms://key", encryptedkey: "AQID" } } });
    assert.equal(readFileSync(file, "utf8"), "secretsprovider: awskms://key\nencryptedkey: AQID\n");
    prepareStackFolder(name, undefined);
    assert.ok(!existsSync(file));
  });

  describe("before a removal", () => {
    const type = "docker:index/volume:Volume";
    const withVolume = (options: object = {}): ReturnType<typeof fromRecord> => ({
      ...fromRecord(name),
      state: { resources: [{ type, urn: `urn:pulumi:${name}::p::${type}::${name}/data`, ...options }] },
    });

    it("have its protected resources and its lock", async () => {
      await requireUnguarded(name, withVolume());
      await assert.rejects(
        requireUnguarded(name, withVolume({ protect: true })),
        /was not removed: Pulumi protects volume data/,
      );
      lockFile();
      await assert.rejects(requireUnguarded(name, withVolume()), /was not removed: .*jane on/);
    });

    it("take a colleague's cluster for a lasting one", async () => {
      assert.equal((await gatherStackFacts(name, { found: withVolume() })).isTemporary, false);
    });
  });
});
