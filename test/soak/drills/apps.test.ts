import assert from "node:assert/strict";
import * as path from "node:path";
import { statusIn } from "../../../automation/observation/exchange/fields";
import { exchangeFile, readExchange } from "../../../automation/observation/exchange/message";
import type { CellResult } from "../../../automation/report/run-report";
import { isActive } from "../../../core/observation/operator-state";
import { cli, reportOf, root, Scratch } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";

/** Drills a scheduler that is an app, and has its task before the test begins. Marathon is simulated, and Mesos is real. */
async function drilled(
  habit: string,
  drill: object,
  user = "root",
): Promise<CellResult & { endsOfApp: string[] }> {
  using scratch = new Scratch();
  const source = path.join(root, "test/fixtures/app-scheduler");
  const app = {
    id: "/resident",
    user,
    cmd: `exec python3 /app/scheduler.py ${habit}`,
    ...{ cpus: 0.1, mem: 64, env: { MASTER: "${MESOS_MATRIX_MASTERS}" } },
    healthChecks: [{ protocol: "TCP", intervalSeconds: 1, gracePeriodSeconds: 120 }],
  };
  const cluster = {
    agents: [{ resources: "cpus:1;mem:512", mounts: [{ source, target: "/app" }] }],
    marathon: { version: "1.4.13", image: "simulator" },
    apps: [app],
  };
  const command = ["sh", "-c", 'until [ -e "$MESOS_MATRIX_OUT/drilled" ]; do sleep 1; done'];
  const test = { drill: { recovery: "30s", ...drill }, timeout: "3m" };
  const file = scratch.file("matrix.yaml", matrixFile({ command, cluster, test }));
  const run = await cli(["run", file, "--json", "--out", scratch.path], { seconds: 300 });
  const { out, cells } = reportOf(run.stdout);
  const endsOfApp = readExchange(path.join(out, cells[0]!.name, exchangeFile))!
    .messages.flatMap((message) => statusIn(message) ?? [])
    .flatMap(({ task, state }) => (task.startsWith("resident") && !isActive(state) ? state : []));
  return { ...cells[0]!, endsOfApp };
}

function assertRecovered({ drill, reason }: CellResult): void {
  assert.deepEqual(
    drill?.claims.map(({ outcome }) => outcome),
    Array<string>(6).fill("passed"),
    reason,
  );
  assert.match(drill.claims[1]?.message ?? "", /^resident subscribed again with its old id/);
}

describe("a drill of a scheduler that Marathon starts", function () {
  this.timeout(320_000);

  for (const habit of ["declines", "holds", "suppresses"])
    it(`kills its task, and passes it if it ${habit} offers`, async () => {
      const cell = await drilled(habit, { name: "scheduler-dies" }, habit === "holds" ? "nobody" : "root");
      assertRecovered(cell);
      assert.deepEqual(cell.endsOfApp, ["TASK_FAILED"], "a kill by Marathon would end as TASK_KILLED");
      assert.ok(cell.events.some(({ text }) => text === "the task of the app /resident is killed"));
    });

  it("fails it if it subscribes again, but answers nothing", async () => {
    const { reason, failedTasks } = await drilled("sticks", { name: "scheduler-dies" });
    assert.match(reason, /^resident is subscribed but has answered nothing since the fault/);
    assert.equal(failedTasks, undefined, "the task that the drill killed is no finding");
  });

  it("cuts its connection, although it has an agent's address", async () => {
    assertRecovered(await drilled("declines", { name: "connection-cut", app: "/resident" }));
  });
});
