import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { beginReports } from "../../automation/runs/results/run-folder";
import { cellResult, runReport } from "../unit/report/fixtures";
import { cli, forbidDocker, Scratch, succeeds } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

const versions = ["1.4.3", "1.8.1", "1.11.0"];

/** Writes a matrix file and a fake docker client that only records that it was called. */
function withoutDocker(scratch: Scratch): {
  file: string;
  env: Record<string, string>;
  called: () => boolean;
} {
  const file = scratch.file("m.yaml", matrixFile({ command: ["true"], versions }));
  return { file, ...forbidDocker(scratch) };
}

describe("mesos-matrix run with cell selection options", function () {
  it("lists the cells without running them if --dry-run is given", async () => {
    using scratch = new Scratch();
    const { file, env, called } = withoutDocker(scratch);
    const earlier = scratch.at("earlier");
    const before = [
      { seconds: 20, displayName: "mesos=1.4.3" },
      { seconds: 50, displayName: "mesos=1.8.1" },
    ];
    beginReports(runReport(before.map((cell, i) => cellResult({ ...cell, name: `c-${i}` }))), earlier);
    const out = scratch.at("out");
    const flags = ["--dry-run", "--only", "mesos=1.4*", "--only", "mesos=1.8.1", "--timings", earlier];
    const stdout = await succeeds(cli(["run", file, "--out", out, ...flags], { env }));
    assert.match(
      stdout,
      /^m: 2 cells, \d at once; nothing is started\n {2}mesos=1\.8\.1 {2}50 s the last time\n {2}mesos=1\.4\.3 {2}20 s/,
    );
    const shard = await cli(["run", file, "--out", out, "--dry-run", "--shard", "3/3", "--json"], { env });
    const scheme = JSON.parse(shard.stdout) as { total: number; cells: { displayName: string }[] };
    assert.deepEqual(
      [scheme.total, scheme.cells.map(({ displayName }) => displayName)],
      [3, ["mesos=1.11.0"]],
    );
    assert.equal(called() || existsSync(out), false);
  });

  it("suggests valid values if the selection is invalid", async () => {
    using scratch = new Scratch();
    const { file, env, called } = withoutDocker(scratch);
    const corrupt = scratch.at("0badbad0");
    beginReports(runReport([cellResult()], { matrix: "m" }), corrupt);
    scratch.file("0badbad0/report.json", "{");
    const nowhere = scratch.at("nowhere");
    for (const [flags, answer] of [
      [
        ["--only", "mesos=2.*"],
        /"mesos=2\.\*" matches none of the 3 cells\n {2}mesos is 1\.4\.3, 1\.8\.1 or 1\.11\.0/,
      ],
      [["--shard", "4/3"], /'4\/3' is invalid.*i from 1 to n, such as 2\/3/],
      [["--concurrency", "0"], /'0' is invalid/],
      [["--retry", "-1"], /'-1' is invalid/],
      [["--rerun", "failed"], /report\.json: is not valid JSON .*\n {2}it was cut off or changed/],
      [
        ["--rerun", "failed", "--out", nowhere],
        /nowhere: contains no results of an earlier run of the matrix m\n {2}name/,
      ],
      [["--timings", nowhere], /report\.json: does not exist/],
    ] as const) {
      const out = flags.some((word) => word === "--out") ? [] : ["--out", scratch.path];
      const { code, stdout, stderr } = await cli(["run", file, ...out, ...flags], { env });
      assert.equal(code, 2, `${flags.join(" ")}: ${stderr}`);
      assert.match(stderr, answer);
      assert.equal(stdout, "");
    }
    assert.equal(called(), false);
  });
});
