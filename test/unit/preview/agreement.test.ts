import assert from "node:assert/strict";
import { compare } from "../../../automation/preview/agreement";
import type { PulumiOperation } from "../../../automation/preview/pulumi";

/** What comes out where no plan explains that Pulumi would update the command that proves readiness. */
function unexplained(...properties: string[]): ReturnType<typeof compare> {
  const type = "command:local:Command";
  const found: PulumiOperation = { kind: "readiness", type, name: "ready", operation: "update", properties };
  return compare([], [found], { after: [], unknown: [], running: new Map() });
}

describe("a preview held against Pulumi's own", () => {
  it("tells no change where only the path of our program is another: another release or Node is at work", () => {
    assert.deepEqual(unexplained("interpreter"), { more: [], disagreements: [] });
  });

  it("is wrong where Pulumi would change what nothing explains", () => {
    const { disagreements } = unexplained("interpreter", "stdin");
    assert.match(disagreements.join(), /update the readiness ready for interpreter, stdin, and nothing/);
  });

  it("is wrong where Pulumi would not do what was explained", () => {
    const circumstances = { after: [], unknown: [], running: new Map() };
    const { disagreements } = compare(
      [{ kind: "container", key: "agent-1", operation: "replace" }],
      [],
      circumstances,
    );
    assert.deepEqual(disagreements, ["Pulumi would not replace the container agent-1, which was explained"]);
  });
});
