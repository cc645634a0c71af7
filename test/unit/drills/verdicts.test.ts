import assert from "node:assert/strict";
import { clusterNotReady } from "../../../automation/drills/moment";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import type { Claim, DrillResult } from "../../../automation/report/run-report";
import type { DrillOutcome } from "../../../automation/observation/evidence/facts";
import { factsOf, plain } from "../runs/attempt-facts";

const at = "2026-01-01T00:00:00.000Z";

function result(...failed: readonly Claim["id"][]): DrillResult {
  const claims = (["leader", "subscription", "tasks"] as const).map((id) => ({
    ...{ id, title: id, message: `about ${id}` },
    outcome: failed.includes(id) ? ("failed" as const) : ("passed" as const),
  }));
  const times = { started: at, ended: at, seconds: 2 };
  return { name: "leader-dies", targets: ["master-1"], ...times, claims, lanes: [], omittedLanes: 0 };
}

function verdictFor(drill: Omit<DrillOutcome, "name">, code = 0): string {
  const { verdict, exitCode, reason } = judgeAttempt(
    { ...factsOf({ code }), drill: { name: "leader-dies", ...drill, steps: [] } },
    plain,
  );
  return `${verdict} ${exitCode} ${reason}`;
}

describe("a matrix cell that runs a drill", () => {
  it("passes if both the test and the drill's checks passed", () => {
    assert.match(verdictFor({ result: result() }), /^passed 0 /);
  });

  it("fails if the drill never began, even though the test passed", () => {
    assert.equal(
      verdictFor({ missed: "no task ran" }),
      "failed 5 the drill leader-dies never began: no task ran",
    );
  });

  it("blames the cluster if the drill never began because no master led", () => {
    assert.match(
      verdictFor({ missed: clusterNotReady }, 1),
      /^not-ready 4 .* never began: no leading master/,
    );
  });

  it("reports the test's failure first if it happened before the drill could start", () => {
    assert.match(
      verdictFor({ missed: "no task ran" }, 1),
      /^failed 5 the test .*code 1\nthe drill .* never began/,
    );
  });

  it("reports the test's failure before a difference from the baselines, and names what the fault lost", () => {
    const held = (type: string) => ({ kind: "call" as const, type, at });
    const lost = ["REQUEST", "DECLINE", "DECLINE"].map(held);
    const moment = { name: "before REQUEST", delivery: "before" as const, message: held("REQUEST"), lost };
    const claims = [{ id: "outcome", title: "", message: "a task is missing", outcome: "failed" } as const];
    assert.match(
      verdictFor({ result: { ...result(), claims, moment }, when: "{}" }, 1),
      /^failed 5 the test .*code 1\na task is missing\nthe fault lost REQUEST, DECLINE \(2\)\nto repeat/,
    );
  });

  it("fails if the test ended before the drill's checks ran", () => {
    assert.match(
      verdictFor({ result: result(), cutShort: true }),
      /^failed 5 the test ended before .*\n.*"drilled"/,
    );
  });

  it("reports a failed drill check first, whether or not the test passed", () => {
    assert.equal(verdictFor({ result: result("tasks") }), "failed 5 about tasks");
    assert.match(verdictFor({ result: result("tasks") }, 1), /^failed 5 about tasks\nthe test .*code 1/);
  });

  it("fails if the test failed although every drill check passed", () => {
    assert.match(verdictFor({ result: result() }, 1), /^failed 5 the test .*code 1/);
  });

  it("does not blame the framework if the cluster failed to recover or the fault had no effect", () => {
    assert.equal(verdictFor({ result: result("leader", "subscription") }, 1), "not-ready 4 about leader");
    assert.match(
      verdictFor({ result: result(), ineffective: "timed out" }),
      /^not-ready 4 the drill .* timed out/,
    );
    assert.match(
      verdictFor({ error: "docker pause: no" }, 1),
      /^error 3 .*could not be performed: docker pause: no/,
    );
  });
});
