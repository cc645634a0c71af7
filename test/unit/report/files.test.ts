import assert from "node:assert/strict";
import { mkdirSync, readFileSync, readdirSync, truncateSync, writeFileSync } from "node:fs";
import fc from "fast-check";
import { beginReports, readRunReport, writeReports } from "../../../automation/runs/results/run-folder";
import { jsonReport } from "../../../automation/report/formats/json";
import { reportJsonSchema, runReportSchema, type RunReport } from "../../../automation/report/run-report";
import { sampleReport } from "./fixtures";
import { hostileReports } from "./hostile";
import { useWorkingFolder } from "../../helpers/scratch";
import { refusalOf } from "../config/problems";

describe("report file reading and writing", () => {
  const scratch = useWorkingFolder();

  it("adds a .gitignore only in the default output folder", () => {
    beginReports(sampleReport(), scratch.at(".mesos-matrix", "runs", "0123abcd"));
    beginReports(sampleReport(), scratch.at("out", "0123abcd"));
    assert.equal(readFileSync(scratch.at(".mesos-matrix", ".gitignore"), "utf8"), "*\n");
    assert.deepEqual(readdirSync(scratch.at("out")), ["0123abcd"]);
  });

  const write = (change: (report: Record<string, unknown>) => unknown): void => {
    const report = JSON.parse(jsonReport(sampleReport())) as Record<string, unknown>;
    scratch.file("report.json", JSON.stringify(change(report)));
  };
  const refusal = (at = scratch.path): string => refusalOf(() => readRunReport(at));

  it("refuses an oversized report with its limit", () => {
    write((report) => report);
    // The file is sparse, so it takes no space.
    truncateSync(scratch.at("report.json"), 256 * 2 ** 20 + 1);
    assert.match(refusal(), /is larger than 256 MiB[^]*split the matrix/);
    assert.doesNotMatch(refusal(), /readable/);
  });

  it("regenerates all five report files identically from report.json", () => {
    writeReports(sampleReport(), scratch.path);
    const names = ["junit.xml", "reply.txt", "report.html", "report.json", "report.md"];
    assert.deepEqual(readdirSync(scratch.path).sort(), names);
    const read = (): string[] => names.map((name) => readFileSync(scratch.at(name), "utf8"));
    const first = read();
    writeReports(readRunReport(scratch.path), scratch.path);
    assert.deepEqual(read(), first);
  });

  it("escapes control characters in report.json without losing any text", async () => {
    await fc.assert(
      fc.property(hostileReports, ({ hostile }) => {
        writeReports(hostile, scratch.path);
        const text = readFileSync(scratch.at("report.json"), "utf8");
        assert.doesNotMatch(text.replaceAll("\n", ""), /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u);
        assert.deepEqual(readRunReport(scratch.path), hostile);
      }),
      { numRuns: 30 },
    );
  });

  it("reports a missing report.json and suggests the right folder", () => {
    assert.match(refusal(), /report\.json: does not exist\n {2}give the folder of a run/);
    assert.match(refusal(scratch.at("none")), /does not exist/);
    mkdirSync(scratch.at("0a1b2c3d"));
    writeReports(sampleReport(), scratch.at("0a1b2c3d"));
    assert.match(refusal(), /give the folder of one run, such as ".*0a1b2c3d"/);
    mkdirSync(scratch.at("report.json"));
    assert.match(refusal(), /cannot be read \(EISDIR/);
  });

  it("suggests a run in the default output folder if the given folder has none", () => {
    const run = scratch.at(".mesos-matrix", "runs", "0123abcd");
    mkdirSync(run, { recursive: true });
    writeReports(sampleReport(), run);
    assert.match(refusal(scratch.at("none")), /one run, such as "\.mesos-matrix\/runs\/0123abcd"$/);
  });

  it("rejects a report.json that is truncated, binary, or from another version", () => {
    const file = scratch.at("report.json");
    writeFileSync(file, jsonReport(sampleReport()).slice(0, 700));
    assert.match(refusal(), /report\.json: is not valid JSON \(.*\)\n {2}it was cut off or changed/);
    writeFileSync(file, Buffer.from([0x7b, 0xff, 0x7d]));
    assert.match(refusal(), /is not UTF-8 text/);
    write((report) => ({ ...report, schema: 2 }));
    assert.match(
      refusal(),
      /its schema is 2, and this program reads schema 1\n {2}use the mesos-matrix that wrote it/,
    );
    write(() => null);
    assert.match(refusal(), /expected object/);
  });

  it("names every invalid field in report.json", () => {
    write((report) => ({ ...report, run: 7, extra: true, started: "yesterday" }));
    const text = refusal();
    for (const part of [/: run: .*expected string/, /"extra"/, /: started: /]) assert.match(text, part);
  });

  it("rejects a report that has duplicate cells or paths outside the run's folder", () => {
    const withCell = (change: object): void => {
      write((report) => {
        const cells = report.cells as RunReport["cells"];
        return { ...report, cells: [{ ...cells[0], ...change }, ...cells.slice(1)] };
      });
    };
    for (const file of [
      "../../etc/passwd",
      "/etc/passwd",
      "cell-0/../../x",
      "cell-0/..",
      "javascript:alert(1)",
      "cell-0",
    ]) {
      withCell({ evidence: [file] });
      assert.match(refusal(), /cells\.0\.evidence\.0/, file);
    }
    for (const name of ["..", "a/b", ""]) {
      withCell({ name });
      assert.match(refusal(), /cells\.0\.name/, name);
    }
    withCell({ index: 1 });
    assert.match(refusal(), /two of its cells have the same index/);
    withCell({ index: 24 });
    assert.match(refusal(), /an index is out of range/);
    withCell({});
    assert.equal(refusal(), "");
  });

  it("uses a JSON Schema that lists exactly the fields of a report", () => {
    const schema = reportJsonSchema() as {
      properties: Record<string, unknown> & {
        cells: { items: { properties: object; additionalProperties: unknown } };
      };
      required: string[];
      additionalProperties: unknown;
    };
    const report = sampleReport();
    assert.deepEqual(Object.keys(schema.properties), [...Object.keys(report), "strict", "untested"]);
    assert.deepEqual(schema.required, Object.keys(report));
    assert.equal(schema.additionalProperties, false);
    const { items } = schema.properties.cells;
    const optional = [
      "answers",
      "drill",
      "failedTasks",
      "refusals",
      "confirm",
      "confounders",
      "cluster",
      "reused",
      "machine",
      "contact",
      "untested",
      "difference",
      "builds",
      "agents",
      "project",
      "setup",
      "unreadJunit",
      "unverified",
      "reached",
      "changes",
      "warningIds",
      "sweep",
    ];
    assert.deepEqual(
      Object.keys(items.properties).sort(),
      [...Object.keys(report.cells[0] ?? {}), ...optional].sort(),
    );
    assert.equal(items.additionalProperties, false);
    assert.equal(runReportSchema.safeParse(report).success, true);
  });
});
