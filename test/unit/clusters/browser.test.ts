import assert from "node:assert/strict";
import { createServer } from "node:http";
import { runInNewContext } from "node:vm";
import { openGateway } from "../../../automation/cli/browser/gateway";
import { findBrowser } from "../../../automation/cli/browser/launch";
import { planRoutes, type Routes } from "../../../automation/cli/browser/routes";
import { findVirtualHosts } from "../../../automation/cli/browser/sites";
import type { Endpoints } from "../../../automation/clusters/access/endpoints";
import { httpGet } from "../../../core/engine/http-get";
import { runProgram } from "../../../core/system/program";
import type { ClusterPlan } from "../../../core/model/plan";
import { listen } from "../../helpers/free-port";
import { Scratch } from "../../helpers/harness";
import { needsProgram } from "../../helpers/needs";
import { cluster, clusterFile } from "../config/problems";
import { useFakeMachine } from "../fake/machine";
import { samplePlan } from "../fixtures";

describe("the choice of a browser", () => {
  it("says what to do on a machine without one", () => {
    using empty = new Scratch();
    assert.throws(
      () => findBrowser("try", { PATH: empty.path }),
      /no browser on this machine\ninstall Chrome.*BROWSER.*\n.*elsewhere.*mesos-matrix connect try$/,
    );
  });

  it("follows BROWSER, unless that names a program whose proxy cannot be set", () => {
    using bin = new Scratch();
    const [chromium, firefox, helper] = ["chromium", "firefox", "browser.sh"].map((name) =>
      bin.file(name, ""),
    );
    const chosen = (BROWSER?: string): string => findBrowser("try", { PATH: bin.path, BROWSER });
    assert.deepEqual([undefined, helper, "lynx:firefox %s", firefox].map(chosen), [
      chromium,
      chromium,
      firefox,
      firefox,
    ]);
    assert.throws(() => chosen("brave"), /BROWSER is "brave", but there is no such program/);
  });
});

describe("a browser's gateway", () => {
  const routesWith = (published: string, more: object): Routes => {
    const loadBalancer = { address: "127.0.0.2:180", published, page: { address: "127.0.0.2:9191" } };
    return planRoutes(
      { containers: [{ address: "127.0.0.2" }] } as unknown as ClusterPlan,
      { masters: [], agents: [], loadBalancer, ...more } as unknown as Endpoints,
      ["web.example"],
    );
  };

  it("reaches a task's port directly, or else through the cluster's proxy", () => {
    assert.deepEqual(
      [{}, { socks: "127.0.0.1:2" }, { unrouted: true }].map((more) =>
        routesWith("", more).to("127.0.0.2", 31000),
      ),
      [{ address: "127.0.0.2:31000", isProxy: false }, { address: "127.0.0.1:2", isProxy: true }, undefined],
    );
  });

  needsProgram("curl").it(
    "takes a virtual host to the load balancer, and refuses what is outside the cluster",
    async () => {
      await using server = createServer(({ headers }, response) => response.end(headers.host));
      const address = `127.0.0.1:${await listen(server)}`;
      using gateway = await openGateway(routesWith(address, { unrouted: true }), () => "");
      const hop = { address: `127.0.0.1:${gateway.port}`, isProxy: true };
      using chained = await openGateway({ hosts: [], to: () => hop }, () => "");
      for (const { port } of [gateway, chained]) {
        const curl = async (url: string): Promise<string> =>
          (
            await runProgram("curl", ["--noproxy", "", "-x", `socks5h://127.0.0.1:${port}`, url], {
              timeout: 30,
            })
          ).stdout;
        assert.deepEqual(await Promise.all(["web.example", "web.example:443", address].map(curl)), [
          "web.example",
          "",
          "",
        ]);
      }
    },
  );

  it("names itself as the proxy for the cluster only, also at a forwarded port", async () => {
    using gateway = await openGateway(routesWith("", {}), () => "");
    const { body } = await httpGet(gateway, "/proxy.pac", { Host: "localhost:7" });
    assert.deepEqual(
      ["127.0.0.2", "web.example", "other.example"].map((host): unknown =>
        runInNewContext(`${body} FindProxyForURL("", host)`, { host }),
      ),
      ["SOCKS5 localhost:7", "SOCKS5 localhost:7", "DIRECT"],
    );
    assert.equal((await httpGet(gateway, "/", { Host: "other.example:7" })).status, 403);
  });
});

describe("a browser's start page", () => {
  const machine = useFakeMachine();

  it("lists an app's valid virtual hosts", async () => {
    const labels = {
      HAPROXY_0_VHOST: "no host }",
      HAPROXY_1_VHOST: "A.example, b.example",
      HAPROXY_1_PATH: "/api",
    };
    const plan = samplePlan(
      cluster(clusterFile('mesos: "1.11.0"\nmarathon: 1.8.222\nloadBalancer: { image: haproxy }')),
    );
    const marathon = plan.readiness.nodes.find(({ role }) => role === "marathon")!;
    await machine.serve(marathon, () => ({ apps: [{ id: "/web", labels }] }));
    assert.deepEqual(
      (await findVirtualHosts(plan, assert.fail)).map(({ host, path }) => host + path),
      ["a.example/api", "b.example/api"],
    );
  });
});
