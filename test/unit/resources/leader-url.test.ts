import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { leaderUrlOf } from "../../../components/leader-url";
import type { ClusterPlan } from "../../../core/model/plan";
import { planOf } from "../plan/edits";
import { onHosts } from "../plan/requests";

describe("the leaderUrl of three masters with TLS", () => {
  const planOn = (...hosts: number[]): ClusterPlan => ({
    ...planOf({ ...onHosts(...hosts), masters: { count: 3 }, tls: true, leaderAddress: true }),
    proxiesLeaderUrl: true,
  });
  const node = (key: string) => ({ key, node: { url: pulumi.output(`https://${key}`) } }) as never;
  const urlOf = (plan: ClusterPlan): Promise<string> => {
    const masters = ["master-1", "master-2", "master-3"].map(node);
    return new Promise((resolve) =>
      leaderUrlOf(plan, masters, node("proxy"), pulumi.output("master-2")).apply(resolve),
    );
  };

  it("is that of the proxy", async () => assert.equal(await urlOf(planOn(1, 2, 3)), "https://proxy"));

  it("is that of the leader if one master's certificate is from before the proxy moved", async () => {
    const plan = planOn(1, 2, 3);
    const old = planOn(4, 2, 3).containers.find(({ key }) => key === "master-3")!;
    const containers = plan.containers.map((one) => (one.key === old.key ? old : one));
    assert.equal(await urlOf({ ...plan, containers }), "https://master-2");
  });
});
