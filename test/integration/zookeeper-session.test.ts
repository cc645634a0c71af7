import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { inZookeeper } from "../../core/connection/zookeeper-session";
import { listen } from "../helpers/free-port";
import { ZookeeperServer } from "../helpers/zookeeper-server";

describe("a session with ZooKeeper", () => {
  it("times out without a crash if the server answers the handshake just too late", async () => {
    await using server = await ZookeeperServer.start();
    await using proxy = createServer();
    const address = `127.0.0.1:${await listen(proxy)}`;
    const timedOut = assert.rejects(
      inZookeeper(address, 3, () => assert.fail("the work must not start")),
      /timed out after 3 s/,
    );

    const [client] = (await once(proxy, "connection")) as [Socket];
    const closed = new Promise((resolve) => client.on("close", resolve).on("error", resolve));
    const { hostname, port } = new URL(`zk://${server.address}`);
    const upstream = client.pipe(connect(Number(port), hostname));
    const [answer] = (await once(upstream, "data")) as [Buffer];
    await timedOut;
    // Mocha fails the test if this causes an uncaught exception.
    client.write(answer);
    await closed;
    upstream.destroy();
  });
});
