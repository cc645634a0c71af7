import assert from "node:assert/strict";
import * as command from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { removeCluster } from "../../automation/clusters/removal/remove-cluster";
import { Cluster, clusterSpec } from "../../components/index";
import { openStack } from "../../core/pulumi/stack";
import { docker } from "../../core/engine/docker";
import { patient, uniqueName } from "../helpers/harness";
import { addressOf, eventually, leadingState } from "../helpers/mesos";

describe("a Pulumi program that scales from three masters down to one", () => {
  const name = uniqueName("lib-shrink");
  const keys = ["master-1", "master-2", "master-3"];
  after(async () => {
    assert.deepEqual(await removeCluster(name), []);
  });

  const leader = async (): Promise<string | undefined> => {
    const addresses = await Promise.all(keys.map((key) => addressOf(`${name}-${key}`, 5050)));
    return keys[addresses.indexOf((await leadingState(addresses))?.address ?? "")];
  };

  it("makes the remaining master the leader before the update is applied, and at no other time", async () => {
    let count = 3;
    let leaderAtFirstChange: Promise<string> | undefined;
    const { stack } = await openStack(name, () => {
      const spec = clusterSpec(
        {
          mesos: { version: "1.11.0", image: "apache" },
          timings: "fast",
          confirm: ["registry-loss", "zookeeper-data-loss"],
          masters: { count, flags: patient },
        },
        name,
      );
      // Everything that changes the cluster waits for its infrastructure, which this holds up.
      const observe: pulumi.ResourceTransformation = ({ type, props, opts }) => {
        if (type !== "mesos:cluster:Ground" || count > 1) return undefined;
        const dependsOn = Promise.resolve(opts.dependsOn).then(async (): Promise<pulumi.Resource[]> => {
          await (leaderAtFirstChange = eventually("leader", 60, leader));
          return [];
        });
        return { props, opts: { ...opts, dependsOn } };
      };
      new command.local.Command("other", {});
      new Cluster("mesos", spec, { transformations: [observe] });
      return Promise.resolve();
    });
    await stack.up();
    if ((await leader()) === "master-1") await docker(["restart", "--time", "1", `${name}-master-1`]);
    const leaving = await eventually("leader other than master-1", 60, async () => {
      const key = await leader();
      return key === "master-1" ? undefined : key;
    });

    count = 1;
    await stack.preview();
    await stack.refresh({ runProgram: true });
    await stack.up({ target: ["**::other"] });
    assert.equal(await leader(), leaving);
    await stack.up();
    assert.equal(await leaderAtFirstChange, "master-1");
  });
});
