import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import * as path from "node:path";
import { runMatrix, textsBelow } from "../helpers/containers-example";
import { patient, root, Scratch } from "../helpers/harness";
import { needsClusters } from "../helpers/needs";

/** Prints its task's variable, and fails as soon as `isDown`, an expression, is true of the agent. */
const testUntil = (isDown: string): string => `
const token = "kq7-" + require("node:crypto").randomUUID();
require("./app/framework").startFramework({ token });
console.log("the task has " + token);
const agent = process.env.MESOS_MATRIX_CLUSTER + "-agent-1";
let first;
setInterval(() => {
  const { stdout } = require("node:child_process").spawnSync("docker", ["top", agent, "-o", "pid,comm"]);
  const pid = /(\\d+) +mesos-(agent|slave)/.exec(stdout)?.[1];
  first ??= pid;
  if (${isDown}) process.exit(1);
}, 300);`;

describe("a task's variable without a record", function () {
  this.timeout(900_000);
  const cluster = { timings: "fast", masters: { flags: patient } };

  async function assertHidden(isDown: string, config: object, reason: RegExp): Promise<void> {
    using scratch = new Scratch();
    cpSync(path.join(root, "test/helpers/pairs/project/app"), scratch.at("app"), {
      recursive: true,
    });
    cpSync(path.join(root, "examples/node-framework"), scratch.at("app/sample"), {
      recursive: true,
    });
    const command = ["node", scratch.file("test.js", testUntil(isDown))];
    const { report } = await runMatrix(scratch, { command, cluster, ...config });
    for (const cell of report.cells) assert.match(cell.reason, reason);
    const written = textsBelow(report.out);
    assert.match(written, /the task has \[secret/);
    assert.doesNotMatch(written, /kq7-/);
  }

  needsClusters(2).it("is hidden even if the test ends while a drill has its agent down", () =>
    assertHidden(
      "pid === undefined",
      {
        axes: { drill: ["agent-restarts", "agent-lost"] },
        test: { drill: { when: "task", for: "30s" }, timeout: "3m", record: false },
      },
      /the test ended before the drill/,
    ),
  );

  it("is hidden even if the test ends while its agent recovers from an upgrade", () => {
    // An agent answers with 503 until this time is over.
    const agent = {
      version: "1.4.3",
      resources: "cpus:1;mem:512",
      flags: { executor_reregistration_timeout: "12secs" },
    };
    return assertHidden(
      "pid !== first",
      {
        cluster: { ...cluster, agents: [agent] },
        test: { upgrade: { to: "1.11.0", after: "20s" }, timeout: "3m", record: false },
      },
      /exit code 1/,
    );
  });
});
