import assert from "node:assert/strict";
import { mkdirSync, readFileSync, readdirSync, truncateSync, writeFileSync } from "node:fs";
import fc from "fast-check";
import { beginReports, readRunReport, writeReports } from "../../../automation/runs/results/run-folder";
import { jsonReport } from "../../../automation/report/formats/json";
import { reportJsonSchema, runReportSchema, type RunReport } from "../../../automation/report/run-report";
import { sampleReport } from "./fixtures";
import { hostileReports } from "./hostile";
import { useWorkingFolder } from "../../helpers/scratch";
import { type Mistake, refusalOf } from "../config/problems";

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
  const refusal = (at = scratch.path, mistake: Mistake = ": invalid"): string =>
    refusalOf(() => readRunReport(at), mistake);

  it("refuses an oversized report with its limit", () => {
    write((report) => report);
    // The file is sparse, so it takes no space.
    truncateSync(scratch.at("report.json"), 256 * 2 ** 20 + 1);
    assert.match(refusal(), /256 MiB/);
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
    assert.match(refusal(), /report\.json: .*exist/);
    assert.match(refusal(scratch.at("none")), /does not exist/);
    mkdirSync(scratch.at("0a1b2c3d"));
    writeReports(sampleReport(), scratch.at("0a1b2c3d"));
    assert.match(refusal(), /".*0a1b2c3d"/);
    mkdirSync(scratch.at("report.json"));
    assert.match(refusal(), /EISDIR/);
  });

  it("suggests a run in the default output folder if the given folder has none", () => {
    const run = scratch.at(".mesos-matrix", "runs", "0123abcd");
    mkdirSync(run, { recursive: true });
    writeReports(sampleReport(), run);
    assert.match(refusal(scratch.at("none")), /"\.mesos-matrix\/runs\/0123abcd"$/);
  });

  it("rejects a report.json that is truncated, binary, or from another version", () => {
    const file = scratch.at("report.json");
    writeFileSync(file, jsonReport(sampleReport()).slice(0, 700));
    assert.match(refusal(), /report\.json: .*JSON/);
    writeFileSync(file, Buffer.from([0x7b, 0xff, 0x7d]));
    assert.match(refusal(), /UTF-8/);
    write((report) => ({ ...report, schema: 2 }));
    assert.match(refusal(), /schema.* 2.* 1/);
    write(() => null);
    assert.match(refusal(), /expected object/);
  });

  it("names every invalid field in report.json", () => {
    write((report) => ({ ...report, run: 7, extra: true, started: "yesterday" }));
    const text = refusalOf(
      () => readRunReport(scratch.path),
      "run: invalid",
      "started: invalid",
      ": invalid",
    );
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
      refusal(scratch.path, "cells.0.evidence.0: invalid");
    }
    for (const name of ["..", "a/b", ""]) {
      withCell({ name });
      refusal(scratch.path, "cells.0.name: invalid");
    }
    withCell({ index: 1 });
    assert.match(refusal(), /same index/);
    withCell({ index: 24 });
    assert.match(refusal(), /range/);
    withCell({});
    readRunReport(scratch.path);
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
