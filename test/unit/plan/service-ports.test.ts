import assert from "node:assert/strict";
import { openPortsOf } from "../../../core/hosts/open-ports";
import { changesBetween } from "../../../core/update/changes/changes";
import type { ClusterPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import { plainReasons } from "./edits";
import { samplePlan } from "../fixtures";
import { firewallVariables } from "../../../core/hosts/script";

const ssh = (firewall: string): string =>
  `{ kind: ssh, hosts: [192.0.2.10, 192.0.2.11], firewall: ${firewall} }`;
const labels = { HAPROXY_GROUP: "external" };

function planOf(target: string, image = "haproxy"): ClusterPlan {
  const apps = [
    { id: "/any", labels },
    { id: "/named", labels, portDefinitions: [{ port: 8443 }, { port: 60_001 }] },
    { id: "/shop", apps: [{ id: "moved", labels: { ...labels, HAPROXY_0_PORT: "7000" } }] },
    { id: "/internal", labels: { HAPROXY_GROUP: "internal" }, ports: [7001] },
  ];
  const spec = cluster(
    clusterFile(`target: ${target}
mesos: { version: "1.7.3", image: apache }
marathon: { version: "1.7.216", image: simulator }
loadBalancer: { image: ${image} }
apps: ${JSON.stringify(apps)}`),
  );
  return samplePlan(spec);
}

const open = (...given: Parameters<typeof openPortsOf>): string[] =>
  openPortsOf(...given).ports.map(({ app, port }) => `${port} ${app}`);

describe("the service ports of apps", () => {
  it("are named if the load balancer serves them and the firewall leaves them open", () => {
    for (const image of ["haproxy", "marathon-lb"])
      assert.deepEqual(open(planOf(ssh("managed"), image)), ["0 /any", "7000 /shop/moved", "8443 /named"]);
    assert.match(openPortsOf(planOf(ssh("managed"))).lines.join("\n"), /open on h\d .*\n.*firewall: strict/);
  });

  it("are not named for a local cluster, or behind Google's firewall", () => {
    for (const target of ["local", "{ kind: gcp, region: europe-west1, project: my-project }"])
      assert.deepEqual(openPortsOf(planOf(target)).lines, [], target);
  });

  it("are closed by default", () => {
    assert.deepEqual(open(planOf("{ kind: ssh, hosts: [192.0.2.1] }")), []);
  });

  it("are closed by firewall: strict, on the load balancer's host only", () => {
    const plan = planOf(ssh("strict"));
    const { host } = plan.containers.find(({ role }) => role === "load-balancer")!;
    for (const { firewall } of plan.setups) {
      const rules = firewallVariables(firewall!, "h1").MM_RULES4!;
      for (const ports of [/\b7000\b/, /\b8443\b/, /\b10000:20000\b/])
        assert.equal(ports.test(rules), firewall?.host === host, rules);
    }
    assert.deepEqual(open(plan), []);
  });

  it("are still named with firewall: strict if an app from elsewhere has a port of its own", () => {
    const shown = [10_003, 25_000].map((servicePort) => ({
      id: "/by-hand",
      labels,
      container: { portMappings: [{ servicePort }] },
    }));
    assert.deepEqual(open(planOf(ssh("strict")), shown), ["25000 /by-hand"]);
  });

  it("are closed without a change to any container or app", () => {
    const { changes, operations } = changesBetween(planOf(ssh("managed")), planOf(ssh("strict")));
    assert.deepEqual(
      changes.flatMap(({ reasons }) => plainReasons(reasons)),
      [{ what: "managed -> strict", key: "target.firewall" }],
    );
    assert.deepEqual(operations, []);
  });
});
