import assert from "node:assert/strict";
import { cluster, clusterFile } from "../config/problems";
import { useFakeMachine } from "../fake/machine";
import { LABEL } from "../../../core/model/labels";
import type { FakeObject } from "../fake/docker";
import { samplePlan } from "../fixtures";

const containers = {
  db: { image: "pg", ports: [5432, 9187], environment: { PASSWORD: { secret: { env: "X" } } } },
  migrate: { image: "m" },
  app: { image: "a", depends_on: { migrate: { condition: "service_completed_successfully" } } },
};

describe("a cluster with the user's containers", () => {
  const machine = useFakeMachine();
  const spec = { ...cluster(clusterFile(JSON.stringify({ mesos: "1.11.0", containers }))), name: "c" };
  const plan = samplePlan(spec);
  const exited = (exitCode: number): Partial<FakeObject> => ({ state: "exited", exitCode });

  /** Records the cluster, and gives the engine only the user's containers. */
  function deploy(states: Readonly<Record<string, Partial<FakeObject>>>): void {
    for (const key of Object.keys(containers))
      machine.add(`c-${key}`, { labels: { [LABEL.role]: "user" }, ...states[key] });
    machine.addRecord("c", { plan });
  }

  for (const [what, states, count] of [
    ["a finished migration does not count", { migrate: exited(0) }, "2/2"],
    ["a failed migration counts", { migrate: exited(1) }, "2/3"],
    ["a database that was stopped counts", { db: exited(0), migrate: exited(0) }, "1/2"],
  ] as const) {
    it(`${what} as down in ls`, async () => {
      deploy(states);
      assert.match((await machine.run("ls")).stdout, new RegExp(`^c .* ${count} `, "m"));
    });
  }

  it("has every port of a container in status", async () => {
    deploy({ db: { ports: { 5432: 32768, 9187: 32769 } } });
    assert.match(
      (await machine.run("status", "c")).stdout,
      /^db +running +127\.0\.0\.1:32768 \(its port 5432\), 127\.0\.0\.1:32769 \(its port 9187\)$/m,
    );
  });

  const log = ["cannot log in with hunter2"];

  it("has its secrets hidden in logs", async () => {
    const { uploads } = plan.containers.find(({ key }) => key === "db")!;
    deploy({ db: { log, files: Object.fromEntries(uploads.map(({ path }) => [path, "hunter2"])) } });
    assert.equal((await machine.run("logs", "c", "db")).stdout, "cannot log in with [secret]\n");
    assert.match((await machine.run("logs", "c", "db", "--json")).stdout, /"cannot log in with \[secret\]"/);
  });

  it("has a log left out if its secrets cannot be read", async () => {
    deploy({ db: { log } });
    machine.fail(/^docker cp/, "");
    const { stdout, stderr } = await machine.run("logs", "c", "db");
    assert.deepEqual([stdout, stderr.includes("the log of db is left out")], ["", true]);
  });
});
