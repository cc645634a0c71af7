// The facts that each companion gives the judge, for each thing that it may see in the cluster.
import assert from "node:assert/strict";
import * as path from "node:path";
import { mock } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import * as engineEvents from "../../../automation/observation/evidence/engine-events";
import * as crashes from "../../../automation/observation/evidence/own-crashes";
import { type Json, noKeyLog } from "../../../automation/observation/exchange/message";
import * as recordings from "../../../automation/observation/recorder/recording";
import * as cellFilter from "../../../automation/runs/cell/redact-cell";
import { agentsTakingPart } from "../../../automation/runs/cell/companions/agents";
import { reportedBuilds } from "../../../automation/runs/cell/companions/builds";
import { userContainers } from "../../../automation/runs/cell/companions/containers";
import type { CellDrill } from "../../../automation/runs/cell/companions/drill";
import { hiddenValues } from "../../../automation/runs/cell/companions/redaction";
import { ownCrashWatch } from "../../../automation/runs/cell/companions/own-crashes";
import { CellRecorder } from "../../../automation/runs/cell/companions/recorder";
import { TestStatus } from "../../../automation/runs/cell/companions/status";
import * as otherMasters from "../../../automation/runs/test/other-masters";
import * as testStart from "../../../automation/runs/test/test-start";
import * as containers from "../../../automation/runs/test/user-containers";
import { aborted } from "../../../core/base/wait";
import type { ReadinessNode } from "../../../core/model/plan";
import * as ask from "../../../core/observation/ask";
import * as keys from "../../../core/security/keys";
import { factsOf } from "./attempt-facts";
import {
  bare,
  callsOf,
  cellWith,
  gap,
  interrupted,
  prepared,
  recordingWith,
  since,
  update,
  useCells,
  withContainer,
} from "./cell-scene";

/** Has the nodes answer. `answer` returns undefined for one that does not. */
function answering(answer: (key: string, request: string) => Json | undefined) {
  mock.method(ask, "askNode", ({ node }: { node: ReadinessNode }, request: string) => {
    const value = answer(node.key, request);
    return Promise.resolve(value === undefined ? { failure: `${node.key} is down` } : { value });
  });
  return mock.method(
    ask,
    "askEach",
    (_: unknown, nodes: ReadinessNode[], question: (seen: object) => Promise<object>) =>
      Promise.all(nodes.map(async (node) => ({ node, ...(await question({ node })) }))),
  );
}

describe("the census of a cell's agents", () => {
  useCells();
  const { address } = bare.plan.readiness.nodes.find(({ key }) => key === "agent-1")!;
  const stateWith = (finished: readonly string[]): Json => ({
    slaves: [{ id: "a", version: "1.11.0", pid: `slave(1)@${address}:5051` }],
    frameworks: [{ completed_tasks: finished.map((id) => ({ id, slave_id: "a", state: "TASK_FINISHED" })) }],
  });
  /** Only the second master leads. */
  const leaderWith = (finished: () => readonly string[]) =>
    answering((key, request) =>
      key === "master-2" && request === "/state" ? stateWith(finished()) : undefined,
    );

  for (const [what, before, after, tasks] of [
    ["leaves out a task that ended before the test", ["old"], ["old"], 0],
    ["counts a task that ended during the test", [], ["new"], 1],
    ["tells the two apart", ["old"], ["old", "new", "newer"], 2],
  ] as const)
    it(what, async () => {
      let finished: readonly string[] = before;
      const asked = leaderWith(() => finished);
      const companion = agentsTakingPart(cellWith());
      await companion.start?.();
      finished = after;
      await companion.afterCommand?.();
      assert.deepEqual(await companion.end(factsOf()), {
        agents: [{ name: "agent-1", version: "1.11.0", tasks }],
        warnings: [],
      });
      const nodes = callsOf(asked)[0]![1] as ReadinessNode[];
      assert.equal(nodes.map(({ key }) => key).join(), "master-1,master-2,master-3");
    });

  it("holds the test back until the masters have listed the earlier tasks", async () => {
    const masters = new AbortController();
    mock.method(ask, "askEach", () => aborted(masters.signal).then(() => []));
    const started = agentsTakingPart(cellWith()).start!().then(() => "started");
    assert.equal(await Promise.race([started, pause(0, "waiting")]), "waiting");
    masters.abort();
    assert.equal(await started, "started");
  });

  it("queries the masters again for each new agent in the exchange, and counts their tasks as the test's", async () => {
    let finished: string[] = [];
    const asked = leaderWith(() => finished);
    const recording = recordingWith();
    const companion = agentsTakingPart(cellWith({ recording, ...interrupted }));
    await companion.start?.();
    finished = ["new"];
    const stranger = update("TASK_RUNNING", { agent_id: { value: "x" } });
    for (const line of [gap, stranger, stranger]) recording.send(line);
    await companion.afterCommand?.();
    const { agents } = await companion.end(factsOf());
    assert.deepEqual(
      agents?.map(({ name, tasks }) => `${name} ${tasks}`),
      ["agent-1 1", "unknown 1"],
    );
    assert.equal(asked.mock.callCount(), 2);
    assert.equal(recording.listeners.size, 0);
  });

  const lack = {
    id: "unanswered-node",
    text: "master-1 is down, so the report may lack agents and their tasks",
  };
  for (const [what, recording, warnings] of [
    ["warns if no master answers after the test", undefined, [lack]],
    ["needs no answer if the exchange was recorded", recordingWith(), []],
  ] as const)
    it(what, async () => {
      answering(() => undefined);
      const companion = agentsTakingPart(cellWith({ recording }));
      await companion.start?.();
      await companion.afterCommand?.();
      assert.deepEqual(await companion.end(factsOf()), { agents: [], warnings });
    });
});

describe("the watch for crashes of our own programs", () => {
  useCells();
  const inSandbox = { program: "mesos-fetcher", error: "in a sandbox" };
  const crashed = (error: string) => ({ message: `mesos-matrix's mesos-executor failed: ${error}` });
  const reported = { program: "mesos-executor", error: "first" };

  for (const [what, test, gaps, lines, expected] of [
    ["searches no sandbox after a clean pass", { code: 0 }, [], [gap, update("TASK_FINISHED")], undefined],
    ["searches them if the test failed", { code: 1 }, [], [], inSandbox],
    ["searches them if the test did not run", undefined, [], [], inSandbox],
    ["searches them if a task failed", { code: 0 }, [], [update("TASK_FAILED")], inSandbox],
    ["searches them if the record has a gap", { code: 0 }, [gap], [], inSandbox],
    ["searches them without a record", { code: 0 }, undefined, [], inSandbox],
    [
      "ignores the message of a task that runs",
      { code: 0 },
      [],
      [update("TASK_RUNNING", crashed("x"))],
      undefined,
    ],
    [
      "takes the first crash that an update reports",
      { code: 1 },
      [],
      [
        update("TASK_FAILED"),
        update("TASK_FAILED", crashed("first")),
        update("TASK_LOST", crashed("second")),
      ],
      reported,
    ],
  ] as const)
    it(what, async () => {
      mock.method(crashes, "crashesInSandboxes", (_: unknown, from: string) =>
        Promise.resolve(from === since ? [inSandbox] : []),
      );
      mock.method(crashes, "crashedProxies", () => Promise.resolve([]));
      const recording = gaps && recordingWith(gaps);
      const companion = ownCrashWatch(cellWith({ recording }));
      for (const line of lines) recording?.send(line);
      assert.deepEqual(await companion.end({ ...factsOf(), test: test && factsOf(test).test }), {
        ownCrash: expected,
      });
      assert.equal(recording?.listeners.size ?? 0, 0);
    });

  it("finds a crashed proxy although the agents do not answer, unless the run was interrupted", async () => {
    const proxy = { program: "proxy agent-1", error: "EPIPE" };
    mock.method(crashes, "crashesInSandboxes", () => Promise.reject(new Error("no answer")));
    mock.method(crashes, "crashedProxies", (_: unknown, from: string) =>
      Promise.resolve(from === since ? [proxy] : []),
    );
    assert.deepEqual(await ownCrashWatch(cellWith()).end(factsOf()), { ownCrash: proxy });
    assert.deepEqual(await ownCrashWatch(cellWith(interrupted)).end(factsOf()), {});
  });
});

describe("the companion of the user's containers", () => {
  useCells();
  const troubled = { troubled: [{ key: "db", trouble: "exited", lastLines: [] }] };
  const restarted = [{ id: "restarted-container", text: "db restarted" }];

  /** Takes the companion through a test, and lists what it did. */
  async function accompany(started: object, facts = factsOf({ contact: "none" }), more = {}, job = {}) {
    const calls: string[] = [];
    const start = mock.method(testStart, "startTest", () =>
      Promise.resolve({
        [Symbol.dispose]: () => calls.push("release"),
        ...started,
      }),
    );
    mock.method(otherMasters, "watchOtherMasters", () => ({
      end: (isThorough: boolean) => Promise.resolve({ names: isThorough ? ["searched"] : [] }),
      [Symbol.asyncDispose]: () => Promise.resolve(undefined),
    }));
    const read = mock.method(engineEvents, "readEngineEvents", () =>
      ["2026-01-31T11:59:59.999Z", since].map((at) => ({ at })),
    );
    const observe = mock.method(containers, "observeAfterTest", () => {
      calls.push("observe");
      return Promise.resolve({ containers: troubled, restarts: ["db restarted"] });
    });
    const recording = { beginCommand: () => Promise.resolve(calls.push("begin command")) };
    const progress = (_: string, __: string, details: object) => calls.push(JSON.stringify(details));
    const cell = cellWith({ recording, progress, ...more }, job, withContainer);
    const drill = { end: () => calls.push("undo fault") } as unknown as CellDrill;
    const companion = userContainers(cell, new TestStatus(cell), drill);
    const failure = await companion.start?.();
    await companion.afterCommand?.();
    return { failure, found: await companion.end(facts), calls, cell, start, read, observe };
  }

  for (const [contact, names] of [
    ["framework", []],
    ["none", ["searched"]],
  ] as const)
    it(`reports the contact "${contact}" since their start next to the command's own`, async () => {
      const facts = factsOf({ contact: "unknown" });
      const { found } = await accompany({ contact: () => Promise.resolve(contact) }, facts);
      assert.deepEqual(found, {
        test: { ...facts.test, contact, commandContact: "unknown", otherMasters: { names } },
        containers: troubled,
        warnings: restarted,
      });
    });

  it("inspects them after the drill's fault is undone, with this test's events only", async () => {
    const { calls, observe, read, cell } = await accompany({});
    assert.deepEqual(calls, [
      '{"startsContainers":true}',
      "{}",
      "begin command",
      "undo fault",
      "observe",
      "release",
    ]);
    assert.deepEqual(callsOf(observe)[0]![2], [{ at: since }]);
    assert.deepEqual(callsOf(read), [[path.join(cell.job.out, "engine-events.jsonl")]]);
  });

  for (const [what, started, facts, more, keysFound] of [
    ["the test failed", {}, factsOf({ code: 1 }), {}, "test,warnings"],
    ["the test did not run", {}, { ...factsOf(), test: undefined }, {}, "test,warnings"],
    ["the run was interrupted", {}, factsOf(), interrupted, "test"],
    ["they did not start", { failure: { kind: "not-ready" } }, factsOf(), {}, "test"],
  ] as const)
    it(`gives the judge no facts about them if ${what}`, async () => {
      const { found, failure } = await accompany(started, facts, more);
      assert.equal(Object.keys(found).join(), keysFound);
      assert.equal(failure, "failure" in started ? started.failure : undefined);
      if (keysFound === "test") assert.equal(found.test?.otherMasters, undefined);
    });

  for (const [framework, observesContact] of [
    [undefined, true],
    [false, false],
  ] as const)
    it(`${observesContact ? "watches" : "does not watch"} for a framework if test.framework is ${framework}`, async () => {
      const { start } = await accompany({}, factsOf(), { recording: undefined }, { test: { framework } });
      assert.partialDeepStrictEqual(callsOf(start)[0]![1], { isFresh: true, observesContact });
    });
});

describe("the builds that a cell reports", () => {
  useCells();
  const mixed = prepared('masters: { count: 3 }\nagents: [{ count: 2 }, { version: "1.7.3" }]');
  const imageOf = (node: string) => mixed.plan.containers.find(({ key }) => key === node)?.image;
  const upgrade = { to: "1.11.0", steps: [], over: true, failure: undefined };

  it("come from one master and one agent of each image, and a silent node gets a warning", async () => {
    const versions: Record<string, Json> = {
      "master-3": { version: "1.11.0", git_sha: "abc", build_date: "today" },
      "agent-2": { version: "x".repeat(200) },
    };
    answering((key, request) => (request === "/version" ? versions[key] : undefined));
    assert.deepEqual(await reportedBuilds(cellWith({}, {}, mixed)).end(factsOf()), {
      builds: [
        { role: "masters", version: "1.11.0", commit: "abc", built: "today", image: imageOf("master-3") },
        { role: "agents", version: `${"x".repeat(99)}…`, image: imageOf("agent-2") },
      ],
      warnings: [{ id: "unanswered-node", text: "agent-2-1 is down, so the report does not name its build" }],
    });
  });

  for (const [over, upgraded] of [
    [true, ["masters new-master", "agents new-agent"]],
    [false, []],
  ] as const)
    it(`${over ? "include" : "leave out"} those of an upgrade that has ${over ? "" : "not "}finished`, async () => {
      answering(() => ({ version: "1.11.0" }));
      const images = { masters: { id: "new-master" }, "agents[0]": { id: "new-agent" } };
      const { builds = [] } = await reportedBuilds(cellWith({}, { upgrade: { images } })).end({
        ...factsOf(),
        upgrade: { ...upgrade, over },
      });
      assert.deepEqual(
        builds.flatMap((one) => (one.upgraded ? `${one.role} ${one.image}` : [])),
        upgraded,
      );
      assert.equal(builds.length, 2 + upgraded.length);
    });
});

describe("a cell's recorder", () => {
  useCells();
  const incomplete = (text: string) => [
    { id: "incomplete-exchange", text: `exchange.jsonl is incomplete: ${text}` },
  ];

  for (const [what, gaps, warnings] of [
    ["no gap", [], []],
    ["a minor gap", [{ text: "a", minor: true }], []],
    ["a gap", [{ text: "a" }], incomplete("a")],
    ["several", [{ text: "a", minor: true }, { text: "b" }, { text: "c" }], incomplete("b (and 1 more)")],
    ["no capture", [{ text: "a", reason: "not-started" }], incomplete("a; test.record: false turns it off")],
    ["TLS without keys", [{ text: noKeyLog }], [{ id: "encrypted-exchange", text: noKeyLog }]],
  ] as const)
    it(`has ${warnings.length} warnings for ${what}`, async () => {
      mock.method(recordings, "recordExchange", () => ({ ...recordingWith(gaps), stop: () => undefined }));
      const { job, secrets, signal, plan } = cellWith({}, { recorder: {} });
      const companion = new CellRecorder(job, secrets, signal);
      companion.attach(plan);
      assert.deepEqual(await companion.end(factsOf()), { warnings });
    });

  for (const [what, recorder, more, calls, found] of [
    [
      "captures once, and reports its gaps",
      {},
      {},
      "record begin stop free",
      { warnings: incomplete("late") },
    ],
    ["reports no gap of an interrupted run", {}, interrupted, "record begin stop free", {}],
    ["does nothing with test.record: false", undefined, {}, "", {}],
  ] as const)
    it(what, async () => {
      const done: string[] = [];
      const gaps: object[] = [];
      const { job, secrets, signal, plan } = cellWith(more, { recorder });
      mock.method(recordings, "recordExchange", (_: unknown, options: object) => {
        done.push("record");
        assert.partialDeepStrictEqual(options, {
          file: path.join(job.out, "exchange.jsonl"),
          watchesContact: true,
        });
        return {
          gaps,
          listen: () => undefined,
          begin: () => Promise.resolve(done.push("begin")),
          stop: () => Promise.resolve(done.push("stop") + gaps.push({ text: "late" })),
          [Symbol.asyncDispose]: () => Promise.resolve(done.push("free")),
        };
      });
      {
        await using companion = new CellRecorder(job, secrets, signal);
        assert.equal(companion.attach(plan), companion.attach(plan));
        await companion.start();
        assert.deepEqual(await companion.end({ up: { kind: "ready" } }), found);
      }
      assert.equal(done.join(" "), calls);
    });
});

describe("the companion that learns what to hide", () => {
  useCells();
  const other = { id: "rule", text: "other" } as const;
  const silent = { id: "unanswered-node", text: "agent-1 is down" } as const;
  const during = { steps: [] };

  it("learns the cluster's keys before the test", async () => {
    mock.method(keys, "secretsToHide", () => Promise.resolve(["a-private-key-0123"]));
    const cell = cellWith();
    await hiddenValues(cell, new TestStatus(cell)).start?.();
    assert.doesNotMatch(cell.secrets.text("sent a-private-key-0123"), /private/);
  });

  for (const [what, facts, warnings] of [
    ["a drill", { ...factsOf({ warnings: [silent, other] }), drill: during }, [other]],
    ["an upgrade", { ...factsOf({ warnings: [silent] }), upgrade: during }, []],
    ["neither", factsOf({ warnings: [silent] }), undefined],
    ["a drill whose nodes all answered", { ...factsOf({ warnings: [other] }), drill: during }, undefined],
    ["a drill without a test", { ...factsOf(), test: undefined, drill: during }, undefined],
  ] as const)
    it(`${warnings ? "queries a silent node again" : "changes nothing"} after ${what}`, async () => {
      mock.method(cellFilter, "learnWhatWasSent", () => Promise.resolve([]));
      const cell = cellWith();
      const found = await hiddenValues(cell, new TestStatus(cell)).end(facts as never);
      assert.deepEqual(found, warnings ? { test: { ...facts.test, warnings } } : {});
    });
});
