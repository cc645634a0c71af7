// A cell's entry in the report, and its folder.
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { CellResult } from "../../../automation/report/run-report";
import { noFramework, remarks } from "../../../automation/report/summary";
import { outcomeOf } from "../../../automation/runs/cell/judge";
import { SharedClusters } from "../../../automation/clusters/warm/shared-clusters";
import * as images from "../../../core/images/resolve";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { keyedFilter } from "../../../core/redaction/redact";
import * as paths from "../../../core/system/paths";
import { useScratch } from "../../helpers/scratch";
import { replace } from "../../helpers/replace";
import { casesWith, factsOf, plain } from "./attempt-facts";
import { bare } from "./cell-scene";
import { failed, passed, type Script, type Setting, useScriptedRun } from "./scripted-run";

const eventAt = (second: number, source: string) => ({
  at: `2026-01-31T12:00:0${second}.000Z`,
  source,
  text: source,
});
const evidence = { cause: { id: "oom", text: "no memory" }, story: [eventAt(2, "story")], warnings: [] };

describe("a cell's entry in the report", () => {
  const { machines, run } = useScriptedRun();
  const scratch = useScratch();
  const only = async (script: Script, setting?: Setting): Promise<CellResult> =>
    (await run([script], setting)).cells[0]!;
  const entry = (facts: object, outcome: object = {}, setting?: Setting): Promise<CellResult> =>
    only(() => ({ ...outcomeOf({ ...factsOf(), ...facts }, plain), ...outcome }), setting);

  const usual = {
    verdict: "passed",
    reason: "",
    exitCode: 0,
    cause: null,
    kept: false,
    attempts: [],
    events: [],
    testTail: [],
    tests: null,
    logs: [],
    evidence: [],
    warnings: [],
    warningIds: [],
  };
  const tests = casesWith();
  const unread = [{ file: "a.xml", reason: "is empty" }];
  const agents = [{ name: "agent-1", tasks: 1 }];
  const builds = [{ role: "masters", version: "1", image: "i" }];
  const failedTasks = [{ id: "t", name: "t", state: "TASK_FAILED", count: 1 }];
  const { judged } = passed;
  const reached = true;
  for (const [what, facts, outcome, fields] of [
    ["has few fields after a plain pass", {}, {}, { reached }],
    [
      "has what the worker found",
      { ...factsOf({ contact: "framework", tests, unread }), agents },
      { judged, builds, kept: true },
      { contact: "framework", tests, unreadJunit: unread, agents, builds, kept: true, reached },
    ],
    [
      "has the judge's mark",
      factsOf({ reach: { seen: false } }),
      {},
      {
        verdict: "failed",
        exitCode: 5,
        untested: true,
        reached: false,
        reason: "the test reached no node of its cluster\nto accept that, write untested: warn under test",
      },
    ],
    [
      "omits `reached` if the capture has a gap",
      factsOf({ reach: { seen: false, gap: "g" } }),
      { judged },
      {},
    ],
    [
      "is an error if something was left",
      {},
      { left: ["x"] },
      { verdict: "error", exitCode: 1, reason: "could not be removed: x", reached },
    ],
    [
      "has the evidence, with all events in order",
      {
        test: undefined,
        upgrade: { steps: [eventAt(3, "upgrade")] },
        drill: { steps: [eventAt(1, "drill")] },
      },
      { judged, evidence: { ...evidence, failedTasks } },
      {
        cause: evidence.cause,
        failedTasks,
        events: [eventAt(1, "drill"), eventAt(2, "story"), eventAt(3, "upgrade")],
      },
    ],
    [
      "names no cause if it was interrupted",
      {},
      { interrupted: true, evidence: { ...evidence, story: [], failedTasks } },
      { verdict: "interrupted", reason: "interrupted", exitCode: 130, reached },
    ],
  ] as const)
    it(what, async () => {
      const varying =
        /^(?:index|\w*[nN]ame|coordinates|fingerprint|simulated|images|setup|started|seconds|phases|answers)$/;
      const found = Object.entries(await entry(facts, outcome)).filter(([key]) => !varying.test(key));
      assert.deepEqual(Object.fromEntries(found), { ...usual, ...fields });
    });

  it("marks the simulator's images, and one of another version with the same commit", async () => {
    replace(images, "resolveImages", (spec) => {
      const found = unresolvedInputs(spec).images;
      return Promise.resolve({ ...found, masters: { ...found.masters!, sameCommitAs: "1.11.0" } });
    });
    const cluster = { mesos: { image: "simulator" } };
    const report = await run([() => passed], { versions: ["1.11.0-rc1"], cluster });
    const { images: used, setup } = report.cells[0]!;
    assert.deepEqual(
      used.flatMap(({ role, simulated }) => (simulated ? role : [])),
      ["masters", "agents[0]"],
    );
    assert.deepEqual(
      used.flatMap(({ role, sameCommit }) => (sameCommit ? role : [])),
      ["masters"],
    );
    assert.match(remarks(report).join("\n"), /1\.11\.0-rc1, the same commit as 1\.11\.0/);
    assert.ok(setup);
  });

  it("has the project's commit, which is marked only if a tracked file has changed", async () => {
    const project = async () => (await only(() => passed)).project;
    process.chdir(scratch.path);
    scratch.git("init");
    assert.equal(await project(), undefined);
    scratch.file("main.py", "1");
    scratch.git("add", ".");
    scratch.git("commit", "-m", "first");
    scratch.file("untracked.txt", "");
    const commit = scratch.git("rev-parse", "HEAD").trim();
    assert.deepEqual(await project(), { commit, changed: false });
    scratch.file("main.py", "22");
    assert.deepEqual(await project(), { commit, changed: true });
  });

  it("gathers the warnings of the rules, the test, the worker and the evidence", async () => {
    const facts = factsOf({ contact: "none", warnings: [{ id: "unanswered-node", text: "silent" }] });
    const outcome = {
      warnings: [{ id: "unfiltered-file", text: "raw" }],
      evidence: { ...evidence, warnings: ["no log"] },
    };
    const cluster = {
      masters: { env: { MESOS_NO_SUCH_FLAG: "1" } },
      agents: [{ version: "1.11.0" }],
      allow: ["agent-newer-than-master"],
    };
    const { warnings, warningIds } = await entry(facts, outcome, { versions: ["1.10.0"], cluster });
    assert.deepEqual(warnings.slice(2), ["silent", noFramework, "raw", "no log"]);
    assert.equal(
      warningIds?.toSorted().join(" "),
      "allowed-rule incomplete-evidence no-framework rule unanswered-node unfiltered-file",
    );
  });

  const cluster = bare.spec.name;
  for (const [what, checkout, fields] of [
    ["a new warm cluster", { leader: undefined }, [cluster, false]],
    ["a warm cluster that existed", { leader: "master-1" }, [cluster, true]],
    ["a shared cluster", { leader: "master-1", isShared: true }, [cluster, undefined]],
  ] as const)
    it(`names ${what}, and gives it back`, async () => {
      const returned: unknown[] = [];
      const lent = {
        ...checkout,
        change: { after: bare },
        end: (outcome: unknown) => returned.push(outcome),
      };
      replace(SharedClusters.prototype, "checkOut", () => lent as never);
      const cell = await only(() => passed);
      assert.deepEqual([cell.cluster, cell.reused, returned], [...fields, [passed]]);
    });

  /** A worker that writes these files into the cell's folder. */
  const writes =
    (files: Record<string, string | Buffer>, outcome = failed): Script =>
    ({ job }) => {
      for (const [name, content] of Object.entries(files)) {
        mkdirSync(path.dirname(path.join(job.out, name)), { recursive: true });
        writeFileSync(path.join(job.out, name), content);
      }
      return outcome;
    };
  const filesOf = ({ name, evidence: files }: CellResult): string[] =>
    files.map((file) => path.relative(name, file));

  for (const outcome of [passed, failed])
    it(`lists the files of a cell that ${outcome.judged.verdict}, and quotes the ends of its logs`, async () => {
      const log = Array.from({ length: 100 }, (_, i) => `line ${i}\n`).join("");
      const files = { "agent-1.log": "started\nKilled\n", "shots/a.txt": "", "test.log": log };
      const cell = await only((worker) => {
        symlinkSync("agent-1.log", path.join(worker.job.out, "link.log"));
        return writes(files, outcome)(worker);
      });
      const quoted = outcome === failed ? [{ file: cell.evidence[0], tail: ["started", "Killed"] }] : [];
      assert.deepEqual([filesOf(cell), cell.logs], [Object.keys(files), quoted]);
      assert.deepEqual([cell.testTail.length, cell.testTail.at(-1)], [60, "line 99"]);
    });

  it("hides a secret that the worker has learned, even if only the end of a long line is read", async () => {
    const secret = "planted-0123456789";
    const files: Record<string, string> = { "a.log": `token ${secret} sent\n` };
    for (let more = -secret.length; more <= secret.length; more++)
      files[`long${more}.log`] = `${"x".repeat(100)}${secret}${"x".repeat((64 << 10) + more)}`;
    const { logs } = await only((worker) => {
      worker.onLearned(keyedFilter(worker.job.key).declare([secret]).takeLearned()!);
      return writes(files)(worker);
    });
    assert.equal(logs.length, Object.keys(files).length);
    assert.match(logs[0]!.tail.join(), /^token \[secret:\w+\] sent$/);
    for (const { file, tail } of logs.slice(1))
      assert.doesNotMatch(tail.join().replace(/\[secret:\w+\]/, ""), /[0-9]/, file);
  });

  it("handles an 8 MB line, binary data and a missing folder", async () => {
    const binary = Buffer.from([0xc3, 0x28, 0xff, 0x0a]);
    const cell = await only(writes({ "test.log": `${"x".repeat(8 << 20)}\nlast\n`, "a.log": binary }));
    assert.deepEqual([cell.testTail.at(-1), cell.logs[0]?.tail], ["last", ["\ufffd(\ufffd"]]);
    assert.ok(JSON.stringify(cell).length < 100_000);
    const gone = await only(({ job }) => (rmSync(job.out, { recursive: true }), failed));
    assert.deepEqual([gone.testTail, gone.logs, gone.evidence], [[], [], []]);
  });

  describe("after retries", () => {
    /** Returns the files that remain after attempts that each begin in an empty folder, and write these. */
    async function filesAfter(...attempts: (string[] | Script)[]): Promise<string[]> {
      const scripts = attempts.map((one): Script => (worker) => {
        assert.deepEqual(readdirSync(worker.job.out), []);
        return (Array.isArray(one) ? writes(Object.fromEntries(one.map((file) => [file, ""]))) : one)(worker);
      });
      const { out, cells } = await run(scripts, { retries: attempts.length - 1 });
      const files = readdirSync(out, { recursive: true, encoding: "utf8" });
      return files
        .flatMap((file) => (/[ab]\.txt$/.test(file) ? file.replace(cells[0]!.name, "") : []))
        .sort();
    }

    it("has the last attempt's files at the top, and the others in attempt-N", async () =>
      assert.deepEqual(
        await filesAfter(["a.txt", "attempt-1/b.txt"], ["a.txt", "attempt-2/b.txt"], ["a.txt"]),
        [
          "/a.txt",
          "/attempt-1/a.txt",
          "/attempt-1/attempt-1/b.txt",
          "/attempt-2/a.txt",
          "/attempt-2/attempt-2/b.txt",
        ],
      ));

    it("loses nothing if the test creates the folder of an earlier attempt", async () =>
      assert.deepEqual(await filesAfter(["a.txt"], ["attempt-1/b.txt"]), [
        ".attempt-1/a.txt",
        "/attempt-1/b.txt",
      ]));

    it("has the folders that the runner cannot write to", async () => {
      const isRoot = process.geteuid?.() === 0;
      // The user "nobody" may not have permission to read our package.json.
      replace(paths, "packageVersion", () => "0.0.0");
      const open = (): void =>
        ["", ...readdirSync(machines.path, { recursive: true, encoding: "utf8" })].forEach((file) =>
          chmodSync(machines.at(file), 0o777),
        );
      // Linux checks the same permission before it moves a read-only folder as before it moves one of root.
      const first: Script = ({ job }) => {
        machines.file(`${job.out}/shots/a.txt`, "");
        open();
        chmodSync(`${job.out}/shots`, 0o555);
        if (isRoot) process.seteuid?.("nobody");
        return failed;
      };
      const files = await filesAfter(first, []).finally(() => isRoot && process.seteuid?.(0));
      open();
      assert.deepEqual(files, ["/attempt-1/shots/a.txt"]);
    });
  });
});
