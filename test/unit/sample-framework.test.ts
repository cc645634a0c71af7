import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import * as path from "node:path";
import { listen } from "../helpers/free-port";
import { root, Scratch } from "../helpers/harness";

describe("sample framework", () => {
  // This test uses a mock master, because a real master finishes recovering too quickly to test this case.
  it("resubscribes if the leading master is still recovering", async () => {
    using scratch = new Scratch();
    let subscriptions = 0;
    await using master = createServer((request, response) => {
      if (request.url === "/redirect")
        response.writeHead(307, { location: `//${request.headers.host ?? ""}` }).end();
      else if (request.method === "GET") response.end();
      else if (++subscriptions === 1) response.writeHead(503).end("Master has not finished recovery");
      else master.emit("again");
    });
    const address = `127.0.0.1:${await listen(master)}`;
    const framework = spawn(process.execPath, [path.join(root, "examples/node-framework/main.js")], {
      env: { MESOS_MATRIX_MASTERS: address, MESOS_MATRIX_OUT: scratch.path },
      stdio: "ignore",
    });
    const ended = once(framework, "exit");
    await Promise.race([once(master, "again"), ended]);
    framework.kill();
    await ended;
    assert.equal(subscriptions, 2);
  });

  // A pooled TLS connection to a master that has just restarted would be missing from the record of a drill.
  it("opens a connection for each request while it looks for the leader", async () => {
    let connections = 0;
    await using master = createServer((request, response) => {
      response.writeHead(request.url === "/redirect" ? 307 : 200, { location: `//${address}` }).end();
    }).on("connection", () => connections++);
    const address = `127.0.0.1:${await listen(master)}`;
    const search = `require("./examples/node-framework/leader").findLeader(["${address}"])`;
    const code = `${search}.then(() => setTimeout(() => ${search}, 50))`;
    await once(spawn(process.execPath, ["-e", code], { cwd: root, env: {}, stdio: "inherit" }), "exit");
    assert.equal(connections, 4);
  });
});
