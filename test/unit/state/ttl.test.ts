import assert from "node:assert/strict";
import { mock } from "node:test";
import * as engineLabels from "../../../core/inventory/engine-labels";
import { lostMachines } from "../../../core/inventory/stored-machines";
import { oldMachines, withOldLimits } from "../../../legacy/data/old-machines";
import type { Lifetime, Ownership } from "../../../core/model/inputs";
import { billingNote, machineDescription, planGcp, withTimeLimits } from "../../../core/placement/gcp";
import { requestFor } from "../../../core/update/request";
import type { Deployed } from "../../../core/model/cluster-change";
import type { GcpTargetSpec } from "../../../core/model/spec/spec";
import { erasureRefusal } from "../../../core/lifetime/ownership";
import { useStateFolder } from "../../helpers/scratch";
import { specOf } from "../plan/edits";
import { planOf } from "./fixtures";
import { updatedOwnership } from "../../../core/lifetime/planned-expiry";
import { LABEL } from "../../../core/model/labels";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";

const at = (hour: number): string => new Date(Date.UTC(2030, 0, 1, hour)).toISOString();
const now = new Date(at(10));
const lasting: Ownership = { run: "r", cell: "c", expires: undefined };

describe("the lifetime of an existing cluster", () => {
  useFakeMachine();
  afterEach(() => mock.timers.reset());
  const stored: Lifetime = { ttl: 3600, expires: at(1) };
  const expiring = { ...lasting, expires: at(1), lifetime: stored };
  for (const [title, before, ttl, expected] of [
    ["stays absent without a ttl", lasting, undefined, undefined],
    ["begins now if a ttl is added", lasting, 3600, { ttl: 3600, expires: at(11) }],
    ["stays if the ttl does", expiring, 3600, stored],
    ["begins anew if the ttl changes", expiring, 7200, { ttl: 7200, expires: at(12) }],
    ["is unlimited if the ttl is removed", expiring, undefined, {}],
    ["stays unlimited then", { ...lasting, lifetime: {} }, undefined, {}],
    ["is unlimited for a cluster of 0.10 without a ttl", { ...lasting, expires: at(1) }, undefined, {}],
    ["is not set for a temporary cluster", { ...lasting, expires: at(1), owner: "p" }, undefined, undefined],
  ] as const)
    it(title, async () => {
      mock.timers.enable({ apis: ["Date"], now });
      const { lifetime, expires } = await updatedOwnership({ name: "c", ttl }, before);
      assert.deepEqual([lifetime, expires], [expected, before.expires]);
    });

  it("stays for a cluster of 0.10 only if its expiry fits its ttl", async () => {
    const first = { labels: { [LABEL.expires]: at(8) }, created: "2030-01-01T00:05:00Z" };
    replace(engineLabels, "listObjects", () => Promise.resolve([first]));
    const old = { ...lasting, expires: at(8) };
    const stays = async (hours: number): Promise<boolean> =>
      (await updatedOwnership({ name: "c", ttl: hours * 3600 }, old)).lifetime === undefined;
    assert.deepEqual(await Promise.all([7, 8, 9].map(stays)), [false, true, false]);
  });
});

describe("the time limit of Google's machines", () => {
  const specWith = (ttl?: string) => specOf({ target: { kind: "gcp", region: "europe-west1", ttl } });
  const limitOf = (ttl: string | undefined, ownership: Ownership) => {
    const { spec } = requestFor(specWith(ttl), { ownership, deployed: undefined });
    const target = spec.target as GcpTargetSpec;
    return [
      planGcp("c", target, [], ownership).machines[0]?.ttl,
      machineDescription(target, 1).split(",")[0],
    ];
  };

  it("applies to a lasting cluster only if the user gives one, and always to a temporary one", () => {
    assert.deepEqual(limitOf(undefined, lasting), [undefined, "no time limit"]);
    assert.deepEqual(limitOf("2h", lasting), [7200, "7200 s"]);
    assert.deepEqual(limitOf(undefined, { ...lasting, owner: "p" }), [28800, "28800 s"]);
  });

  it("is in the note about the bill", () => {
    const target = specWith().target as GcpTargetSpec;
    assert.match(billingNote(target, true), /, until you remove the cluster$/);
    assert.match(billingNote(target), /, for at most 8 h/);
  });

  const target = specOf({ target: { kind: "gcp", region: "europe-west1", count: 2 } })
    .target as GcpTargetSpec;
  const planWith = (change: Partial<GcpTargetSpec> = {}) =>
    planGcp("c", { ...target, ...change }, [], lasting);
  const { machineType, zone, disk } = planWith().machines[0]!;
  /** A stack with the machine h1. */
  const stack = (outputs: object = {}, image = "debian-cloud/global/images/debian-12-bookworm-v20260101") => {
    const type = "gcp:compute/instance:Instance";
    const usual = {
      ...{ labels: { "mesos-matrix-cluster": "c" }, project: "p", machineType, zone, instanceId: "7" },
      bootDisk: {
        initializeParams: { ...disk, image: `https://www.googleapis.com/compute/v1/projects/${image}` },
      },
    };
    return [{ type, urn: `urn:pulumi:dev::p::${type}::mesos-c/h1`, outputs: { ...usual, ...outputs } }];
  };

  it("is among the settings whose change deletes a pool's machine", () => {
    for (const change of [{}, { project: "p" }, { count: 3 }])
      assert.deepEqual(lostMachines("c", stack(), planWith(change)), []);
    for (const change of [
      { ttl: 600, limitedMachines: ["h1"] },
      { spot: true },
      { count: 0 },
      { project: "q" },
      { zones: ["z"] },
      { machineType: "big" },
      { disk: { ...disk, size: 99 } },
      { disk: { ...disk, type: "pd-ssd" } },
      { image: "debian-cloud/debian-13" },
      { image: "mine/debian-12" },
    ])
      assert.deepEqual(lostMachines("c", stack(), planWith(change)), [{ key: "h1", id: "7" }]);
    const own = stack({}, "mine/global/images/base-v3");
    assert.deepEqual(
      ["mine/base", "mine/hardened"].map((image) => lostMachines("c", own, planWith({ image })).length),
      [0, 1],
    );
  });

  describe("that 0.10 gave them by default", () => {
    const old = { creationTimestamp: at(4), scheduling: { maxRunDuration: { seconds: 28800 } } };
    beforeEach(() => mock.timers.enable({ apis: ["Date"], now }));
    afterEach(() => mock.timers.reset());

    it("is recognised for as long as they live", () => {
      assert.deepEqual(oldMachines("c", stack(old)), { oldMachines: { h1: at(12) } });
      for (const change of [{ creationTimestamp: at(1) }, { description: "machine h1" }, { labels: {} }])
        assert.deepEqual(oldMachines("c", stack({ ...old, ...change })), {});
    });

    it("stays on them, but passes neither to an added machine nor to a successor", () => {
      const machine = machineDescription({ ...target, limitedMachines: ["h1"] }, 1);
      const plan = { hosts: [{ kind: "ssh", key: "h1", machine }] };
      const deployed = { plan, ...oldMachines("c", stack(old)) } as unknown as Deployed;
      for (const [change, expected] of [
        [{}, [28800, undefined]],
        [{ machineType: "big" }, [undefined, undefined]],
      ] as const) {
        const ofCluster = planWith(withTimeLimits({ ...target, ...change }, lasting, deployed));
        for (const { machines } of [ofCluster, withOldLimits("c", stack(old), planWith(change))])
          assert.deepEqual(
            machines.map(({ ttl }) => ttl),
            expected,
          );
      }
    });
  });
});

describe("a drill that erases an agent", () => {
  useStateFolder();

  it("needs consent on a lasting cluster, unlike other drills, and none on a temporary one", () => {
    const plan = planOf();
    assert.match(erasureRefusal(plan, { name: "agent-lost" }) ?? "", /erases an agent's persistent volumes/);
    assert.equal(erasureRefusal(plan, { name: "agent-partitioned" }), undefined);
    assert.equal(erasureRefusal(planOf({ owner: "p" }), { name: "agent-lost" }), undefined);
  });
});
