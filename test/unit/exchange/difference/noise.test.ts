import assert from "node:assert/strict";
import fc from "fast-check";
import { listChanges } from "../../../../automation/observation/difference/compare";
import { alignExchanges } from "../../../../automation/observation/difference/rows";
import type { Exchange, Json } from "../../../../automation/observation/exchange/message";
import { compareExchanges, Script } from "./script";

const fates = ["finishes", "fails", "is killed", "stays"] as const;

/** The steps of a test in every run: some kinds of tasks, and perhaps the loss of an agent. */
const plans = fc.record({
  kinds: fc.array(fc.record({ fate: fc.constantFrom(...fates), count: fc.integer({ min: 1, max: 4 }) }), {
    minLength: 1,
    maxLength: 4,
  }),
  losesAgent: fc.boolean(),
});
type Plan = typeof plans extends fc.Arbitrary<infer Value> ? Value : never;

/** The parts that differ between two runs: ids, and a supply of random choices. */
const chances = fc.record({ id: fc.uuid(), dice: fc.array(fc.nat(999), { minLength: 97, maxLength: 97 }) });
type Chance = typeof chances extends fc.Arbitrary<infer Value> ? Value : never;

/**
 * Plays a plan with random order, ids, batching, timing, retries and polling.
 * @param broken whether one more task, in the midst of the others, fails instead of finishing
 */
function play(
  { kinds, losesAgent }: Plan,
  { id, dice }: Chance,
  version = "1.11.0",
  broken?: boolean,
): Exchange {
  let throws = 0;
  const roll = (sides: number): number => (dice[throws++ % dice.length] ?? 0) % sides;
  const script = new Script(version, id);
  const take = <T>(list: T[]): T => list.splice(roll(list.length), 1)[0]!;
  const waiting = kinds.flatMap(({ fate, count }, kind) =>
    Array.from({ length: count }, (_, i) => ({
      fate: fate as string,
      info: {
        name: `${"abcd"[kind]!}-${i}`,
        id: `${id}.${kind}.${i}`,
        run: `./work --port ${31000 + roll(999)} --dir /tmp/${id}`,
      },
    })),
  );
  if (broken !== undefined)
    waiting.push({ fate: broken ? "fails" : "finishes", info: { name: "odd", id, run: "./odd" } });
  if (losesAgent)
    waiting.push(
      ...[0, 1].map((i) => ({
        fate: "stays",
        info: { name: `keep-${"xy"[i]!}`, id: `${i}`, run: "./keep" },
      })),
    );
  const victim = losesAgent ? String(roll(2)) : undefined;
  const lifeOf = ({ fate, info: { id: task } }: (typeof waiting)[number]): (() => unknown)[] => {
    const step =
      (state: string, more = {}) =>
      () =>
        script.update(task, state, more);
    const start = [...(version === "1.4.3" ? [] : [step("STARTING")]), step("RUNNING")];
    if (task === victim)
      return [...start, step("LOST", { reason: roll(2) ? "REASON_AGENT_REMOVED" : "REASON_RECONCILIATION" })];
    if (fate === "finishes") return [...start, step("FINISHED")];
    if (fate === "fails")
      return [...start, step("FAILED", { message: `container ${id} exited with status 1` })];
    if (fate === "stays") return start;
    // A kill may arrive at any stage, and may cross with the task's own end.
    return [...start.slice(0, roll(3)), () => script.kill(task), step(roll(4) ? "KILLED" : "FINISHED")];
  };
  const noise = [
    () => script.event("HEARTBEAT"),
    () => script.offer({ cpus: 0.5 }).call("DECLINE", {}, roll(9) ? 202 : 503),
    () => script.event("RESCIND", { offer_id: { value: id } }),
    () => script.call("REVIVE"),
    () => script.get("/tasks", 200, roll(2) ? { tasks: [{ id, state: "TASK_RUNNING" }] } : {}),
    () =>
      script.call("RECONCILE").send(`${id}.0.0`, "STAGING", { reason: "REASON_RECONCILIATION", uuid: "" }),
  ];
  if (roll(2)) script.call("SUBSCRIBE", { framework_info: { name: `shop-${id}` } }, roll(2) ? 307 : 503);
  script
    .subscribe({ name: `shop-${id}` })
    .offer()
    .get("/tasks");
  const lives: (() => unknown)[][] = [];
  while (waiting.length + lives.length > 0) {
    script.wait(roll(3) ? roll(20) : roll(400));
    if (roll(3) === 0) noise[roll(noise.length)]!();
    if (waiting.length > 0 && (lives.length === 0 || roll(2))) {
      const batch = Array.from({ length: 1 + roll(waiting.length) }, () => take(waiting));
      script.offer(undefined, 1 + roll(3)).launch(...batch.map(({ info }) => info));
      lives.push(...batch.map(lifeOf));
    } else {
      const life = take(lives);
      life.shift()!();
      if (life.length > 0) lives.push(life);
    }
  }
  script.call("TEARDOWN");
  // The teardown races with the last updates and acknowledgements.
  if (roll(2)) script.send(`${id}.0.0`, "KILLED").call("ACKNOWLEDGE", {}, 403);
  return script.wait(roll(2) * 20_000).end();
}

describe("what differs between any two runs", () => {
  it("is never a difference", async () => {
    await fc.assert(
      fc.property(plans, chances, chances, (plan, one, other) => {
        const { outcome, findings } = listChanges(
          { exchange: play(plan, one) },
          { exchange: play(plan, other) },
        );
        assert.deepEqual({ outcome, findings }, { outcome: "none", findings: [] });
      }),
      { numRuns: 150, endOnFailure: true },
    );
  });

  it("never hides a real difference, and neither does a harmless change of the release", async () => {
    await fc.assert(
      fc.property(
        plans,
        chances,
        chances,
        fc.constantFrom("1.4.3", "1.11.0"),
        (plan, one, other, version) => {
          const { outcome, findings } = compareExchanges(
            play(plan, one, "1.11.0", true),
            play(plan, other, version, false),
            { failure: "odd did not finish" },
          );
          assert.equal(outcome, "found");
          assert.match(findings[0]?.text ?? "", /^Mesos sent TASK_FAILED for "odd" instead of TASK_FINISHED/);
        },
      ),
      { numRuns: 150, endOnFailure: true },
    );
  });
});

describe("the alignment of two records", () => {
  it("has every message once, and puts only messages of the same type side by side", async () => {
    await fc.assert(
      fc.property(plans, chances, chances, (plan, one, other) => {
        const failed = play(plan, one);
        const passed = play(plan, other, "1.4.3");
        const rows = alignExchanges(failed, passed);
        assert.deepEqual(
          rows.flatMap((row) => row.failed ?? []),
          failed.messages,
        );
        assert.deepEqual(
          rows.flatMap((row) => row.passed ?? []).sort((a, b) => a.id - b.id),
          passed.messages,
        );
        for (const row of rows) if (row.failed && row.passed) assert.equal(row.failed.type, row.passed.type);
      }),
      { numRuns: 30, endOnFailure: true },
    );
  });

  it("pairs the updates of a task, whatever the order of the tasks", () => {
    const failed = new Script().subscribe().start("web").start("db").end();
    const passed = new Script("1.4.3").subscribe().start("db").start("web").end();
    const word = (body: Json | undefined): string =>
      /"(web|db)".*TASK_(\w+)/
        .exec(JSON.stringify(body ?? ""))
        ?.slice(1)
        .join(" ") ?? "-";
    assert.deepEqual(
      alignExchanges(failed, passed)
        .filter((row) => row.failed?.type === "UPDATE")
        .map((row) => `${word(row.failed?.body)} | ${word(row.passed?.body)}`),
      ["web STARTING | -", "web RUNNING | web RUNNING", "db STARTING | -", "db RUNNING | db RUNNING"],
    );
  });
});

describe("bodies that no Mesos would send", () => {
  it("do not break the comparison or the alignment", async () => {
    const plan: Plan = { kinds: fates.map((fate) => ({ fate, count: 1 })), losesAgent: true };
    /** Replaces the value that lies `depth` levels down the last keys of a body. */
    const damage = (body: unknown, depth: number, junk: unknown): unknown => {
      const key = typeof body === "object" && body !== null ? Object.keys(body).at(-1) : undefined;
      if (depth === 0 || key === undefined) return junk;
      const copy = structuredClone(body) as Record<string, unknown>;
      return Object.assign(copy, { [key]: damage(copy[key], depth - 1, junk) });
    };
    await fc.assert(
      fc.property(
        chances,
        fc.jsonValue(),
        fc.nat(7),
        fc.integer({ min: 1, max: 5 }),
        (chance, junk, depth, every) => {
          const passed = play(plan, chance, "1.4.3");
          const messages = play(plan, chance).messages.map((one) =>
            one.id % every === 0 ? { ...one, body: damage(one.body, depth, junk) as Json } : one,
          );
          const failed = {
            messages,
            gaps: [],
            versions: { masters: every === 1 ? "9.9.9" : "1.11.0", agents: [] },
          };
          assert.ok(compareExchanges(failed, passed).findings.length <= 31);
          assert.ok(alignExchanges(failed, passed).length >= messages.length);
        },
      ),
      { numRuns: 30, endOnFailure: true },
    );
  });
});
