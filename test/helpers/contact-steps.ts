import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { recordExchange } from "../../automation/observation/recorder/recording";
import type { Reach } from "../../automation/observation/exchange/recording";
import { prepareRecorder } from "../../automation/observation/recorder/image";
import { readDeployed } from "../../core/inventory/deployed";
import { withHosts } from "../../core/connection/host-links";
import type { ClusterPlan } from "../../core/model/plan";
import { observe } from "../../core/observation/observe";
import { readNode, writeNode } from "./zookeeper-client";
import { quietOptions } from "./harness";

/** Longer than the intervals at which Mesos-DNS and the load balancer poll. */
const quietSeconds = 11;

/** Declares the tests of what counts as a test's contact, for a cluster that has every service. */
export function contactSteps(endpointsOf: () => Endpoints): void {
  async function reachOf(test: (plan: ClusterPlan) => Promise<unknown>): Promise<Reach> {
    const plan = (await readDeployed(endpointsOf().cluster))!.applied!;
    const recorder = await prepareRecorder(undefined, quietOptions);
    await using recording = recordExchange(plan, { recorder, secrets: [], watchesContact: true });
    await recording.begin();
    await test(plan);
    return await recording.reach();
  }

  it("takes neither the nodes' traffic nor our own for a test's contact", async () => {
    const reach = await reachOf(async ({ hosts, readiness }) => {
      await withHosts(hosts, (links) => observe(readiness, links));
      await pause(quietSeconds * 1000);
    });
    assert.deepEqual(reach, { seen: false });
  });

  const requests: Readonly<Record<string, (endpoints: Endpoints) => Promise<unknown>>> = {
    "the operator API": ({ leader }) =>
      fetch(`http://${leader.published!}/api/v1`, {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: '{"type":"GET_HEALTH"}',
      }),
    "an agent": ({ agents }) => fetch(`http://${agents.at(-1)!.published ?? agents.at(-1)!.address}/health`),
    Marathon: ({ marathon }) => fetch(`http://${marathon!.all[0]!.published!}/v2/info`),
    "a master's znode": ({ zookeeper }) => {
      const { host, pathname } = new URL(zookeeper);
      // The request counts even if an election has renumbered the znode.
      return readNode(host, `${pathname}/json.info_0000000000`).catch(() => undefined);
    },
  };
  for (const [node, request] of Object.entries(requests))
    it(`takes a single request to ${node} for a test's contact`, async () => {
      assert.deepEqual(await reachOf(() => request(endpointsOf())), { seen: true });
    });

  it("does not take a test that only stores data in ZooKeeper for one that reached Mesos", async () => {
    const reach = await reachOf(() => writeNode(new URL(endpointsOf().zookeeper).host, "/a-database", "row"));
    assert.deepEqual(reach, { seen: false });
  });
}
