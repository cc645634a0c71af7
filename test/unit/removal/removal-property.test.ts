import assert from "node:assert/strict";
import fc from "fast-check";
import { planRemoval, type RemovalFacts } from "../../../automation/clusters/removal/plan-removal";
import type { ProgramStack } from "../../../core/pulumi/stack-folder";
import * as usual from "./fixtures";

const many = { numRuns: 3000 };
const rarely = fc.nat(3).map((n) => n === 0);

const anySituation = fc.record({
  stack: fc.constantFrom("found", "found", "found", "found", "absent", "another", "unseen"),
  isInService: fc.boolean(),
  guard: fc.constantFrom("none", "none", "none", "none", "protect", "retainOnDelete"),
  isOfProgram: rarely,
  damage: fc.constantFrom("none", "none", "restorable", "beyond repair"),
  lock: fc.constantFrom<RemovalFacts["lock"]>("free", "free", "unseen", { refusal: "jane is working on it" }),
  isTemporary: fc.boolean(),
  place: fc.constantFrom("local", "hosts", "machines"),
  record: fc.constantFrom("none", "without-backend", "complete"),
  isDiskFull: rarely,
  hasObjects: fc.boolean(),
  hasLocalNamesake: rarely,
  hasAttached: fc.boolean(),
});
type Situation = typeof anySituation extends fc.Arbitrary<infer Value> ? Value : never;

function factsOf(situation: Situation): RemovalFacts {
  const { stack, isInService, guard, damage, record, lock, isTemporary, place, isDiskFull, hasAttached } =
    situation;
  const resources = [usual.resource("Container", "master-1", { [guard]: true })];
  const { backend: _backend, ...withoutBackend } = usual.record();
  return usual.facts({
    found: usual.stack({
      state: stack === "absent" || stack === "unseen" ? undefined : { resources },
      unseen: stack === "unseen" ? { stack: undefined, backend: "b", isInService } : undefined,
      copy: stack === "found" && damage !== "none" ? { file: "copy.json" } : undefined,
      record: { none: undefined, "without-backend": withoutBackend, complete: usual.record() }[record],
      ...(situation.isOfProgram && { program: { stack: "dev" } as ProgramStack }),
    }),
    identity: stack === "another" ? usual.otherId : undefined,
    restoreRefusal: damage === "beyond repair" ? damage : undefined,
    seen: usual.objectsFound(situation.hasObjects ? [usual.object("container", "master-1")] : [], {
      others: situation.hasLocalNamesake ? [usual.namesake()] : [],
    }),
    recordedHosts: place === "local" ? [] : [usual.host(1)],
    lock,
    isTemporary,
    place,
    isDiskFull,
    hasAttached,
  });
}

/** Calls `check` with the steps, joined by commas, of many removals that are not refused. */
async function forEachPlan(check: (situation: Situation, steps: string) => void): Promise<void> {
  let plans = 0;
  const property = fc.property(anySituation, (situation) => {
    const plan = planRemoval(factsOf(situation));
    if ("refusal" in plan) return;
    plans++;
    check(
      situation,
      plan.steps.join().replace("delete-machines", "destroy").replace("from-hosts", "by-label"),
    );
  });
  await fc.assert(property, many);
  assert.ok(plans > 500);
}

describe("the plan of any removal", () => {
  it("never touches a cluster whose stack is locked or has guarded resources", async () => {
    const property = fc.property(anySituation, (situation) => {
      const { stack, lock, guard } = situation;
      const isLocked = typeof lock === "object" && stack !== "another";
      if (isLocked || (stack === "found" && guard !== "none"))
        assert.ok("refusal" in planRemoval(factsOf(situation)));
    });
    await fc.assert(property, many);
  });

  it("refuses nothing else of a plain cluster", async () => {
    const plain = {
      stack: "found",
      guard: "none",
      isOfProgram: false,
      damage: "none",
      lock: "free",
    } as const;
    await fc.assert(
      fc.property(anySituation, (situation) => "steps" in planRemoval(factsOf({ ...situation, ...plain }))),
    );
  });

  it("leaves another cluster's stack, and a program's, as they are", async () => {
    await forEachPlan(({ stack, isOfProgram, hasLocalNamesake, place }, steps) => {
      if (stack === "another") assert.equal(steps, "remove-namesake");
      if (stack !== "found" || isOfProgram) assert.doesNotMatch(steps, /destroy|stack|state|drop/);
      if (hasLocalNamesake && place === "local") assert.doesNotMatch(steps, /destroy/);
    });
  });

  it("lets Pulumi refuse first, if it cannot see the lock or the cluster is a lasting one", async () => {
    await forEachPlan(({ stack, lock, isTemporary, isDiskFull, hasObjects, isOfProgram }, steps) => {
      if (stack !== "found") return;
      if (lock === "unseen" || !(isTemporary || isDiskFull || !hasObjects || isOfProgram))
        assert.match(steps, /^(?:restore-state,)?(?:claim|destroy|try-destroy)/);
    });
  });

  it("removes a lasting cluster by label only after a destroy that succeeded, or on a full disk", async () => {
    await forEachPlan(
      ({ stack, isOfProgram, isTemporary, isDiskFull, hasObjects, hasLocalNamesake, place }, steps) => {
        if (stack !== "found" || isOfProgram) return;
        if (place === "machines" || !(isTemporary || isDiskFull || !hasObjects || hasLocalNamesake))
          assert.match(steps, /(?:^|,)destroy,remove-by-label/);
      },
    );
  });

  it("removes nothing of a stack that it cannot see, except for a test's in a backend that hides none", async () => {
    await forEachPlan(({ stack, isInService, isTemporary, hasObjects, place }) => {
      if (stack !== "unseen") return;
      assert.ok(!hasObjects || (isTemporary && !isInService));
      assert.ok(place !== "machines" || !isInService);
    });
  });

  it("prepares a cluster that needs it, and forgets it last", async () => {
    await forEachPlan(({ stack, isOfProgram, hasAttached, hasObjects, hasLocalNamesake }, steps) => {
      if (stack === "another") return;
      assert.match(steps, /remove-by-label.*,delete-local-records$/);
      if (hasAttached && hasObjects && !hasLocalNamesake) assert.match(steps, /detach-others/);
      assert.equal(steps.includes("remove-stack"), stack === "found" && !isOfProgram);
    });
  });

  it("needs no Pulumi on a full disk, if the stack is in a folder and has no machines", async () => {
    await forEachPlan(({ isDiskFull, lock, place }, steps) => {
      if (isDiskFull && lock === "free" && place !== "machines")
        assert.doesNotMatch(steps, /destroy|state|claim|drop/);
    });
  });

  it("gives Pulumi no damaged state, and no copy that was refused", async () => {
    await forEachPlan(({ stack, damage }, steps) => {
      if (stack !== "found") return;
      assert.equal(steps.startsWith("restore-state"), damage !== "none" && /destroy|claim/.test(steps));
      if (damage === "beyond repair") assert.doesNotMatch(steps, /state|destroy|claim/);
    });
  });

  it("does not forget machines whose stack may be in another backend, or is a program's", async () => {
    await forEachPlan(({ stack, isOfProgram, place, record }) => {
      if (place !== "machines") return;
      assert.ok(!["absent", "unseen"].includes(stack) || record !== "without-backend");
      assert.ok(stack !== "found" || !isOfProgram);
    });
  });
});
