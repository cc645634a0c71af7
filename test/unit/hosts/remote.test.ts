import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { agentGroup, clusterSpec, image, marathon, planInputs, sshTarget } from "../fixtures";
import { choosePorts, portsFrom, portsText, type TakenPorts } from "../../../core/placement/ports";
import { planCluster } from "../../../core/plan/cluster";
import { wantedPorts, type WantedPorts } from "../../../core/placement/addresses-and-ports";
import { placements } from "../../../core/model/spec/agent-placement";
import type { RemoteHost } from "../../../core/model/inputs";

const login = {
  address: "a",
  port: 22,
  user: "root",
  identity: undefined,
  hostKey: undefined,
  knownHosts: undefined,
};
const hosts = ["h1", "h2", "h3"].map((name, i) => ({
  name,
  ip: `10.0.0.${i + 1}`,
  login,
  roles: placements,
}));

const agent = (n: number, host = "h1"): WantedPorts => ({
  key: `agent-${n}`,
  host,
  role: "agent",
  listen: [5051],
});
const free: TakenPorts = { ours: () => false, foreign: () => false };
const nothing = (): undefined => undefined;

describe("node placement on hosts", () => {
  const agentHosts = (listed: RemoteHost[], ...counts: number[]): string =>
    wantedPorts(clusterSpec({ agents: counts.map((count) => agentGroup({ count })) }), {
      hosts: listed,
      callerIp: "",
    })
      .flatMap(({ role, host }) => (role === "agent" ? host : []))
      .join(" ");

  it("assigns agents to the hosts in turn, and a second group from the other end", () => {
    assert.equal(agentHosts(hosts, 4, 4), "h1 h2 h3 h1 h3 h2 h1 h3");
  });

  it("skips hosts that do not allow the node's role", () => {
    const only = hosts.map((host, i) => (i === 1 ? { ...host, roles: ["master" as const] } : host));
    assert.equal(agentHosts(only, 3), "h1 h3 h1");
  });
});

describe("port allocation on hosts", () => {
  it("requests exactly the ports that the planned containers listen on", () => {
    const balancers: readonly Partial<NonNullable<ClusterSpec["loadBalancer"]>>[] = [
      { image: { kind: "haproxy" } },
      { image: { kind: "marathon-lb" } },
      { image: { kind: "custom", repository: "my/bridge", tag: "1" }, command: ["-a"] },
    ];
    for (const change of balancers) {
      const spec = clusterSpec({
        target: sshTarget(),
        zookeeper: { count: 3, version: undefined, image: undefined },
        masters: { ...clusterSpec().masters, count: 3 },
        agents: [agentGroup({ count: 2 }), agentGroup({ count: 3 })],
        marathon: marathon({ count: 2 }),
        mesosDns: { version: "0.6.0", image: undefined, domain: "mesos", config: {} },
        loadBalancer: {
          ...{ version: undefined, image: { kind: "haproxy" }, groups: ["external"], mode: "events" },
          ...change,
        },
      });
      const machines = { hosts, callerIp: "10.0.0.9" };
      const { images, ownership } = planInputs(2);
      const found = { ...images, mesosDns: image("dns"), loadBalancer: image("lb") };
      const remote = { ...machines, ports: {} };
      const { containers } = planCluster(spec, { images: found, subnet: undefined, remote, ownership });
      assert.deepEqual(
        wantedPorts(spec, machines),
        containers.map(({ key, host, role, listen }) => ({ key, host, role, listen })),
      );
    }
  });

  it("gives the default ports to the first agent on a host and higher ports to the second", () => {
    const { ports, taken } = choosePorts([agent(1), agent(2), agent(3, "h2")], () => free, nothing);
    assert.deepEqual(ports["agent-1"], { listen: [5051], tasks: [31_000, 31_099] });
    assert.deepEqual(ports["agent-2"], { listen: [5151], tasks: [31_100, 31_199] });
    assert.deepEqual(ports["agent-3"]?.listen, [5051]);
    assert.deepEqual(taken, []);
  });

  it("avoids ports that other mesos-matrix clusters use", () => {
    const ours = (port: number): boolean => port === 5051 || (port >= 31_000 && port <= 31_099);
    const { ports, taken } = choosePorts([agent(1)], () => ({ ...free, ours }), nothing);
    assert.deepEqual(ports["agent-1"], { listen: [5151], tasks: [31_100, 31_199] });
    assert.deepEqual(taken, []);
  });

  it("reports a default port that another program is using", () => {
    const { taken } = choosePorts([agent(1)], () => ({ ...free, foreign: (port) => port === 5051 }), nothing);
    assert.deepEqual(taken, [{ host: "h1", container: "agent-1", port: 5051 }]);
  });

  it("keeps the ports of an existing container", () => {
    const own = { listen: [5251] as [number], tasks: [31_200, 31_299] as const };
    const held = (port: number): boolean => port === 5251;
    const { ports, taken } = choosePorts(
      [agent(1)],
      () => ({ ...free, foreign: held }),
      () => own,
    );
    assert.deepEqual(ports["agent-1"], own);
    assert.deepEqual(taken, []);
  });

  it("assigns unique ports to 110 agents on one host", () => {
    const { ports } = choosePorts(
      Array.from({ length: 110 }, (_, i) => agent(i)),
      () => free,
      nothing,
    );
    const all = Object.values(ports).flatMap(({ listen, tasks }) => [...listen, ...(tasks ?? [])]);
    assert.equal(new Set(all).size, all.length);
  });

  it("stores ports in a container label and reads them back unchanged", () => {
    for (const ports of [
      { listen: [2181, 2888, 3888] as [number, number, number], tasks: undefined },
      { listen: [5051] as [number], tasks: [31_000, 31_099] as const },
    ])
      assert.deepEqual(portsFrom(portsText(ports)), ports);
    assert.equal(portsFrom("none of ours"), undefined);
  });
});
