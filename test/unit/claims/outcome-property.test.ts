import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { outcomeClaim } from "../../../automation/drills/claims/outcome/claim";
import type { StepFault } from "../../../automation/drills/claims/outcome/fault";
import type { Message } from "../../../automation/observation/exchange/message";
import { type Guarantee, guarantees } from "../../../core/model/spec/drill-spec";
import { observed, type Run } from "./footprints";
import {
  anyPauses,
  anyPiece,
  brokenConnection,
  crashSecond,
  type Piece,
  truthOf,
  usual,
  wireOf,
} from "./histories";
import { subscribe } from "./wire";

const recovery = 90;
const anyDowntime = fc.integer({ min: 1, max: recovery });
const anyFactor = fc.oneof({ arbitrary: fc.constant(1), weight: 4 }, fc.integer({ min: 2, max: 10 }));
const anyHistory = fc.record({
  pieces: fc.array(anyPiece, { minLength: 1, maxLength: 3 }),
  guarantee: fc.constantFrom(...guarantees),
  baselines: fc.tuple(anyPauses, anyPauses),
  pauses: anyPauses,
  downtime: anyDowntime,
  /** How many times slower everything is, and how many times each piece of work is there. */
  stretch: anyFactor,
  copies: anyFactor,
});
type History = typeof anyHistory extends fc.Arbitrary<infer Value> ? Value : never;

function crashAt(time: number, messages: readonly Message[]): StepFault {
  return {
    name: "scheduler-dies",
    when: { kind: "call", type: "ACCEPT", occurrence: 1, delivery: "after" },
    message: messages.findLast(({ at }) => Date.parse(at) < time),
    lost: messages.filter(({ connection }) => connection === brokenConnection),
    started: time,
    ended: time,
  };
}

function claimOn({ pieces: originals, guarantee, baselines, pauses, downtime, stretch, copies }: History) {
  const pieces = Array.from({ length: copies }, () => originals).flat();
  const crashIn = (messages: readonly Message[]): StepFault =>
    crashAt(crashSecond * stretch * 1000, messages);
  const slowly = ({ wire, drilled = 20 }: Run, faultIn?: typeof crashIn) =>
    observed(
      { wire: wire.map((one) => ({ ...one, second: one.second * stretch })), drilled: drilled * stretch },
      faultIn,
    );
  const baseline = (own: number[]) =>
    slowly({
      wire: [
        ...subscribe(0),
        ...wireOf(
          pieces.map(({ kind }) => usual[kind]),
          own,
        ),
      ],
    });
  const a = baseline(baselines[0]);
  const b = baseline(baselines[1]);
  const back = crashSecond + downtime;
  const wire = [
    ...subscribe(0),
    ...subscribe(back),
    ...wireOf(
      pieces.map(({ script }) => script),
      pauses,
      back,
    ),
  ];
  const { messages, drilled, ended } = slowly({ wire, drilled: back + 15 }, crashIn);
  const expected = { drilled: [a.drilled, b.drilled], ended: [a.ended, b.ended] } as const;
  return outcomeClaim({ expected, fault: crashIn(messages), messages, guarantee, recovery }, drilled, ended);
}

function isUsual({ kind, script }: Piece): boolean {
  return isDeepStrictEqual(truthOf(script), truthOf(usual[kind]));
}

function keeps(guarantee: Guarantee, piece: Piece): boolean {
  if (piece.kind !== "job" || guarantee === "exactly-once") return isUsual(piece);
  const { completed } = truthOf(piece.script);
  return guarantee === "at-least-once" ? completed >= 1 : completed <= 1;
}

describe("the outcome of a generated history", () => {
  it("passes only if the work kept its guarantee, and reports no difference only if there is none", async () => {
    const verdicts = { passed: 0, failed: 0 };
    await fc.assert(
      fc.property(anyHistory, (history) => {
        const { pieces, guarantee } = history;
        const { outcome, message } = claimOn(history);
        const wanted = pieces.every((piece) => keeps(guarantee, piece)) ? "passed" : "failed";
        verdicts[wanted]++;
        assert.equal(outcome, wanted, message);
        const isSame = pieces.every((piece) => isUsual(piece) && !piece.script.includes("vanish"));
        assert.equal(message.startsWith("nothing differs"), isSame, message);
        const offered = guarantees.find((one) => message.includes(`guarantee: ${one}`));
        assert.ok(offered === undefined || pieces.every((piece) => keeps(offered, piece)), message);
      }),
      { numRuns: 500 },
    );
    assert.ok(Math.min(verdicts.passed, verdicts.failed) > 100, JSON.stringify(verdicts));
  });

  it("does not depend on the downtime, the speed, the number of jobs, or the order of independent messages", async () => {
    await fc.assert(
      fc.property(anyHistory, anyPauses, (history, pauses) => {
        const { outcome } = claimOn(history);
        assert.equal(claimOn({ ...history, downtime: 0.1 }).outcome, outcome);
        assert.equal(claimOn({ ...history, pauses }).outcome, outcome);
        assert.equal(claimOn({ ...history, stretch: 1, copies: 1 }).outcome, outcome);
      }),
    );
  });
});
