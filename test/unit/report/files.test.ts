import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import fc from "fast-check";
import { beginReports, readRunReport, writeReports } from "../../../automation/runs/results/run-folder";
import { jsonReport } from "../../../automation/report/formats/json";
import { reportJsonSchema, runReportSchema, type RunReport } from "../../../automation/report/run-report";
import { ConfigError } from "../../../core/validation/problem";
import { sampleReport } from "./fixtures";
import { hostileReports } from "./hostile";

describe("report file reading and writing", () => {
  it("adds a .gitignore only in the default output folder", () => {
    const home = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-test-"));
    try {
      beginReports(sampleReport(), path.join(home, ".mesos-matrix", "runs", "0123abcd"));
      beginReports(sampleReport(), path.join(home, "out", "0123abcd"));
      assert.equal(readFileSync(path.join(home, ".mesos-matrix", ".gitignore"), "utf8"), "*\n");
      assert.deepEqual(readdirSync(path.join(home, "out")), ["0123abcd"]);
    } finally {
      rmSync(home, { recursive: true });
    }
  });

  let folder: string;
  beforeEach(() => (folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-report-"))));
  afterEach(() => {
    rmSync(folder, { recursive: true, force: true });
  });

  const write = (change: (report: Record<string, unknown>) => unknown): void => {
    const report = JSON.parse(jsonReport(sampleReport())) as Record<string, unknown>;
    writeFileSync(path.join(folder, "report.json"), JSON.stringify(change(report)));
  };
  const refusal = (at = folder): string => {
    try {
      readRunReport(at);
    } catch (error) {
      assert.ok(error instanceof ConfigError, String(error));
      return error.message;
    }
    return "";
  };

  it("refuses an oversized report with its limit", () => {
    write((report) => report);
    // The file is sparse, so it takes no space.
    truncateSync(path.join(folder, "report.json"), 256 * 2 ** 20 + 1);
    assert.match(refusal(), /is larger than 256 MiB[^]*split the matrix/);
    assert.doesNotMatch(refusal(), /readable/);
  });

  it("regenerates all five report files identically from report.json", () => {
    writeReports(sampleReport(), folder);
    const names = ["junit.xml", "reply.txt", "report.html", "report.json", "report.md"];
    assert.deepEqual(readdirSync(folder).sort(), names);
    const read = (): string[] => names.map((name) => readFileSync(path.join(folder, name), "utf8"));
    const first = read();
    writeReports(readRunReport(folder), folder);
    assert.deepEqual(read(), first);
  });

  it("escapes control characters in report.json without losing any text", () => {
    fc.assert(
      fc.property(hostileReports, ({ hostile }) => {
        writeReports(hostile, folder);
        const text = readFileSync(path.join(folder, "report.json"), "utf8");
        assert.doesNotMatch(text.replaceAll("\n", ""), /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u);
        assert.deepEqual(readRunReport(folder), hostile);
      }),
      { numRuns: 30 },
    );
  });

  it("reports a missing report.json and suggests the right folder", () => {
    assert.match(refusal(), /report\.json: does not exist\n {2}give the folder of a run/);
    assert.match(refusal(path.join(folder, "none")), /does not exist/);
    mkdirSync(path.join(folder, "0a1b2c3d"));
    writeReports(sampleReport(), path.join(folder, "0a1b2c3d"));
    assert.match(refusal(), /give the folder of one run, such as ".*0a1b2c3d"/);
    mkdirSync(path.join(folder, "report.json"));
    assert.match(refusal(), /cannot be read \(EISDIR/);
  });

  it("rejects a report.json that is truncated, binary, or from another version", () => {
    const file = path.join(folder, "report.json");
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
