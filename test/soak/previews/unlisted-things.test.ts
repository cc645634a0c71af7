// Marathon is simulated.
import assert from "node:assert/strict";
import { bringUp } from "../../../automation/clusters/update/up";
import { loadClusterFile } from "../../../core/config/files/load";
import { planChange } from "../../../core/change/change";
import { docker } from "../../../core/engine/docker";
import { readDeployed } from "../../../core/inventory/deployed";
import { deletionsOf } from "../../../core/update/losses/deletions";
import { debian } from "../../helpers/containers-example";
import { EditedCluster, withDeclaredVolume } from "../../helpers/edited-cluster";
import { inOrder } from "../../helpers/in-order";
import { addressOf } from "../../helpers/mesos";
import { Project } from "../../helpers/warm-project";

describe("an update of a cluster that has more than its file lists", function () {
  this.timeout(900_000);
  inOrder(this);
  const cluster = new EditedCluster();
  const app = (id: string): object => ({ id, cmd: "exec sleep 100000", cpus: 0.01, mem: 32 });
  const db = { image: debian, command: ["sleep", "infinity"], init: true, volumes: ["rows:/data"] };
  const grouped = { apps: [{ id: "/shop", apps: [app("/shop/cart")] }] };
  const write = (more: object): void =>
    cluster.write({
      agents: [{ resources: "cpus:1;mem:512" }],
      marathon: { version: "1.7.216", image: "simulator" },
      containers: { db },
      ...more,
    });
  const marathon = async (id: string, request: RequestInit = {}): Promise<number> =>
    (await fetch(`http://${await addressOf(`${cluster.name}-marathon-1`, 8080)}/v2/apps${id}`, request))
      .status;
  const deploy = (id: string): Promise<number> =>
    marathon(id, {
      method: "PUT",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(app(id)),
    });

  before(async () => {
    write({ apps: [app("/shop/cart")] });
    await cluster.expect(0, "up");
  });
  after(() => cluster[Symbol.asyncDispose]());

  it("names an app that a new group would delete, and refuses without --yes", async () => {
    await deploy("/shop/db");
    write(grouped);
    assert.match(
      await cluster.expect(11, "preview"),
      /! Remove the app \/shop\/db\n +This deletes its definition/,
    );
    await cluster.expect(2, "up");
    assert.equal(await marathon("/shop/db"), 200);
  });

  it("deletes no app that was deployed after it was planned", async () => {
    const spec = loadClusterFile(cluster.file, {});
    const deployed = await readDeployed(spec.name);
    const { signal } = new AbortController();
    const change = await planChange(spec, {
      deployed,
      ownership: deployed!.ownership!,
      onProgress: () => undefined,
      signal,
    });
    await deploy("/shop/late");
    const accepted = { ...change, after: { ...change.after, accepted: deletionsOf(change) } };
    const outcome = await bringUp(accepted, { signal, onProgress: () => undefined });
    assert.match(JSON.stringify(outcome), /\/shop\/late was not among this update's losses/);
    assert.equal(await marathon("/shop/late"), 200);
    assert.match(
      await cluster.expect(0, "up", "--yes"),
      /! Remove the app \/shop\/late\n +This deletes its definition/,
    );
    assert.deepEqual([await marathon("/shop/late"), await marathon("/shop/db")], [404, 404]);
  });

  it("asks before it replaces a volume that was restored by hand", async () => {
    const volume = `${cluster.name}-volume-rows`;
    await docker(["rm", "--force", `${cluster.name}-db`]);
    await docker(["volume", "rm", volume]);
    await docker([
      "run",
      "--rm",
      "--volume",
      `${volume}:/data`,
      debian,
      "sh",
      "-c",
      "echo precious >/data/row",
    ]);
    assert.match(await cluster.expect(11, "preview"), /This deletes the volume rows/);
    await cluster.expect(2, "up");
    await cluster.expect(0, "up", "--yes");
    assert.equal(await cluster.exec("db", "ls /data"), "");
  });
});

describe("a warm cluster", () => {
  it("starts each test with an empty volume where an image declares one", async function () {
    this.timeout(900_000);
    await using project = new Project();
    const script =
      'docker exec "$MESOS_MATRIX_CLUSTER-db" mkdir /srv/db/row && curl -sf "$MESOS_MATRIX_MASTER/state" >/dev/null';
    project.write({
      cluster: {
        containers: { db: { build: withDeclaredVolume, command: ["sleep", "infinity"], init: true } },
      },
      command: ["sh", "-c", script],
    });
    const [first] = await project.run();
    const [second] = await project.run();
    assert.equal(second.cluster, first.cluster);
  });
});
