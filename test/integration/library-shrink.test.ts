import assert from "node:assert/strict";
import { takeDown } from "../../automation/cluster/down";
import { clusterSpec, MesosCluster, prepareCluster } from "../../automation/library/program";
import { openStack } from "../../automation/pulumi/stack";
import { docker } from "../../engine/docker";
import { patient, uniqueName } from "../e2e/harness";
import { addressOf, eventually, leadingState } from "./mesos";

describe("a Pulumi program that scales from three masters down to one @long", () => {
  const name = uniqueName("lib-shrink");
  const keys = ["master-1", "master-2", "master-3"];
  after(async () => {
    assert.deepEqual(await takeDown(name, () => undefined), []);
  });

  const leader = async (): Promise<string | undefined> => {
    const addresses = await Promise.all(keys.map((key) => addressOf(`${name}-${key}`, 5050)));
    return keys[addresses.indexOf((await leadingState(addresses))?.address ?? "")];
  };

  it("makes the remaining master the leader before the update is applied", async () => {
    let count = 3;
    let leaderWhenPrepared: string | undefined;
    const { stack } = await openStack(name, async () => {
      const spec = clusterSpec(
        {
          mesos: { version: "1.11.0", image: "apache" },
          timings: "fast",
          masters: { count, flags: patient },
        },
        name,
      );
      const args = await prepareCluster(spec);
      if (count === 1) leaderWhenPrepared = await eventually("leader", 60, leader);
      new MesosCluster("mesos", args);
    });
    await stack.up();
    if ((await leader()) === "master-1") await docker(["restart", "--time", "1", `${name}-master-1`]);
    const leaving = await eventually("leader other than master-1", 60, async () => {
      const key = await leader();
      return key === "master-1" ? undefined : key;
    });

    count = 1;
    await stack.preview();
    assert.equal(leaderWhenPrepared, leaving);
    await stack.up();
    assert.equal(leaderWhenPrepared, "master-1");
  });
});
