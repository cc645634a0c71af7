import assert from "node:assert/strict";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import { standingOf } from "../../../automation/report/summary";
import type { AttemptFacts } from "../../../automation/observation/evidence/facts";
import { factsOf, lenient, plain } from "./attempt-facts";

const standings = (facts: AttemptFacts): string =>
  [lenient, plain].map((policy) => standingOf(judgeAttempt(facts, policy))).join();

describe("the verdict of a cell with the user's containers", () => {
  it("needs evidence from the command, although a container has subscribed", () => {
    const idle = { contact: "framework", commandContact: "none", reach: { seen: false } } as const;
    assert.equal(standings(factsOf(idle)), "untested,failed");
    assert.equal(standings(factsOf({ ...idle, commandContact: "unknown" })), "untested,failed");
    assert.equal(standings(factsOf({ ...idle, commandContact: "framework" })), "passed,passed");
    assert.equal(standings(factsOf({ ...idle, reach: { seen: true } })), "passed,passed");
  });

  it("is untested if the test reached only a database, even if a scheduler subscribed meanwhile", () => {
    const containers = { reached: ["db"], clients: ["scheduler"] };
    const late = factsOf({
      contact: "framework",
      commandContact: "framework",
      reach: { seen: false, containers },
    });
    assert.equal(standings(late), "untested,failed");
    assert.equal(
      judgeAttempt(late, lenient).reason,
      "the test reached only your container db, which did not contact Mesos",
    );
  });

  it("names one that is in trouble, with its last lines", () => {
    const troubled = [{ key: "db", trouble: "exited with code 7", lastLines: ["disk full"] }];
    const facts = { ...factsOf(), containers: { troubled } };
    assert.equal(standings(facts), "failed,failed");
    assert.match(judgeAttempt(facts, plain).reason, /^your container db exited with code 7.*\n\| disk full$/);
  });

  it("is no clean pass if they could not be observed", () => {
    assert.equal(standings({ ...factsOf(), containers: { gap: "timed out" } }), "unverified,failed");
  });
});
