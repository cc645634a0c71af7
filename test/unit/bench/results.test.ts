import assert from "node:assert/strict";
import { alternate } from "../../../bench/rounds";
import { Samples } from "../../../bench/samples";
import { table } from "../../../bench/table";

function rowsOf(values: Readonly<Record<string, readonly (readonly [number, number?])[]>>): string[] {
  const samples = new Samples();
  for (const [name, rounds] of Object.entries(values))
    for (const [value, cpu] of rounds) samples.add(name, value, cpu);
  return table(samples, 8).split("\n").slice(2);
}

describe("the benchmark", () => {
  it("divides wall time and CPU time round by round, so that a slow minute cancels out", () => {
    const rows = rowsOf({
      up: [
        [12, 20],
        [30, 90],
        [14, 30],
      ],
      "docker client: start": [
        [10, 10],
        [20, 30],
        [7, 20],
      ],
    });
    assert.deepEqual(rows, [
      "| up | 14.0 (12.0–30.0) | 30.0 | docker client: start | 10.0 (7.0–20.0) | 20.0 | 1.50 (1.20–2.00) | 2.00 (1.50–3.00) |",
    ]);
  });

  it("compares the one large run with every round of the small one", () => {
    const [row] = rowsOf({
      "80 cells: peak MB, main process": [[120]],
      "8 cells: peak MB, main process": [[100], [120], [150]],
    });
    assert.match(row ?? "", /\| 1\.00 \(0\.80–1\.20\) \|$/);
  });

  it("shows memory in a table of its own", () => {
    const rows = rowsOf({ down: [[5]], "80 cells: peak MB, main process": [[120]] });
    assert.deepEqual(rows.slice(1), [
      "",
      "| Measurement | MB | Baseline | MB | Ratio |",
      "| --- | --- | --- | --- | --- |",
      "| 80 cells: peak MB, main process | 120 |  |  |  |",
    ]);
  });

  it("leaves an unfinished round out of the ratio, and shows a measurement whose baseline is missing", () => {
    const rows = rowsOf({ run: [[4], [8]], "docker client: matrix": [[4], [4], [40]], down: [[5]] });
    assert.match(rows[0] ?? "", /\| 1\.50 \(1\.00–2\.00\) \|/);
    assert.deepEqual(rows.slice(1), ["| down | 5.0 |  |  |  |  |  |  |"]);
  });

  it("reverses the order of the sides after each round", async () => {
    let order = "";
    const sides = ["a", "b"].map((name) => () => Promise.resolve((order += name)));
    await alternate("test", { rounds: 3, signal: new AbortController().signal }, sides);
    assert.equal(order, "abbaab");
  });
});
