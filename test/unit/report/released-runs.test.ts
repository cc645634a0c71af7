// Each test/fixtures/stored/<commit>/run was written by that release, with its folders renamed.
import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import type { CellResult, RunReport } from "../../../automation/report/run-report";
import { matrixFile } from "../../helpers/matrix-file";
import { storedFile, storedStacks } from "../../fixtures/stored/stacks";
import { useScratch } from "../../helpers/scratch";
import { command } from "../cli/command-line";

// e4756e95 stored a run, but no stack.
const releases = new Set([...storedStacks.map(({ release }) => release), "e4756e95"]);

for (const release of releases) {
  describe(`a run's folder from commit ${release}`, () => {
    const written = readFileSync(storedFile(release, "run", "report.json"), "utf8");
    const { matrix, cells } = JSON.parse(written) as RunReport;
    const [failed, passed] = ["failed", "passed"].map((verdict) =>
      cells.find((cell) => cell.verdict === verdict),
    ) as [CellResult, CellResult];
    const scratch = useScratch("suite");
    before(() => cpSync(storedFile(release, "run"), scratch.at("old"), { recursive: true }));

    async function cli(...args: string[]): Promise<string> {
      const { stdout, stderr } = await command(...args);
      return stdout + stderr;
    }

    it("opens in report, unchanged", async () => {
      assert.equal(await cli("report", scratch.at("old"), "--format", "json"), written);
    });

    it("opens in merge, which writes every format", async () => {
      assert.match(
        await cli("merge", scratch.at("old"), "--out", scratch.at("merged")),
        /^1 of 2 cells passed/m,
      );
      const files = readdirSync(scratch.at("merged"), { recursive: true }).join(" ");
      for (const file of ["report.json", "report.html", "report.md", "junit.xml"])
        assert.ok(files.includes(file), files);
    });

    it("opens in compare", async () => {
      const expected =
        {
          e4756e95: /no difference explains this failure \(compared with mesos=1\.11\.0/,
          "12696d20": /TASK_STARTING/,
          "459712c7": /TASK_STARTING/,
          ce47dd5c: /TASK_STARTING/,
          "2c877740": /TASK_STARTING/,
          "817ba83a": /TASK_STARTING/,
          "6c02ebd3": /TASK_STARTING/,
        }[release] ?? /has no exchange\.jsonl/;
      assert.match(
        await cli("compare", ...[failed, passed].map((cell) => scratch.at(`old/${cell.displayName}`))),
        expected,
      );
    });

    it("opens in --rerun", async () => {
      const versions = cells.map(({ coordinates }) => coordinates.mesos!);
      const file = JSON.parse(
        matrixFile({ versions, command: ["true"], cluster: { mesos: { image: "simulator" } } }),
      ) as object;
      scratch.file("m.yaml", JSON.stringify({ ...file, name: matrix }));
      const said = await cli(
        "run",
        scratch.at("m.yaml"),
        "--rerun",
        "failed",
        "--previous",
        scratch.at("old"),
        "--dry-run",
      );
      assert.deepEqual(
        [said.includes(failed.displayName), said.includes(passed.displayName)],
        [true, false],
        said,
      );
    });
  });
}
