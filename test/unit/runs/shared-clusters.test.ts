import assert from "node:assert/strict";
import { setImmediate as settle } from "node:timers/promises";
import { holdersOf } from "../../../core/records/holds/hold";
import { allWarm } from "../../../core/records/warm-record";
import { SharedClusters, type Family } from "../../../automation/clusters/warm/shared-clusters";
import { withDefaults, type RunnerOptions } from "../../../automation/runs/run-options";
import { sharingFamilies } from "../../../automation/runs/scheduling/sharing";
import { ownProcess } from "../../../core/system/process-name";
import type { CellSpec } from "../../../core/model/spec/spec";
import type { ClusterChange, ClusterPlanner } from "../../../core/model/cluster-change";
import { matrix, matrixFile } from "../config/problems";
import { useStateFolder } from "../../helpers/scratch";

function cellsOf(when = "every"): readonly CellSpec[] {
  const axes = 'axes: { mesos: ["1.8.1", "1.11.0"], drill: [message-lost, scheduler-dies, none] }';
  const test = `test: { command: ["true"], drill: { when: ${when} } }`;
  return matrix(matrixFile("mesos: { image: apache }", `${axes}\n${test}`)).cells;
}

function familiesOf(cells: readonly CellSpec[], options: RunnerOptions = {}): ReadonlyMap<number, Family> {
  return sharingFamilies(
    cells.map((cell, index) => ({ cell, index })),
    withDefaults(options),
  );
}

describe("the cells that share clusters", () => {
  it("are the sweeps of one version, whatever their drill", () => {
    const families = familiesOf(cellsOf(), { keep: "on-failure" });
    assert.deepEqual([...families.keys()], [0, 1, 3, 4]);
    assert.deepEqual(
      [...new Set(families.values())].map(({ name }) => name),
      ["mesos=1.8.1 when=*", "mesos=1.11.0 when=*"],
    );
  });

  it("have the same settings", () => {
    const [one, other] = cellsOf() as [CellSpec, CellSpec];
    const families = familiesOf([one, { ...other, cluster: { ...other.cluster, timings: "fast" } }]);
    assert.equal(new Set(families.values()).size, 2);
  });

  it("do not include a drill at a single message", () => {
    assert.equal(familiesOf(cellsOf("{ call: ACCEPT }")).size, 0);
  });

  for (const options of [{ reuse: true }, { keep: "always" }, { lookAhead: "never" }] as const)
    it(`are none with ${JSON.stringify(options)}`, () => {
      assert.equal(familiesOf(cellsOf(), options).size, 0);
    });
});

describe("a run's shared clusters", () => {
  const [older, newer] = [...new Set(familiesOf(cellsOf()).values())] as [Family, Family];
  const handedBack = { kept: false, warm: true } as const;
  useStateFolder();

  /** The log numbers the clusters in the order in which they were planned. */
  function open({ reset = (): string | undefined => "master-1", left = (): string[] => [] } = {}) {
    const names: string[] = [];
    const log: string[] = [];
    const notes: string[] = [];
    const interruption = new AbortController();
    const remove = async (name: string) => {
      await settle();
      log.push(`removed ${names.indexOf(name)}`);
      return left();
    };
    const shared = new SharedClusters(
      { run: "1f2e3d4c", matrix: "m", testSeconds: 60, onNote: (text) => void notes.push(text), remove },
      ({ spec }) => {
        log.push(`reset ${names.indexOf(spec.name)}`);
        return settle().then(reset);
      },
      () => () => false,
    );
    const planAs: ClusterPlanner = (name, ownership) => {
      log.push(`planned ${names.push(name) - 1}`);
      return Promise.resolve({ after: { spec: { name }, ownership } } as ClusterChange);
    };
    const progress = { signal: interruption.signal, onProgress: () => undefined };
    const take = (family: Family | undefined, name = "cell") =>
      shared.checkOut({ name, family }, planAs, progress);
    const use = async (family: Family | undefined) => (await take(family))?.end(handedBack);
    return { shared, take, use, names, log, notes, interruption };
  }

  it("are reset between cells, serve one cell at a time, and are removed at the end", async () => {
    const { shared, use, log, names } = open();
    await Promise.all([use(older), use(older)]);
    await Promise.all([use(older), use(older), use(older)]);
    assert.deepEqual(log.splice(0), ["planned 0", "planned 1", "reset 0", "reset 1", "planned 2"]);
    assert.deepEqual(await shared.close(), []);
    assert.deepEqual(log.sort(), ["removed 0", "removed 1", "removed 2"]);
    assert.deepEqual(names.flatMap(holdersOf), []);
  });

  it("belong to the run's process, and are not warm", async () => {
    const checkout = await open().take(older);
    const { run, owner } = checkout!.change.after.ownership;
    assert.deepEqual([run, owner, allWarm()], ["1f2e3d4c", ownProcess(), []]);
    checkout?.end({ kept: false });
  });

  it("are gone before another version or an ordinary cell gets a new cluster", async () => {
    const { use, take, log } = open();
    await use(older);
    await Promise.all([use(newer), use(newer)]);
    assert.equal(await take(undefined), undefined);
    assert.deepEqual(log, ["planned 0", "removed 0", "planned 1", "planned 2", "removed 1", "removed 2"]);
  });

  it("put a cell with an idle cluster first, and one that needs a second cluster last", async () => {
    const { shared, use } = open();
    const ranks = () => [older, newer, undefined].map((family) => shared.rank(family));
    const running = use(older);
    assert.deepEqual(ranks(), [2, 1, 1]);
    await running;
    assert.deepEqual(ranks(), [0, 1, 1]);
    await use(newer);
    assert.deepEqual(ranks(), [1, 0, 1]);
    await shared.close();
  });

  it("leave a kept cluster to the user", async () => {
    const { shared, use, take, log, names } = open();
    (await take(older))?.end({ kept: true });
    await use(older);
    await shared.close();
    assert.deepEqual(log, ["planned 0", "planned 1", "removed 1"]);
    assert.deepEqual([names.flatMap(holdersOf), shared.isTaken(names[0]!)], [[], true]);
  });

  it("belong to no cell during a reset, whose events are not evidence", async () => {
    const { shared, use, take, names } = open();
    await use(older);
    const taking = take(older, "second");
    assert.equal(shared.cellOf(names[0]!), undefined);
    const checkout = await taking;
    assert.deepEqual([shared.cellOf(names[0]!), shared.cellOf("ordinary")], ["second", "ordinary"]);
    checkout?.end({ kept: false });
  });

  it("are replaced if they are out of date", async () => {
    const { shared, use, log, notes } = open({ reset: () => undefined });
    await use(older);
    await use(older);
    await shared.close();
    assert.deepEqual([log, notes], [["planned 0", "reset 0", "removed 0", "planned 1", "removed 1"], []]);
  });

  it("give way to ordinary clusters after a failed reset, with one note", async () => {
    const { use, take, log, notes } = open({ reset: () => assert.fail("the volume is busy") });
    await Promise.all([use(older), use(older)]);
    assert.deepEqual([await take(older), await take(older)], [undefined, undefined]);
    assert.deepEqual(log.slice(2), ["reset 0", "removed 0", "removed 1"]);
    assert.equal(notes.length, 1);
    assert.match(notes[0]!, /get new clusters, because the reset of \S+ failed: .*the volume is busy/);
  });

  it("are removed without a note if Ctrl-C ends a reset", async () => {
    const { use, take, log, notes, interruption } = open({ reset: () => assert.fail("aborted") });
    await use(older);
    const taking = take(older);
    interruption.abort();
    await assert.rejects(taking, { name: "AbortError" });
    assert.deepEqual([log, notes], [["planned 0", "reset 0", "removed 0"], []]);
  });

  it("report what a second removal still leaves", async () => {
    const answers = [["network n", "volume v"], ["volume v"]];
    const { shared, use } = open({ left: () => answers.shift() ?? [] });
    await use(older);
    await use(undefined);
    assert.deepEqual(await shared.close(), ["volume v"]);
  });
});
