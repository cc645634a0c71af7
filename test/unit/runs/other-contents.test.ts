import assert from "node:assert/strict";
import type { AttemptFacts } from "../../../automation/observation/evidence/facts";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import { factsOf, plain } from "./attempt-facts";

describe("a cell that may not have had its run's files and images", () => {
  const same = { outdated: [], unsent: [], unseen: [] };
  const images = (why: "other" | "missing" | "retagged", usesHostTags = false): Partial<AttemptFacts> => ({
    otherImages: { found: [{ name: "job:dev", why }], usesHostTags },
  });
  const table: readonly (readonly [string, Partial<AttemptFacts>, RegExp])[] = [
    ["read an older file", { splitFiles: { ...same, outdated: ["a"] } }, /^a changed on .*\n.*test\.build/m],
    ["wrote a file", { splitFiles: { ...same, unseen: ["a"] } }, /wrote to a in its copy.*\nset test\.image/],
    ["could not be watched", { splitFiles: { gap: "no answer" } }, /could not compare .*\nno answer/],
    ["ran another image", images("other"), /another image than this machine's job:dev\n.*test\.env/],
    ["ran another image on its hosts", images("other", true), /job:dev\npush or pull it/],
    ["lacked an image", images("missing"), /could not get this machine's job:dev\n.*test\.env/],
    ["had a tag moved", images("retagged"), /the tag job:dev changed .*\n.*test\.build/],
    ["has tasks that could not be inspected", { otherImages: { gap: "no answer" } }, /tasks\nno answer/],
    ["shares a folder with a kept one", { keptWriter: "mesos=1.4.3" }, /kept cluster of mesos=1\.4\.3/],
  ];
  for (const [what, facts, expected] of table)
    it(`is unverified if its cluster ${what}, whatever the test says`, () => {
      for (const code of [0, 1]) {
        const { verdict, unverified, reason } = judgeAttempt({ ...factsOf({ code }), ...facts }, plain);
        assert.deepEqual([verdict, unverified], ["failed", true]);
        assert.match(reason, expected);
      }
    });

  it("blames a new file that the cluster lacked only if the test failed", () => {
    const judged = (code: number) =>
      judgeAttempt({ ...factsOf({ code }), splitFiles: { ...same, unsent: ["a"] } }, plain);
    assert.deepEqual([judged(0).verdict, judged(1).unverified], ["passed", true]);
  });

  it("keeps its verdict if nothing differed", () => {
    const facts = { splitFiles: same, otherImages: { found: [], usesHostTags: false } };
    for (const code of [0, 1])
      assert.deepEqual(
        judgeAttempt({ ...factsOf({ code }), ...facts }, plain),
        judgeAttempt(factsOf({ code }), plain),
      );
  });
});
