import assert from "node:assert/strict";
import fc from "fast-check";
import { shard as shardOption } from "../../../automation/cli/options";
import type { CellSpec } from "../../../core/model/spec/spec";
import { chooseCells, type Selection } from "../../../automation/runs/selection/selection";
import type { Verdict } from "../../../automation/report/run-report";
import { clusterSpec } from "../fixtures";
import { placedCell, runReport } from "../report/fixtures";
import { type Mistake, refusalOf } from "../config/problems";

const mesos = ["1.7.1", "1.8.0-rc3", "1.8.1"];
const marathon = ["1.6.549", "1.8.222"];

function cellAt(coordinates: Readonly<Record<string, string>>): CellSpec {
  const displayName = Object.entries(coordinates)
    .map(([axis, value]) => `${axis}=${value}`)
    .join(" ");
  return { coordinates, displayName, cluster: clusterSpec(), refused: [], warnings: [] };
}

const cells = mesos.flatMap((m) => marathon.map((n) => cellAt({ mesos: m, marathon: n })));

function names(selection: Selection, all = cells): string[] {
  return chooseCells({ cells: all }, selection).cells.map(({ cell }) => cell.displayName);
}

function refusal(selection: Selection, mistake: Mistake = "--only: invalid"): string {
  return refusalOf(() => names(selection), mistake);
}

describe("the --only option", () => {
  it("selects the cells that match a glob, in file order", () => {
    assert.deepEqual(names({ only: ["mesos=1.8.*"] }), [
      "mesos=1.8.0-rc3 marathon=1.6.549",
      "mesos=1.8.0-rc3 marathon=1.8.222",
      "mesos=1.8.1 marathon=1.6.549",
      "mesos=1.8.1 marathon=1.8.222",
    ]);
    assert.equal(names({ only: ["mesos=1.?.1"] }).length, 4);
  });

  it("combines the terms of a filter with AND, and separate filters with OR", () => {
    assert.deepEqual(names({ only: ["mesos=1.8.1 marathon=1.8.222"] }), ["mesos=1.8.1 marathon=1.8.222"]);
    assert.deepEqual(names({ only: ["marathon=1.8.222 mesos=1.7.1", "mesos=1.8.0-rc3 marathon=1.6.*"] }), [
      "mesos=1.7.1 marathon=1.8.222",
      "mesos=1.8.0-rc3 marathon=1.6.549",
    ]);
  });

  it("matches dots, spaces and punctuation literally", () => {
    assert.match(refusal({ only: ["mesos=1x7.1"] }), /6 cells/);
    const odd = [
      cellAt({ "agents[0].resources": "cpus:1;mem:512 (x=y)" }),
      cellAt({ "agents[0].resources": "a" }),
    ];
    assert.deepEqual(names({ only: ["agents[0].resources=cpus:1;mem:512 (x=y)"] }, odd), [
      odd[0]!.displayName,
    ]);
  });

  it("suggests valid axes or values if a filter matches no cell", () => {
    assert.match(
      refusal({ only: ["mesos=2.*"] }),
      /"mesos=2\.\*".*6 cells\n.*1\.7\.1, 1\.8\.0-rc3.*1\.8\.1.*1\.6\.549.*1\.8\.222/,
    );
    assert.match(refusal({ only: ["mesoz=1.7.1"] }, "--only: unknown-value"), /"mesoz".*\n.* mesos\?/);
    assert.match(refusal({ only: ["1.7.1"] }), /"1\.7\.1".*axis/);
    assert.match(refusal({ only: [" "] }), /empty/);
  });
});

describe("the --shard option", () => {
  it('accepts only a value such as "2/3" whose index is in range', () => {
    assert.deepEqual(shardOption("2/3"), { index: 2, count: 3 });
    for (const text of ["4/3", "0/3", "1/0", "1", "a/b", "-1/3", "1/3/5", "1.5/3", ""]) {
      assert.throws(() => shardOption(text), /it must be i\/n/, text);
    }
  });

  it("spreads the cells evenly over the shards, even when combined with --only", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 9 }), fc.constantFrom(...mesos, "*"), (count, glob) => {
        const only = [`mesos=${glob}`];
        const whole = chooseCells({ cells }, { only });
        const shards = Array.from({ length: count }, (_, i) =>
          chooseCells({ cells }, { only, shard: { index: i + 1, count } }),
        );
        const assigned = shards.flatMap((shard) => shard.cells).sort((a, b) => a.index - b.index);
        assert.deepEqual(assigned, whole.cells);
        assert.ok(shards.every(({ total }) => total === whole.total));
        const sizes = shards.map((shard) => shard.cells.length);
        assert.ok(Math.max(...sizes) - Math.min(...sizes) <= 1);
      }),
    );
  });
});

describe("the --rerun failed option", () => {
  const verdicts: Verdict[] = ["passed", "failed", "flaky", "not-ready", "refused", "interrupted"];
  const earlier = runReport(cells.map((cell, i) => placedCell(cell.coordinates, i, verdicts[i]!)));

  it("selects the cells that did not pass, except those that were flaky or incompatible", () => {
    assert.deepEqual(names({ failedIn: earlier }), [
      cells[1]!.displayName,
      cells[3]!.displayName,
      cells[5]!.displayName,
    ]);
    assert.deepEqual(names({ failedIn: earlier, only: ["mesos=1.8.0-rc3"] }), [cells[3]!.displayName]);
  });

  it("renumbers the selected cells, so that the rerun's report has no missing cells", () => {
    const { cells: chosen, total } = chooseCells({ cells }, { failedIn: earlier });
    assert.deepEqual(
      chosen.map(({ index }) => index),
      [0, 1, 2],
    );
    assert.equal(total, 3);
  });

  it("is rejected if every cell passed in the previous run", () => {
    const good = runReport(cells.map((cell, i) => placedCell(cell.coordinates, i, "passed")));
    assert.match(refusal({ failedIn: good }, "--rerun: invalid"), /0a1b2c3d/);
    assert.match(
      refusal({ failedIn: earlier, only: ["mesos=1.7.1 marathon=1.6.549"] }, "--rerun: invalid"),
      /3 cells/,
    );
  });
});
