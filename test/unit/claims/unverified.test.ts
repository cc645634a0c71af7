import assert from "node:assert/strict";
import { once } from "node:events";
import { drillResult } from "../../../automation/drills/claims/result";
import { DrillError, passedDrillResult } from "../../../automation/library/drill";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import { htmlReport } from "../../../automation/report/formats/html";
import { junitReport } from "../../../automation/report/formats/junit";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { verdictTable } from "../../../automation/report/formats/table";
import { runReportSchema } from "../../../automation/report/run-report";
import { standingOf } from "../../../automation/report/summary";
import { factsOf, plain, strict } from "../runs/attempt-facts";
import { cellResult, runReport } from "../report/fixtures";
import { framework, scene, task } from "./scene";
import { drillDoubt } from "../../../automation/drills/problem";
import { notChecked } from "../../../automation/drills/claims/facts";

const name = "agent-restarts";
const busy = { frameworks: [framework()], tasks: [task("a.1")] };
const missing = "test.record is false";

function drillWith(options: Parameters<typeof scene>[2], state: object = busy) {
  const steps = [-1, 9].map((second) => ({ second, ...state }));
  return { name, result: drillResult(scene(name, steps, options)), steps: [] } as const;
}

const standings = (drill: ReturnType<typeof drillWith>): string =>
  [plain, strict].map((policy) => standingOf(judgeAttempt({ ...factsOf(), drill }, policy))).join();

describe("a claim that could not be checked", () => {
  it("leaves its cell unverified, and fails it with --strict", () => {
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
      "the claims subscription, tasks, updates, strays could not be checked: masters before Mesos 1.2 report too little\nto accept that, waive those claims",
    );
  });

  it("comes with the advice to waive it, unless it has a remedy", () => {
    const { result } = drillWith({ missing: "docker failed:\nno space left" });
    assert.match(drillDoubt(result) ?? "", /no space left\nto accept that, waive/);
    const claims = [{ ...result.claims[0]!, ...notChecked("it came late", "wait longer") }];
    assert.match(drillDoubt({ ...result, claims }) ?? "", /it came late\nwait longer$/);
  });

  it("is not green in any format", () => {
    const drill = drillWith({ missing });
    const judged = judgeAttempt({ ...factsOf(), drill }, plain);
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

  it("causes a warning in the library, or an error if the drill is strict", async () => {
    const drill = drillWith({ missing });
    assert.throws(() => passedDrillResult(drill, true), DrillError);
    const warned = once(process, "warning");
    assert.equal(passedDrillResult(drill, false), drill.result);
    assert.match(
      String(await warned),
      /^DrillWarning: the drill agent-restarts is unverified: the claim updates/,
    );
    assert.doesNotThrow(() => passedDrillResult(drillWith({}), true));
  });
});
