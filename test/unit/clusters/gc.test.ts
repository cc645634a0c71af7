import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { HostError } from "../../../core/base/errors";
import * as connect from "../../../core/hosts/machines/connect";
import { LABEL } from "../../../core/model/labels";
import { holdCluster } from "../../../core/records/holds/hold";
import { ownProcess } from "../../../core/system/process-name";
import { replace } from "../../helpers/replace";
import type { FakeObject } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";
import { host } from "../removal/fixtures";
import * as c from "../state/fixtures";
import { dead, type Mishaps, useRemoval } from "./run-gc";

describe("mesos-matrix gc", () => {
  const machine = useFakeMachine();
  const gc = useRemoval(machine, "gc");

  /** Deploys a cluster whose run has the same name. */
  function deploy(name: string, expires: string): void {
    const plan = c.planOf({ id: name.repeat(16), run: name, expires }, { name });
    machine.record(c.recordOf(plan));
    machine.addStack(name, c.stateOf(plan));
    (machine.engines.local ??= []).push(...c.objectsOf(plan));
  }
  const verdicts = (stdout: string): string => stdout.match(/^\w: [^:]+/gm)?.join(", ") ?? "";

  const table: [
    args: string,
    verdicts: string,
    removed: string,
    code: number,
    folderStays: boolean,
    Mishaps?,
  ][] = [
    ["", "a: removed, b: removed, c: stays", "a,b", 0, false],
    ["--dry-run", "a: would be removed, b: would be removed, c: stays", "", 0, true],
    ["b c unknown", "b: removed, c: stays", "b", 0, true],
    ["--run a", "a: removed", "a", 0, true],
    ["--run other", "", "", 0, true],
    ["a", "a: could not be removed", "a", 1, true, { left: ["a-agent-1"] }],
    ["", "", "", 130, true, { isInterrupted: true }],
  ];
  for (const [args, reported, gone, exitCode, folderStays, mishaps] of table)
    it(`with "${args}" reports "${reported}", and exits with ${exitCode}`, async () => {
      for (const name of ["a", "b", "c"]) deploy(name, name === "c" ? c.future : c.past);
      const temporary = machine.file("mesos-matrix-test-1/.mesos-matrix-owner", dead);
      const { stdout, removed, code } = await gc(args, mishaps);
      assert.deepEqual(
        [verdicts(stdout), removed.join(), code, existsSync(temporary)],
        [reported, gone, exitCode, folderStays],
      );
    });

  it("prints JSON, reports a name that matches no cluster, and refuses names together with --run", async () => {
    machine.addRecord("a");
    const { stdout, stderr } = await gc("--json a typo");
    const [{ why: _, ...outcome }] = JSON.parse(stdout) as [{ why: string }];
    assert.deepEqual(outcome, { kind: "cluster", name: "a", outcome: "stays" });
    assert.match(stderr, /there is no cluster typo/);
    assert.match((await gc("a --run 1")).stderr, /either names or --run/);
  });

  it("removes only the expired one of two clusters with one name", async () => {
    deploy("a", c.future);
    const theirs = c.planOf({ id: c.theirId, owner: "1.1@x", expires: c.past }, { name: "a" });
    machine.engines.local!.push(...c.objectsOf(theirs).slice(0, 1));
    const { stdout, identities } = await gc();
    assert.deepEqual([verdicts(stdout), identities], ["a: stays, a: removed", [c.theirId]]);
  });

  it("removes a pool before the clusters, which go with its machines", async () => {
    deploy("a", c.past);
    machine.record(c.poolRecord(c.past, { name: "p" }));
    assert.deepEqual((await gc()).removed, ["p", "a"]);
  });

  it("leaves an expired cluster on a machine that does not answer", async () => {
    const plan = c.planOf({ expires: c.past });
    machine.record(c.recordOf(plan, { machine: { name: "h1", login: host(1).login } }));
    machine.silent = ["h1"];
    const { stdout, removed } = await gc();
    assert.deepEqual([verdicts(stdout), removed], ["c: could not be removed", []]);
  });

  it("leaves an expired cluster whose stack protects it, or cannot be read", async () => {
    deploy("a", c.past);
    const resources = machine.stateOf("a").resources!.map((one) => ({ ...one, protect: true }));
    machine.addStack("a", { resources });
    deploy("b", c.past);
    machine.record(
      c.recordOf(c.planOf({ id: "b".repeat(16), run: "b", expires: c.past }, { name: "b" }), {
        backend: c.team,
      }),
    );
    machine.unreadable = [c.team];
    for (const args of ["--dry-run", ""]) {
      const { stdout, removed, code } = await gc(args);
      assert.deepEqual(
        [verdicts(stdout), removed, code],
        ["a: could not be removed, b: could not be removed", [], 1],
      );
    }
  });

  for (const [what, meanwhile, expected] of [
    ["extended", () => deploy("b", c.future), /^b: stays: it lives until/m],
    ["taken by a test", () => holdCluster("b", "test"), /^b: stays: process \d+ is using it/m],
  ] as const)
    it(`leaves a cluster that is ${what} after the listing`, async () => {
      for (const name of ["a", "b"]) deploy(name, c.past);
      using held = new DisposableStack();
      let listings = 0;
      machine.on(/^docker container ls/, () => {
        if (++listings === 2) held.use(meanwhile() ?? undefined);
        return undefined;
      });
      const { stdout, removed } = await gc();
      assert.match(stdout, expected);
      assert.deepEqual(removed, ["a"]);
    });

  describe("--on", () => {
    const on = "--on 192.0.2.1,192.0.2.2";
    const volume = (name: string, labels: FakeObject["labels"]): FakeObject => ({
      kind: "volume",
      id: name,
      name,
      labels,
    });
    const sent = (run: string, owner: string, expires: string): FakeObject =>
      volume(run, { "mesos-matrix.sent-by": run, [LABEL.owner]: owner, [LABEL.expires]: expires });
    const ofRelease = (name: string, minutes: number): FakeObject =>
      volume(name, {
        "mesos-matrix.copy": "",
        "mesos-matrix.copied": new Date(Date.now() - minutes * 60_000).toISOString(),
      });

    beforeEach(() => {
      // The first machine has the fake machine's own engine.
      replace(connect, "connectMachine", ({ name }, _cluster, { prepare }) => {
        assert.equal(prepare, false, "gc installs nothing");
        if (name !== "192.0.2.1") throw new HostError(`${name} does not answer`);
        return { [Symbol.asyncDispose]: () => Promise.resolve() };
      });
      machine.engines.local = [
        sent("alive", ownProcess(), c.past),
        sent("dead", dead, c.future),
        sent("elsewhere", "1.1@x", c.future),
        sent("expired", "1.1@x", c.past),
      ];
    });

    for (const [args, remaining] of [
      ["", "alive,elsewhere"],
      ["--run dead", "alive,elsewhere,expired"],
      ["--dry-run", "alive,dead,elsewhere,expired"],
    ] as const)
      it(`with "${args}" leaves the files of the runs ${remaining}`, async () => {
        const { stdout, code } = await gc(`${on} ${args}`);
        assert.deepEqual([machine.namesOn("local").join(), code], [remaining, 1]);
        assert.match(stdout, /^192\.0\.2\.2: could not be removed: .* does not answer$/m);
      });

    it("removes the copies of release 0.10, unless they are mounted or were used within the hour", async () => {
      const ages = { old: 90, "old-used-1": 70, recent: 90, "recent-used-1": 50, mounted: 90 };
      machine.engines.local = Object.entries(ages).map(([name, age]) => ofRelease(name, age));
      const mounts = [{ Source: "/volumes/mounted/_data/copy", Destination: "/m" }];
      machine.engines.local.push({ kind: "container", id: "user", name: "user", labels: {}, mounts });
      await gc(on);
      assert.deepEqual(
        machine.changes,
        ["old-used-1", "old"].map((name) => `docker volume rm --force ${name}`),
      );
    });

    it("takes no other target", async () => {
      const { code, stderr } = await gc("--on local");
      assert.match(`${code} ${stderr}`, /^2 .*gc takes only ssh hosts/s);
    });

    it("removes only the expired clusters that are on those machines", async () => {
      deploy("a", c.past);
      machine.engines.local = [];
      deploy("b", c.past);
      assert.deepEqual((await gc(on)).removed, ["b"]);
    });
  });
});

describe("mesos-matrix down", () => {
  const machine = useFakeMachine("bakery");
  const down = useRemoval(machine, "down");

  const table: [args: string, stderr: RegExp, removed: string, code: number, Mishaps?][] = [
    ["bakery", /^bakery is removed$/m, "bakery", 0],
    ["bakery", /^could not be removed: a, b$/m, "bakery", 1, { left: ["a", "b"] }],
    ["bakery", /^could not be removed: a$/m, "bakery", 130, { left: ["a"], isInterrupted: true }],
    ["bakrey", /^there is no cluster bakrey; nothing to remove\ndid you mean bakery\?$/m, "bakrey", 0],
    ["bakery --file cluster.yaml", /--file needs --without-state/, "", 2],
    ["bakery --warm", /either a name or --warm/, "", 2],
  ];
  for (const [args, message, gone, exitCode, mishaps] of table)
    it(`with "${args}" exits with ${exitCode}`, async () => {
      const plan = c.planOf({}, { name: "bakery" });
      machine.record(c.recordOf(plan));
      machine.addStack("bakery", c.stateOf(plan));
      machine.engines.local = c.objectsOf(plan);
      const { stderr, removed, code } = await down(args, mishaps);
      assert.match(stderr, message);
      assert.deepEqual([removed.join(), code], [gone, exitCode]);
    });
});
