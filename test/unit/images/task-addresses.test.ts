import assert from "node:assert/strict";
import { TaskAddresses } from "../../../images/docker-tasks/docker-proxy/task-addresses";
import { Addresses, isAgentOrTask } from "../../../core/model/subnet";

const cluster = new Addresses("10.192.16.0/20");
const gateway = cluster.gateway();
const ofAgent = (group: number, n: number): TaskAddresses =>
  new TaskAddresses({ gateway, address: cluster.agent(group, n) });
const takeFrom = (addresses: TaskAddresses, length: number): string[] =>
  Array.from({ length }, () => addresses.take(new Set(), 0));

describe("the addresses of BRIDGE tasks", () => {
  it("differ between 32 agents that start 60 tasks each at the same moment", () => {
    const agents = [1, 2, 3, 4].flatMap((group) => [1, 2, 3, 4, 5, 6, 7, 8].map((n) => ofAgent(group, n)));
    assert.equal(new Set(agents.flatMap((agent) => takeFrom(agent, 60))).size, 32 * 60);
  });

  it("fill the subnet's second half without its broadcast address, and then run out with a message", () => {
    const addresses = ofAgent(1, 1);
    const all = takeFrom(addresses, 2047);
    assert.equal(new Set(all).size, 2047);
    for (const address of all)
      assert.ok(isAgentOrTask(gateway, address) && /^10\.192\.(2[4-9]|3[01])\./.test(address));
    assert.ok(!all.includes("10.192.31.255"));
    assert.throws(() => addresses.take(new Set(), 0), /room for 2047 BRIDGE tasks/);
  });

  it("skip one that is in use, and reuse one whose task has ended", () => {
    const addresses = ofAgent(1, 1);
    const first = addresses.take(new Set(), 0);
    assert.notEqual(addresses.take(new Set([first]), 60_000), first);
    assert.equal(addresses.take(new Set(), 60_000), first);
  });
});
