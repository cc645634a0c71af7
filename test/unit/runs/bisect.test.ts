import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { bisectionText } from "../../../automation/cli/matrix/bisect-text";
import { newestChange } from "../../../automation/cli/matrix/newest-change";
import { bisect, type BisectOptions } from "../../../automation/runs/bisect/bisect";
import { maxProbes, nextSearchStep, type VersionStatus } from "../../../automation/runs/bisect/search";
import { seriesBetween, type SeriesMember } from "../../../automation/runs/bisect/series";
import { earlierReports } from "../../../automation/runs/bisect/earlier-results";
import { fingerprint } from "../../../automation/runs/results/cell-basics";
import { jsonReport } from "../../../automation/report/formats/json";
import type { CellResult, RunReport } from "../../../automation/report/run-report";
import { previousReport } from "../../../automation/runs/results/previous-runs";
import { matrixAt } from "../../../core/config/matrix/matrix-of-one-version";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { apacheVersions } from "../../../core/mesos/images/apache";
import { allVersions, atLeast, findVersion } from "../../../core/mesos/versions";
import { cellResult, runReport } from "../report/fixtures";
import { Scratch } from "../../helpers/harness";

const text = `
apiVersion: mesos-matrix/v1
kind: Matrix
name: nightly
cluster: { mesos: { image: simulator } }
axes:
  mesos: ["1.4.1", ">=1.8"]
  timings: [default, fast]
exclude: [{ mesos: "1.8.0", timings: fast }]
test: { command: [npm, test] }
`;

const never = (): boolean => false;

/** Runs a bisection in which a callback supplies the verdicts, so that no real clusters are needed. */
async function search(
  verdictOf: (version: string) => CellResult["verdict"],
  change: Partial<BisectOptions> = {},
  file = text,
  contactOf: (version: string) => CellResult["contact"] = () => undefined,
): Promise<{ result: Awaited<ReturnType<typeof bisect>>; versions: string[] }> {
  const versions: string[] = [];
  const run = (matrix: MatrixSpec): Promise<RunReport> => {
    const version = matrix.cells[0]?.coordinates.mesos ?? "";
    versions.push(version);
    const verdict = verdictOf(version);
    const cell = matrix.cells[0]!;
    const contact = contactOf(version);
    return Promise.resolve(
      runReport([
        cellResult({
          ...(contact === undefined ? {} : { contact }),
          verdict,
          reason: verdict === "passed" ? "" : `because of ${version}`,
          started: verdict === "error" ? null : "2026-01-31T12:00:00.000Z",
          fingerprint: fingerprint(cell, matrix.test),
        }),
      ]),
    );
  };
  const options: BisectOptions = {
    good: "1.4.1",
    bad: "1.9.0",
    only: ["timings=fast"],
    earlier: [],
    run,
    onProgress: () => undefined,
    signal: new AbortController().signal,
    ...change,
  };
  return { result: await bisect(file, "m.yaml", options), versions };
}

const from =
  (first: string) =>
  (version: string): CellResult["verdict"] =>
    atLeast(version, first) ? "failed" : "passed";

describe("bisect with builds that the table lacks", () => {
  const file = `
apiVersion: mesos-matrix/v1
kind: Matrix
cluster: { mesos: { image: apache } }
axes:
  mesos:
    - { version: 1.12.0-rc2, image: { archive: two.tar } }
    - { version: 1.12.0-rc1, image: { archive: one.tar } }
    - { commit: abcdef1234, base: 1.11.0, image: { archive: commit.tar } }
test: { command: [npm, test] }
`;
  const ends = { good: "1.9.0", bad: "1.12.0-rc2", only: [] };

  for (const [before, first] of [
    ["1.11.0", "1.11.0+abcdef1234"],
    ["1.11.0+abcdef1234", "1.12.0-rc1"],
  ] as const) {
    it(`finds a change between ${before} and ${first}`, async () => {
      const failing = [first, "1.12.0-rc1", "1.12.0-rc2"];
      const { result } = await search(
        (version) => (failing.includes(version) ? "failed" : "passed"),
        ends,
        file,
      );
      assert.deepEqual(result.answer, { ...result.answer, kind: "found", before, first });
    });
  }

  it("takes an end that is not on the axis from the cluster's own source", async () => {
    const own = text.replace("simulator", '{ archive: "{version}.tar" }');
    const { versions } = await search(() => "passed", { good: "1.11.0", bad: "1.12.0-rc1" }, own);
    assert.deepEqual(versions, ["1.11.0", "1.12.0-rc1"]);
  });

  it("refuses an end that has no source, and lists the file's builds", async () => {
    await assert.rejects(
      search(() => "passed", { ...ends, bad: "1.12.0-rc3" }, file),
      /--bad: "1\.12\.0-rc3" is not a known Mesos version\n.*the file brings 1\.12\.0-rc2, .*with its image/,
    );
  });
});

describe("bisect", () => {
  it("never includes two versions with the same commit in the search range", () => {
    const tags = allVersions().filter(({ kind }) => kind !== "clusterd");
    for (const [i, good] of tags.slice(0, -2).entries()) {
      for (const bad of [tags[i + 2]!, tags.at(-1)!]) {
        const commits = seriesBetween(good.tag, bad.tag).map(({ version }) => findVersion(version)?.commit);
        assert.equal(new Set(commits).size, commits.length, `${good.tag}..${bad.tag}`);
      }
    }
  });

  it("reuses a release's earlier verdict for a release candidate with the same commit", async () => {
    const { cells, test } = matrixAt(text, "m.yaml", "mesos", "1.4.1-rc1")!;
    const cell = cells.find(({ coordinates }) => coordinates.timings === "fast")!;
    const earlier = [runReport([cellResult({ verdict: "passed", fingerprint: fingerprint(cell, test) })])];
    const { result, versions } = await search(from("1.9.0-rc1"), { earlier });
    assert.equal(result.answer.kind, "found");
    assert.ok(!versions.includes("1.4.1"), versions.join());
  });

  it("skips the versions that have no image and lists them in the output", async () => {
    const printed: string[] = [];
    const { result, versions } = await search(
      from("1.8.0-rc1"),
      { good: "1.4.3", bad: "1.11.0", onProgress: (line) => printed.push(line) },
      text.replace("image: simulator", "image: apache"),
    );
    assert.ok(result.answer.kind === "found");
    assert.equal(result.answer.first, "1.8.0");
    assert.equal(result.answer.before, "1.7.3");
    assert.deepEqual(result.answer.uncertain, []);
    for (const version of versions) assert.ok(apacheVersions().includes(version), version);
    assert.match(printed[0] ?? "", /have no image and are left out: 1\.5\.0-rc1, .*1\.8\.0-rc1/);
    assert.match(bisectionText(result), /^so the change came with 1\.8\.0$/m);
  });

  it("reports a range of versions if the release just before the change cannot be tested", async () => {
    const { result } = await search(
      (version) => (atLeast(version, "1.6.0-rc1") ? "passed" : "failed"),
      { good: "1.11.0", bad: "1.4.3" },
      text.replace("image: simulator", "image: apache"),
    );
    assert.deepEqual(result.withoutImage, ["1.6.0"]);
    const printed = bisectionText(result);
    assert.match(printed, /^the test fails on 1\.5\.3 and passes on 1\.6\.1 /m);
    assert.match(printed, /^the change may also be in 1\.6\.0, which could not be tested$/m);
    assert.match(printed, /mesos-matrix explain 1\.5\.3\.\.1\.6\.1$/m);
    assert.doesNotMatch(printed, /came with/);
  });

  it("shows the failure reason and logs of the first failing version", async () => {
    const reason = `the test ended with exit code 1: ${"x".repeat(100)}\nmore`;
    const cause = { id: "unknown", text: "not known" };
    const run = ({ cells }: MatrixSpec): Promise<RunReport> => {
      const failed = { verdict: "failed", reason, cause, name: "c", evidence: ["c/test.log"] } as const;
      const cell = cellResult(
        cells[0]?.coordinates.mesos === "1.7.2" ? {} : { ...failed, evidence: [...failed.evidence] },
      );
      return Promise.resolve(runReport([cell], { out: "/runs/1" }));
    };
    const printed = bisectionText(
      (await search(() => "passed", { run, good: "1.7.2", bad: "1.7.3" })).result,
    );
    assert.match(printed, /^✗ {2}1\.7\.3 {2}failed {2}x{61}…$/m);
    assert.match(
      printed,
      /^1\.7\.3: failed\n {2}the test ended .*x{100}\n {2}more\n {2}logs: \/runs\/1\/c$/m,
    );
  });

  it("does not blame the version if the cells share a writable folder", async () => {
    const setup = {
      project: "",
      command: "",
      cluster: "",
      system: "",
      tool: "",
      ownParts: [],
      writable: ["./spare"],
    };
    const run = ({ cells }: MatrixSpec): Promise<RunReport> =>
      Promise.resolve(
        runReport([cellResult({ setup, verdict: from("1.7.3")(cells[0]!.coordinates.mesos!) })]),
      );
    const printed = bisectionText(
      (await search(() => "passed", { run, good: "1.7.2", bad: "1.7.3" })).result,
    );
    assert.match(printed, /^note: the cells share the writable mount \.\/spare$/m);
    assert.doesNotMatch(printed, /came with/);
  });

  it("prints the suggested fix on its own line below the likely cause", async () => {
    const { result } = await search(from("1.7.3"), { good: "1.7.2", bad: "1.7.3" });
    const tested = result.tested.map((one) => ({ ...one, cause: "/state.json is gone\n  use /state" }));
    assert.match(
      bisectionText({ ...result, tested }),
      /^ {2}likely cause: \/state\.json is gone\n {4}use \/state$/m,
    );
  });

  it("needs at most ceil(log2 n) + 2 test runs to find the version that introduced a change", async () => {
    const { result, versions } = await search(from("1.8.0-rc1"));
    assert.ok(result.answer.kind === "found");
    assert.equal(result.answer.first, "1.8.0-rc1");
    assert.equal(result.answer.before, "1.7.3");
    assert.equal(result.versions, 44, "releases and candidates");
    assert.ok(result.cells <= maxProbes(result.versions) + 2, versions.join(", "));
    assert.deepEqual(versions.slice(0, 2), ["1.4.1", "1.9.0"]);
    const kinds = versions
      .slice(2)
      .map((version) => (version.includes("-rc") ? 2 : version.endsWith(".0") ? 0 : 1));
    assert.deepEqual(kinds.slice(0, 3), [0, 0, 0], "minor releases are tested first");
    assert.ok(kinds.slice(3).every((kind) => kind > 0));
    assert.equal(result.exitCode, 0);
    const printed = bisectionText(result);
    assert.match(
      printed,
      /^the test passes on 1\.7\.3 and fails on 1\.8\.0-rc1\nso the change came with 1\.8\.0-rc1$/m,
    );
    assert.match(printed, /^✗ {2}1\.8\.0-rc1 +failed +because of 1\.8\.0-rc1$/m);
  });

  it("mentions the release candidate that shares a commit with the release it found", async () => {
    const { result } = await search(from("1.6.1"));
    assert.ok(result.answer.kind === "found");
    assert.equal(result.answer.first, "1.6.1");
    assert.deepEqual(result.alike, ["1.6.1-rc2"]);
    assert.match(bisectionText(result), /1\.6\.1 \(the same commit as 1\.6\.1-rc2\)/);
  });

  it("never exceeds the maximum number of test runs, whichever version introduced the change", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 2, max: 60 }),
        fc.nat(),
        fc.array(fc.integer({ min: 0, max: 2 }), { minLength: 60, maxLength: 60 }),
        (n, at, ranks) => {
          const series: SeriesMember[] = Array.from({ length: n }, (_, i) => ({
            version: String(i),
            alike: [],
            rank: ranks[i] ?? 0,
          }));
          const first = 1 + (at % (n - 1));
          const known = new Map<string, VersionStatus>();
          for (;;) {
            const step = nextSearchStep(series, known, maxProbes(n - 1) - Math.max(0, known.size - 2));
            if (step.kind !== "probe") {
              assert.ok(step.kind === "found");
              assert.equal(step.first, String(first));
              assert.deepEqual(step.uncertain, []);
              assert.ok(known.size <= maxProbes(n - 1) + 2);
              return;
            }
            known.set(step.version, Number(step.version) < first ? "same" : "changed");
          }
        },
      ),
    );
  });

  it("narrows the change down to a range if some versions are incompatible or unavailable", async () => {
    const { result } = await search((version) =>
      ["1.7.3", "1.8.0-rc1", "1.8.0-rc2"].includes(version) ? "error" : from("1.8.0-rc1")(version),
    );
    assert.ok(result.answer.kind === "found");
    assert.deepEqual([result.answer.before, result.answer.first], ["1.7.2", "1.8.0"]);
    assert.ok(result.answer.uncertain.length > 0);
    const printed = bisectionText(result);
    assert.match(printed, /^the test passes on 1\.7\.2 and fails on 1\.8\.0 /m);
    assert.match(printed, /^the change may also be in 1\.7\.3, .*which could not be tested$/m);
    assert.match(printed, /^– {2}1\.7\.3 +left out +because of 1\.7\.3$/m);
  });

  it("warns that the answer is uncertain if the test is flaky on an adjacent version", async () => {
    const { result } = await search((version) =>
      version === "1.7.3" ? "flaky" : from("1.8.0-rc1")(version),
    );
    assert.ok(result.answer.kind === "found");
    assert.deepEqual(result.answer.uncertain, ["1.7.3"]);
    assert.match(
      bisectionText(result),
      /^the change may also be in 1\.7\.3, where the test is flaky; test more often, with --retry$/m,
    );
  });

  it("warns if verdicts from earlier runs show that the result changes more than once", async () => {
    const { result: whole, versions } = await search(from("1.8.0-rc1"));
    const cells = await reports(
      ["1.4.1", "passed"],
      ["1.9.0", "failed"],
      ["1.5.0", "failed"],
      ["1.6.0", "passed"],
    );
    const { result } = await search(from("1.5.0"), { earlier: cells });
    assert.ok(result.answer.kind === "found");
    assert.equal(result.answer.first, "1.5.0");
    assert.deepEqual(result.answer.back, ["1.6.0"]);
    const reused = result.tested.filter((one) => one.reused).map(({ version }) => version);
    assert.deepEqual(reused, ["1.4.1", "1.6.0", "1.9.0"], "these versions reuse earlier verdicts");
    assert.ok(result.cells < whole.cells, versions.join(", "));
    assert.match(
      bisectionText(result),
      /^the verdict changes more than once: after 1\.5\.0, it is that of 1\.4\.1 again in 1\.6\.0/m,
    );
    assert.match(bisectionText(result), /^✓ {2}1\.6\.0 +passed earlier$/m);
    const { result: other } = await search(from("1.8.0-rc1"), { earlier: cells, only: ["timings=default"] });
    assert.equal(
      other.tested.filter(({ reused }) => reused).length,
      0,
      "another cell's verdicts are not reused",
    );
  });

  it("never relies on earlier verdicts alone, since the test's dependencies may have changed", async () => {
    for (const earlier of [
      await reports(["1.4.1", "passed"], ["1.9.0", "passed"]),
      await reports(["1.9.0", "failed"], ["1.9.0", "passed"]),
      await reports(["1.4.1", "passed"], ["1.9.0", "failed"], ["1.5.0", "failed"], ["1.4.3", "passed"]),
    ]) {
      const { result } = await search(from("1.8.0-rc1"), { earlier });
      assert.ok(result.answer.kind === "found");
      assert.deepEqual([result.answer.before, result.answer.first], ["1.7.3", "1.8.0-rc1"]);
      assert.deepEqual(result.answer.back, []);
    }
    const flaky = await search((version) => (version === "1.9.0" ? "flaky" : "passed"));
    assert.ok(flaky.result.answer.kind === "impossible");
    assert.match(flaky.result.answer.why, /1\.9\.0 is flaky/);
  });

  it("gives no answer if the good and bad versions have the same verdict or cannot be tested", async () => {
    const same = await search(() => "passed");
    assert.match(bisectionText(same.result), /no answer: 1\.9\.0 has the same verdict as 1\.4\.1/);
    assert.deepEqual(same.versions, ["1.4.1", "1.9.0"]);
    const broken = await search(() => "error");
    assert.match(bisectionText(broken.result), /no answer: 1\.4\.1 cannot be tested/);
    const interrupted = await search(() => "interrupted");
    assert.equal(interrupted.result.exitCode, 130);
  });

  describe("if the test passes without a framework", () => {
    const earlierRun = (version: string, change: Partial<CellResult>): RunReport => {
      const { cells, test } = matrixAt(text, "m.yaml", "mesos", version)!;
      const cell = cells.find(({ coordinates }) => coordinates.timings === "fast")!;
      return runReport([cellResult({ ...change, fingerprint: fingerprint(cell, test) })]);
    };
    const skipsBefore = (first: string) => (version: string) =>
      atLeast(version, first) ? ("framework" as const) : ("none" as const);

    it("gives no answer once a later version shows that the good one may not have been tested", async () => {
      for (const earlier of [[], [earlierRun("1.4.1", { contact: "none" })]]) {
        const { result } = await search(from("1.7.0"), { earlier }, text, skipsBefore("1.7.0"));
        assert.deepEqual([result.answer.kind, result.exitCode], ["impossible", 1]);
        assert.match(bisectionText(result), /1\.4\.1: skipped\n {2}may not have been tested/);
      }
    });

    it("gives no answer if only a reused verdict had a framework", async () => {
      const earlier = [earlierRun("1.9.0", { verdict: "failed", contact: "framework" })];
      const { result } = await search(from("1.7.0"), { earlier }, text, () => "none");
      assert.equal(result.answer.kind, "impossible");
    });

    it("does not let such a pass from an earlier run guide the search", async () => {
      const earlier = [earlierRun("1.8.1", { contact: "none" })];
      const { versions } = await search(from("1.6.0"), { earlier }, text, () => "framework");
      assert.deepEqual(versions, (await search(from("1.6.0"))).versions);
    });

    it("still answers if no version has one", async () => {
      const { result } = await search(from("1.7.0"), {}, text, () => "none");
      assert.equal(result.answer.kind, "found");
    });
  });

  it("includes Clusterd releases only if --good or --bad names a Clusterd release", () => {
    const series = (good: string, bad: string): string[] =>
      seriesBetween(good, bad).map(({ version }) => version);
    assert.deepEqual(series("1.11.0", "1.11.0-0.4.0"), [
      ...["1.11.0", "1.11.0-0.2.0", "1.11.0-0.3.0", "1.11.0-0.4.0"],
    ]);
    assert.deepEqual(series("1.11.0", "master"), ["1.11.0", "master"]);
  });

  it("rejects invalid versions, an ambiguous cell or a matrix without a mesos axis", async () => {
    assert.throws(() => seriesBetween("1.4.7", "1.9.0"), /"1\.4\.7" is not a known Mesos version\n.*1\.4\.3/);
    assert.throws(() => seriesBetween("1.9.0", "1.9.0"), /--good and --bad are both 1\.9\.0/);
    assert.throws(
      () => seriesBetween("1.8.0-rc3", "1.8.0"),
      /--good 1\.8\.0-rc3 and --bad 1\.8\.0 are the same commit/,
    );
    await assert.rejects(
      search(from("1.8.0"), { only: [] }),
      /choose one with --only: timings=default or timings=fast/,
    );
    const other = text.replace('mesos: ["1.4.1", ">=1.8"]', "zookeeper: [3.8]").replace(/exclude.*/, "");
    await assert.rejects(
      bisect(other, "m.yaml", { ...({} as BisectOptions), good: "1.4.1", bad: "1.9.0", earlier: [] }),
      /has no axis mesos to search on/,
    );
  });

  it('does not count as the previous run for "--rerun failed"', async () => {
    using scratch = new Scratch();
    const keep = (report: RunReport, seconds: number): RunReport => {
      const file = scratch.file(path.join(report.run, "report.json"), jsonReport(report));
      utimesSync(file, seconds, seconds);
      return report;
    };
    keep(runReport([cellResult({ verdict: "failed" })], { run: "whole" }), 1);
    let runs = 0;
    const run = ({ name }: MatrixSpec): Promise<RunReport> => {
      const cell = cellResult({ verdict: runs++ === 0 ? "passed" : "failed" });
      return Promise.resolve(keep(runReport([cell], { run: `bisect-${runs}`, matrix: name }), 1 + runs));
    };
    await search(() => "passed", { run });
    assert.ok(runs > 2);
    assert.equal(previousReport({ out: scratch.path, matrix: "nightly", folder: undefined }).run, "whole");
  });

  it("finds a project's most recently changed file, ignoring node_modules", async () => {
    using scratch = new Scratch();
    for (const [name, seconds] of [
      ["old.js", 10],
      ["lib/new.js", 20],
      ["node_modules/x.js", 30],
      [".cache/y", 40],
    ] as const) {
      const file = scratch.file(name, "");
      utimesSync(file, seconds, seconds);
    }
    assert.deepEqual(await newestChange(scratch.path, never), { file: "lib/new.js", at: 20_000 });
  });

  it("detects changes to git-ignored settings and packages unless a test run made them", async () => {
    using scratch = new Scratch();
    const write = (name: string, seconds: number): void => {
      const file = scratch.file(name, "");
      utimesSync(file, seconds, seconds);
    };
    execFileSync("git", ["init", "--quiet", scratch.path]);
    scratch.file(".gitignore", "settings.json\n.venv\nbuild\n*.log\n");
    utimesSync(scratch.at(".gitignore"), 10, 10);
    write("test.py", 20);
    write("settings.json", 30);
    write("build/out.js", 60);
    write("test.log", 70);
    assert.deepEqual(await newestChange(scratch.path, never), { file: "settings.json", at: 30_000 });
    assert.deepEqual(await newestChange(scratch.path, (at) => at === 30_000), {
      file: "test.py",
      at: 20_000,
    });
    const packages = ".venv/lib/python3.11/site-packages";
    write(`${packages}/requests.py`, 40);
    for (const place of [packages, ".venv"]) utimesSync(scratch.at(place), 50, 50);
    assert.equal((await newestChange(scratch.path, never))?.at, 50_000);
  });

  it("points out when the versions given as good and bad both fail, but for different reasons", async () => {
    const reasons = new Map([
      ["1.7.0", "400 at 10.0.0.1"],
      ["1.9.0", "200 at 10.0.0.2"],
    ]);
    const found = async (reasonOf: (version: string) => string): Promise<string> => {
      const run = ({ cells }: MatrixSpec): Promise<RunReport> => {
        const version = cells[0]?.cluster.masters.version ?? "";
        return Promise.resolve(runReport([cellResult({ verdict: "failed", reason: reasonOf(version) })]));
      };
      const { result } = await search(() => "failed", { run, good: "1.7.0", bad: "1.9.0" });
      const { answer } = result;
      return answer.kind === "impossible" ? answer.why : answer.kind;
    };
    assert.match(
      await found((version) => reasons.get(version) ?? ""),
      /on both 1\.7\.0 and 1\.9\.0, for different reasons/,
    );
    assert.match(
      await found((version) => (version === "1.7.0" ? "at 10.0.0.1" : "at 10.0.0.2")),
      /nothing changes/,
    );
  });

  it("finds each cell's latest verdict across all earlier runs when --rerun is given", () => {
    using scratch = new Scratch();
    const keep = (
      run: string,
      verdicts: Readonly<Record<string, "passed" | "failed">>,
      matrix = "nightly",
    ): void => {
      const cells = Object.entries(verdicts).map(([displayName, verdict], index) =>
        cellResult({ displayName, verdict, index, name: displayName }),
      );
      const file = scratch.file(path.join(run, "report.json"), jsonReport(runReport(cells, { run, matrix })));
      utimesSync(file, Number(run), Number(run));
    };
    keep("1", { a: "failed", b: "failed" });
    keep("2", { a: "passed" });
    for (let n = 3; n < 60; n++) keep(String(n), { a: "failed" }, "another");
    utimesSync(scratch.file("0/report.json", "{"), 1.5, 1.5);
    const previous = (matrix: string, folder?: string) =>
      previousReport({ out: scratch.path, matrix, folder });
    assert.equal(previous("nightly", scratch.at("1")).run, "1");
    assert.throws(() => previous("weekly"), /report\.json/, "the damaged run may be its newest");
    const { run, cells } = previous("nightly");
    assert.equal(run, "2");
    assert.deepEqual(Object.fromEntries(cells.map((cell) => [cell.displayName, cell.verdict])), {
      a: "passed",
      b: "failed",
    });
  });

  it("warns about damaged results from earlier runs and skips them", () => {
    using scratch = new Scratch();
    for (const [name, content] of [
      ["good", jsonReport(runReport([cellResult()]))],
      ["cut", jsonReport(runReport([cellResult()])).slice(0, 200)],
      ["empty", ""],
    ] as const) {
      mkdirSync(scratch.at(name));
      writeFileSync(scratch.at(name, "report.json"), content);
    }
    const printed: string[] = [];
    assert.equal(earlierReports(scratch.path, (line) => printed.push(line)).length, 1);
    assert.equal(printed.length, 2);
    for (const line of printed) assert.match(line, /^the results in \S+(?:cut|empty) are not used: /);
  });
});

/** Builds one single-cell report for each version and verdict. Callers must pass the newest run first. */
async function reports(
  ...verdicts: readonly (readonly [version: string, CellResult["verdict"]])[]
): Promise<RunReport[]> {
  const made: RunReport[] = [];
  for (const [version, verdict] of verdicts) {
    const run = (matrix: MatrixSpec): Promise<RunReport> => {
      const cell = matrix.cells[0]!;
      if (cell.coordinates.mesos === version) {
        made.push(runReport([cellResult({ verdict, fingerprint: fingerprint(cell, matrix.test) })]));
      }
      return Promise.resolve(runReport([cellResult({ verdict: "interrupted" })]));
    };
    const next = version === "1.9.0" ? "1.10.0" : "1.9.0";
    await search(() => "passed", { good: version, bad: next, run });
  }
  return made;
}
