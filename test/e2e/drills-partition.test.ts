import assert from "node:assert/strict";
import type { CellResult } from "../../automation/report/run-report";
import { cli, patient, reportOf, Scratch } from "../helpers/harness";
import { verifiedMatrixFile } from "../helpers/matrix-file";
import { withImages } from "../helpers/with-images";

/** Runs the sample framework, and cuts off the agent of its task. */
async function partition(
  recovery: string,
  ...flags: string[]
): Promise<{ code: number | null; cell: CellResult }> {
  using scratch = new Scratch();
  const matrix = verifiedMatrixFile({
    cluster: {
      masters: { flags: { ...patient, agent_ping_timeout: "2secs" } },
      agents: [
        { count: 2, resources: "cpus:1;mem:256", flags: { zk_session_timeout: patient.zk_session_timeout } },
      ],
    },
    command: ["node", "examples/node-framework/main.js", "1", ...flags],
    test: { timeout: "3m", drill: { name: "agent-partitioned", recovery } },
  });
  const { code, stdout, stderr } = await cli([
    "run",
    scratch.file("m.yaml", matrix),
    "--json",
    "--out",
    scratch.path,
  ]);
  assert.notEqual(stdout, "", stderr);
  return { code, cell: reportOf(stdout).cells[0]! };
}

const outcomes = ({ drill }: CellResult): Record<string, string> =>
  Object.fromEntries(drill?.claims.map(({ id, outcome }) => [id, outcome]) ?? []);

describe("a drill that cuts off an agent", () => {
  withImages();

  it("passes a framework that kills the task it has replaced", async () => {
    const { code, cell } = await partition("90s");
    assert.equal(code, 0, cell.reason);
    assert.deepEqual(Object.values(outcomes(cell)), Array<string>(6).fill("passed"));
    assert.match(cell.testTail.join("\n"), /TASK_UNREACHABLE[^]*running after the drill/);
  });

  it("fails a framework that leaves that task running @long", async () => {
    // A claim fails only once the recovery timeout is over, so this one is short.
    const { code, cell } = await partition("30s", "--mistake=no-kill");
    assert.equal(code, 5, cell.reason);
    assert.equal(outcomes(cell).strays, "failed", cell.reason);
    assert.match(cell.reason, /still runs on agent-\d .* of the same name; kill one of the two/);
  });
});
