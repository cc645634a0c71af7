// test/e2e/drills-undone.test.ts undoes real faults.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { ownProcess } from "../../../core/system/process-name";
import { LABEL } from "../../../core/model/labels";
import { type FakeMachine, useFakeMachine } from "../fake/machine";
import type { FakeObject } from "../fake/docker";
import { dead, useRemoval } from "../clusters/run-gc";

/** Writes an undo journal entry as if a drill had paused the master, and returns the path of the entry. */
function journal(machine: FakeMachine, process: string): string {
  machine.addRecord("c");
  const faults = [{ kind: "freeze", node: { key: "master-1", container: "c-master-1", host: "local" } }];
  const entry = { process, cluster: "c", tools: {}, hosts: [{ kind: "local", key: "local" }], faults };
  return machine.file("mesos-matrix/stacks/c/drills/entry.json", entry);
}

describe("mesos-matrix gc after a drill", () => {
  const machine = useFakeMachine();
  const gc = useRemoval(machine, "gc");
  let master: FakeObject;
  beforeEach(
    () => (master = machine.add("c-master-1", { labels: { [LABEL.role]: "master" }, state: "paused" })),
  );

  it("undoes the injected fault if the drill's process was killed", async () => {
    const entry = journal(machine, dead);
    assert.match((await gc("--dry-run")).stdout, /^c: would be undone/m);
    assert.equal(master.state, "paused");
    assert.match((await gc()).stdout, /^c: stays: .*\nc: undone: .*master-1 is thawed$/m);
    assert.equal(master.state, "running");
    assert.ok(!existsSync(entry));
  });

  it("does not touch a drill that is still running", async () => {
    const entry = journal(machine, ownProcess());
    assert.doesNotMatch((await gc()).stdout, /undone/);
    assert.ok(existsSync(entry));
  });

  it("keeps the drill's undo journal if the fault cannot be undone", async () => {
    machine.fail(/^docker unpause/, "busy");
    const entry = journal(machine, dead);
    assert.match((await gc()).stdout, /^c: could not be undone: .*docker unpause: busy$/m);
    assert.ok(existsSync(entry));
  });
});
