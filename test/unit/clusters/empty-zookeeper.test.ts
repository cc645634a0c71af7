import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import * as session from "../../../core/connection/zookeeper-session";
import * as routes from "../../../core/system/routes";
import { emptyZookeeper } from "../../../automation/clusters/warm/empty-zookeeper";
import { planCluster } from "../../../core/plan/cluster";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, planInputs } from "../fixtures";

function znode(created: number, changed: number, more: object = {}, children: string[] = []): unknown[] {
  const stat = { version: 0, aversion: 0, czxid: Buffer.of(created), pzxid: Buffer.of(changed), ...more };
  return [children, stat];
}

describe("the ZooKeeper of a warm cluster", () => {
  const machine = useFakeMachine();
  const plan = planCluster(clusterSpec(), planInputs());
  const top = ["zookeeper", "mesos"];
  const clean = {
    "/": znode(0, 5, {}, top),
    "/zookeeper": znode(0, 0),
    "/zookeeper/quota": znode(0, 0),
    "/mesos": znode(5, 9),
  };

  /** Returns the znodes that a reset deletes, or false if it replaces the server. */
  async function reset(
    znodes: Record<string, unknown[]>,
    status = "Received: 40\nConnections: 1\n",
  ): Promise<string[] | false> {
    await using server = createServer((socket) => socket.resume().end(status));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const listen = [(server.address() as AddressInfo).port];
    const client = {
      getChildren: (path: string, done: (...args: unknown[]) => void) => done(null, ...znodes[path]!),
    };
    machine.addRecord(plan.cluster);
    replace(routes, "isRouted", () => true);
    replace(session, "inZookeeper", (_servers, _seconds, work) => work(client as never));
    const removed = replace(session, "removeTree", () => undefined);
    const isKept = await emptyZookeeper(plan, { ...plan.containers[0]!, address: "127.0.0.1", listen });
    return isKept && removed.map(([, path]) => path);
  }

  it("is emptied if only Mesos has written to it, and nothing is connected", async () => {
    assert.deepEqual(await reset(clean), ["/mesos"]);
  });

  for (const [what, at, changed] of [
    ["has another znode", "/", znode(0, 5, {}, [...top, "mine"])],
    ["had another znode", "/", znode(0, 7, {}, top)],
    ["has data in its root", "/", znode(0, 5, { version: 1 }, top)],
    ["has other ACLs", "/zookeeper", znode(0, 0, { aversion: 1 })],
    ["had a znode below /zookeeper", "/zookeeper", znode(0, 7)],
    ["had a quota", "/zookeeper/quota", znode(0, 7)],
    ["cannot be read", "/mesos", []],
  ] as const)
    it(`is replaced if it ${what}`, async () => {
      assert.equal(await reset({ ...clean, [at]: changed }), false);
    });

  it("is replaced if a client is connected, or it has served many requests", async () => {
    for (const status of ["Received: 40\nConnections: 2\n", "Received: 1500\nConnections: 1\n", ""])
      assert.equal(await reset(clean, status), false, status);
  });
});
