import assert from "node:assert/strict";
import { mock } from "node:test";
import { drillResult } from "../../../automation/drills/claims/result";
import * as drills from "../../../automation/drills/running-cluster";
import { drillInProgram } from "../../../automation/library/drill";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import { htmlReport } from "../../../automation/report/formats/html";
import { junitReport } from "../../../automation/report/formats/junit";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { verdictTable } from "../../../automation/report/formats/table";
import { runReportSchema } from "../../../automation/report/run-report";
import { standingOf } from "../../../automation/report/summary";
import { replace } from "../../helpers/replace";
import { factsOf, lenient, plain } from "../runs/attempt-facts";
import { bare } from "../runs/cell-scene";
import { cellResult, runReport } from "../report/fixtures";
import { framework, scene, task } from "./scene";

const name = "agent-restarts";
const busy = { frameworks: [framework()], tasks: [task("a.1")] };
const missing = "test.record is false";

function drillWith(options: Parameters<typeof scene>[2], state: object = busy) {
  const steps = [-1, 9].map((second) => ({ second, ...state }));
  return { name, result: drillResult(scene(name, steps, options)), steps: [] } as const;
}

const standings = (drill: ReturnType<typeof drillWith>): string =>
  [lenient, plain].map((policy) => standingOf(judgeAttempt({ ...factsOf(), drill }, policy))).join();

describe("a claim that could not be checked", () => {
  afterEach(() => mock.reset());

  it("fails its cell, or leaves it unverified with untested: warn", () => {
    const silent = { after: { agentTasks: new Map() } };
    for (const options of [{ missing }, { version: "1.1.3" }, silent])
      assert.equal(standings(drillWith(options)), "unverified,failed", JSON.stringify(options));
  });

  it("differs from one that does not apply, or is waived", () => {
    assert.equal(standings(drillWith({ missing }, {})), "passed,passed");
    assert.equal(standings(drillWith({ missing, waive: ["updates"] })), "passed,passed");
  });

  it("is named in the reason, together with those that lack the same evidence", () => {
    assert.equal(
      judgeAttempt({ ...factsOf(), drill: drillWith({ version: "1.1.3" }) }, plain).reason,
      "the claims subscription, tasks, updates, strays could not be checked: masters before Mesos 1.2 report too little\nto accept that, write waive: [subscription, tasks, updates, strays] in the drill",
    );
  });

  it("is not green in any format", () => {
    const drill = drillWith({ missing });
    const judged = judgeAttempt({ ...factsOf(), drill }, lenient);
    const report = runReportSchema.parse(runReport([cellResult({ ...judged, drill: drill.result })]));
    for (const format of [verdictTable, markdownReport]) {
      assert.match(format(report), /! every status update is acknowledged/, format.name);
      assert.match(format(report), /0 of 1 cell passed, 1 unverified/, format.name);
    }
    assert.match(
      htmlReport(report),
      /<li class="v-unverified">.*! ?<\/span> unverified<\/span><span>every status update/,
    );
    assert.match(htmlReport(report), /5 of 6 claims held, 1 unverified/);
    assert.match(junitReport(report), /<skipped type="unverified" message="the claim updates could not be/);
  });

  it("is an error in the library, which names the waiver", async () => {
    const options = { signal: new AbortController().signal, onProgress: () => undefined, isSilent: false };
    replace(drills, "drillCluster", () => drillWith({ missing }));
    await assert.rejects(drillInProgram(bare.plan, name, options), {
      name: "DrillError",
      message: /^the claim updates .*\nto accept that, add waive: \["updates"\] to the drill$/s,
    });
    replace(drills, "drillCluster", () => drillWith({}));
    assert.deepEqual(await drillInProgram(bare.plan, name, options), drillWith({}).result);
  });
});
