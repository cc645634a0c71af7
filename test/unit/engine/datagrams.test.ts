import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { datagrams } from "../../../core/ssh/tunnels";
import { needsProgram } from "../../helpers/needs";
import { finish } from "../../lab/run";

type Link = Parameters<typeof datagrams>[0];

/** A fake connection to a host. It runs commands on this machine. */
const here: Link = {
  try: (...argv) => finish(argv, { seconds: 20 }),
};

needsProgram("timeout").describe("UDP messaging through a remote host", () => {
  it("delivers all byte values intact in both directions", async () => {
    const server = createSocket("udp4");
    server.bind(0, "127.0.0.1");
    await once(server, "listening");
    const got: Buffer[] = [];
    server.on("message", (message, { port, address }) => {
      got.push(message);
      server.send(Buffer.from(message).reverse(), port, address);
    });
    try {
      const send = await datagrams(here, { address: "127.0.0.1", port: server.address().port });
      assert.ok(send);
      const every = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
      assert.deepEqual(await send(every), Buffer.from(every).reverse());
      assert.deepEqual(got, [every]);
    } finally {
      server.close();
    }
  });

  it("fails with a clear error if there is no reply", async () => {
    const silent = createSocket("udp4");
    silent.bind(0, "127.0.0.1");
    await once(silent, "listening");
    try {
      const send = await datagrams(here, { address: "127.0.0.1", port: silent.address().port });
      await assert.rejects(async () => send?.(Buffer.from("x")), /no answer over UDP/);
    } finally {
      silent.close();
    }
  });

  it("returns undefined if the host has no bash", async () => {
    const bare: Link = { try: () => Promise.resolve({ code: 127, stdout: "", stderr: "bash: not found" }) };
    assert.equal(await datagrams(bare, { address: "127.0.0.1", port: 53 }), undefined);
  });
});
