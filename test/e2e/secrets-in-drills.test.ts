import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import * as path from "node:path";
import { runMatrix, textsBelow } from "./containers-example";
import { patient, root, Scratch } from "./harness";

/** Prints its task's variable, and fails as soon as the drill has taken the agent down. */
const test = `
const token = "kq7-" + require("node:crypto").randomUUID();
require("./app/framework").startFramework({ token });
console.log("the task has " + token);
const agent = process.env.MESOS_MATRIX_CLUSTER + "-agent-1";
setInterval(() => {
  const { stdout } = require("node:child_process").spawnSync("docker", ["top", agent, "-o", "pid,comm"]);
  if (!/mesos-(agent|slave)/.test(stdout)) process.exit(1);
}, 300);`;

describe("a task's variable under TLS @long", function () {
  this.timeout(900_000);

  it("is hidden even if the test ends while a drill has its agent down", async () => {
    using scratch = new Scratch();
    cpSync(path.join(root, "test/pairs/project/app"), path.join(scratch.path, "app"), { recursive: true });
    cpSync(path.join(root, "examples/node-framework"), path.join(scratch.path, "app/sample"), {
      recursive: true,
    });
    const { report } = await runMatrix(scratch, {
      command: ["node", scratch.file("test.js", test)],
      cluster: { tls: true, timings: "fast", masters: { flags: patient } },
      axes: { drill: ["agent-restarts", "agent-lost"] },
      test: { drill: { when: "task", for: "30s" }, timeout: "3m" },
    });
    for (const { reason } of report.cells) assert.match(reason, /the test ended before the drill/);
    const written = textsBelow(report.out);
    assert.match(written, /the task has \[secret/);
    assert.doesNotMatch(written, /kq7-/);
  });
});
