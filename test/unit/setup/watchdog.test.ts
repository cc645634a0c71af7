import assert from "node:assert/strict";
import { Scratch } from "../../helpers/harness";
import { load } from "../../helpers/load";

type Run = (argv: string[], options: { env: object }) => Promise<unknown>;
interface Job {
  work(): Promise<{ failed: number; reasons: string[] }>;
}

const { run } = load("core/launch/run.js") as { run: Run };
const { inParallel } = load("packages/toolchain/test-runner/jobs.js") as {
  inParallel: (context: { run: Run; files: string[] }, name: string) => Job[];
};

describe("a unit test that hangs", () => {
  for (const [what, code, reason] of [
    [
      "waits with a long timeout",
      'it("waits", () => new Promise(() => {})).timeout(600_000);',
      /^waits\nError: timed out after 0.5 s/,
    ],
    [
      "is in an endless loop",
      'it("loops", async () => { await null; for (;;); });',
      /^loops\ntimed out after 0.5 s without yielding/,
    ],
  ] as const)
    it(`fails by name if it ${what}`, async () => {
      using scratch = new Scratch();
      const files = [scratch.file("a.js", code), scratch.file("b.js", "")];
      const runOurFiles: Run = (argv, { env }) =>
        run([...argv.slice(0, -2), ...files], { env: { ...env, MM_TEST_HANG_SECONDS: "0.5" } });
      const [job] = inParallel({ run: runOurFiles, files: ["package.json", "package.json"] }, "unit");
      const { failed, reasons } = await job!.work();
      assert.match(reasons.join("\n"), reason);
      assert.equal(failed, 1);
    });
});
