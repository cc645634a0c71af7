import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { HostLinks } from "../../../core/connection/host-links";
import { LocalLink } from "../../../core/connection/local-link";
import { planCluster } from "../../../core/plan/cluster";
import { askNode } from "../../../core/observation/ask";
import type { NodeObservation } from "../../../core/observation/observation";
import { registryRefusal } from "../../../core/readiness/rollout/registry-refusal";
import { clusterSpec, planInputs } from "../fixtures";

const node = planCluster(clusterSpec(), planInputs()).readiness.nodes.find(({ role }) => role === "master")!;
const links: HostLinks = new Map([[node.host, new LocalLink()]]);

/** Starts a server that gives each path's status and body, and 404 for other paths. */
async function serve(answers: Record<string, [number, string]>): Promise<Server> {
  const server = createServer(({ url = "" }, response) => {
    const [status, body] = answers[url] ?? [404, ""];
    response.writeHead(status, { connection: "close" }).end(body);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return server;
}

function masterAt(server: Server | undefined, status = "running", version = "1.11.0"): NodeObservation {
  const published = server === undefined ? {} : { [node.port]: (server.address() as AddressInfo).port };
  const container = { status, exitCode: 0, restarts: 0, published, publishedUdp: {} };
  return { node, container, healthy: true, metrics: {}, version, error: undefined, unmet: [] };
}

describe("askNode", () => {
  it("unwraps an operator call's result, and falls back to /state.json on an old release", async () => {
    await using server = await serve({
      "/api/v1": [200, '{"type": "GET_STATE", "get_state": {"get_tasks": {}}}'],
      "/state.json": [200, '{"frameworks": []}'],
    });
    assert.deepEqual(await askNode(masterAt(server), "GET_STATE", links), { value: { get_tasks: {} } });
    assert.deepEqual(await askNode(masterAt(server), "/state", links), { value: { frameworks: [] } });
  });

  it("names the node and the reason if there is no answer", async () => {
    await using server = await serve({ "/state": [403, "{}"], "/cut": [200, '{"frameworks": ['] });
    const failureOf = async (seen: NodeObservation, path: `/${string}` = "/state"): Promise<string> =>
      (await askNode(seen, path, links)).failure ?? "it answered";
    assert.equal(await failureOf(masterAt(server)), "master-1 answered /state with 403 Forbidden");
    assert.match(await failureOf(masterAt(server), "/cut"), /^master-1 could not be asked \(.*JSON/);
    assert.equal(
      await failureOf(masterAt(server, "paused")),
      "master-1 could not be asked (its container is paused)",
    );
    assert.equal(
      await failureOf(masterAt(undefined)),
      "master-1 could not be asked (port 5050 is not published)",
    );
  });
});

describe("a registry that the leading master does not show", () => {
  const refusal = async (from: string, version: string): Promise<string | undefined> => {
    await using server = await serve({ "/registrar(1)/registry": [403, ""] });
    return await registryRefusal(masterAt(server, "running", from), [{ ...node, version }], links);
  };

  it("stops a downgrade to a release that lacks one of its features", async () => {
    assert.match(
      (await refusal("1.11.0", "1.8.1")) ?? "",
      /403 Forbidden, so masters of Mesos 1\.8\.1 might/,
    );
  });

  it("does not stop a change that cannot lose any feature", async () => {
    assert.equal(await refusal("1.11.0", "1.10.0"), undefined);
    assert.equal(await refusal("1.7.3", "1.8.1"), undefined);
  });
});
