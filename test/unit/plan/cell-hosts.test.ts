import assert from "node:assert/strict";
import type { ClusterSpec, SshHostSpec, SshTarget } from "../../../core/model/spec/spec";
import { canHold, chooseHosts, onlyOnHosts } from "../../../automation/runs/attempt/cell-hosts";
import { clashText } from "../../../core/placement/port-claims";
import { onHosts, withBalancer, writtenRange } from "../hosts/shared-hosts";
import { samplePlan } from "../fixtures";

const hostsOf = (spec: ClusterSpec): readonly SshHostSpec[] => (spec.target as SshTarget).hosts;

/** Lists the nodes of each host in the plan for the chosen hosts, or else the clashes. */
function placed(spec: ClusterSpec, loads: readonly number[], taken: Record<string, number> = {}): string[] {
  const choice = chooseHosts(
    spec,
    hostsOf(spec).map((host, i) => {
      const port = taken[host.name];
      const held = port === undefined ? [] : [{ range: [port, port] as const, holder: "other" }];
      return { host, load: loads[i] ?? 0, held };
    }),
  );
  if ("clashes" in choice) return choice.clashes.map(clashText);
  const narrowed = onlyOnHosts(
    spec,
    choice.chosen.map(({ host }) => host),
  );
  const { hosts, containers } = samplePlan(narrowed);
  const keys = hosts.map(({ key }) => containers.filter(({ host }) => host === key).map((node) => node.key));
  assert.deepEqual(
    keys,
    choice.chosen.map(({ nodes }) => nodes.map(({ key }) => key)),
  );
  return hosts.map(({ key }, i) => `${key}: ${keys[i]!.join(" ")}`);
}

const first = "zookeeper-1 master-1 agent-1";
const twoGroups = 'agents: [{ resources: "cpus:1" }, { resources: "ports:[4000-4099]" }]';

describe("the hosts of a cell", () => {
  it("are the least loaded ones, and only those that get nodes", () => {
    assert.deepEqual(placed(onHosts("c", 3), []), [`h1: ${first}`]);
    assert.deepEqual(placed(onHosts("c", 3), [3, 0, 0]), [`h2: ${first}`]);
    assert.deepEqual(placed(onHosts("c", 4, twoGroups), [9, 2, 1, 9]), [`h3: ${first}`, "h2: agent-2-1"]);
  });

  it("are as many as a lasting cluster would use", () => {
    assert.deepEqual(placed(onHosts("c", 4, "masters: { count: 3 }\nagents: [{ count: 2 }]"), [1]), [
      `h2: ${first}`,
      "h3: master-2 agent-2",
      "h4: master-3",
    ]);
  });

  it("have the roles for their nodes", () => {
    const spec = onHosts("c", [
      { roles: ["agent"] },
      { roles: ["zookeeper", "master"] },
      { roles: ["agent"] },
    ]);
    assert.deepEqual(placed(spec, [1, 5, 0]), ["h3: agent-1", "h2: zookeeper-1 master-1"]);
  });

  it("have the ports free that cannot move, even if they are busier", () => {
    assert.deepEqual(placed(onHosts("c", 2, writtenRange), [0, 9], { h1: 31_050 }), [`h2: ${first}`]);
    assert.deepEqual(placed(onHosts("c", 2), [0, 9], { h1: 31_050 }), [`h1: ${first}`]);
    assert.match(
      placed(onHosts("c", 2, withBalancer({ port: 60_001 })), [], { h1: 60_001 }).join(),
      /^h2: [^:]*$/,
    );
  });

  it("swap their nodes, or part them, if that frees the ports", () => {
    assert.deepEqual(placed(onHosts("c", 2, twoGroups), [], { h2: 4000 }), [`h2: ${first}`, "h1: agent-2-1"]);
    assert.deepEqual(placed(onHosts("c", [{}, { roles: ["agent"] }], writtenRange), [], { h1: 31_000 }), [
      "h2: agent-1",
      "h1: zookeeper-1 master-1",
    ]);
  });

  it("are none if every host has such a port taken", () => {
    assert.deepEqual(
      placed(onHosts("c", 2, withBalancer({ image: "marathon-lb" })), [], { h1: 80, h2: 10_001 }),
      [
        "other holds port 80 on h1, which load-balancer needs",
        "other holds port 10001 on h2, which load-balancer needs",
      ],
    );
  });

  it("can be fewer than the file lists, unless a role is missing or the agents' ports would overlap", () => {
    const withoutFirst = (spec: ClusterSpec): boolean => canHold(spec, hostsOf(spec).slice(1), hostsOf(spec));
    const twice = writtenRange.replace("count: 1", "count: 2");
    assert.equal(withoutFirst(onHosts("c", 2, "agents: [{ count: 2 }]")), true);
    assert.equal(withoutFirst(onHosts("c", 3, twice)), true);
    assert.equal(withoutFirst(onHosts("c", 2, twice)), false);
    assert.equal(withoutFirst(onHosts("c", [{}, { roles: ["agent"] }])), false);
    assert.equal(withoutFirst(onHosts("c", 1)), false);
  });
});
