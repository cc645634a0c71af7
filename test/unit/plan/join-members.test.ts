import assert from "node:assert/strict";
import { withHosts } from "../../../core/connection/host-links";
import { joinMembers } from "../../../core/readiness/rollout/zookeeper-members";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, samplePlan } from "../fixtures";
import { lines } from "../fake/docker";

describe("joinMembers", () => {
  const machine = useFakeMachine();
  it("adds all ZooKeeper servers even if it is interrupted at any step and rerun", async () => {
    const spec = clusterSpec({ zookeeper: { count: 5, version: undefined, image: undefined } });
    const { readiness } = samplePlan(spec);
    const members = readiness.nodes.flatMap(({ member }) => member ?? []);
    let joined: string[];
    /** The ensemble fails after it has accepted `limit` new members. */
    const join = (limit: number): Promise<void> => {
      const most = joined.length + limit;
      machine.on(/^docker exec .* list$/, () => lines(joined));
      machine.on(/^docker exec .* add server/, ({ args }) => {
        if (joined.length >= most) return { code: 1 };
        joined.push(args.at(-2)!);
        return {};
      });
      return withHosts(readiness.hosts, (links) => joinMembers(readiness, links, () => undefined));
    };
    for (let killed = 0; killed < members.length - 1; killed++) {
      joined = members.slice(0, 1);
      await assert.rejects(join(killed));
      await join(members.length);
      assert.deepEqual(joined, members);
    }
  });
});
