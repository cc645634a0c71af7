import assert from "node:assert/strict";
import type { WarmRecord } from "../../../core/records/warm-record";
import { hasOnlyMesos, isIdle, type Znode } from "../../../automation/clusters/warm/empty-zookeeper";
import { lastTestOf, zookeeperToEmpty } from "../../../automation/clusters/warm/reset";
import { planCluster } from "../../../core/plan/cluster";
import { clusterSpec, planInputs } from "../fixtures";

function znode(created: number, changed: number, more: object = {}, children: string[] = []): Znode {
  const stat = { version: 0, aversion: 0, czxid: Buffer.of(created), pzxid: Buffer.of(changed), ...more };
  return { children, stat };
}

describe("the ZooKeeper of a warm cluster", () => {
  const top = ["zookeeper", "mesos"];
  const clean = [znode(0, 5, {}, top), znode(0, 0), znode(0, 0), znode(5, 9)];

  it("is kept if only Mesos has written to it, and nothing is connected", () => {
    assert.ok(hasOnlyMesos(clean));
    assert.ok(isIdle("Received: 40\nConnections: 1\n"));
  });

  for (const [what, at, changed] of [
    ["has another znode", 0, znode(0, 5, {}, [...top, "mine"])],
    ["had another znode", 0, znode(0, 7, {}, top)],
    ["has data in its root", 0, znode(0, 5, { version: 1 }, top)],
    ["has other ACLs", 1, znode(0, 0, { aversion: 1 })],
    ["had a znode below /zookeeper", 1, znode(0, 7)],
    ["had a quota", 2, znode(0, 7)],
    ["cannot be read", 3, undefined],
  ] as const)
    it(`is replaced if it ${what}`, () => {
      assert.ok(!hasOnlyMesos(clean.map((one, i) => (i === at ? changed : one))));
    });

  it("is replaced if a client is connected, or it has served many requests", () => {
    for (const status of ["Received: 40\nConnections: 2\n", "Received: 1500\nConnections: 1\n", ""])
      assert.ok(!isIdle(status), status);
  });

  it("is replaced unless its last test was watched, and no drill has hit it", () => {
    const plan = planCluster(clusterSpec(), planInputs());
    const kept = (record: object, ...nodes: string[]): string | undefined =>
      zookeeperToEmpty(plan, lastTestOf(record as WarmRecord), [{ nodes }])?.key;
    const watched = { state: "used", lastUsed: "noon", zookeeperUntouched: "noon" };
    assert.equal(kept(watched, "agent-1"), "zookeeper-1");
    assert.equal(kept(watched, "zookeeper-1"), undefined);
    assert.equal(kept({ ...watched, zookeeperUntouched: "dawn" }), undefined);
    assert.equal(kept({ ...watched, state: "ready" }), undefined);
  });
});
