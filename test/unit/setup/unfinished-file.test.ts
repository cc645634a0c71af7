import assert from "node:assert/strict";
import { Scratch } from "../../helpers/harness";
import { load } from "../../helpers/load";

type Run = (argv: string[], options: object) => Promise<unknown>;
interface Job {
  work(): Promise<{ passed: number; failed: number; reasons: string[] }>;
}

const { run } = load("core/launch/run.js") as { run: Run };
const { fileByFile } = load("packages/toolchain/test-runner/jobs.js") as {
  fileByFile: (context: { run: Run; files: string[] }) => Job[];
};

describe("a test file that ends before its last test", () => {
  it("counts as a failure even with exit code 0, and keeps the errors of its earlier tests", async () => {
    using scratch = new Scratch();
    const file = scratch.file(
      "a.js",
      `it("fails", () => { throw new Error("the cause"); });
       it("passes", () => {});
       it("ends the process", () => process.exit(0));`,
    );
    const runOurFile: Run = (argv, options) => run(argv.with(-1, file), options);
    const [job] = fileByFile({ run: runOurFile, files: ["test/unit/setup/unfinished-file.test.ts"] });
    const { passed, failed, reasons } = await job!.work();
    assert.match(reasons.join("\n"), /^fails\nError: the cause\n[^]*before its last test$/);
    assert.deepEqual([passed, failed], [1, 2]);
  });
});
