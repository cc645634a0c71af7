import assert from "node:assert/strict";
import fc from "fast-check";
import type { QuotaRule } from "../../src/releases/quota";
import {
  allocate,
  type AllocationRules,
  type Giver,
  type Grant,
  type Taker,
} from "../../src/master/allocation/allocator";
import type { HeldShare } from "../../src/master/quota/quota-ledger";
import { readAmounts } from "../../src/resources/amounts";
import { parseResources } from "../../src/resources/parse";
import { add, contains, scalar, sum, type Resources } from "../../src/resources/resources";

/** Amounts as text; unlike resources they may be 0. */
const amounts = (text: string) =>
  readAmounts(
    Object.fromEntries(
      text
        .split(";")
        .filter((part) => part !== "")
        .map((part) => [part.split(":")[0], Number(part.split(":")[1])]),
    ) as Record<string, number>,
  );

const rules = (more: Partial<AllocationRules> = {}): AllocationRules => ({
  quotaRule: "limits",
  stopsAtFirst: true,
  quotas: new Map(),
  weights: new Map(),
  minimum: [amounts("cpus:0.01"), amounts("mem:32")],
  unshared: new Set(),
  sharesOfCluster: true,
  ...more,
});

/** Guarantees and limits of roles as text. */
const quotas = (all: Readonly<Record<string, readonly [guarantees: string, limits: string]>>) =>
  new Map(
    Object.entries(all).map(([role, [guarantees, limits]]) => [
      role,
      { guarantees: amounts(guarantees), limits: amounts(limits) },
    ]),
  );

const taker = (frameworkId: string, roles: readonly string[] = ["*"], more: Partial<Taker> = {}): Taker => ({
  frameworkId,
  roles: new Map(roles.map((role) => [role, 0])),
  understands: () => true,
  minimum: () => undefined,
  accepts: () => true,
  ...more,
});
const giver = (agentId: string, text: string): Giver => ({ agentId, free: parseResources(text) });
const holds = (frameworkId: string, role: string, text: string): HeldShare => ({
  ...{ frameworkId, role },
  resources: parseResources(text),
});

/** Shares out on a cluster of which `held` is not free any more. */
function share(
  givers: readonly Giver[],
  takers: readonly Taker[],
  held: readonly HeldShare[] = [],
  more: Partial<AllocationRules> = {},
): Grant[] {
  const total = sum([...givers.map(({ free }) => free), ...held.map(({ resources }) => resources)]);
  return allocate(givers, takers, { total, held }, rules(more));
}

/** Who got what of the cpus, by role. */
const cpusOf = (grants: readonly Grant[], role: string): number =>
  scalar(
    sum([parseResources(""), ...grants.filter((one) => one.role === role).map((g) => g.resources)]),
    "cpus",
  );

const free: fc.Arbitrary<Resources> = fc
  .record({
    cpus: fc.integer({ max: 8000, min: 0 }),
    mem: fc.integer({ max: 9000, min: 0 }),
    role: fc.boolean(),
  })
  .map(({ cpus, mem, role }) =>
    parseResources(`cpus:${cpus / 1000};mem${role ? "(prod)" : ""}:${mem};ports:[31000-31099]`),
  );
const wish = fc.record({
  refuses: fc.boolean(),
  roles: fc.subarray(["*", "prod", "prod/a", "dev"], { minLength: 1 }),
});
const anyQuota = fc.record({ guarantee: fc.nat(6000), more: fc.nat(4000), limited: fc.boolean() });
const anyRule = fc.constantFrom<QuotaRule>("none", "whole agents", "guarantees", "limits");

describe("the allocator", () => {
  it("never allocates more than an agent has free, regardless of requests and guarantees", async () => {
    await fc.assert(
      fc.property(
        fc.array(free, { maxLength: 5 }),
        fc.array(wish, { maxLength: 5 }),
        fc.dictionary(fc.constantFrom("prod", "dev", "idle"), anyQuota),
        anyRule,
        (frees, wishes, promised, quotaRule) => {
          const givers = frees.map((resources, i) => ({ agentId: `S${i}`, free: resources }));
          const takers = wishes.map(({ refuses, roles }, i) =>
            taker(`F${i}`, roles, { accepts: () => !refuses }),
          );
          const set = Object.entries(promised).map(([role, { guarantee, more, limited }]) => {
            const limits = limited ? `cpus:${(guarantee + more) / 1000}` : "";
            return [role, [`cpus:${guarantee / 1000}`, limits]] as const;
          });
          const known = quotaRule === "none" ? new Map() : quotas(Object.fromEntries(set));
          const grants = share(givers, takers, [], { quotaRule, quotas: known });
          for (const { agentId, free: has } of givers) {
            const given = grants.filter((grant) => grant.agentId === agentId).map((grant) => grant.resources);
            assert.ok(contains(has, sum(given)));
            const total = given.reduce((cpus, resources) => cpus + scalar(resources, "cpus"), 0);
            assert.ok(total <= scalar(has, "cpus") + 1e-9, "no two grants hold the same cpus");
          }
          const places = grants.map((grant) => `${grant.agentId} ${grant.frameworkId} ${grant.role}`);
          assert.equal(new Set(places).size, places.length, "one offer of an agent for a role");
        },
      ),
    );
  });

  it("keeps roles within their limits, and what is promised free for those who wait for it", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 1, max: 8000 }), { minLength: 1, maxLength: 5 }),
        fc.nat(9000),
        fc.nat(9000),
        fc.array(fc.constantFrom("dev", "dev", "*", "test"), { minLength: 1, maxLength: 4 }),
        (cpus, limit, promised, roles) => {
          const givers = cpus.map((n, i) => giver(`S${i}`, `cpus:${n / 1000}`));
          const takers = roles.map((role, i) => taker(`F${i}`, [role]));
          const known = quotas({ dev: ["", `cpus:${limit / 1000}`], idle: [`cpus:${promised / 1000}`, ""] });
          const grants = share(givers, takers, [], { quotas: known });
          assert.ok(cpusOf(grants, "dev") <= limit / 1000 + 1e-9);
          const all = grants.reduce((n, { resources }) => n + scalar(resources, "cpus"), 0);
          const total = cpus.reduce((n, one) => n + one, 0);
          assert.ok(
            all <= Math.max(total - promised, 0) / 1000 + 1e-9,
            "the promise of an idle role is held back",
          );
        },
      ),
    );
  });

  it("serves the framework with the smallest dominant share first", () => {
    const held = [holds("A", "*", "cpus:1"), holds("B", "*", "mem:10"), holds("C", "*", "mem:190;cpus:2")];
    const grants = share([giver("S0", "cpus:1;mem:200")], [taker("A"), taker("B")], held);
    assert.deepEqual(
      grants.map((grant) => grant.frameworkId),
      ["B"],
    );
  });

  it("serves roles by their share divided by their weight, at every level of their tree", () => {
    const held = [holds("A", "web", "cpus:4"), holds("B", "db", "cpus:2"), holds("C", "db/a", "cpus:1")];
    const takers = [taker("A", ["web"]), taker("B", ["db"]), taker("C", ["db/a"])];
    const first = (weights: Record<string, number>) =>
      share([giver("S0", "cpus:1")], takers, held, { weights: new Map(Object.entries(weights)) })[0]?.role;
    assert.equal(first({}), "db/a", "db has 3 with all below it, and db/a less than db itself");
    assert.equal(first({ web: 2 }), "web");
    assert.equal(first({ web: 2, db: 2 }), "db/a");
    assert.equal(first({ "db/a": 0.1 }), "db", "a weight of a role below counts among its neighbours only");
  });

  it("shares several agents out between equal frameworks, and remembers whose turn it is", () => {
    const served = (takers: readonly Taker[]) =>
      share([giver("S0", "cpus:1;mem:100"), giver("S1", "cpus:1;mem:100")], takers).map(
        ({ agentId, frameworkId }) => [agentId, frameworkId],
      );
    assert.deepEqual(served([taker("A"), taker("B")]), [
      ["S0", "A"],
      ["S1", "B"],
    ]);
    assert.deepEqual(served([taker("A", [], { roles: new Map([["*", 3]]) }), taker("B")])[0], ["S0", "B"]);
  });

  it("reckons a framework's share by what its role holds before 1.7.1", () => {
    const held = [
      holds("A", "web", "cpus:3;mem:10"),
      holds("B", "web", "cpus:1;mem:90"),
      holds("C", "*", "mem:900"),
    ];
    const first = (sharesOfCluster: boolean) =>
      share([giver("S0", "cpus:6")], [taker("A", ["web"]), taker("B", ["web"])], held, { sharesOfCluster })[0]
        ?.frameworkId;
    assert.equal(first(true), "B", "0.3 and 0.1 of the cluster's cpus");
    assert.equal(first(false), "A", "0.75 of the role's cpus, 0.9 of its memory");
  });

  it("passes an agent on where a filter holds it back", () => {
    const picky = taker("A", ["*"], { accepts: (agentId) => agentId !== "S0" });
    const grants = share([giver("S0", "cpus:1")], [picky, taker("B")]);
    assert.deepEqual(
      grants.map((grant) => grant.frameworkId),
      ["B"],
    );
  });

  it("gives reserved resources to their role only", () => {
    const [grant] = share([giver("S0", "cpus:1;mem(prod):100")], [taker("A", ["dev"])]);
    assert.deepEqual(grant?.resources, parseResources("cpus:1"));
  });

  it("offers no crumbs, nor less than a framework wants for a role", () => {
    assert.deepEqual(share([giver("S0", "cpus:0.009;mem:31;ports:[1-2]")], [taker("A")]), []);
    const choosy = taker("A", ["*"], { minimum: () => [amounts("cpus:2")] });
    assert.deepEqual(share([giver("S0", "cpus:1;mem:100")], [choosy]), []);
    const modest = taker("A", ["*"], { minimum: () => [] });
    assert.equal(share([giver("S0", "ports:[1-2]")], [modest]).length, 1);
  });

  it("gives a role below its guarantee whole agents up to 1.4.1, its guarantee to 1.8, and more within its limits since", () => {
    const givers = [giver("S0", "cpus:4"), giver("S1", "cpus:4")];
    const takers = [taker("A", ["web"]), taker("B", ["dev"])];
    const got = (quotaRule: QuotaRule, limits = "cpus:1") => {
      const grants = share(givers, takers, [], { quotaRule, quotas: quotas({ web: ["cpus:1", limits] }) });
      return [cpusOf(grants, "web"), cpusOf(grants, "dev")];
    };
    assert.deepEqual(got("whole agents"), [4, 4]);
    assert.deepEqual(got("guarantees"), [1, 7]);
    assert.deepEqual(got("limits"), [1, 7]);
    assert.deepEqual(got("limits", ""), [4, 4]);
  });

  it("counts reserved resources for the quota of their role from 1.4.2 on", () => {
    const givers = [giver("S0", "cpus(web):2;cpus:4")];
    const got = (quotaRule: QuotaRule) => {
      const promised = quotas({ web: ["cpus:2", "cpus:2"] });
      return cpusOf(share(givers, [taker("B", ["dev"])], [], { quotaRule, quotas: promised }), "dev");
    };
    assert.equal(got("whole agents"), 4);
    assert.equal(got("guarantees"), 4);
    assert.equal(got("limits"), 4);
    const both = add(parseResources("cpus(web):2"), parseResources("cpus:4"));
    const [grant] = allocate(
      [{ agentId: "S0", free: both }],
      [taker("A", ["web"])],
      { total: both, held: [] },
      {
        ...rules({ quotas: quotas({ web: ["cpus:2", "cpus:3"] }) }),
      },
    );
    assert.deepEqual(grant?.resources, parseResources("cpus(web):2;cpus:1"));
  });
});
