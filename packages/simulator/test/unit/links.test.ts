import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request, type Server } from "node:http";
import { text } from "node:stream/consumers";
import { listen } from "../../src/http/server";
import { readAgentMessage } from "../../src/master/agent-messages";
import { agentInfo, masterInfo } from "./fixtures";
import { MasterLink } from "../../src/agent/connection/link";
import { MasterCalls } from "../../src/agent/connection/master-calls";
import { HeardMessages } from "../../src/master/heard-messages";
import { AgentLinks } from "../../src/master/links";
import {
  MASTER_ID_HEADER,
  MASTER_LINK_PATH,
  MESSAGE_NUMBER_HEADER,
  type MasterMessage,
} from "../../src/protocol";
import type { MasterInfo } from "../../src/zk/master-info";

describe("the link between a simulated master and its agent", () => {
  it("is replaced by a newer one without either side taking the other for gone", async () => {
    const heard: MasterMessage[] = [];
    let broken = 0;
    let opened = 0;
    const agent = new MasterLink({
      isLeader: () => true,
      message: (message) => heard.push(message),
      broken: () => (broken += 1),
      unreadable: (why) => assert.fail(why),
    });
    const server = createServer((incoming, out) => {
      opened += 1;
      agent.takeOver(incoming.url ?? "", incoming, out);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = server.address();
    assert.ok(typeof address === "object" && address !== null);
    const master = new AgentLinks("M", () => (broken += 1));
    try {
      for (let i = 1; i <= 5; i += 1) {
        master.open("S0", "127.0.0.1", address.port);
        master.send("S0", { kind: "ping" });
        while (heard.length < i) await new Promise((resolve) => setTimeout(resolve, 5));
      }
      assert.deepEqual([opened, broken], [5, 0]);
    } finally {
      master.closeAll();
      server.close();
      server.closeAllConnections();
    }
  });

  it("breaks where what comes is no message, and the agent lives on", async () => {
    const said: string[] = [];
    const agent = new MasterLink({
      isLeader: () => true,
      message: () => {
        throw new TypeError("no such message");
      },
      broken: () => said.push("broken"),
      unreadable: (why) => said.push(why),
    });
    const server = await listen("127.0.0.1", 0, "simulated", {
      answer: () => assert.fail("not taken over"),
      takeOver: (path, incoming, out) => agent.takeOver(path, incoming, out),
    });
    try {
      for (const [sent, why] of [
        ["3\nabc", /JSON/],
        ["x\n", /RecordIO/],
        ['14\n{"kind":"odd"}', /no such message/],
      ] as const) {
        said.length = 0;
        const link = request(`${urlOf(server)}${MASTER_LINK_PATH}`, {
          method: "POST",
          headers: { [MASTER_ID_HEADER]: "M" },
        });
        link.on("error", () => undefined);
        link.write(sent);
        await once(link, "close");
        assert.match(said[0]!, why);
        assert.deepEqual(said.slice(1), ["broken"]);
      }
    } finally {
      stop(server);
    }
  });

  it("lasts however long it is open", async () => {
    const server = await listen("127.0.0.1", 0, "simulated", {
      answer: () => assert.fail("nobody asks"),
      takeOver: () => false,
    });
    // Node's own limit would end it after five minutes.
    assert.equal(server.requestTimeout, 0);
    stop(server);
  });

  it("does not keep an agent waiting for a master that is gone without a word", async () => {
    const heard: string[] = [];
    const silent = createServer(() => heard.push("first"));
    const next = createServer((incoming, out) => {
      heard.push("second");
      incoming.resume();
      out.writeHead(202).end();
    });
    const refused: string[] = [];
    const calls = new MasterCalls((why) => refused.push(why));
    try {
      calls.turnTo(await at("M1", silent));
      calls.post({ kind: "pong", agentId: "S0" }, () => true);
      while (heard.length < 1) await new Promise((resolve) => setTimeout(resolve, 5));
      calls.turnTo(await at("M2", next));
      calls.post({ kind: "pong", agentId: "S0" }, () => true);
      while (heard.length < 2) await new Promise((resolve) => setTimeout(resolve, 5));
      assert.match(refused[0] ?? "", /it no longer leads/);
    } finally {
      calls.close();
      for (const server of [silent, next]) stop(server);
    }
  });

  it("brings what an agent says once, in order and once, though the connection broke before the answer came", async () => {
    const heard: string[] = [];
    const messages = new HeardMessages();
    let tries = 0;
    const server = createServer((incoming, out) => {
      void text(incoming).then((body) => {
        const message = readAgentMessage(Buffer.from(body));
        if (messages.isNew(incoming.headers)) heard.push(message.kind);
        tries += 1;
        if (tries <= 2) incoming.socket.destroy();
        else out.writeHead(202).end();
      });
    });
    const calls = new MasterCalls(() => undefined);
    try {
      calls.turnTo(await at("M", server));
      calls.post(
        { kind: "executor-exited", agentId: "S0", frameworkId: "F", executorId: "e", status: 0 },
        () => true,
      );
      calls.post({ kind: "pong", agentId: "S0" }, () => true);
      while (heard.length < 2) await new Promise((resolve) => setTimeout(resolve, 5));
      assert.deepEqual([tries, heard], [4, ["executor-exited", "pong"]]);
    } finally {
      calls.close();
      stop(server);
    }
  });

  it("drops what comes after a later message of the agent, but takes another life of it from the start", () => {
    const messages = new HeardMessages();
    const isNew = (number: string): boolean => messages.isNew({ [MESSAGE_NUMBER_HEADER]: number });
    assert.deepEqual(["a/1", "a/3", "a/2", "a/3", "b/1", "a/4"].map(isNew), [
      ...[true, true, false, false, true, true],
    ]);
  });

  it("is opened to no address that cannot be one", () => {
    const info = agentInfo(1, "cpus:1");
    const read = (more: object): unknown =>
      readAgentMessage(Buffer.from(JSON.stringify({ kind: "register", info: { ...info, ...more } })));
    read({});
    for (const port of [0, 70_000, 50.5, -1])
      assert.throws(() => read({ port }), /Not a port: 'register.info.port'/);
    for (const ip of ["", "a b", "h\r\nx: y"]) assert.throws(() => read({ ip }), /Not an address/);
  });
});

/** Has a server listen; the master that it stands for. */
async function at(id: string, server: Server): Promise<MasterInfo> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return { ...masterInfo("1.11.0"), id, ip: "127.0.0.1", port: Number(new URL(urlOf(server)).port) };
}

function urlOf(server: Server): string {
  const address = server.address();
  assert.ok(typeof address === "object" && address !== null);
  return `http://127.0.0.1:${address.port}`;
}

function stop(server: Server): void {
  server.close();
  server.closeAllConnections();
}
