// The server is a stand-in, because a real ZooKeeper cannot be frozen exactly between its handshake and its first answer.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { until } from "../../../../test/helpers/until";
import type { Log } from "../../src/log";
import type { MarathonConfig } from "../../src/marathon/config";
import { Election } from "../../src/marathon/election";
import { Membership } from "../../src/zk/membership";
import type { ZkUrl } from "../../src/zk/url";

/** The client also waits this long to connect, so it asks for much more than the server grants. */
const timeout = 10_000;
const granted = 200;
const ignore = (): void => undefined;

/** A ConnectResponse: its length, the protocol version, the timeout, the session id, and a password of 16 bytes. */
const handshake = Buffer.alloc(40);
for (const [i, word] of [36, 0, granted, 0, 1, 16].entries()) handshake.writeInt32BE(word, 4 * i);

const members = {
  Mesos: (url: ZkUrl, log: Log) =>
    new Membership(
      { url, log, tag: "1.11.0", sessionTimeoutMs: timeout },
      { lost: () => true, replicas: ignore, detected: ignore, failed: ignore },
    ),
  Marathon: (zk: ZkUrl, log: Log) =>
    new Election({ zk, version: "1.7.216", zkSessionTimeoutMs: timeout } as MarathonConfig, log, {
      elected: ignore,
      following: ignore,
      lost: ignore,
      duplicate: ignore,
    }),
};

describe("a ZooKeeper session that is lost during a request", () => {
  for (const [name, create] of Object.entries(members))
    it(`is replaced only once by ${name}`, async () => {
      const sockets: Socket[] = [];
      await using server = createServer((socket) => {
        socket.on("error", ignore).resume();
        if (sockets.push(socket) === 1) socket.once("data", () => socket.write(handshake));
      });
      await once(server.listen(0, "127.0.0.1"), "listening");
      const servers = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      let losses = 0;
      const member = create({ servers, path: "/test" }, (line) => {
        if (!line.endsWith("the session is lost")) return;
        losses++;
        sockets[0]?.destroy();
      });
      member.join();
      await until("a second connection", () => sockets[1], 30, 20);
      member.abandon();
      for (const socket of sockets) socket.destroy();
      assert.equal(losses, 1);
    });
});
