import assert from "node:assert/strict";
import { planCluster } from "../../../core/plan/cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { cluster, clusterFile } from "../config/problems";
import { engineWith, FakeDocker, type FakeNode } from "../fake-docker";

const containers = {
  db: { image: "pg", ports: [5432, 9187], environment: { PASSWORD: { secret: { env: "X" } } } },
  migrate: { image: "m" },
  app: { image: "a", depends_on: { migrate: { condition: "service_completed_successfully" } } },
};

/** A machine with the record of the cluster `c`, whose engine has only the user's containers. */
function machineWith(states: Readonly<Record<string, Partial<FakeNode>>>, branches = ""): FakeDocker {
  const nodes = Object.keys(containers).map((key) => ({ key, role: "user", ...states[key] }));
  const docker = new FakeDocker(`case "$*" in ${branches} ${engineWith(nodes)} esac`);
  const spec = { ...cluster(clusterFile(JSON.stringify({ mesos: "1.11.0", containers }))), name: "c" };
  docker.record("c", planCluster(spec, unresolvedInputs(spec)));
  return docker;
}

describe("a cluster with the user's containers", () => {
  for (const [what, states, count] of [
    ["a finished migration does not count", { migrate: { exitCode: 0 } }, "2/2"],
    ["a failed migration counts", { migrate: { exitCode: 1 } }, "2/3"],
    ["a database that was stopped counts", { db: { exitCode: 0 }, migrate: { exitCode: 0 } }, "1/2"],
  ] as const) {
    it(`${what} as down in ls`, async () => {
      using docker = machineWith(states);
      assert.match((await docker.run("ls")).stdout, new RegExp(`^c .* ${count} `, "m"));
    });
  }

  it("has every port of a container in status", async () => {
    using docker = machineWith({ db: { ports: { 5432: 32768, 9187: 32769 } } });
    assert.match(
      (await docker.run("status", "c")).stdout,
      /^db +running +127\.0\.0\.1:32768 \(its port 5432\), 127\.0\.0\.1:32769 \(its port 9187\)$/m,
    );
  });

  const logs = 'logs*) echo "2026-01-31T12:00:00.000000000Z cannot log in with hunter2" ;;';

  it("has its secrets hidden in logs", async () => {
    const file = 'cp*) printf hunter2 >"$0.file"; tar -c -f - -C "${0%/*}" docker.file ;;';
    using docker = machineWith({}, `${logs} ${file}`);
    assert.equal((await docker.run("logs", "c", "db")).stdout, "cannot log in with [secret]\n");
    assert.match((await docker.run("logs", "c", "db", "--json")).stdout, /"cannot log in with \[secret\]"/);
  });

  it("has a log left out if its secrets cannot be read", async () => {
    using docker = machineWith({}, `${logs} cp*) exit 1 ;;`);
    const { stdout, stderr } = await docker.run("logs", "c", "db");
    assert.deepEqual([stdout, stderr.includes("the log of db is left out")], ["", true]);
  });
});
