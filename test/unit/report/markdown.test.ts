import assert from "node:assert/strict";
import fc from "fast-check";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { cellResult, placedCell, runReport, sampleReport } from "./fixtures";
import { hostileReports } from "./hostile";

describe("Markdown report", () => {
  it("shows a grid if the matrix has two axes", () => {
    const lines = markdownReport(sampleReport()).split("\n");
    assert.equal(lines[0], "## ✗ `nightly`: 20 of 24 cells passed");
    const rows = lines.filter((line) => line.startsWith("|"));
    assert.equal(rows.length, 2 + 6);
    assert.equal(
      rows[0],
      "| `mesos` ╲ `marathon` | `1.4.14`        | `1.6.549`       | `1.8.222`       | `1.11.24`       |",
    );
    assert.equal(
      rows[4],
      "| `1.7.1`              | ✓ passed 21.0 s | ✗ failed 23.0 s | ✓ passed 20.0 s | ✓ passed 22.0 s |",
    );
    assert.match(rows[2] ?? "", /⊘ refused +\|/);
    assert.match(rows[5] ?? "", /≈ flaky 21\.0 s/);
  });

  it("leaves the grid position of an excluded cell empty", () => {
    const cells = [
      placedCell({ mesos: "1.7.1", timings: "fast" }, 0, "passed"),
      placedCell({ mesos: "1.8.0", timings: "default" }, 1, "passed"),
    ];
    const rows = markdownReport(runReport(cells))
      .split("\n")
      .filter((line) => line.startsWith("|"));
    assert.equal(rows[2], "| `1.7.1`             | ✓ passed 17.0 s |                 |");
  });

  it("shows a list if the matrix has one axis or more than two", () => {
    const rowsOf = (coordinates: Record<string, string>): string[] =>
      markdownReport(runReport([cellResult({ coordinates })]))
        .split("\n")
        .filter((line) => line.startsWith("|"));
    assert.deepEqual(rowsOf({ mesos: "1.7.1" }), [
      "| `mesos` | verdict  | time   |",
      "| ------- | -------- | ------ |",
      "| `1.7.1` | ✓ passed | 41.2 s |",
    ]);
    assert.equal(
      rowsOf({ mesos: "1", zookeeper: "2", timings: "3" })[2],
      "| `1`     | `2`         | `3`       | ✓ passed | 41.2 s |",
    );
  });

  it("shows why a cell did not pass, along with the end of the test's output", () => {
    const text = markdownReport(sampleReport());
    assert.match(
      text,
      /#### ✗ failed: `mesos=1\.7\.1 marathon=1\.6\.549`\n\n```text\nthe test ended with exit code 3/,
    );
    assert.match(
      text,
      /<summary>Last lines of the test<\/summary>\n\n```text\n> framework@1\.0\.0 test\nregistered at/,
    );
    assert.match(text, /24 of 24 cells ran the simulator, not a real Mesos/);
    assert.match(text, /#### ⊘ refused: .*\n\n```text\nMarathon 1\.8\.222 needs/);
  });

  it("escapes user text so that it cannot break a table or inject markup", async () => {
    await fc.assert(
      fc.property(hostileReports, ({ hostile, plain }) => {
        const text = markdownReport(hostile);
        const prose = withoutCode(text);
        assert.doesNotMatch(text, /(?![\n\t])[\p{Cc}\p{Cf}]/u);
        assert.doesNotMatch(prose, /[@`[\\&]|http/);
        const tags = prose.match(/<[^>]*>?/g) ?? [];
        assert.deepEqual(
          [...new Set(tags)].sort(),
          [...new Set(tags)].sort().filter((tag) => ours.has(tag)),
        );
        assert.deepEqual(columns(text), columns(markdownReport(plain)));
      }),
    );
  });

  it("stays within its size limit and reports how much was omitted", () => {
    const long = "y".repeat(200);
    const cells = Array.from({ length: 300 }, (_, i) => ({
      ...placedCell(
        { mesos: `1.${i}.0`, timings: `t${i % 3}`, note: long },
        i,
        "failed",
        "no offers\n".repeat(25),
      ),
      testTail: Array.from({ length: 60 }, () => "z".repeat(400)),
    }));
    const report = runReport(cells);
    const folded = markdownReport(report);
    assert.ok(folded.length <= 64_000, String(folded.length));
    const shown = folded.split("\n").filter((line) => line.startsWith("#### ")).length;
    const left = Number(/Details of (\d+) more cells are left out/.exec(folded)?.[1]);
    assert.equal(shown + left, 300);
    const short = markdownReport(report, 10_000);
    assert.ok(short.length <= 10_000, String(short.length));
    const rows = short.split("\n").filter((line) => line.startsWith("|")).length - 2;
    assert.equal(rows + Number(/_(\d+) more rows are left out/.exec(short)?.[1]), 300);
  });

  it("is byte-identical each time it is generated from the same results", () => {
    assert.equal(markdownReport(sampleReport()), markdownReport(sampleReport()));
  });
});

const ours = new Set(["<details>", "<summary>", "</summary>", "</details>"]);

/** Removes fenced code blocks and replaces code spans. What remains is the text that is rendered as Markdown. */
function withoutCode(markdown: string): string {
  return unfencedLines(markdown)
    .map((line) => line.replace(/(?<!`)(`+)(?!`)(?:.*?[^`])\1(?!`)/g, "C"))
    .join("\n");
}

function unfencedLines(markdown: string): string[] {
  const kept: string[] = [];
  let fence = "";
  for (const line of markdown.split("\n")) {
    if (fence !== "") {
      if (/^`{3,}$/.test(line) && line.length >= fence.length) fence = "";
    } else {
      fence = /^(`{3,})text$/.exec(line)?.[1] ?? "";
      if (fence === "") kept.push(line);
    }
  }
  assert.equal(fence, "", "a fenced block is not closed");
  return kept;
}

/** The number of cells in each table row. GitHub splits rows at every unescaped pipe. */
function columns(markdown: string): number[] {
  return unfencedLines(markdown)
    .filter((line) => line.startsWith("| "))
    .map((line) => line.split("|").length);
}
