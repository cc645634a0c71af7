import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { ownProcess } from "../../../core/system/process-name";
import { LABEL } from "../../../core/plan/labels";
import { FakeDocker, inspected } from "../fake-docker";

/** A fake docker client with a single paused container. test/e2e/drills-undone.test.ts undoes real faults. */
function client(unpause: string): string {
  const labels = { [LABEL.cluster]: "c", [LABEL.run]: "0a1b2c3d", [LABEL.role]: "master" };
  return `case "$*" in
  "container ls"*) echo c-master-1 ;;
  unpause*) ${unpause} ;;
  ${inspected(labels).replace('"running"', '"paused"')}
esac`;
}

/** Writes an undo journal entry as if a drill had paused the master, and returns the path of the entry. */
function journal(docker: FakeDocker, process: string): string {
  docker.record("c");
  const folder = path.join(docker.folder, "mesos-matrix", "stacks", "c", "drills");
  const faults = [{ kind: "freeze", node: { key: "master-1", container: "c-master-1", host: "local" } }];
  const entry = { process, cluster: "c", tools: {}, hosts: [{ kind: "local", key: "local" }], faults };
  mkdirSync(folder);
  writeFileSync(path.join(folder, "entry.json"), JSON.stringify(entry));
  return path.join(folder, "entry.json");
}

/** A process id that is treated as dead, because it has the current pid but a different start time. */
const dead = ownProcess().replace(/\.\d+@/, ".1@");

describe("mesos-matrix gc after a drill", () => {
  const recordArgs = 'echo "$*" >"$0.words"';

  it("undoes the injected fault if the drill's process was killed", async () => {
    using docker = new FakeDocker(client(recordArgs));
    const entry = journal(docker, dead);
    assert.match((await docker.run("gc")).stdout, /^c: stays: .*\nc: undone: .*master-1 is thawed$/m);
    assert.equal(readFileSync(path.join(docker.folder, "docker.words"), "utf8"), "unpause c-master-1\n");
    assert.ok(!existsSync(entry));
  });

  it("does not touch a drill that is still running", async () => {
    using docker = new FakeDocker(client(recordArgs));
    const entry = journal(docker, ownProcess());
    assert.doesNotMatch((await docker.run("gc")).stdout, /undone/);
    assert.ok(existsSync(entry));
  });

  it("keeps the drill's undo journal if the fault cannot be undone", async () => {
    using docker = new FakeDocker(client("echo busy >&2; exit 1"));
    const entry = journal(docker, dead);
    assert.match((await docker.run("gc")).stdout, /^c: could not be undone: .*docker unpause: busy$/m);
    assert.ok(existsSync(entry));
  });
});
