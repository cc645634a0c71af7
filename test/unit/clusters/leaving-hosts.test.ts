// Stand-ins answer for the hosts. test/e2e/host-swap.test.ts uses the lab's.
import assert from "node:assert/strict";
import {
  reachLeavingHosts,
  requireCleanNewHosts,
  requireSafeMoves,
  withWayPastDeadHosts,
} from "../../../core/change/leaving-hosts";
import { HostError } from "../../../core/engine/ssh/host-error";
import { onHosts as askHosts } from "../../../core/inventory/all-engines";
import { lookFor } from "../../../core/inventory/sighting";
import type { ClusterPlan, SshHostPlan } from "../../../core/plan/types";
import { restoreFunctions, standIn } from "../../helpers/stand-in";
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

function silent(...numbers: number[]): void {
  standIn(askHosts, (hosts: SshHostPlan[]) => ({
    unreachable: hosts
      .filter((host) => numbers.map(ip).includes(host.ip))
      .map((host) => ({ host, why: `${host.ip} timed out` })),
  }));
}

describe("the hosts that leave a cluster", () => {
  afterEach(restoreFunctions);
  const made = deployedWith(changingHost(plan, 3, { machine: "e2-small" }), { hosts: deployed.hosts! });
  const rows = [
    ["are none if the hosts stay", deployed, plan, [3], []],
    ["include one that answers", deployed, swapped, [], [ip(3)]],
    ["leave out one that was forgotten", forgotten, swapped, [3], []],
    ["leave out a silent machine that the stack deletes anyway", made, swapped, [3], []],
  ] as const;
  for (const [title, before, after, dead, expected] of rows)
    it(title, async () => {
      silent(...dead);
      assert.deepEqual(
        (await reachLeavingHosts(before, after)).map((host) => host.ip),
        expected,
      );
    });

  it("stop the update if one is silent, since its nodes may still run", async () => {
    silent(3);
    await assert.rejects(
      reachLeavingHosts(deployed, swapped),
      /192\.0\.2\.3 timed out\nnothing changed, because test may still run on 192\.0\.2\.3\n[^]*forget-host/,
    );
  });

  it("stop it if one's login now leads to another machine, but not if only the address is the same", async () => {
    silent();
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
    silent(3);
    const [withNodes, without] = [await messageFor(deployed), await messageFor({ ...deployed, plan: idle })];
    assert.deepEqual(
      [withNodes.includes("address"), without.includes("address"), without.includes("forget-host")],
      [true, false, true],
    );
  });

  it("include one that answers beside a silent machine, and one that only the applied plan has", async () => {
    silent(3);
    const one = planAfter(plan, onHosts(1, 4, 5));
    assert.deepEqual(
      (await reachLeavingHosts(made, one)).map((host) => host.ip),
      [ip(2)],
    );
    restoreFunctions();
    silent();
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
    standIn(askHosts, (hosts: SshHostPlan[]) => ({
      unreachable: hosts.map((host) => ({ host, why: "its host key is not known", lacksKey: true })),
    }));
    const error = new HostError("its host key is not known");
    assert.equal(await withWayPastDeadHosts(error, deployed), error);
    await assert.rejects(reachLeavingHosts(deployed, swapped), /may still run on 192\.0\.2\.3$/);
  });

  it("add the way on to an error about hosts, if one of them is silent", async () => {
    const [ofHost, other] = [new HostError("cannot log in"), new Error("a bug")];
    silent(3);
    assert.match(String(await withWayPastDeadHosts(ofHost, deployed)), /cannot log in\n[^]*forget-host/);
    assert.equal(await withWayPastDeadHosts(other, deployed), other);
    assert.equal(await withWayPastDeadHosts(ofHost, undefined), ofHost);
    assert.equal(await withWayPastDeadHosts(ofHost, forgotten), ofHost);
  });
});

describe("a host that joins a cluster", () => {
  afterEach(restoreFunctions);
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
      standIn(lookFor, () => ({ objects: kinds.map((kind) => ({ kind })) }));
      const check = requireCleanNewHosts(before, after, { identities: [] });
      await (isRefused
        ? assert.rejects(
            check,
            /192\.0\.2\.4.* is not in the stack, but has containers of test\nif it has come back, clean it: mesos-matrix forget-host/,
          )
        : assert.doesNotReject(check));
    });
});
