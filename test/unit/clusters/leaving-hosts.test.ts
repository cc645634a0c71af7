// test/e2e/host-swap.test.ts uses the lab's hosts.
import assert from "node:assert/strict";
import { HostError } from "../../../core/base/errors";
import {
  reachLeavingHosts,
  requireCleanNewHosts,
  requireSafeMoves,
  withWayPastDeadHosts,
} from "../../../core/change/leaving-hosts";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import { useFakeMachine } from "../fake/machine";
import { planAfter, planOf } from "../plan/edits";
import { deployedWith, onHosts } from "../plan/requests";

const ip = (n: number): string => `192.0.2.${n}`;
const plan = planOf(onHosts(1, 2, 3));
const deployed = deployedWith(plan, { hosts: [1, 2, 3].map(ip) });
const forgotten = deployedWith(plan, { hosts: [1, 2].map(ip) });
const swapped = planAfter(plan, onHosts(1, 2, 4));

function changingHost(of: ClusterPlan, n: number, change: object): ClusterPlan {
  return {
    ...of,
    hosts: of.hosts.map((host) => (host.kind === "ssh" && host.ip === ip(n) ? { ...host, ...change } : host)),
  };
}

describe("the hosts that leave a cluster", () => {
  const machine = useFakeMachine("test");
  const made = deployedWith(changingHost(plan, 3, { machine: "e2-small" }), { hosts: deployed.hosts! });
  const rows = [
    ["are none if the hosts stay", deployed, plan, [3], []],
    ["include one that answers", deployed, swapped, [], [ip(3)]],
    ["leave out one that was forgotten", forgotten, swapped, [3], []],
    ["leave out a silent machine that the stack deletes anyway", made, swapped, [3], []],
  ] as const;
  for (const [title, before, after, dead, expected] of rows)
    it(title, async () => {
      machine.silent = dead.map(ip);
      assert.deepEqual(
        (await reachLeavingHosts(before, after)).map((host) => host.ip),
        expected,
      );
    });

  it("stop the update if one is silent, since its nodes may still run", async () => {
    machine.silent = [ip(3)];
    await assert.rejects(
      reachLeavingHosts(deployed, swapped),
      /h3 does not answer\nnothing changed, because test may still run on 192\.0\.2\.3\n[^]*forget-host/,
    );
  });

  it("stop it if one's login now leads to another machine, but not if only the address is the same", async () => {
    const { login } = plan.hosts[2] as SshHostPlan;
    await assert.rejects(
      reachLeavingHosts(deployed, changingHost(swapped, 4, { login })),
      /now leads to another machine/,
    );
    assert.equal(
      (await reachLeavingHosts(deployed, changingHost(swapped, 4, { login: { ...login, port: 2222 } })))
        .length,
      1,
    );
    assert.equal((await reachLeavingHosts(made, changingHost(swapped, 4, { login }))).length, 1);
  });

  it("suggest a new address only for a silent host that has nodes", async () => {
    const messageFor = (before: typeof deployed) => reachLeavingHosts(before, swapped).then(String, String);
    const idle = { ...plan, containers: plan.containers.filter(({ host }) => host !== "h3") };
    machine.silent = [ip(3)];
    const withNodes = await messageFor(deployed);
    const without = await messageFor({ ...deployed, plan: idle });
    assert.deepEqual(
      [withNodes.includes("address"), without.includes("address"), without.includes("forget-host")],
      [true, false, true],
    );
  });

  it("include one that answers beside a silent machine, and one that only the applied plan has", async () => {
    machine.silent = [ip(3)];
    const one = planAfter(plan, onHosts(1, 4, 5));
    assert.deepEqual(
      (await reachLeavingHosts(made, one)).map((host) => host.ip),
      [ip(2)],
    );
    machine.silent = [];
    assert.deepEqual(
      (await reachLeavingHosts({ ...deployed, plan: swapped }, swapped)).map((host) => host.ip),
      [ip(3)],
    );
    assert.deepEqual(await reachLeavingHosts({ ...deployed, plan: undefined }, swapped), []);
  });

  it("stop it if they take a majority's data with them", () => {
    requireSafeMoves(forgotten, swapped, undefined);
    assert.throws(
      () => requireSafeMoves({ ...deployed, hosts: [ip(1)] }, swapped, undefined),
      /still has its data/,
    );
  });

  it("do not suggest forgetting a host that answers with an unknown key", async () => {
    machine.untrusted = ["h1", "h2", "h3"];
    const error = new HostError("its host key is not known");
    assert.equal(await withWayPastDeadHosts(error, deployed), error);
    await assert.rejects(reachLeavingHosts(deployed, swapped), /may still run on 192\.0\.2\.3$/);
  });

  it("add the way on to an error about hosts, if one of them is silent", async () => {
    const ofHost = new HostError("cannot log in");
    const other = new Error("a bug");
    machine.silent = [ip(3)];
    assert.match(String(await withWayPastDeadHosts(ofHost, deployed)), /cannot log in\n[^]*forget-host/);
    assert.equal(await withWayPastDeadHosts(other, deployed), other);
    assert.equal(await withWayPastDeadHosts(ofHost, undefined), ofHost);
    assert.equal(await withWayPastDeadHosts(ofHost, forgotten), ofHost);
  });
});

describe("a host that joins a cluster", () => {
  const machine = useFakeMachine("test");
  const rows = [
    ["is refused if it has the cluster's containers", deployed, swapped, ["volume", "container"], true],
    ["is accepted with only its volumes", deployed, swapped, ["volume"], false],
    ["is not one that the stack has", deployed, plan, ["container"], false],
    [
      "is not checked if the cluster was never ready",
      { ...deployed, applied: undefined },
      swapped,
      ["container"],
      false,
    ],
    [
      "is not checked if the stack creates it",
      deployed,
      changingHost(swapped, 4, { machine: "e2-small" }),
      ["container"],
      false,
    ],
  ] as const;
  for (const [title, before, after, kinds, isRefused] of rows)
    it(title, async () => {
      for (const host of after.hosts) for (const kind of kinds) machine.add(kind, { kind }, host.key);
      const check = requireCleanNewHosts(before, after, { identities: ["0a1b2c3d"] });
      await (isRefused
        ? assert.rejects(
            check,
            /192\.0\.2\.4.* is not in the stack, but has containers of test\nif it has come back, clean it: mesos-matrix forget-host/,
          )
        : assert.doesNotReject(check));
    });
});
