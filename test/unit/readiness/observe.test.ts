import assert from "node:assert/strict";
import { createServer } from "node:http";
import { LocalLink } from "../../../core/connection/local-link";
import { planCluster } from "../../../core/plan/cluster";
import { observeNode } from "../../../core/observation/observe";
import { listen } from "../../helpers/free-port";
import { clusterSpec, planInputs } from "../fixtures";

const running = { status: "running", exitCode: 0, restarts: 0, published: {}, publishedUdp: {} };

describe("observeNode", () => {
  it("requests metrics only after /health responds, because an early request can crash Mesos", async () => {
    const asked: string[] = [];
    let status = 404;
    await using server = createServer(({ url = "" }, response) => {
      asked.push(url);
      response.writeHead(status).end('{"master/elected": 1}');
    });
    const port = await listen(server);
    const link = Object.assign(new LocalLink(), { route: () => Promise.resolve({ port }) });
    const master = planCluster(clusterSpec(), planInputs()).readiness.nodes.find((n) => n.role === "master");
    assert.ok(master);

    assert.equal((await observeNode(master, link, running, [])).error, "/health answers 404 Not Found");
    assert.deepEqual(asked, ["/health"]);
    status = 200;
    assert.deepEqual((await observeNode(master, link, running, [])).metrics, { "master/elected": 1 });
  });
});
