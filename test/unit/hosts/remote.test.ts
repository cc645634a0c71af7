import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { agentGroup, clusterSpec, image, marathon, planInputs, samplePlan, sshTarget } from "../fixtures";
import { portsInUse, survey } from "../../../core/hosts/survey";
import { sshHostsOf } from "../../../core/model/host-moves";
import { choosePorts, portsFrom, portsText, type TakenPorts } from "../../../core/placement/ports";
import { planCluster } from "../../../core/plan/cluster";
import { wantedPorts, type WantedPorts } from "../../../core/placement/addresses-and-ports";
import { placements } from "../../../core/model/spec/agent-placement";
import type { RemoteHost } from "../../../core/model/inputs";
import { SshLink } from "../../../core/ssh/link";
import { useFakeMachine } from "../fake/machine";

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

describe("the survey of a host", () => {
  const machine = useFakeMachine();
  const hostWith = (file: string, stdout: string): Promise<SshLink> => {
    machine.onHost = (_, command) => (command.includes(file) ? { stdout } : {});
    return SshLink.open(sshHostsOf(samplePlan(clusterSpec({ target: sshTarget() })))[0]!);
  };

  it("takes the first IPv4 address of each name in /etc/hosts", async () => {
    const lines = [
      ...["127.0.0.1 localhost", "127.0.1.1\th1.example h1 # itself", "::1 ip6-localhost"],
      ...["#192.0.2.1 off", "0.0.0.0 ads.example", "  192.0.2.7 artifacts h1", ""],
    ];
    const { hostsFile } = await survey(await hostWith("/etc/hosts", lines.join("\r\n")));
    assert.deepEqual(hostsFile, { "h1.example": "127.0.1.1", h1: "127.0.1.1", artifacts: "192.0.2.7" });
  });

  it("lists the listening ports and ignores established connections", async () => {
    const tables = [
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
      "   0: 0100007F:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1 1",
      "   1: 0A00000A:13BA 0A00000B:D431 01 00000000:00000000 00:00000000 00000000     0        0 2 1",
      "   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops",
      "  99: 00000000:0035 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 3 2 0 0",
    ].join("\n");
    assert.deepEqual([...(await portsInUse(await hostWith("/proc/net/tcp", tables)))], [80, 53]);
  });

  it("leaves port 53 to Mesos-DNS if only a resolver of ours or of systemd has it", async () => {
    const isTaken = { "0120FEA9": false, "3500007F": false, "00000000": true, "0100000A": true };
    for (const [local, expected] of Object.entries(isTaken)) {
      const host = await hostWith("/proc/net/tcp", `0: ${local}:0035 00000000:0000 0A`);
      assert.equal((await portsInUse(host)).has(53), expected, local);
    }
  });

  it("lists the host's own addresses, except loopback", async () => {
    const table = [
      "Main:",
      "  +-- 0.0.0.0/0 3 0 4",
      "        |-- 10.0.0.0",
      "           /24 link UNICAST",
      "        |-- 10.0.0.11",
      "           /32 host LOCAL",
      "     |-- 127.0.0.1",
      "        /32 host LOCAL",
    ].join("\n");
    assert.deepEqual((await survey(await hostWith("fib_trie", table))).addresses, ["10.0.0.11"]);
  });
});
