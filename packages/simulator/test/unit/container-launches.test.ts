import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, get, type Server, type ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { ContainerCalls } from "../../src/agent/containers/container-calls";
import { ContainerIo } from "../../src/agent/containers/container-io";
import type { HttpReply } from "../../src/http/message";
import { listen } from "../../src/http/server";
import { codecs } from "../../src/wire/codec";
import type { JsonObject } from "../../src/wire/json";
import { TestAgent } from "./test-agent";

const [codec] = codecs;
const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 10));

async function portOf(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return portIn(server);
}

function portIn(server: Server): number {
  const address = server.address();
  assert.ok(typeof address === "object" && address !== null);
  return address.port;
}

describe("a container that a simulated agent starts for an operator", () => {
  let folder: string;
  let calls: ContainerCalls;

  const call = async (type: string, more: JsonObject = {}): Promise<HttpReply | JsonObject> => {
    const said = { container_id: { value: "c" }, ...more };
    return (await calls.answer(type, { type, [type.toLowerCase()]: said }, codec!)) ?? {};
  };

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "containers-"));
    const workers = { taskEnv: () => ({}), signal: () => undefined };
    calls = new ContainerCalls(new TestAgent().registered().state, folder, workers);
  });

  afterEach(async () => {
    await calls.end();
    rmSync(folder, { recursive: true, force: true });
  });

  it("does not run where it was killed while its files were fetched, and whoever waits for it hears so", async () => {
    const asked: ServerResponse[] = [];
    const files = createServer((_, out) => void asked.push(out));
    const port = await portOf(files);
    try {
      const uris = [{ value: `http://127.0.0.1:${port}/file` }];
      const launched = call("LAUNCH_CONTAINER", { command: { value: "sleep 60", uris } });
      while (asked.length === 0) await pause();
      const waited = call("WAIT_CONTAINER");
      assert.equal((await call("KILL_CONTAINER")).status, 200);
      asked[0]!.end("x");
      const { status, body } = await launched;
      assert.deepEqual([status, body], [400, "Container is being destroyed during fetching"]);
      assert.deepEqual(await waited, {});
      assert.deepEqual(calls.nested.live(), []);
    } finally {
      files.close();
      files.closeAllConnections();
    }
  });

  it("has ended where its process could not be started", async () => {
    const id = { value: "above" };
    calls.nested.add({
      id,
      key: "above",
      session: false,
      sandbox: folder,
      cwd: join(folder, "gone"),
      env: {},
    });
    const container_id = { value: "c", parent: id };
    await call("LAUNCH_NESTED_CONTAINER_SESSION", { container_id, command: { value: "true" } });
    assert.deepEqual(await call("WAIT_NESTED_CONTAINER", { container_id }), { exit_status: 127 * 256 });
  });

  it("ends with its session where the client had gone before it ran", async () => {
    const command = { command: { value: "sleep 60" } };
    const client = new AbortController();
    const server = await listen("127.0.0.1", 0, "simulated", {
      answer: async () => {
        const reply = await call("LAUNCH_NESTED_CONTAINER_SESSION", command);
        assert.equal(calls.nested.live().length, 1);
        client.abort();
        await left;
        return reply as HttpReply;
      },
      takeOver: () => false,
    });
    const left = new Promise((resolve) => {
      server.on("connection", (socket) => socket.once("close", () => setImmediate(resolve)));
    });
    await assert.rejects(fetch(`http://127.0.0.1:${portIn(server)}/`, { signal: client.signal }));
    server.close();
    while (calls.nested.live().length > 0) await pause();
  });
});

describe("the output of a container", () => {
  it("waits for a client that reads slowly, and reaches it whole", async () => {
    const stdin = new PassThrough();
    const stdout = new PassThrough();
    const stderr = new PassThrough();
    const io = new ContainerIo({ stdin, stdout, stderr }, () => undefined);
    const server = createServer((_, out) => io.attach(out, (record) => Buffer.from(JSON.stringify(record))));
    const port = await portOf(server);
    try {
      const size = 2 ** 20;
      const answer = await new Promise<NodeJS.ReadableStream>((resolve) => {
        get({ host: "127.0.0.1", port }, resolve);
      });
      let written = 0;
      while (written < 100 && !stdout.isPaused()) {
        stdout.write(Buffer.alloc(size));
        written += 1;
        await new Promise((resolve) => setImmediate(resolve));
      }
      assert.ok(written < 60, `${written} MiB wait in memory`);
      stdout.end();
      stderr.end();
      let read = 0;
      for await (const chunk of answer) read += (chunk as Buffer).length;
      assert.ok(read > (written * size * 4) / 3, `${read} bytes came of ${written} MiB`);
    } finally {
      server.close();
      server.closeAllConnections();
    }
  });
});
