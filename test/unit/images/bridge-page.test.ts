import assert from "node:assert/strict";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import type { BridgeStatus } from "../../../images/load-balancer/bridge/bridge";
import { servePage } from "../../../images/load-balancer/bridge/page";

const fresh: BridgeStatus = {
  ...{ marathons: ["http://10.0.0.1:8080"], marathon: "http://10.0.0.1:8080", stream: "open" },
  ...{ lastSync: "2026-01-31T12:00:00.000Z", staleSeconds: 3, stale: false, failing: false, reloads: 1 },
  ...{ lastError: undefined, services: [], refused: [], notes: [] },
};

/** Starts the status page server with `status`, and fetches each of `paths`. */
async function pages(
  status: BridgeStatus,
  paths: readonly string[],
): Promise<{ code: number; text: string }[]> {
  const server = servePage(0, { status: () => status, config: () => "global\n" });
  await once(server, "listening");
  try {
    const { port } = server.address() as AddressInfo;
    return await Promise.all(
      paths.map(async (path) => {
        const answer = await fetch(`http://127.0.0.1:${port}${path}`);
        return { code: answer.status, text: await answer.text() };
      }),
    );
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

describe("HAProxy bridge status page", () => {
  it("returns 200 while the routes are up to date, and 503 once they are stale", async () => {
    const [good] = await pages(fresh, ["/health"]);
    assert.equal(good?.code, 200);
    const [stale, check, json] = await pages({ ...fresh, stale: true, staleSeconds: 61.4 }, [
      ...["/health", "/_haproxy_health_check", "/status"],
    ]);
    assert.deepEqual([stale?.code, check?.code, json?.code], [503, 503, 200]);
    assert.match(stale?.text ?? "", /^stale: last synced with Marathon 61 s ago/);
  });

  it("returns 503 until Marathon has responded for the first time", async () => {
    const [page] = await pages({ ...fresh, stale: true, staleSeconds: undefined, lastSync: undefined }, [
      "/health",
    ]);
    assert.equal(page?.code, 503);
    assert.match(page.text, /^starting/);
  });

  it("escapes HTML in ids, labels and error messages", async () => {
    const evil = '<script>alert("1")</script>';
    const refused = [{ app: evil, why: `label ${evil}` }];
    const lastError = { at: "2026-01-31T12:00:00.000Z", text: evil };
    const [page] = await pages({ ...fresh, refused, notes: refused, lastError }, ["/"]);
    assert.doesNotMatch(page?.text ?? "", /<script/);
    assert.match(page?.text ?? "", /&lt;script&gt;/);
  });

  it("serves only the HAProxy config file, at the same path that marathon-lb uses", async () => {
    const [config, none] = await pages(fresh, ["/_haproxy_getconfig", "/etc/passwd"]);
    assert.equal(config?.text, "global\n");
    assert.equal(none?.code, 404);
  });
});
