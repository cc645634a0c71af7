import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";
import { beginUpdate } from "../../../core/change/apply";
import * as resume from "../../../core/change/resume";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { planCluster } from "../../../core/plan/cluster";
import { membersOf } from "../../../core/readiness/rollout/zookeeper-members";
import { clusterSpec, planInputs } from "../fixtures";
import { useFakeMachine } from "../fake/machine";
import { lines } from "../fake/docker";
import { replace } from "../../helpers/replace";
import { deployedWith, ownership } from "../plan/requests";

describe("a ZooKeeper ensemble before an update is tried again", () => {
  const zookeeper = { count: 3, version: "3.5", image: undefined };
  const spec = clusterSpec({ name: "c", zookeeper });
  const planned = planCluster(spec, planInputs());
  const servers = membersOf(planned.readiness);
  const machine = useFakeMachine();
  let server: Server;

  beforeEach(async () => {
    server = createServer((socket) => socket.resume().end("Mode: follower\n")).listen(0, "127.0.0.1");
    await once(server, "listening");
    for (const { container } of servers) machine.add(container);
    for (const { name } of planned.volumes) machine.add(name, { kind: "volume" });
  });
  afterEach(() => server.close());

  /** Returns what is done to an ensemble that has these members, without the text of scripts. */
  async function mend(members: readonly string[]): Promise<string[]> {
    machine.on(/^docker exec .* list$/s, lines(members));
    const { port } = server.address() as AddressInfo;
    const nodes = servers.map((node) => ({ ...node, address: "127.0.0.1", port }));
    const plan = { ...planned, readiness: { ...planned.readiness, nodes } };
    const change = {
      before: deployedWith(plan),
      after: { spec, plan, ownership },
      diff: { operations: [], changes: [] },
    };
    const options = { isRetry: true, signal: new AbortController().signal, onProgress: () => undefined };
    replace(resume, "resumeNodes", () => undefined);
    await beginUpdate(change as unknown as ClusterChange, options);
    return machine.changes
      .filter((call) => !call.endsWith(" list"))
      .map((call) =>
        call
          .replace(/^docker run .*--volume (\S+):.* sh (reset) .*/s, "$2 $1")
          .replace(/^docker exec .* add (server\.\d).*/s, "add $1"),
      );
  }

  it("is left alone if it has every server", async () => {
    assert.deepEqual(await mend(servers.map(({ member }) => member)), []);
  });

  it("takes in a server that has left it, after resetting only that one's volume", async () => {
    const volume = planned.volumes.find(({ name }) => name.includes("zookeeper-3"))?.name ?? "";
    assert.deepEqual(await mend(servers.slice(0, 2).map(({ member }) => member)), [
      "docker stop -t 1 c-zookeeper-3",
      `reset ${volume}`,
      "docker start c-zookeeper-3",
      "add server.3",
    ]);
  });

  it("resets no volume if no server knows the members", async () => {
    assert.deepEqual(await mend([]), []);
  });
});
