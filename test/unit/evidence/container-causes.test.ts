import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { ContainerFate } from "../../../automation/observation/evidence/evidence";
import type { LikelyCause } from "../../../automation/observation/evidence/facts";
import { evidence, logLines } from "./fixtures";

function causeWith(change: Partial<ContainerFate>, plain = evidence()): LikelyCause {
  const node = plain.nodes[0]!;
  const own = {
    ...node,
    plan: { ...node.plan, key: "db", name: "c-db", role: "user" as const },
    fate: { ...node.fate!, lived: 1, ...change },
    log: logLines("starting", "FATAL: no space"),
  };
  return likelyCause({ ...plain, nodes: [...plain.nodes, own] });
}

describe("a container of the user's as the cause", () => {
  it("is named with its last lines if it crashed during the test", () => {
    assert.deepEqual(causeWith({ status: "exited", exitCode: 2 }), {
      id: "container-failed",
      text: "your container db exited with code 2. Its last lines: starting | FATAL: no space\n  read c-db.log",
    });
    assert.equal(causeWith({ health: "unhealthy" }).id, "container-failed");
  });

  it("gets the diagnosis of a secured cluster before any test, with only its last line", () => {
    const log = logLines("Refusing subscription of framework 'a' at x: Framework at x is not authenticated");
    const up = { kind: "not-ready", message: "container c-db exited with code 1; its last lines:" } as never;
    const early = { ...evidence({ nodes: { "master-1": { log } } }), up, test: undefined };
    assert.match(
      causeWith({ status: "exited", exitCode: 1 }, early).text,
      /^your container db exited with code 1\. Its last line: FATAL: no space\n {2}your framework did not authenticate /,
    );
  });

  it("is in trouble by the same rules as in the verdict", () => {
    assert.match(causeWith({ outOfMemory: true }).text, /^your container db ran out of memory/);
    assert.match(causeWith({ status: "dead", exitCode: 1 }).text, /^your container db exited with code 1/);
  });

  it("is not blamed if it is healthy, or has finished its work", () => {
    assert.equal(causeWith({ health: "healthy" }).id, "unknown");
    assert.equal(causeWith({ status: "exited" }).id, "unknown");
  });
});
