import fc from "fast-check";
import type { CellResult, DrillResult, RunReport, Verdict } from "../../../automation/report/run-report";
import { placedCell, runReport } from "./fixtures";

const pieces = [
  ...Array.from("|`\\<>&'\"@#[]()*_~:\n\r\t\0\u202e\u200b\u009b\ufffe"),
  "\ud800",
  "\udc00",
  "``````",
  "\\|",
  "@everyone",
  "<img src=x onerror=alert(1)>",
  "</code></pre></style></title><script>",
  "![x](https://example.org/x.png)",
  "https://example.org",
  "]]>",
  "<!--",
  "&lt;b&gt;",
  "\u001b[31mred\u001b[0m",
  "\u001b]0;title\u0007",
  "```\n",
  "x".repeat(3000),
];

/** Generates text that would break out of Markdown, HTML, XML or a terminal line if it were not escaped. */
export const hostileText = fc
  .array(fc.oneof(fc.constantFrom(...pieces), fc.string({ unit: "binary", maxLength: 5 })), { maxLength: 8 })
  .map((parts) => parts.join(""));

const verdict = fc.constantFrom<Verdict>(
  "passed",
  "flaky",
  "failed",
  "not-ready",
  "error",
  "refused",
  "skipped",
);

/** Generates the user-supplied strings of one cell. */
const cellStrings = fc.record({
  values: fc.array(hostileText, { minLength: 3, maxLength: 3 }),
  reason: hostileText,
  lines: fc.array(hostileText, { maxLength: 3 }),
  verdict,
});

type Words = typeof cellStrings extends fc.Arbitrary<infer Value> ? Value : never;

/** Generates two reports with the same structure: one full of `hostileText`, and one with harmless text. */
export const hostileReports: fc.Arbitrary<{ readonly hostile: RunReport; readonly plain: RunReport }> = fc
  .record({
    cells: fc.array(cellStrings, { minLength: 1, maxLength: 5 }),
    axes: fc.uniqueArray(hostileText, { minLength: 1, maxLength: 3, selector: (text) => text.trim() }),
    matrix: hostileText.map((text) => `m${text}`),
  })
  .map(({ cells, axes, matrix }) => {
    const plainAxes = axes.map((_, i) => `axis${i}`);
    return {
      hostile: runReport(
        cells.map((cell, i) => userCell(cell, axes, i)),
        { matrix, warnings: [matrix] },
      ),
      plain: runReport(
        cells.map((cell, i) => userCell(plainWords(cell), plainAxes, i)),
        { matrix: "m", warnings: ["m"] },
      ),
    };
  });

function userCell(
  { values, reason, lines, verdict: given }: Words,
  axes: readonly string[],
  index: number,
): CellResult {
  const coordinates = Object.fromEntries(axes.map((axis, i) => [axis, `${index}${values[i] ?? ""}`]));
  const cell = placedCell(coordinates, index, given, reason);
  return {
    ...cell,
    testTail: lines,
    logs: [{ file: `${cell.name}/${index}.log`, tail: lines }],
    events: [{ at: cell.started ?? "2026-01-31T12:00:00.000Z", source: `s${reason}`, text: reason }],
    images: [{ role: `r${reason}`, reference: reason, id: reason, simulated: true }],
    evidence: [`${cell.name}/f${reason.replace(/[/\0]/g, "").slice(0, 4000)}`],
    warnings: lines,
    // Give every second cell a drill, so that the test covers cells both with and without drills.
    ...(index % 2 === 0 ? {} : { drill: userDrill(reason) }),
  };
}

function userDrill(text: string): DrillResult {
  const at = "2026-01-31T12:00:00.000Z";
  return {
    ...{ name: text, targets: [text], started: at, seconds: 1, ended: at, omittedLanes: 0 },
    claims: [{ id: "tasks", title: text, outcome: "failed", message: text }],
    lanes: [{ kind: "task", name: text, changes: [{ at, state: text }] }],
  };
}

function plainWords({ values, reason, lines, verdict: given }: Words): Words {
  const plain = (text: string): string => (text === "" ? "" : "plain");
  return { values: values.map(() => "v"), reason: plain(reason), lines: lines.map(plain), verdict: given };
}
