import assert from "node:assert/strict";
import { proxyDestination } from "../../../automation/clusters/access/proxy-destinations";
import { clusterSpec, samplePlan, sshTarget } from "../fixtures";

describe("the destinations of a cluster's SOCKS proxy", () => {
  it("are the addresses and names in the cluster's own network, except the engine's machine", () => {
    const plan = samplePlan(clusterSpec());
    const { gateway } = plan.network!;
    const { address, name } = plan.containers.find(({ key }) => key === "master-1")!;
    const task = gateway.replace(/\d+$/, "250");
    const to = (host: string): string | undefined => proxyDestination(plan, host, 8080);
    assert.deepEqual([address, name, "master-1", task].map(to), [address, address, address, task]);
    for (const host of [
      gateway,
      "127.0.0.1",
      "localhost",
      "192.0.2.1",
      `0${address}`,
      `${address}.example.org`,
      `${gateway}.`,
    ])
      assert.equal(to(host), undefined, host);
  });

  it("are only the ports of the nodes and their tasks on an ssh host", () => {
    const plan = samplePlan(clusterSpec({ target: sshTarget() }));
    const { address, listen } = plan.containers.find(({ role }) => role === "agent")!;
    const reached = [22, 80, listen[0]!, 31_000, 40_000].filter((port) =>
      proxyDestination(plan, address, port),
    );
    assert.deepEqual(reached, [listen[0], 31_000]);
    for (const host of ["127.0.0.1", "localhost", "198.51.100.1"])
      assert.equal(proxyDestination(plan, host, listen[0]!), undefined);
  });
});
