import assert from "node:assert/strict";
import { createServer, get } from "node:http";
import { EventStreams } from "../../src/master/streams";
import { codecOf } from "../../src/wire/codec";
import { v1Messages } from "../../src/wire/message-set";
import { until } from "../../../../test/helpers/until";

describe("an event stream of a simulated master", () => {
  it("is cut off for a client that does not read, while others hear on", async () => {
    const gone: string[] = [];
    const streams = new EventStreams(v1Messages("1.11.0"), (id) => gone.push(id));
    const codec = codecOf("application/json");
    assert.ok(codec);
    let attached = 0;
    const server = createServer(({ url = "" }, out) => {
      streams.attach(url, { out, codec, type: "master.Event" });
      attached += 1;
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as { port: number };
    try {
      const [slow, quick] = ["/slow", "/quick"].map((path) =>
        get({ host: "127.0.0.1", port, path, agent: false }),
      );
      slow?.on("error", () => undefined);
      // Node reads away what nobody asked for.
      slow?.on("response", (response) => response.on("error", () => undefined));
      let heard = 0;
      quick?.on("response", (response) => response.on("data", (chunk: Buffer) => (heard += chunk.length)));
      await until("both listen", () => (attached === 2 ? true : undefined), 60);
      const text = "x".repeat(2 ** 20);
      let sent = 0;
      await until(
        "the slow client is cut off",
        () => {
          for (const id of ["/slow", "/quick"]) streams.send(id, { type: "HEARTBEAT", text });
          sent += text.length;
          return gone.length > 0 || undefined;
        },
        60,
      );
      assert.deepEqual(gone, ["/slow"]);
      await until("the quick one has heard all", () => heard > sent || undefined, 60);
    } finally {
      streams.closeAll();
      server.closeAllConnections();
      server.close();
    }
  });
});
