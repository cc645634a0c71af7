import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { mock } from "node:test";
import { mergeCommand } from "../../../automation/cli/matrix/merge";
import type { Exchange, Message } from "../../../automation/observation/exchange/message";
import { faultMoment } from "../../../automation/report/fault-moment";
import { htmlReport } from "../../../automation/report/formats/html";
import { junitReport } from "../../../automation/report/formats/junit";
import { markdownReport } from "../../../automation/report/formats/markdown";
import type { CellResult, DrillResult } from "../../../automation/report/run-report";
import { withBaseline } from "../../../automation/runs/baselines/baseline-runs";
import { baselineCells } from "../../../automation/runs/baselines/cells";
import { redactResult } from "../../../automation/runs/results/redact-results";
import type { RunCell } from "../../../automation/runs/selection/planned-cells";
import { basicsOf } from "../../../automation/runs/results/cell-basics";
import { RunRecord } from "../../../automation/runs/results/run-record";
import { filterOf } from "../../../core/redaction/redact";
import { Scratch } from "../../helpers/harness";
import { matrix, matrixFile } from "../config/problems";
import { exchangeOf, taskNames } from "./exchanges";
import { cellResult, placedCell, runReport } from "./fixtures";

const record = exchangeOf("step", taskNames(30));
const nth = (type: string, n: number): Message =>
  record.messages.filter((one) => one.type === type && one.kind !== "response")[n - 1]!;
const accept = nth("ACCEPT", 5);

const at = (delivery: "before" | "after", message: Message, lost: readonly Message[]) =>
  faultMoment({ kind: message.kind as "call", type: message.type, occurrence: 2, delivery }, message, lost);

function step(change: Partial<DrillResult> = {}): CellResult {
  const times = { started: accept.at, seconds: 1, ended: accept.at };
  const drill = {
    name: "message-lost",
    targets: [],
    ...times,
    claims: [],
    lanes: [],
    omittedLanes: 0,
    ...change,
  };
  return cellResult({ verdict: "failed", exitCode: 5, drill });
}

/** Returns the text of the lines that are visible at first. */
function visible(cell: CellResult, messages: Exchange["messages"] = record.messages): string {
  const page = htmlReport(runReport([cell]), () => ({ messages, gaps: [] })).replace(
    /(<details class="fold"[^>]*><summary>.*?<\/summary>)\n<div>[^]*?(?:<\/details>\n|<\/p>)<\/div><\/details>/g,
    "$1",
  );
  return [
    ...page.matchAll(/class="label">(.*?)<\/span>|class="fault">(.*?)<\/p>|<summary>(Lines .*?) <small/g),
  ]
    .map((found) =>
      found
        .slice(1)
        .join("")
        .replace(/<[^>]*>/g, "")
        .trim(),
    )
    .join("\n");
}

describe("a fault in the HTML report", () => {
  it("opens at the lost call, even if another call of its type is closer in time", () => {
    const held = { ...accept, at: nth("ACCEPT", 6).at };
    const lines = visible(step({ moment: at("before", held, [held]) }));
    assert.match(
      lines,
      /^Lines 1 to [^]*\nFault: message-lost before ACCEPT number 2\nlost ACCEPT LAUNCH task-5\n/,
    );
    assert.doesNotMatch(lines, /task-30/);
  });

  it("draws a lost answer, which the record lacks", () => {
    const answer = record.messages[accept.id]!;
    const lines = visible(
      step({ moment: at("after", accept, [answer]) }),
      record.messages.filter((one) => one !== answer),
    );
    assert.match(lines, /\nACCEPT LAUNCH task-5\nFault: .*\nlost 202 for ACCEPT\n/);
  });

  it("does not take the repetition of a lost update for the lost one", () => {
    const held = { ...nth("UPDATE", 9), at: accept.at };
    assert.match(
      visible(step({ moment: at("before", held, [held]) })),
      /Fault: .*\nlost TASK_RUNNING task-5\nTASK_RUNNING task-5\n/,
    );
  });

  it("goes by the time if the report names no message", () => {
    assert.match(visible(step()), /\nACCEPT LAUNCH task-5\nFault: message-lost\n/);
    assert.match(visible(step(), record.messages.slice(0, 3)), /SUBSCRIBED\nFault: message-lost$/);
  });

  it("folds declined offers, but not one that is still held", () => {
    const messages = ["a", "b", "c", "held"]
      .flatMap((value): Message[] => [
        { ...accept, kind: "event", type: "OFFERS", body: { offers: { offers: [{ id: { value } }] } } },
        { ...accept, type: "DECLINE", body: { decline: { offer_ids: [{ value }] } } },
      ])
      .map((one, i) => ({ ...one, id: i + 1 }));
    assert.match(
      visible(step(), messages.slice(0, -1)),
      /^Lines 1 to 6: only declined offers.*\nOFFERS 1 offer\nFault/,
    );
  });

  it("hides secrets and escapes markup in a lost message", () => {
    const status = { state: "TASK_RUNNING", task_id: { value: "<i>hunter2" } };
    const held = { ...nth("UPDATE", 9), body: { update: { status } } };
    const cell = redactResult(step({ moment: at("before", held, [held]) }), filterOf(["hunter2"]));
    assert.match(visible(cell), /lost TASK_RUNNING &lt;i&gt;\[secret\]/);
  });

  it("shows a failed claim once, with its lines", () => {
    const message = "load ran twice\nits answer was lost";
    const cell = step({ claims: [{ id: "outcome", title: "the same", outcome: "failed", message }] });
    const report = runReport([{ ...cell, reason: `${message}\nto repeat it` }]);
    assert.equal(htmlReport(report).split(message).length, 2);
    assert.match(markdownReport(report), /^ {4}load ran twice\n {4}its answer/m);
    assert.ok(junitReport(report).includes(`message="load ran twice; its answer was lost">${message}<`));
  });

  it("has each shard's own baseline beside it after a merge", () => {
    using scratch = new Scratch();
    const spec = matrix(
      matrixFile(
        'mesos: { version: "1.11.0", image: apache }',
        'axes: { drill: [message-lost] }\ntest: { command: ["true"], drill: { when: every } }',
      ),
    );
    const cell = { ...spec.cells[0], expected: {} } as RunCell;
    const shards = ["a", "b"].map((run, index) => {
      const open = (folder: string, result: CellResult, task: string): RunRecord => {
        const out = path.join(scratch.path, folder);
        mkdirSync(path.join(out, result.name), { recursive: true });
        const lines = exchangeOf(run, [task]).messages.map((one) => JSON.stringify(one));
        scratch.file(`${folder}/${result.name}/exchange.jsonl`, lines.join("\n"));
        return new RunRecord({ run, matrix: "m", out, cells: [result], total: 2 }, () => 0);
      };
      const basics = basicsOf(baselineCells([{ cell, index }]).cells[0]!, spec, {
        id: run,
        project: undefined,
      });
      assert.equal(basics.displayName, "baseline 1");
      const passed = { ...placedCell({}, 0, "passed"), ...basics };
      const failed = { ...placedCell({ when: run }, index, "failed"), drill: step().drill };
      const own = open(run, failed, "web");
      const baselines = open(`${run}/without-fault/${run}`, passed, `usual-${run}`);
      baselines.add(passed);
      baselines.end();
      open(`${run}/without-fault/killed`, passed, "unfiltered");
      own.add(withBaseline(failed, cell, { record: own, records: [own, baselines] }));
      return own.out;
    });
    const out = path.join(scratch.path, "merged");
    const write = mock.method(process.stdout, "write", () => true);
    try {
      mergeCommand(shards, { out, json: true });
    } finally {
      write.mock.restore();
    }
    assert.deepEqual(readdirSync(path.join(out, "without-fault")), ["a", "b"]);
    const page = readFileSync(path.join(out, "report.html"), "utf8");
    assert.match(page, /<b>baseline<.*LAUNCH usual-a.*"without-fault\/a\/report\.html".*LAUNCH usual-b/s);
    assert.match(page, /<li><span>baseline<.*class="time">17\.0 s/);
  });
});
