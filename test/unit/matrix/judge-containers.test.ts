import assert from "node:assert/strict";
import { judgeAttempt } from "../../../automation/matrix/cell/judge";
import { troubleIn } from "../../../automation/matrix/cell/user-containers";
import { standingOf } from "../../../automation/report/summary";
import type { AttemptFacts, TroubledContainer } from "../../../automation/worker/protocol";
import { factsOf, plain, strict } from "./attempt-facts";

const standings = (facts: AttemptFacts): string =>
  [plain, strict].map((policy) => standingOf(judgeAttempt(facts, policy))).join();

function withTrouble(change: Partial<TroubledContainer>): AttemptFacts {
  const db = { key: "db", exitCode: 7, outOfMemory: false, faulted: false, lastLines: ["disk full"] };
  return { ...factsOf(), containers: { troubled: [{ ...db, ...change }] } };
}

describe("the verdict of a cell with the user's containers", () => {
  it("needs evidence from the command, although a container has subscribed", () => {
    const idle = { contact: "framework", commandContact: "none", reach: { seen: false } } as const;
    assert.equal(standings(factsOf(idle)), "untested,failed");
    assert.equal(standings(factsOf({ ...idle, commandContact: "unknown" })), "untested,failed");
    assert.equal(standings(factsOf({ ...idle, commandContact: "framework" })), "passed,passed");
    assert.equal(standings(factsOf({ ...idle, reach: { seen: true } })), "passed,passed");
  });

  it("names one that crashed, with its last lines", () => {
    assert.equal(standings(withTrouble({})), "unverified,failed");
    const reason = (change: Partial<TroubledContainer>): string =>
      judgeAttempt(withTrouble(change), plain).reason;
    assert.match(reason({}), /^your container db exited with code 7.*\n\| disk full$/);
    assert.match(reason({ exitCode: undefined }), /db became unhealthy/);
    assert.match(reason({ exitCode: 137, outOfMemory: true }), /db ran out of memory/);
  });

  it("excuses only what a fault can have caused", () => {
    assert.equal(standings(withTrouble({ faulted: true, exitCode: 137 })), "passed,passed");
    assert.equal(standings(withTrouble({ faulted: true })), "unverified,failed");
    assert.equal(standings(withTrouble({ exitCode: 137 })), "unverified,failed");
  });

  it("is no clean pass if they could not be observed", () => {
    assert.equal(standings({ ...factsOf(), containers: { gap: "timed out" } }), "unverified,failed");
  });

  it("accepts one that has exited with 0, although Docker calls it unhealthy", () => {
    const rest = {
      StartedAt: "",
      FinishedAt: "",
      Error: "",
      OOMKilled: false,
      Health: { Status: "unhealthy" },
    };
    const isTroubled = (Status: string, ExitCode: number): boolean =>
      troubleIn({ ...rest, Status, ExitCode }) !== undefined;
    assert.deepEqual(
      [isTroubled("exited", 0), isTroubled("exited", 1), isTroubled("running", 0)],
      [false, true, true],
    );
  });
});
