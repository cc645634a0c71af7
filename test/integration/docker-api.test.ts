import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { engineRequest } from "../../core/engine/docker-api";
import { withEnv } from "../helpers/with-env";

describe("an API request to a Docker engine without a local socket", () => {
  it("falls back to the docker client without losing the engine's error message", async () => {
    // Use the real docker client with a fake engine, so that no real engine has to listen on a TCP port.
    const engine = createServer((request, response) => {
      if (request.url === "/refused") response.writeHead(409).end('{"message":"the name is taken"}\n');
      else
        void buffer(request).then((body) => response.end(`${request.method} ${request.url} ${body.length}`));
    });
    await once(engine.listen(0, "127.0.0.1"), "listening");
    try {
      const { port } = engine.address() as AddressInfo;
      using _host = withEnv({ DOCKER_HOST: `tcp://127.0.0.1:${port}`, DOCKER_TLS_VERIFY: undefined });
      assert.equal(await engineRequest("PUT", "/archive", Buffer.alloc(300_000)), "PUT /archive 300000");
      assert.equal(await engineRequest("POST", "/start", undefined), "POST /start 0");
      await assert.rejects(engineRequest("POST", "/refused", {}), /POST \/refused: .*the name is taken/);
    } finally {
      engine.close().closeAllConnections();
    }
  });
});
