// guards.test.ts checks the decisions. This checks that they get the right facts, from real files and a scripted Pulumi.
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
import { useEnv, useStateFolder } from "../scratch";

describe("the facts about a stack", () => {
  const name = "facts";
  const remote = "s3://team";
  const timestamp = "2026-01-31T12:00:00Z";
  const holder = { username: "jane", hostname: os.hostname(), pid: process.pid, timestamp };
  /** A process that had our pid before us. */
  const ended = ownProcess().replace(/\.\d+@/, ".1@");
  const scratch = useStateFolder();
  useEnv(() => ({
    MESOS_MATRIX_PULUMI_ROOT: scratch.path,
    PULUMI_BACKEND_URL: undefined,
    SSH_AUTH_SOCK: undefined,
  }));

  function write(file: string, contents: string | Buffer): string {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, contents, { mode: 0o755 });
    return file;
  }

  const inBackend = (file: string): string => scratch.at("mesos-matrix/pulumi/.pulumi", file);
  const lockFile = (): string =>
    write(inBackend(`locks/organization/mesos-matrix/${name}/a.json`), JSON.stringify(holder));

  /** Returns a function that lists the commands that Pulumi was given. */
  function fakePulumi(script: string): () => string[] {
    const file = write(scratch.at("bin/pulumi"), `#!/bin/sh\necho "$1" >>"$0.calls"\n${script}`);
    return () => readFileSync(`${file}.calls`, "utf8").trim().split("\n");
  }

  const failing = (reason: string): string => `echo "error: ${reason}" >&2; exit 255`;

  /** Notes that we started the lock's holder. */
  function noteHolder(process: string): void {
    const note = { process, hostname: holder.hostname, started: Date.parse(timestamp) };
    write(path.join(stackFolder(name), `pulumi-${holder.pid}.json`), JSON.stringify(note));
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

    it("keep a lock that cannot be read", async () => {
      mkdirSync(inBackend(`locks/organization/mesos-matrix/${name}/a.json`), { recursive: true });
      for (const isFull of [false, true])
        assert.match(
          JSON.stringify(await clearLocks(name, undefined, () => isFull)),
          /another update is working/,
        );
    });

    it("keep a lock that was cut off, except for a removal on a full disk", async () => {
      const file = write(lockFile(), "");
      noteHolder(ended);
      assert.match(JSON.stringify(await clearLocks(name)), /another update .* cancel --yes/);
      await assert.rejects(deleteStackAndRecord(name, fromRecord(name)), /cancel --yes/);
      assert.ok(existsSync(file));
      assert.equal(await clearLocks(name, undefined, () => true), "free");
    });
  });

  describe("with a lock that only Pulumi sees", () => {
    const lockedBy = (count: number): string =>
      `grep -q cancel "$0.calls" && exit\n${failing(
        `the stack is currently locked by ${count} lock(s).\n  a.json: created by jane@${holder.hostname} (pid ${holder.pid}) at ${timestamp}`,
      )}`;

    it("never call the stack free", async () => {
      using _backend = withEnv({ PULUMI_BACKEND_URL: remote });
      assert.equal(await clearLocks(name), "unseen");
    });

    it("have Pulumi cancel the lock only if our own dead process holds it", async () => {
      const calls = fakePulumi(lockedBy(1));
      await assert.rejects(claimStack({ name, state: {} }), StackLockedError);
      noteHolder(ended);
      await claimStack({ name, state: {} });
      assert.deepEqual(calls(), ["refresh", "refresh", "cancel", "refresh"]);
    });

    it("keep all locks if Pulumi does not name every holder", async () => {
      noteHolder(ended);
      for (const script of [
        lockedBy(2),
        failing("[409] Conflict: Another update is currently in progress."),
      ]) {
        const calls = fakePulumi(script);
        await assert.rejects(claimStack({ name, state: {} }), StackLockedError);
        assert.ok(!calls().includes("cancel"));
      }
    });
  });

  it("call it absent only if Pulumi says so", async () => {
    fakePulumi(failing(`no stack named '${name}' found`));
    assert.equal((await readStack(name, remote)).kind, "absent");
    fakePulumi(failing("access denied"));
    assert.equal((await readStack(name, remote)).kind, "unknown");
  });

  it("include the stacks of another organization", async () => {
    const stacks = ["jane", "acme"].map((owner) => ({ name: `${owner}/mesos-matrix/dev`, current: false }));
    fakePulumi(`case "$*" in *--fully-qualify-stack-names*) echo '${JSON.stringify(stacks)}' ;; esac`);
    assert.deepEqual(await listStacks("http://127.0.0.1:1"), stacks);
  });

  it("give the newest intact copy of a state that was cut off", async () => {
    const state = (day: number): object => ({ manifest: { time: `2026-01-0${day}T12:00:00Z` } });
    const text = (day: number): string => JSON.stringify({ checkpoint: { latest: state(day) } });
    const backup = (ending: string): string => inBackend(`backups/mesos-matrix/${name}/${name}.${ending}`);
    write(inBackend(`stacks/mesos-matrix/${name}.json`), text(5).slice(0, 20));
    write(inBackend(`stacks/mesos-matrix/${name}.json.bak`), text(2));
    write(backup("1.json"), text(1));
    const file = write(backup("3.json.gz"), gzipSync(text(3)));
    write(backup("4.json"), text(4).slice(0, 20));
    fakePulumi(failing("failed to load checkpoint: unexpected end of JSON input"));
    assert.deepEqual(await readStack(name, localBackend()), {
      kind: "found",
      state: state(3),
      copy: { file },
    });
  });

  it("replace the key that an earlier command left with the state's own", () => {
    const file = write(path.join(stackFolder(name), `Pulumi.${name}.yaml`), "encryptionsalt: v1:wrong\n");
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
