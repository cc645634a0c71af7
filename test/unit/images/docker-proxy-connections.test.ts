import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer as createHttpServer, request, type IncomingMessage } from "node:http";
import { connect, createServer, type AddressInfo, type Server } from "node:net";
import type { Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { apiServer, type ProxyHooks } from "../../../images/docker-tasks/docker-proxy/api-server";
import { forward } from "../../../images/docker-tasks/docker-proxy/forward";
import { freePort } from "../../helpers/free-port";
import { useScratch } from "../../helpers/scratch";

/** Reading a socket to its end would otherwise close its other direction too. */
const leftOpen = (socket: Readable): AsyncIterable<Buffer> => socket.iterator({ destroyOnReturn: false });

describe("agent port forwarding", () => {
  it("forwards TCP connections once the task's address is known", async () => {
    const task = createServer({ allowHalfOpen: true }, (client) => {
      void text(leftOpen(client)).then((received) => client.end(`heard ${received}`));
    }).listen(0, "127.0.0.1");
    await once(task, "listening");
    const port = await freePort();
    const open = await forward({ protocol: "tcp", address: "127.0.0.1", port });
    const client = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
    client.end("hello");
    const answer = text(client);
    open.setTarget({ host: "127.0.0.1", port: (task.address() as AddressInfo).port });
    assert.equal(await answer, "heard hello");
    await assert.rejects(forward({ protocol: "tcp", address: "127.0.0.1", port }), { code: "EADDRINUSE" });
    open.close();
    const again = await forward({ protocol: "tcp", address: "127.0.0.1", port });
    again.close();
    task.close();
  });

  it("forwards UDP datagrams to the task and returns each reply to its sender", async () => {
    const task = createSocket("udp4");
    task.on("message", (received, from) =>
      task.send(`heard ${received.toString()}`, from.port, from.address),
    );
    task.bind(0, "127.0.0.1");
    await once(task, "listening");
    const port = await freePort();
    const open = await forward({ protocol: "udp", address: "127.0.0.1", port });
    open.setTarget({ host: "127.0.0.1", port: task.address().port });
    const clients = ["one", "two"].map(async (word) => {
      const client = createSocket("udp4");
      client.send(word, port, "127.0.0.1");
      const [answer] = (await once(client, "message")) as [Buffer];
      client.close();
      return answer.toString();
    });
    assert.deepEqual(await Promise.all(clients), ["heard one", "heard two"]);
    open.close();
    task.close();
  });
});

describe("Docker proxy API server", () => {
  const scratch = useScratch();
  let engine: Server;
  let proxy: Server;
  let seen: string[];
  let refusal: string | undefined;
  const hooks: ProxyHooks = {
    agent: "a",
    oldestApi: "1.44",
    newestApi: "1.52",
    create: (body) => Promise.resolve(body.toUpperCase()),
    imageOf: (name) => Promise.resolve(name === "my/pinned:1" ? "sha256:1" : name),
    beforeStart: (container) => {
      seen.push(`before ${container}`);
      return refusal === undefined ? Promise.resolve() : Promise.reject(new Error(refusal));
    },
    onStartFailed: (container) => seen.push(`not ${container}`),
    rewriteContainer: (body) => `${body} as asked`,
    rewriteImage: (body) => `${body} left out`,
  };

  beforeEach(async () => {
    seen = [];
    refusal = undefined;
    // A fake engine that records each request in `seen`, and echoes data on upgraded connections.
    const http = createHttpServer((asked, answer) => {
      void text(asked).then((body) => {
        seen.push(`${asked.method ?? ""} ${asked.url ?? ""}`);
        answer.writeHead(asked.url?.includes("wrong") === true ? 404 : 200, { "Content-Type": "text/plain" });
        answer.end(body === "" ? "nothing" : body);
      });
    });
    http.on("upgrade", (_, socket, head: Buffer) => {
      socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
      void buffer(leftOpen(socket)).then((received) =>
        socket.end(`heard ${Buffer.concat([head, received]).toString()}`),
      );
    });
    engine = http.listen(scratch.at("engine"));
    await once(engine, "listening");
    proxy = apiServer(scratch.at("engine"), hooks).listen(scratch.at("proxy"));
    await once(proxy, "listening");
  });
  afterEach(() => {
    proxy.close();
    engine.close();
  });

  const ask = async (method: string, url: string, body = ""): Promise<[number | undefined, string]> => {
    const call = request({ socketPath: scratch.at("proxy"), method, path: url });
    call.end(body);
    const [answer] = (await once(call, "response")) as [IncomingMessage];
    return [answer.statusCode, await text(answer)];
  };

  it("rewrites only the calls that create a container or inspect a container or image", async () => {
    assert.deepEqual(await ask("POST", "/v1.18/containers/create", "body"), [200, "BODY"]);
    assert.deepEqual(await ask("GET", "/containers/x/json"), [200, "nothing as asked"]);
    assert.deepEqual(await ask("GET", "/images/my/web:1/json"), [200, "nothing left out"]);
    assert.deepEqual(await ask("GET", "/containers/wrong/json"), [404, "nothing"]);
    assert.deepEqual(await ask("POST", "/images/create", "as it is"), [200, "as it is"]);
  });

  it("inspects the image that the cluster has pinned for a name", async () => {
    await ask("GET", "/v1.44/images/my/pinned:1/json");
    assert.deepEqual(seen, ["GET /v1.44/images/sha256:1/json"]);
  });

  it("uses an API version that the engine supports", async () => {
    await ask("GET", "/v1.41/images/web/json");
    await ask("POST", "/v1.41/containers/x/stop");
    await ask("GET", "/v1.47/_ping");
    const asked = ["GET /v1.44/images/web/json", "POST /v1.44/containers/x/stop", "GET /v1.47/_ping"];
    assert.deepEqual(seen, asked);
  });

  it("starts a container only after its ports have been opened successfully", async () => {
    assert.deepEqual(await ask("POST", "/containers/x/start"), [200, "nothing"]);
    assert.deepEqual(await ask("POST", "/containers/wrong/start"), [404, "nothing"]);
    const started = ["before x", "POST /containers/x/start"];
    assert.deepEqual(seen, [...started, "before wrong", "POST /containers/wrong/start", "not wrong"]);
    refusal = "port is already allocated";
    seen = [];
    assert.deepEqual(await ask("POST", "/containers/x/start"), [
      500,
      '{"message":"port is already allocated"}',
    ]);
    assert.deepEqual(seen, ["before x"]);
  });

  it("passes upgraded connections through, including half-closed ones", async () => {
    const client = connect({ path: scratch.at("proxy"), allowHalfOpen: true });
    client.write("POST /v1.43/containers/x/attach?stdin=1 HTTP/1.1\r\nHost: d\r\n");
    client.end("Connection: Upgrade\r\nUpgrade: tcp\r\n\r\ninput");
    assert.match(await text(client), /^HTTP\/1\.1 101 [^]*\r\n\r\nheard input$/);
  });
});
