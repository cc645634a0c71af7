import assert from "node:assert/strict";
import { cutOffForgotten, forgottenHostWarnings } from "../../../core/hosts/forgotten-hosts";
import {
  firewallsToKeep,
  lacksRules,
  loadFirewalls,
  restoreFirewalls,
  unguardedHosts,
} from "../../../core/hosts/restore-firewalls";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import { useFakeMachine } from "../fake/machine";
import { onHostsSpec, planOf } from "../state/fixtures";

const plan = planOf({}, onHostsSpec());
const unmanaged = planOf({}, onHostsSpec([1, 2], false));
const { chain } = plan.setups[0]!.firewall!;
const keysOf = (hosts: readonly SshHostPlan[]): string[] => hosts.map(({ key }) => key);
const madeByStack = (one: ClusterPlan): ClusterPlan => ({
  ...one,
  hosts: one.hosts.map((host) => ({ ...host, machine: "m" })),
});

function rules(name: string, ...peers: string[]): string {
  const allowed = peers.map((ip) => `-A ${name}-bar -s ${ip}/32 -j RETURN`);
  return [`-N ${name}-bar`, `-A PREROUTING -j ${name}-bar`, ...allowed, ""].join("\n");
}

describe("a host's firewall rules", () => {
  const cases: [what: string, stdout: string, isLost: boolean, code?: number][] = [
    ["it has ours", rules("ours", "192.0.2.1"), false],
    ["it has ours and another cluster's", rules("theirs") + rules("ours", "192.0.2.1"), false],
    ["it has none", "", true],
    ["it has only another cluster's", rules("theirs", "192.0.2.1"), true],
    [
      "only another cluster's chain is entered",
      rules("theirs") + rules("ours", "192.0.2.1").replace(/-A PRE.*/, ""),
      true,
    ],
    ["only another cluster lets the peer in", rules("theirs", "192.0.2.1") + rules("ours"), true],
    ["ours let in a similar address", rules("ours", "192.0.2.10"), true],
    ["they cannot be listed", "", false, 1],
  ];
  for (const [what, stdout, isLost, code = 0] of cases)
    it(`${isLost ? "count" : "do not count"} as lost if ${what}`, () => {
      assert.equal(lacksRules({ code, stdout }, { chain: "ours" }, ["192.0.2.1"]), isLost);
    });

  const plans: [
    what: string,
    ClusterPlan,
    applied: ClusterPlan | undefined,
    guarded: string[],
    peers: number,
  ][] = [
    ["an unchanged cluster", plan, plan, ["h1", "h2"], 2],
    ["a new cluster", plan, undefined, [], 0],
    ["a cluster that swaps a host", planOf({}, onHostsSpec([1, 3])), plan, ["h1"], 1],
    ["a cluster that gets its first rules", plan, unmanaged, [], 0],
    ["a cluster that gives up its rules", unmanaged, plan, [], 2],
    ["machines that the stack creates", madeByStack(plan), madeByStack(plan), [], 0],
  ];
  for (const [what, after, applied, expected, count] of plans)
    it(`are restored on ${expected.join(" and ") || "no host"} for ${what}`, () => {
      const { guarded, peers } = firewallsToKeep(after, applied);
      assert.deepEqual(keysOf(guarded.map(({ host }) => host)), expected);
      assert.deepEqual(peers, ["192.0.2.1", "192.0.2.2"].slice(0, count));
    });
});

describe("loading firewall rules", () => {
  const machines = useFakeMachine();

  /** Gives h1 the cluster's rules, and h2 these. Returns the hosts that then load any. */
  function withRules(onSecond: string, code = 0): string[] {
    const loaded: string[] = [];
    machines.onHost = (host, command) => {
      if (command.includes("iptables -w -t mangle -S'"))
        return { stdout: host === "h1" ? rules(chain, "192.0.2.1", "192.0.2.2") : onSecond };
      loaded.push(host);
      return { code, stderr: "no iptables\n" };
    };
    return loaded;
  }

  it("restores them only on a host that has lost them, or keeps out a peer", async () => {
    for (const [onSecond, unguarded] of [
      [rules("mm-other", "192.0.2.1", "192.0.2.2"), ["h2"]],
      [rules(chain), []],
    ] as const) {
      const loaded = withRules(onSecond);
      const said: string[] = [];
      assert.deepEqual(keysOf(await unguardedHosts(plan)), unguarded);
      await restoreFirewalls(plan, plan, (line) => said.push(line));
      assert.deepEqual(loaded, ["h2"]);
      assert.match(said.join("\n"), /^h2 has lost the cluster's firewall rules.*$/);
    }
  });

  it("fails if they cannot be loaded, and leaves a silent host to the next step", async () => {
    withRules("", 1);
    await assert.rejects(
      restoreFirewalls(plan, plan, () => undefined),
      /h2: the cluster's ports are open.*no iptables\n {2}repair/,
    );
    machines.silent = ["h2"];
    await restoreFirewalls(plan, plan, () => undefined);
  });

  it("names the hosts that lack them afterwards", async () => {
    withRules("");
    machines.silent = ["h2"];
    assert.deepEqual(keysOf(await loadFirewalls(plan)), ["h2"]);
    assert.deepEqual(keysOf(await loadFirewalls({ ...plan, setups: plan.setups.slice(1) })), ["h1", "h2"]);
    withRules("", 1);
    assert.deepEqual(keysOf(await loadFirewalls(plan)), ["h1", "h2"]);
  });
});

describe("a forgotten host", () => {
  const machines = useFakeMachine();
  const staying = ["192.0.2.2"];
  const master = plan.readiness.nodes.find(({ role }) => role === "master")!;
  const masterAnswers = (): object => ({ stdout: `open ${master.address}:${master.port}\n` });

  it("is barred by the hosts that stay", async () => {
    const commands: string[] = [];
    machines.onHost = (host, command) => ({ stdout: String(commands.push(`${host} ${command}`)) });
    assert.deepEqual(await cutOffForgotten(plan, staying), []);
    assert.match(commands.join("\0"), /^h2 [^\0]*-s 192\.0\.2\.1 .* -j DROP\n[^\0]*$/);
  });

  it("is reported with the nodes that a host without our rules still reaches", async () => {
    assert.deepEqual(await cutOffForgotten(unmanaged, staying), []);
    machines.onHost = masterAnswers;
    const warning = [
      "192.0.2.1 still takes part in c with master-1: 192.0.2.2 has no firewall rules of ours against it",
      "switch it off, or block 192.0.2.1 on the other hosts",
    ].join("\n");
    assert.deepEqual(await cutOffForgotten(unmanaged, staying), [warning]);
    assert.deepEqual(await forgottenHostWarnings(plan, staying, planOf({}, onHostsSpec([2], false))), [
      warning,
    ]);
  });

  it("is reported if any host reaches one of its own nodes, but not for the nodes of others", async () => {
    const agent = plan.readiness.nodes.find(({ role }) => role === "agent")!;
    const after = planOf({}, onHostsSpec([2, 3], false));
    machines.onHost = () => ({ stdout: `open ${agent.address}:${agent.port}\n` });
    assert.deepEqual(await forgottenHostWarnings(plan, staying, after), []);
    machines.onHost = (host) => (host === "h3" ? masterAnswers() : {});
    assert.match(
      (await forgottenHostWarnings(plan, staying, after)).join(),
      /still takes part in c with master-1:/,
    );
  });

  it("may still take part if one of those hosts cannot be asked", async () => {
    machines.silent = ["h3"];
    const warnings = await forgottenHostWarnings(plan, staying, planOf({}, onHostsSpec([2, 3], false)));
    assert.match(warnings.join(), /^192.0.2.1 may still take part in c: 192.0.2.2 and 192.0.2.3 have no/);
  });

  it("is no concern if it comes back, if our rules bar it, or if its stack deletes it", async () => {
    machines.onHost = masterAnswers;
    assert.deepEqual(await forgottenHostWarnings(plan, staying, unmanaged), []);
    assert.deepEqual(await forgottenHostWarnings(plan, staying, planOf({}, onHostsSpec([2]))), []);
    assert.deepEqual(
      await forgottenHostWarnings(madeByStack(plan), staying, planOf({}, onHostsSpec([2], false))),
      [],
    );
  });
});
