import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { exchangeFile, type Exchange } from "../../../automation/observation/exchange/message";
import { nearestPassing, withDifferences } from "../../../automation/runs/results/differences";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import { RunRecord } from "../../../automation/runs/results/run-record";
import { suggestedCommand } from "../../../automation/cli/matrix/next-steps";
import { verdictTable } from "../../../automation/report/formats/table";
import type { CellResult, RunReport, Verdict } from "../../../automation/report/run-report";
import { packageRoot } from "../../../core/system/paths";
import { recordText, Script } from "../exchange/difference/script";
import { placedCell } from "./fixtures";

const cell = (mesos: string, index: number, verdict: Verdict, more = {}): CellResult =>
  placedCell(
    { mesos, ...more },
    index,
    verdict,
    verdict === "failed" ? "the test ended with exit code 1" : "",
  );

describe("the cell that a failed one is compared with", () => {
  const nearest = (failed: CellResult, ...others: CellResult[]): string | undefined =>
    nearestPassing(failed, [failed, ...others])?.displayName;

  it("is the closest passing version, in the order of releases", () => {
    const others = [cell("1.4.3", 1, "passed"), cell("1.9.0", 2, "passed"), cell("1.10.0", 3, "failed")];
    assert.equal(nearest(cell("1.11.0", 0, "failed"), ...others), "mesos=1.9.0");
  });

  it("is the closest one also for a commit, or a version that the table lacks", () => {
    const others = [cell("1.4.3", 1, "passed"), cell("1.9.0", 2, "passed"), cell("1.11.0", 3, "passed")];
    assert.equal(nearest(cell("1.12.0-rc1", 0, "failed"), ...others), "mesos=1.11.0");
    assert.equal(nearest(cell("1.9.0+abcdef1", 0, "failed"), ...others), "mesos=1.9.0");
  });

  it("agrees on the other axes if possible, and always on the drill", () => {
    const failed = cell("1.11.0", 0, "failed", { timings: "fast", drill: "agent-lost" });
    const far = cell("1.4.3", 1, "passed", { timings: "fast", drill: "agent-lost" });
    const near = cell("1.10.0", 2, "passed", { timings: "default", drill: "agent-lost" });
    assert.equal(nearest(failed, near, far), far.displayName);
    assert.equal(nearest(failed, near), near.displayName);
    assert.equal(
      nearest(failed, cell("1.11.0", 3, "passed", { timings: "fast", drill: "leader-dies" })),
      undefined,
    );
  });

  it("is the older of two that are equally close", () => {
    const others = [cell("1.11.0", 1, "passed"), cell("1.9.0", 2, "passed")];
    assert.equal(nearest(cell("1.10.0", 0, "failed"), ...others), "mesos=1.9.0");
  });

  it("is neither flaky nor another kind of Mesos, if possible", () => {
    for (const near of [cell("1.10.0", 1, "flaky"), { ...cell("1.10.0", 1, "passed"), simulated: false }])
      assert.equal(nearest(cell("1.11.0", 0, "failed"), near, cell("1.4.3", 2, "passed")), "mesos=1.4.3");
  });

  it("is never one that may not have been tested", () => {
    assert.equal(
      nearest(cell("1.11.0", 0, "failed"), { ...cell("1.9.0", 1, "passed"), untested: true }),
      undefined,
    );
  });
});

describe("the explanation of a failure in a run's reports", () => {
  let out: string;
  beforeEach(() => (out = mkdtempSync(path.join(os.tmpdir(), "mm difference "))));
  afterEach(() => rmSync(out, { recursive: true }));

  type Recorded = readonly [CellResult, Exchange | undefined];
  const passes = (name = "web"): Recorded => [
    cell("1.4.3", 0, "passed"),
    new Script("1.4.3").subscribe().start(name).teardown(),
  ];
  const fails = (name = "web"): Recorded => [
    cell("1.11.0", 1, "failed"),
    new Script().subscribe().offer().launch(name).update(name, "STARTING").teardown(),
  ];
  const sentence = 'Mesos sent TASK_STARTING for "web" before TASK_RUNNING (new in 1.5.0)';
  const confirm = "mesos-matrix run m.yaml --retry 1";

  function run(id: string, ...cells: Recorded[]): RunReport {
    const about = {
      run: id,
      matrix: "m",
      out: path.join(out, id),
      cells: cells.map(([one]) => one),
      total: 2,
      confirm,
    };
    const record = new RunRecord(about, () => 0);
    for (const [result, exchange] of cells) {
      mkdirSync(path.join(about.out, result.name));
      if (exchange !== undefined)
        writeFileSync(path.join(about.out, result.name, exchangeFile), recordText(exchange));
      record.add(result);
    }
    return record.end();
  }

  const cli = (...words: string[]): ReturnType<typeof spawnSync> & { stdout: string; stderr: string } =>
    spawnSync(process.execPath, [path.join(packageRoot, "dist/automation/cli/main.js"), ...words], {
      cwd: out,
      encoding: "utf8",
    });
  const text = (id: string, file: string): string => readFileSync(path.join(out, id, file), "utf8");

  it("appears in the table, in Markdown, in JUnit and in report.json", () => {
    const report = run("a", passes(), fails());
    const lead = `lead: ${sentence}\n  the test stopped there; compared with mesos=1.4.3, which passed`;
    const next = `seen only once; to confirm it: ${confirm}`;
    const lines = `${lead}\n  ${next}`;
    const table = verdictTable(report);
    assert.ok(table.includes(lead.replaceAll(/^/gm, "  ")) && table.endsWith(next), table);
    assert.ok(text("a", "report.md").includes(lines));
    assert.ok(text("a", "junit.xml").replaceAll("&quot;", '"').includes(lines));
    assert.deepEqual(
      readRunReport(path.join(out, "a")).cells.map(
        ({ difference }) => difference?.findings[0]?.change?.since,
      ),
      [undefined, "1.5.0"],
    );
  });

  describe("if a candidate passes beside a release", () => {
    const candidate = (): Recorded => [
      cell("1.11.0-rc1", 1, "passed"),
      new Script("1.11.0-rc1").subscribe().start("web").teardown(),
    ];
    const change = /Mesos sent TASK_STARTING for \S+ before TASK_RUNNING \(new in 1\.5\.0\)/;
    const blame = /\b(?:lead|cause)(?::|<\/h4)|explains/i;

    it("is replaced by a list of what changed, without blame", () => {
      const report = run("a", passes(), candidate());
      assert.deepEqual(
        report.cells.map(({ changes, difference }) => [changes?.against.displayName, difference]),
        [
          [undefined, undefined],
          ["mesos=1.4.3", undefined],
        ],
      );
      for (const said of [
        text("a", "report.html"),
        text("a", "report.md"),
        cli("compare", "a/mesos=1.11.0-rc1", "a/mesos=1.4.3").stdout,
      ]) {
        assert.match(said, change);
        assert.doesNotMatch(said, blame);
      }
      assert.equal(cli("report", "a", "--format", "json").stdout, text("a", "report.json"));
    });

    it("says of a removed endpoint that it is gone", () => {
      const [release] = passes();
      const [newer] = candidate();
      const asked = (version: string, status: number): Exchange =>
        new Script(version).get("/state.json", status).end();
      run("a", [release, asked("1.4.3", 200)], [newer, asked("1.11.0-rc1", 404)]);
      assert.match(text("a", "report.html"), /Since 1\.8\.0: masters no longer serve \/state\.json/);
    });

    it("lists nothing for a release, if one of the two was not tested, or if their settings differ", () => {
      const [release, record] = passes();
      const [, newer] = candidate();
      const shard = run("shard", passes(), candidate());
      const reports = [
        run("a", passes(), [cell("1.11.0", 1, "passed"), newer]),
        run("b", [{ ...release, untested: true }, record], candidate()),
        run("c", [release, record], [cell("1.11.0-rc1", 1, "passed", { tls: "on" }), newer]),
        withDifferences({ ...shard, cells: [shard.cells[0]!, { ...shard.cells[1]!, untested: true }] }),
      ];
      assert.deepEqual(
        reports.flatMap(({ cells }) => cells.filter(({ changes }) => changes !== undefined)),
        [],
      );
    });
  });

  it("passes over a closer cell without a record, and outlasts the records", () => {
    const report = run(
      "a",
      [{ ...cell("1.10.0", 2, "passed"), machine: "lab1" }, undefined],
      passes(),
      fails(),
    );
    rmSync(report.out, { recursive: true });
    for (const { cells } of [report, withDifferences(report)]) {
      const { difference, confounders } = cells.find(({ verdict }) => verdict === "failed")!;
      assert.deepEqual([difference?.against.displayName, confounders], ["mesos=1.4.3", undefined]);
    }
  });

  it("is printed by report exactly as it was written", () => {
    run("a", passes(), fails());
    assert.equal(cli("report", "a", "--format", "json").stdout, text("a", "report.json"));
  });

  it("keeps text from the wire as text", () => {
    const name = "<b>```\n\u001b[2J@all";
    const table = verdictTable(run("a", passes(name), fails(name)));
    assert.match(table, /TASK_STARTING for "<b>``` \S+@all" before/);
    assert.ok(!table.includes("\u001b"));
    assert.match(text("a", "report.md"), /^````text$/m);
    assert.doesNotMatch(text("a", "junit.xml"), /<b>/);
  });

  it("says that no difference explains it only if both records are complete, and nothing if there are none", () => {
    const same = passes()[1];
    const failed = fails()[0];
    assert.match(
      verdictTable(run("a", passes(), [failed, same])),
      /no difference explains this failure \(compared with mesos=1.4.3, which passed\)/,
    );
    const cut = new Script("1.4.3").subscribe().gap("the disk is full").end();
    assert.match(
      verdictTable(run("b", passes(), [failed, cut])),
      /incomplete comparison with mesos=1.4.3.*\n +the record of mesos=1.11.0 is incomplete: the disk is full/,
    );
    assert.equal(run("c", [passes()[0], undefined], [failed, undefined]).cells[1]?.difference, undefined);
  });

  it("counts the differences that the framework got past, and folds them away in the page", () => {
    const table = verdictTable(
      run("a", passes(), [fails()[0], new Script().subscribe().start("web").teardown()]),
    );
    assert.match(table, /no difference explains this failure[^]*1 difference without a link to the failure/);
    assert.doesNotMatch(table, /TASK_STARTING|likel|--retry/);
    assert.match(
      text("a", "report.html"),
      /<details><summary>1 difference without a link to the failure<\/summary><ul><li>Mesos sent TASK_STARTING/,
    );
  });

  const attempts = [
    {
      verdict: "failed" as const,
      reason: "",
      started: "2026-01-31T12:00:00.000Z",
      seconds: 1,
      testTail: [],
    },
  ];
  function failedTwice(
    id: string,
    here: Partial<CellResult>,
    there: Partial<CellResult>,
    earlier = fails()[1],
  ): RunReport {
    const [failed, record] = fails();
    const [passed, usual] = passes();
    const report = run(id, [{ ...passed, ...there }, usual], [{ ...failed, attempts, ...here }, record]);
    mkdirSync(path.join(report.out, failed.name, "attempt-1"));
    writeFileSync(path.join(report.out, failed.name, "attempt-1", exchangeFile), recordText(earlier!));
    return withDifferences(report, confirm);
  }

  it("is a cause only if an earlier attempt failed at the same point, and none did in the passing cell", () => {
    assert.match(
      verdictTable(failedTwice("a", {}, {})),
      /^ {2}cause: Mesos sent TASK_STARTING.*\n.*, as in an earlier attempt;.*\n {2}\S/m,
    );
    const notReady = { attempts: [{ ...attempts[0]!, verdict: "not-ready" as const }] };
    const reports = [
      failedTwice("b", {}, { verdict: "flaky", attempts }),
      failedTwice("c", {}, {}, passes()[1]),
      failedTwice("d", notReady, {}),
      failedTwice("e", {}, notReady),
    ];
    assert.deepEqual(
      reports.map((report) => /(\w+): Mesos sent TASK_STARTING/.exec(verdictTable(report))?.[1]),
      ["lead", "lead", "lead", "cause"],
    );
  });

  describe("if something else differed too", () => {
    const writing = (...writable: string[]): Partial<CellResult> => ({
      setup: { project: "", command: "", cluster: "", system: "", tool: "", ownParts: [], writable },
    });

    it("stays a lead if the cells share a writable folder, which every report names", () => {
      const table = verdictTable(failedTwice("a", writing("./spare/a"), writing("./spare")));
      assert.match(table, /^ {2}lead: Mesos sent TASK_STARTING/m);
      assert.doesNotMatch(table, /cause:|--retry/);
      const compared = cli("compare", "mesos=1.11.0", "mesos=1.4.3", "--out", out).stdout;
      assert.match(compared, /lead: Mesos sent TASK_STARTING/);
      for (const said of [
        table,
        compared,
        text("a", "report.md"),
        text("a", "report.html"),
        text("a", "junit.xml"),
      ])
        assert.match(said, /the cells share the writable mount \.\/spare\/a/);
    });

    it("is a cause if each cell writes to a folder of its own", () => {
      assert.match(verdictTable(failedTwice("a", writing("./spare-1"), writing("./spare"))), /^ {2}cause: /m);
    });

    it("stays a lead if another axis differs as well as the version", () => {
      const on = (mesos: string, tls: string) => ({ coordinates: { mesos, tls } });
      assert.match(
        verdictTable(failedTwice("a", on("1.11.0", "on"), on("1.4.3", "off"))),
        /^ {2}lead: [^]*also differs in having tls=off/m,
      );
      assert.match(verdictTable(failedTwice("b", on("1.11.0", "on"), on("1.11.0", "off"))), /^ {2}cause: /m);
    });

    it("is no reason to bisect, even without a record", () => {
      const advice = (id: string, more: Partial<CellResult>): string => {
        const { cells } = run(
          id,
          [{ ...passes()[0], ...more }, undefined],
          [{ ...fails()[0], ...more }, undefined],
        );
        return suggestedCommand(cells, { file: "m.yaml", keep: "never" }, []).join();
      };
      assert.match(advice("a", {}), /bisect/);
      assert.doesNotMatch(advice("b", writing("./spare")), /bisect/);
    });
  });

  it("begins with the lack of offers, even if a difference is tied to the failure", () => {
    const [failed, record] = fails();
    const cause = { id: "no-offer", text: "the framework web got no offer" };
    const table = verdictTable(run("a", passes(), [{ ...failed, cause }, record]));
    assert.match(table, /^mesos=1\.11\.0:\n {2}likely cause: the framework web got no offer\n {2}lead: /m);
  });

  it("says in one line that an encrypted exchange is not recorded", () => {
    const report = run("a", [
      { ...passes()[0], warnings: ["the exchange is encrypted with TLS, so it is not recorded"] },
      undefined,
    ]);
    for (const said of [verdictTable(report), text("a", "report.md")])
      assert.equal(said.match(/the exchange is encrypted with TLS/g)?.length, 1);
  });

  it("names a refusal although no cell passed", () => {
    const table = verdictTable(
      run("a", [fails()[0], new Script().call("SUBSCRIBE", {}, 403, "<b>no</b>").end()]),
    );
    assert.match(table, /Mesos refused:\n +SUBSCRIBE: 403 Forbidden, saying "<b>no<\/b>"/);
    assert.match(text("a", "report.html"), /<li>SUBSCRIBE: 403 Forbidden, saying \S+&lt;b/);
  });

  it("holds a known cause that blames the version to the same evidence", () => {
    const cause = { id: "missing-endpoint", text: "the test asks for /state.json, which is gone" };
    const asks = (version: string, status: number): Script => new Script(version).get("/state.json", status);
    const failed = { ...fails()[0], cause };
    const mistaken = { ...failed, cause: { ...cause, text: cause.text.replace("state", "stats") } };
    const passed = passes()[0];
    const reports = [
      run("a", [failed, asks("1.11.0", 404).end()]),
      run("b", [passed, asks("1.4.3", 200).end()], [failed, asks("1.11.0", 404).end()]),
      run("c", [passed, asks("1.4.3", 200).end()], [failed, asks("1.11.0", 404).get("/state").end()]),
      run("d", [passed, asks("1.4.3", 200).end()], [mistaken, asks("1.11.0", 404).end()]),
      run("e", [passed, new Script("1.4.3").gap("the disk is full").end()], [failed, new Script().end()]),
    ];
    const tables = reports.map((report) => /(\w+): the test asks/.exec(verdictTable(report))?.[1]);
    assert.deepEqual(tables, ["lead", "hint", undefined, undefined, "lead"]);
    // A script gets the same words in the same order.
    for (const report of reports)
      assert.deepEqual(
        report.cells.flatMap(({ answers = [] }) => answers.map(({ kind, text }) => `${kind}: ${text}`)),
        verdictTable(report).match(/(?<=^ +)(?:cause|lead|likely cause|hint): .*/gm) ?? [],
      );
    assert.deepEqual(
      reports[1]?.cells[1]?.answers?.map(({ kind }) => kind),
      ["lead", "hint"],
    );
  });

  it("shows in the page where each test case begins", () => {
    const script = new Script();
    const cases = ["first", "<second>"].map((name) => {
      const { started, seconds } = script.testCase(name, () => script.get(`/of-${name.length}`).wait(100));
      return {
        suite: "",
        classname: "",
        name,
        started,
        seconds,
        outcome: "passed" as const,
        message: "",
        detail: "",
      };
    });
    const tests = { files: 1, total: 2, failures: 0, errors: 0, skipped: 0, cases };
    run("a", [{ ...passes()[0], tests, phases: [] }, script.end()]);
    assert.match(
      text("a", "report.html"),
      /Test case <b>first<[^]*\/of-5[^]*Test case <b>&lt;second&gt;<[^]*\/of-8/,
    );
  });

  describe("for a short case that quotes a refusal", () => {
    /** Its tool spends `delay` outside the cases, and the first case spends `pause` after the refusal. */
    const suite = ([result]: Recorded, delay: number, pause = 0): Recorded => {
      const hasFailed = result.verdict === "failed";
      const script = new Script(hasFailed ? "1.11.0" : "1.4.3");
      const ask = (): Script => script.get("/state.json", hasFailed ? 404 : 200);
      const first = script.testCase("first", () => (pause > 0 ? ask().wait(pause) : script.get("/health")));
      const last = script.testCase("last", () => (pause > 0 ? script.wait(5) : ask()));
      const cases = [first, last].map(({ name, started, seconds }) => ({
        suite: "",
        classname: "",
        name,
        started: new Date(Date.parse(started!) + delay).toISOString(),
        seconds,
        outcome: hasFailed && name === "last" ? ("failed" as const) : ("passed" as const),
        message: "HTTP Error 404: Not Found",
        detail: "",
      }));
      const tests = { files: 1, total: 2, failures: Number(hasFailed), errors: 0, skipped: 0, cases };
      const phases = [{ phase: "test" as const, started: first.started!, seconds: 60 }];
      return [{ ...result, tests, phases }, script.end()];
    };
    const outcome = (passed: Recorded, failed: Recorded): string | undefined =>
      run("a", passed, failed).cells[1]?.difference?.outcome;

    it("is found however long the tool took to format the failure", () => {
      assert.equal(outcome(suite(passes(), 100), suite(fails(), 20_000)), "found");
    });

    it("is found if the tool was slow only in the passing cell", () => {
      assert.equal(outcome(suite(passes(), 20_000), suite(fails(), 100)), "found");
    });

    it("is not a refusal that came before the case can have begun", () => {
      assert.equal(outcome(suite(passes(), 100, 5000), suite(fails(), 20_000, 5000)), "minor");
    });
  });

  it("is found by merge if the two cells ran in different shards", () => {
    run("a", passes());
    assert.equal(run("b", fails()).cells[0]?.difference, undefined);
    const { stdout, status } = cli("merge", "a", "b", "--out", "whole");
    assert.equal(status, 5);
    assert.ok(stdout.includes(sentence), stdout);
  });

  it("is dropped by merge if the passing cell turns out to be untested", () => {
    const [passing, record] = passes();
    const first = run("a", [{ ...passing, contact: "none" }, record], fails());
    const other = run("b", [{ ...cell("1.9.0", 2, "failed"), contact: "framework" }, undefined]);
    assert.notEqual(first.cells[1]?.difference, undefined);
    for (const report of [first, other])
      writeFileSync(path.join(report.out, "report.json"), JSON.stringify({ ...report, total: 3 }));
    const { stdout, stderr } = cli("merge", "a", "b", "--out", "whole");
    assert.match(stdout, /may not have been tested/, stderr);
    assert.doesNotMatch(stdout, /which passed/);
  });

  it("is printed by compare, for cells of different runs in either order", () => {
    run("a", passes());
    run("b", fails());
    const expected = `mesos=1.11.0 in run b: failed\n  lead: ${sentence}\n    the test stopped there; compared with mesos=1.4.3 in run a, which passed\n    seen only once; to confirm it, run again with --retry 1\n`;
    assert.equal(cli("compare", "mesos=1.4.3", "mesos=1.11.0", "--out", ".").stdout, expected);
    const { stdout } = cli("compare", "b/mesos=1.11.0", "a/cell-0", "--json");
    const { outcome, against } = JSON.parse(stdout) as { outcome: string; against: { run: string } };
    assert.deepEqual([outcome, against.run], ["found", "a"]);
  });

  it("is refused by compare for something that is not a recorded cell", () => {
    run("a", passes(), [fails()[0], undefined]);
    const refusals = {
      a: /is a whole run[^]*a\/mesos=1.4.3/,
      "a/mesos=1.9.0": /is not a cell that ran[^]*a\/mesos=1.4.3/,
      "a/cell-1": /has no exchange.jsonl/,
      "a/report.json": /is not a record/,
    };
    for (const [given, message] of Object.entries(refusals)) {
      const { status, stderr } = cli("compare", given, "a/cell-0");
      assert.equal(status, 2, stderr);
      assert.match(stderr, message);
    }
  });
});
