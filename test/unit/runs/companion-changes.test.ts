// Cells whose cluster is upgraded, or gets a fault, while their test runs.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { mock } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import * as stages from "../../../automation/clusters/update/in-stages";
import * as updates from "../../../automation/clusters/update/up";
import * as baselines from "../../../automation/drills/baseline";
import * as observers from "../../../automation/drills/claims/outcome/observer";
import { StepOutcome } from "../../../automation/drills/claims/outcome/step-outcome";
import * as deliveries from "../../../automation/drills/deliveries";
import * as gates from "../../../automation/drills/gate/open";
import * as drills from "../../../automation/drills/perform";
import * as sites from "../../../automation/drills/running-cluster";
import * as testStart from "../../../automation/runs/test/test-start";
import * as containers from "../../../automation/runs/test/user-containers";
import type { CellOutcome } from "../../../automation/worker/protocol";
import { aborted } from "../../../core/base/wait";
import * as planner from "../../../core/change/change";
import * as deployed from "../../../core/inventory/deployed";
import * as ask from "../../../core/observation/ask";
import * as rollout from "../../../core/readiness/rollout/rollout";
import * as records from "../../../core/records/cluster-record";
import * as faultLog from "../../../core/records/fault-log";
import { replace } from "../../helpers/replace";
import { bare, prepared, withContainer } from "./cell-scene";
import { type Scene, useWholeCell } from "./whole-cell";

/** Lets all the work finish that does not wait for the test. At most, it waits for an earlier timer of 0 s. */
const settle = () => pause(0);
const filesIn = (folder: string): string[] =>
  readdirSync(folder).map((file) => `${file}: ${readFileSync(path.join(folder, file), "utf8").trim()}`);
const line = ({ judged }: CellOutcome): string => `${judged.exitCode} ${judged.reason}`;

describe("an upgrade during a test", () => {
  const cell = useWholeCell();
  const to = "1.9.0";
  const recreated = prepared("masters: { count: 3 }\nagents: [{ count: 2, attributes: { rack: a } }]");

  interface World extends Scene {
    /** The planned cluster, and the one that runs if that is not the cell's. */
    readonly after?: typeof bare;
    readonly applied?: typeof bare;
    readonly stageCount?: number;
    readonly change?: (signal: AbortSignal) => Promise<object | undefined>;
    readonly delay?: number;
  }

  /** The cluster is warm, so it is removed only if it cannot be reset. */
  function upgrade({ after = bare, applied, stageCount = 0, change, delay = 0, ...scene }: World) {
    const apply =
      (name: string, otherwise?: object) =>
      async (...args: unknown[]): Promise<never> => {
        cell.done.push(name);
        return ((await change?.((args.at(-1) as { signal: AbortSignal }).signal)) ?? otherwise) as never;
      };
    replace(deployed, "readDeployed", () => undefined);
    const planned = { ...after };
    replace(planner, "planChange", () => ({ after: planned, before: applied && { applied: applied.plan } }));
    replace(rollout, "rollOut", apply("in place"));
    replace(stages, "findStages", () => Array.from({ length: stageCount }, () => ({})));
    replace(stages, "applyInStages", apply("in stages", { kind: "ready" }));
    replace(updates, "bringUp", apply("at once", { kind: "ready" }));
    replace(records, "recordCluster", (one) => void cell.done.push(one === planned ? "save" : "restore"));
    replace(records, "changeRecord", (_, fields) => void cell.done.push(`as ${Object.keys(fields).join()}`));
    const images = { masters: { id: "new-master" }, "agents[0]": { id: "new-agent" } };
    const job = { warm: { leader: "master-1" }, upgrade: { to, spec: after.spec, images, after: delay } };
    return cell.run({ job, during: settle, answer: () => ({ version: "1.11.0" }), ...scene });
  }

  const passes = /^0 /;
  const tooEarly = /^5 the test ended before the upgrade to 1\.9\.0 finished/;
  const ends = (result: object) => () => Promise.resolve(result);
  const restored = "restore, as applied";
  const rows: Record<string, readonly [World, RegExp, string]> = {
    "is over once Mesos has changed in place": [{}, passes, `in place, save, ${restored}`],
    "replaces nodes at once without stages": [{ after: recreated }, /^0 also while/, "at once, remove"],
    "replaces them in stages": [{ after: recreated, stageCount: 2 }, passes, "in stages, remove"],
    "starts from the plan that was applied": [{ applied: recreated }, passes, "at once, remove"],
    "stops with the rollout": [
      { change: ends({ message: "no leader" }) },
      /^4 .* stopped: no leader$/,
      `in place, ${restored}`,
    ],
    "stops with a failed update": [
      { after: recreated, change: ends({ kind: "error", message: "no image" }) },
      /^4 .* stopped: no image$/,
      "at once, remove",
    ],
    "stops with an error, after which containers may have been replaced": [
      { after: recreated, change: () => Promise.reject(new Error("oops")) },
      /^4 .* stopped: .*oops/,
      "at once, remove",
    ],
    "names three tasks whose own executors did not survive": [
      { change: ends({ message: "m", missing: ["a", "b", "c", "d"], byOwnExecutors: true }) },
      /^5 .* own executor did not survive .*\na\nb\nc\n(?!d\n)/,
      `in place, ${restored}`,
    ],
    "fails if nodes were left behind": [
      { agents: "1.4.3" },
      /^4 .*: agent-1 still runs 1\.4\.3, agent-2 still runs 1\.4\.3$/,
      `in place, ${restored}`,
    ],
    "blames a test that ends before it begins": [{ delay: 60 }, tooEarly, restored],
    "blames one that ends first": [
      { change: (signal) => aborted(signal).then(() => Promise.reject(new Error("aborted"))) },
      tooEarly,
      `in place, ${restored}`,
    ],
  };
  for (const [title, [world, expected, steps]] of Object.entries(rows))
    it(title, async () => {
      const outcome = await upgrade(world);
      assert.match(line(outcome), expected);
      assert.equal(cell.did(/^(?:in |at once|save|restore|as |remove)/), steps);
      assert.deepEqual(
        [filesIn(cell.out()), outcome.builds.flatMap(({ upgraded, image }) => (upgraded ? image : []))],
        outcome.judged.exitCode === 0 ? [[`upgraded: ${to}`], ["new-master", "new-agent"]] : [[], []],
      );
    });

  it("waits for a restarted agent's values, and so has no warning that they may not be hidden", async () => {
    let asked = 0;
    const answer: Scene["answer"] = (key, request) =>
      key === "agent-1" && request !== "/version" && ++asked <= 2 ? undefined : {};
    const warningsAfter = async (outcome: Promise<CellOutcome>) =>
      (await outcome).facts.test?.warnings.length;
    assert.equal(await warningsAfter(cell.run({ answer, recording: false })), 1);
    asked = 0;
    assert.equal(await warningsAfter(upgrade({ answer, recording: false })), 0);
  });
});

describe("a drill during a test", () => {
  const cell = useWholeCell();
  const name = "leader-dies";
  const atMessage = { when: { kind: "call", type: "KILL", occurrence: 1, delivery: "before" } };
  const result = { claims: [{ id: "leader", outcome: "passed", message: "" }], lanes: [] };
  type Options = Parameters<typeof drills.performDrill>[3];

  interface World extends Scene {
    readonly drill?: object;
    readonly hasLeader?: boolean;
    readonly setUp?: () => Promise<object>;
    readonly perform?: (options: Options) => Promise<object>;
  }

  function drilled({ drill, hasLeader = true, setUp, perform, job, ...scene }: World): Promise<CellOutcome> {
    replace(observers, "observerOf", () => ({ [Symbol.dispose]: () => undefined }));
    replace(deliveries, "correctDeliveries", () => void cell.done.push("mark"));
    replace(ask, "findLeader", () => (hasLeader ? {} : undefined));
    replace(sites, "withSite", async (_plan, _drill, _options, work) =>
      work({ ...(await setUp?.()) } as never, { release: () => cell.done.push("unlock") }),
    );
    replace(gates, "openGate", () => ({
      gate: { release: () => cell.note("release", undefined) },
      [Symbol.asyncDispose]: () => cell.note("close", undefined),
    }));
    replace(drills, "performDrill", async (_plan, _drill, _site, options) => {
      cell.done.push("fault");
      return { name, ...(await (perform?.(options) ?? { result })) } as never;
    });
    replace(baselines, "observeBaseline", async (_observer, _drill, { isSecond, finish }) => {
      cell.done.push(isSecond ? "second baseline" : "baseline");
      await finish();
      return {};
    });
    mock.method(StepOutcome.prototype, "judge", async (finish: () => Promise<string | undefined>) => ({
      outcome: "failed",
      message: `differs, ${(await finish()) ?? "but passed"}`,
    }));
    const spec = { name, when: "task-running", recovery: 30, ...drill };
    return cell.run({ during: settle, job: { drill: spec, ...job }, ...scene });
  }

  const job = { expected: { outcome: {}, seconds: 10, isSwept: true } };
  const partial = { drill: atMessage, job: { expected: { isPartial: true } }, recording: false } as const;
  const lenient = { test: { framework: false } };
  const performs = (outcome: object) => () => Promise.resolve(outcome);
  const breaks = () => Promise.reject(new Error("no iptables"));
  const usual = "test, fault, mark";
  const gated = "fault, release, test";
  const rows: Record<string, readonly [World, RegExp, string]> = {
    "waits for the test's command": [{}, /^0 $/, usual],
    "at a message is armed before the command": [{ drill: atMessage }, /^0 $/, `${gated}, mark, close`],
    "at a message is missed without a leader": [
      { drill: atMessage, hasLeader: false },
      /^4 .*never began/,
      "test",
    ],
    "says how to repeat a failure at a message": [
      { drill: atMessage, code: 1 },
      /\nto repeat leader-dies here, write when: .*KILL/,
      `${gated}, mark, evidence, close`,
    ],
    "has no fault in a baseline": [{ drill: atMessage, job: { isBaseline: true } }, /^0 $/, "test, baseline"],
    "knows the second baseline": [
      { job: { isBaseline: true, isSecondBaseline: true } },
      /^0/,
      "test, second baseline",
    ],
    "observes no baseline without a record": [
      { job: { isBaseline: true }, recording: false },
      /^0 $/,
      "test",
    ],
    "compares a step with its baselines": [{ job }, /^5 differs, but passed$/, usual],
    "does so with a test that fails": [{ job, code: 1 }, /code 1\ndiffers, after the drill$/, usual],
    "does so with one that fails too early": [
      { job, code: 1, perform: performs({ result, cutShort: true }) },
      /code 1\ndiffers, during the drill\n/,
      usual,
    ],
    "compares only once, after it has left the cluster to the test": [
      { job, perform: ({ cell: own }) => own!.awaitTest({ name, result } as never) },
      /^5 differs, but passed$/,
      "test, fault, unlock, mark",
    ],
    "may waive that comparison": [{ job, drill: { waive: ["outcome"] } }, /^0 $/, usual],
    "compares nothing without a record": [{ job, recording: false }, /^0 $/, "test, fault"],
    "compares nothing without a fault": [
      { job, perform: performs({ missed: "m" }) },
      /^5 .*began: m$/,
      "test, fault",
    ],
    "fails a step of a partial sweep": [
      { ...partial, ...lenient },
      /^5 the sweep leaves out/,
      `${gated}, close`,
    ],
    "passes it if the user accepts that": [
      { ...partial, drill: { ...atMessage, waivesCoverage: true } },
      /^0 $/,
      `${gated}, close`,
    ],
    "lets the test run to its end if its set-up fails": [{ setUp: breaks }, /^3 .*no iptables/, "test"],
    "does so if its fault fails": [{ perform: breaks }, /^3 .*no iptables/, "test, fault"],
  };
  for (const [title, [world, expected, steps]] of Object.entries(rows))
    it(title, async () => {
      assert.match(line(await drilled(world)), expected);
      const done = cell.did(/^(?:test|fault|release|close|unlock|mark|evidence|.*baseline)$/);
      assert.equal(steps.includes("evidence") ? done : done.replace(", evidence", ""), steps);
      assert.deepEqual(filesIn(cell.out()), [`drilled: ${name}`]);
    });

  it("neither compares nor signals the test if the run is interrupted", async () => {
    const stop = new AbortController();
    const perform = () => (stop.abort(), Promise.resolve({ result }));
    const { facts } = await drilled({ job, perform, worker: { signal: stop.signal } });
    assert.deepEqual([facts.drill?.result, filesIn(cell.out())], [result, []]);
  });

  it("gives the evidence its steps and claims", async () => {
    const perform = ({ onStep }: Options) => (onStep("killed"), Promise.resolve({ result }));
    await drilled({ perform, code: 1 });
    const [, , test, , steps, claims] = cell.evidence[0]!;
    assert.partialDeepStrictEqual(steps, [{ source: "drill", text: "killed" }]);
    assert.deepEqual([test?.drill, claims], [result, result.claims]);
  });

  for (const [what, world, expected] of [
    [
      "as long as the test runs",
      {},
      { needsFramework: true, momentSeconds: Infinity, cell: { isSwept: false } },
    ],
    ["as long as the baseline took", { job }, { momentSeconds: 40, cell: { isSwept: true } }],
    ["without a framework if the test has none", lenient, { needsFramework: false }],
  ] as const)
    it(`waits for its moment ${what}`, async () => {
      let options: unknown;
      await drilled({ ...world, perform: (given) => Promise.resolve({ result, _: (options = given) }) });
      assert.partialDeepStrictEqual(options, expected);
    });

  it("knows when the test first caused a fault of its own", async () => {
    const at = (second: number): string => `2999-01-31T12:00:0${second}.000Z`;
    replace(faultLog, "intendedFaults", () =>
      [1, 5, 3].map((second) => ({ started: at(second), nodes: [] })),
    );
    let found: unknown;
    const perform = ({ cell: own }: Options): Promise<object> => {
      found = [1, 5].map((second) => own?.faultAfter(at(second)));
      return Promise.resolve({ result });
    };
    await drilled({ perform });
    assert.deepEqual(found, [Date.parse(at(3)), Infinity]);
  });

  for (const [what, undone, expected] of [
    ["no fault has begun", undefined, false],
    ["the fault has been undone", () => Promise.resolve(undefined), true],
    ["undoing it failed", breaks, false],
  ] as const)
    it(`${expected ? "lets" : "does not let"} the user's containers blame its fault if ${what}`, async () => {
      replace(testStart, "startTest", async (_, { afterFault }) => {
        cell.done.push(`blame ${await settle().then(afterFault)}`);
        return { [Symbol.dispose]: () => undefined };
      });
      replace(containers, "observeAfterTest", () => cell.note("inspect", { restarts: [] }));
      const perform = ({ cell: own, testEnded }: Options): Promise<object> => {
        if (undone !== undefined) own?.onFault(undone());
        return aborted(testEnded)
          .then(settle)
          .then(() => cell.note("undo", { result }));
      };
      await drilled({ cluster: withContainer, drill: atMessage, perform });
      assert.equal(cell.did(/blame|undo|inspect/), `blame ${expected}, undo, inspect`);
    });
});
