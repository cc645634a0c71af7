// test/soak/mistakes.test.ts holds the same files against Pulumi itself.
import assert from "node:assert/strict";
import { unreadableByPulumi } from "../../../core/config/stack/pulumi-yaml";
import { readableLines, stackWith, unreadableLines } from "../../fixtures/pulumi-yaml";

describe("a stack's file", () => {
  for (const [lines, place, message] of unreadableLines)
    it(`is refused at ${place} if it ends with ${encodeURI(lines)}`, () => {
      const problems = unreadableByPulumi(stackWith(lines), "Pulumi.dev.yaml");
      assert.deepEqual(
        problems.map((one) => `${one.place.line}:${one.place.column}`),
        [place],
      );
      assert.match(problems[0]?.message ?? "", message);
    });

  it("is accepted with odd lines that Pulumi can read", () => {
    for (const lines of readableLines) assert.deepEqual(unreadableByPulumi(stackWith(lines), ""), [], lines);
  });
});
