import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { chainOf } from "../../../core/placement/host-setups";
import { planGcp } from "../../../core/placement/gcp";
import { hostNeeds } from "../../../core/placement/needs";
import { shellVariables } from "../../../core/base/shell";
import { agentGroup, clusterSpec } from "../fixtures";
import { gcpTarget } from "../gcp-fixtures";
import type { FirewallPlan } from "../../../core/model/plan";
import { firewallVariables } from "../../../core/hosts/script";

const firewall: FirewallPlan = {
  host: "h1",
  chain: "mesos-x",
  peers: ["10.0.0.1", "10.0.0.2"],
  ports: [
    [5051, 5051],
    [5050, 5050],
    [31000, 32000],
    [31500, 31999],
  ],
};

describe("a host's firewall", () => {
  const rules = (plan: FirewallPlan): string[] => firewallVariables(plan, "h1").MM_RULES4!.split("\n");
  const lines = rules(firewall);

  it("drops traffic to the cluster's ports unless it comes from a peer, a Docker bridge or loopback", () => {
    const drops = lines.filter((line) => line.endsWith("-j DROP"));
    const local = "-m addrtype --dst-type LOCAL";
    assert.deepEqual(drops, [
      `-A mesos-x-bar -p tcp -m multiport --dports 5050:5051,31000:32000,32768:60999 ${local} -j DROP`,
      `-A mesos-x-bar -p udp -m multiport --dports 5050:5051,31000:32000 ${local} -j DROP`,
    ]);
    const passes = lines.filter((line) => line.startsWith("-A mesos-x-bar") && line.endsWith("-j RETURN"));
    const sources = passes.map((line) => line.replace(/^-A mesos-x-bar (.*) -j RETURN$/, "$1"));
    assert.deepEqual(sources, [
      "-m conntrack --ctstate RELATED,ESTABLISHED",
      ...["-i lo", "-i docker0", "-i br-+"],
      ...["-s 10.0.0.1", "-s 10.0.0.2"],
      "-p tcp --dport @SSH_PORT@",
    ]);
    assert.ok(lines.indexOf(passes.at(-1) ?? "") < lines.indexOf(drops[0] ?? ""));
  });

  it("fills the chains before adding jumps to them", () => {
    const jumps = lines.filter((line) => line.includes("PREROUTING"));
    assert.deepEqual(jumps, ["-I PREROUTING 1 -j mesos-x-let", "-A PREROUTING -j mesos-x-bar"]);
    assert.deepEqual(lines.slice(-3), [...jumps, "COMMIT"]);
  });

  it("allows no peers in the IPv6 rules, since the cluster uses only IPv4", () => {
    const six = firewallVariables(firewall, "h1").MM_RULES6!;
    assert.ok(!six.includes("10.0.0.") && six.includes("--dports 5050:5051"));
  });

  it("handles any number of ports, even though the multiport match is limited to 15", async () => {
    const range = fc
      .tuple(fc.integer({ min: 1, max: 65000 }), fc.integer({ min: 0, max: 500 }))
      .map(([first, more]): readonly [number, number] => [first, first + more]);
    await fc.assert(
      fc.property(fc.array(range, { minLength: 1, maxLength: 60 }), (ports) => {
        const drops = rules({ ...firewall, ports }).filter((line) => line.includes("-p udp"));
        const closed = drops.flatMap((line) => {
          const list = /--dports (\S+)/.exec(line)?.[1]?.split(",") ?? [];
          const named = list.map((part) => part.split(":").map(Number));
          assert.ok(named.flat().length <= 15, line);
          return named.map(([first = 0, last = first]) => [first, last] as const);
        });
        const isClosed = (port: number): boolean => closed.some(([a, b]) => a <= port && port <= b);
        for (const [first, last] of ports) assert.ok(isClosed(first) && isClosed(last));
        for (const [a, b] of closed) assert.ok(ports.some(([first]) => first === a) && b >= a);
      }),
    );
  });

  it("uses separate chains for each cluster, with names that iptables accepts", () => {
    const names = Array.from({ length: 100 }, (_, i) => chainOf(`${"long-name-".repeat(3)}${i}`));
    assert.equal(new Set(names).size, 100);
    for (const name of names) assert.match(`${name}-let`, /^[a-z0-9-]{1,28}$/);
  });
});

describe("hostNeeds", () => {
  const docker = clusterSpec({
    agents: [agentGroup({ count: 1, flags: { containerizers: "docker,mesos" } })],
  });

  it("requires only Docker for an ordinary cluster", () => {
    assert.deepEqual(hostNeeds(clusterSpec()), { cgroupV1: false, engineBelow: undefined });
    assert.deepEqual(hostNeeds(docker), { cgroupV1: false, engineBelow: undefined });
  });

  it("requires cgroup v1 for cgroup isolators, unless the user overrides the compatibility rule", () => {
    const isolated = agentGroup({ flags: { isolation: "cgroups/cpu,cgroups/mem" } });
    assert.equal(hostNeeds(clusterSpec({ agents: [isolated] })).cgroupV1, true);
    const allowed = clusterSpec({ agents: [isolated], allow: ["isolation-cgroup-v2"] });
    assert.equal(hostNeeds(allowed).cgroupV1, false, "allowing the rule lifts the cgroup v1 requirement");
  });

  it("does not require an old Docker engine for schema 1 images, which are converted automatically", () => {
    const image = { kind: "mesosphere" } as const;
    const old = clusterSpec({
      masters: { ...clusterSpec().masters, version: "0.22.1", image },
      agents: [agentGroup({ version: "0.22.1", image })],
    });
    assert.equal(hostNeeds(old).engineBelow, undefined);
  });
});

describe("shellVariables", () => {
  it("passes any value to the shell unchanged", async () => {
    const text = fc.string({ unit: "binary", maxLength: 40 }).filter((value) => !value.includes("\0"));
    await fc.assert(
      fc.property(text, (value) => {
        const input = `${shellVariables({ MM_X: value })}printf %s "$MM_X"`;
        assert.equal(execFileSync("sh", ["-s"], { input, encoding: "utf8" }), value);
      }),
      { numRuns: 60 },
    );
  });
});

describe("planGcp", () => {
  const ownership = { run: "r1", cell: "x", expires: undefined };
  const plan = planGcp("9lives", gcpTarget({ count: 7 }), ["203.0.113.7/32"], ownership);

  it("gives the machines valid, unique names and addresses", () => {
    const names = [plan.network, plan.account, plan.tag, ...plan.machines.map(({ name }) => name)];
    for (const name of names) assert.match(name, /^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/);
    assert.ok(plan.account.length >= 6 && plan.account.length <= 30);
    assert.equal(new Set(plan.machines.map(({ name }) => name)).size, 7);
    assert.equal(new Set(plan.machines.map(({ ip }) => ip)).size, 7);
  });

  it("leaves existing machines unchanged when one is added", () => {
    const more = planGcp("9lives", gcpTarget({ count: 8 }), ["203.0.113.7/32"], ownership);
    assert.deepEqual(more.machines.slice(0, 7), plan.machines);
  });
});
