import assert from "node:assert/strict";
import { cutOffForgotten, forgottenHostWarnings } from "../../../core/hosts/forgotten-hosts";
import { loadFirewalls, restoreFirewalls, unguardedHosts } from "../../../core/hosts/restore-firewalls";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import { useFakeMachine } from "../fake/machine";
import type { Reply } from "../fake/programs";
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
  const machines = useFakeMachine();
  const both = ["192.0.2.1", "192.0.2.2"];
  const ours = rules(chain, ...both);
  const theirs = rules("mm-other", ...both);

  /** Lets h1 and the other hosts list these rules. Returns the hosts that then load any. */
  function withRules(onOthers: string, { onFirst = ours, listing = 0, loading = 0 } = {}): string[] {
    const loaded: string[] = [];
    machines.onHost = (host, command): Reply => {
      if (command.includes("iptables -w -t mangle -S'"))
        return { code: listing, stdout: host === "h1" ? onFirst : onOthers };
      loaded.push(host);
      return { code: loading, stderr: "no iptables\n" };
    };
    return loaded;
  }

  const cases: [what: string, listed: string, state: "intact" | "lost" | "outdated", code?: number][] = [
    ["it has ours", ours, "intact"],
    ["it has ours and another cluster's", theirs + ours, "intact"],
    ["it has none", "", "lost"],
    ["it has only another cluster's", theirs, "lost"],
    ["only another cluster's chain is entered", theirs + ours.replace(/-A PRE.*/, ""), "lost"],
    ["only another cluster lets the peers in", theirs + rules(chain), "outdated"],
    ["ours let in a similar address", rules(chain, "192.0.2.10", "192.0.2.2"), "outdated"],
    ["they cannot be listed", "", "intact", 1],
  ];
  for (const [what, listed, state, listing = 0] of cases)
    it(`are ${state === "intact" ? "left alone" : "loaded again"} if ${what}`, async () => {
      const loaded = withRules(listed, { listing });
      const said: string[] = [];
      assert.deepEqual(keysOf(await unguardedHosts(plan)), state === "lost" ? ["h2"] : []);
      await restoreFirewalls(plan, plan, (line) => said.push(line));
      assert.deepEqual(loaded, state === "intact" ? [] : ["h2"]);
      assert.match(
        said.join("\n"),
        state === "intact" ? /^$/ : /^h2 has lost the cluster's firewall rules.*$/,
      );
    });

  const plans: [what: string, ClusterPlan, applied: ClusterPlan | undefined, guarded: string[]][] = [
    ["an unchanged cluster", plan, plan, ["h1", "h2"]],
    ["a new cluster", plan, undefined, []],
    ["a cluster that swaps a host", planOf({}, onHostsSpec([1, 3])), plan, ["h1"]],
    ["a cluster that gets its first rules", plan, unmanaged, []],
    ["a cluster that gives up its rules", unmanaged, plan, []],
    ["machines that the stack creates", madeByStack(plan), madeByStack(plan), []],
  ];
  for (const [what, after, applied, guarded] of plans)
    it(`are restored on ${guarded.join(" and ") || "no host"} for ${what}`, async () => {
      const restoredWith = async (peers: readonly string[]): Promise<string[]> => {
        const listed = rules(chain, ...peers);
        const loaded = withRules(listed, { onFirst: listed });
        await restoreFirewalls(after, applied, () => undefined);
        return loaded.toSorted();
      };
      // The rules must let in the hosts that stay, and need no other.
      const staying = both.slice(0, guarded.length);
      assert.deepEqual(await restoredWith(staying.slice(0, -1)), guarded);
      assert.deepEqual(await restoredWith(staying), []);
    });

  it("cause an error if they cannot be loaded, but a silent host is left to the next step", async () => {
    withRules("", { loading: 1 });
    await assert.rejects(
      restoreFirewalls(plan, plan, () => undefined),
      /h2: the cluster's ports are open.*no iptables\n {2}repair/,
    );
    machines.silent = ["h2"];
    await restoreFirewalls(plan, plan, () => undefined);
  });

  it("are reported as missing on the hosts that could not load them", async () => {
    withRules("");
    machines.silent = ["h2"];
    assert.deepEqual(keysOf(await loadFirewalls(plan)), ["h2"]);
    assert.deepEqual(keysOf(await loadFirewalls({ ...plan, setups: plan.setups.slice(1) })), ["h1", "h2"]);
    withRules("", { loading: 1 });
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
