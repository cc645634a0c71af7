// The facts that a cell collects about its cluster while its test runs.
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import * as deliveries from "../../../automation/drills/deliveries";
import * as engineEvents from "../../../automation/observation/evidence/engine-events";
import * as crashes from "../../../automation/observation/evidence/own-crashes";
import {
  type Gap,
  type Json,
  type Message,
  noKeyLog,
} from "../../../automation/observation/exchange/message";
import * as testStart from "../../../automation/runs/test/test-start";
import * as containers from "../../../automation/runs/test/user-containers";
import * as engine from "../../../core/engine/docker";
import * as ask from "../../../core/observation/ask";
import * as keys from "../../../core/security/keys";
import { replace } from "../../helpers/replace";
import { bare, event, gap, prepared, update, withContainer } from "./cell-scene";
import { interrupted, type Scene, useWholeCell } from "./whole-cell";

describe("during its test, a cell", () => {
  const cell = useWholeCell();
  const sends =
    (...lines: readonly (Message | Gap)[]) =>
    (): void =>
      lines.forEach(cell.recording.send);

  describe("counts the agents' tasks", () => {
    const { address } = bare.plan.readiness.nodes.find(({ key }) => key === "agent-1")!;
    /** Only the second master leads. It lists these finished tasks before and after the test began. */
    const leaderWith =
      (before: readonly string[], after: readonly string[]): NonNullable<Scene["answer"]> =>
      (key, request) => {
        if (key !== "master-2" || request !== "/state") return undefined;
        const ids = cell.done.includes("test") ? after : before;
        return {
          slaves: [{ id: "a", version: "1.11.0", pid: `slave(1)@${address}:5051` }],
          frameworks: [{ completed_tasks: ids.map((id) => ({ id, slave_id: "a", state: "TASK_FINISHED" })) }],
        };
      };

    for (const [what, before, after, tasks] of [
      ["without one that ended before the test", ["old"], ["old"], 0],
      ["with one that ended during it", [], ["new"], 1],
      ["and tells the two apart", ["old"], ["old", "new", "newer"], 2],
    ] as const)
      it(what, async () => {
        const { facts } = await cell.run({ answer: leaderWith(before, after) });
        assert.deepEqual(facts.agents, [{ name: "agent-1", version: "1.11.0", tasks }]);
      });

    it("once the masters have listed the earlier ones", async () => {
      replace(ask, "askEach", (_, { length }) =>
        length === 3 ? pause(0).then(() => cell.note("listed", [])) : [],
      );
      await cell.run();
      assert.equal(cell.did(/listed|test/), "listed, test, listed");
    });

    it("and queries the masters again for each new agent in the exchange", async () => {
      const stranger = update("TASK_RUNNING", { agent_id: { value: "x" } });
      const answer: Scene["answer"] = (key, request) => {
        cell.done.push(`${key}${request}`);
        return leaderWith([], ["new"])(key, request);
      };
      const { facts } = await cell.run({ answer, during: sends(gap, stranger, stranger) });
      assert.deepEqual(
        facts.agents?.map(({ name, tasks }) => `${name} ${tasks}`),
        ["agent-1 1", "unknown 1"],
      );
      assert.equal(cell.done.filter((what) => what === "master-2/state").length, 3);
    });

    for (const isRecorded of [false, true])
      it(`and warns if no master answers${isRecorded ? ", unless the exchange was recorded" : ""}`, async () => {
        const { warnings } = await cell.run({
          recording: isRecorded && {},
          answer: (_, path) => (path === "/state" ? undefined : {}),
        });
        const lack = "master-1 is down, so the report may lack agents and their tasks";
        assert.deepEqual(warnings, isRecorded ? [] : [{ id: "unanswered-node", text: lack }]);
      });
  });

  describe("looks for crashes of our own programs", () => {
    const crashed = (error: string) => ({ message: `mesos-matrix's mesos-executor failed: ${error}` });
    const inSandbox = /^1 mesos-matrix's own mesos-fetcher crashed: in a sandbox/;
    const updates = [{}, crashed("first"), crashed("second")].map((status) => update("TASK_FAILED", status));
    const rows: Record<string, readonly [Scene, RegExp]> = {
      "in no sandbox after a clean pass": [{ during: sends(gap, update("TASK_FINISHED")) }, /^0 $/],
      "in the sandboxes if the test failed": [{ code: 1 }, inSandbox],
      "there if it did not run": [{ during: () => Promise.reject(new Error("oops")) }, inSandbox],
      "there if a task failed": [{ during: sends(update("TASK_FAILED")) }, inSandbox],
      "there if the record has a gap": [{ recording: { gaps: [gap] } }, inSandbox],
      "there without a record": [{ recording: false }, inSandbox],
      "not in the message of a task that runs": [
        { during: sends(update("TASK_RUNNING", crashed("x"))) },
        /^0 $/,
      ],
      "first in the updates": [{ code: 1, during: sends(...updates) }, /^1 .* mesos-executor crashed: first/],
    };
    for (const [title, [scene, expected]] of Object.entries(rows))
      it(title, async () => {
        const began = new Date().toISOString();
        replace(crashes, "crashesInSandboxes", (_, since) =>
          since >= began ? [{ program: "mesos-fetcher", error: "in a sandbox" }] : [],
        );
        const { judged } = await cell.run({ ...scene, test: { allow: ["task-on-other-version"] } });
        assert.match(`${judged.exitCode} ${judged.reason}`, expected);
      });

    it("in the proxies, even if the agents do not answer", async () => {
      replace(crashes, "crashesInSandboxes", () => Promise.reject(new Error("no answer")));
      replace(crashes, "crashedProxies", () => [{ program: "proxy agent-1", error: "EPIPE" }]);
      assert.match((await cell.run({ code: 1 })).judged.reason, /own proxy agent-1 crashed: EPIPE/);
    });
  });

  describe("watches the user's containers", () => {
    const cluster = withContainer;
    const troubled = [{ key: "db", trouble: "exited", lastLines: [] }];

    for (const [code, reason] of [
      [0, /^your container db exited, although the test passed$/],
      [1, /^the test ended with exit code 1$/],
    ] as const)
      it(`with this test's events only, and blames them ${code === 0 ? "" : "only "}after a pass`, async () => {
        const [old, own] = [{ at: "2020" }, { at: "2999" }];
        replace(engineEvents, "readEngineEvents", (file) => (file.startsWith(cell.out()) ? [old, own] : []));
        const observed = replace(containers, "observeAfterTest", () => ({
          containers: { troubled, finished: [] },
          restarts: ["db restarted"],
        }));
        const { judged, warnings } = await cell.run({ cluster, code });
        assert.match(judged.reason, reason);
        assert.deepEqual(
          [observed[0]?.[2], warnings],
          [[own], [{ id: "restarted-container", text: "db restarted" }]],
        );
      });

    for (const [isLonely, untested] of [
      [true, true],
      [false, undefined],
    ] as const)
      it(`and their logs for a master of their own ${isLonely ? "" : "only "}if ours got no framework`, async () => {
        const line = "I0131 master.cpp:440] Master id (db) started on 10.0.0.9:5050";
        replace(engine, "dockerStream", (_, { onLine }) =>
          Promise.resolve(onLine?.(line, "stderr") as never),
        );
        const { judged, facts } = await cell.run({ cluster, isLonely });
        assert.deepEqual(
          [judged.untested, facts.test?.otherMasters?.names],
          [untested, isLonely ? ["db"] : []],
        );
      });

    it("whose start is a part of the test that does not count as reaching Mesos", async () => {
      const progress = (phase: string, _: string, details?: object) =>
        phase === "test" && cell.done.push(JSON.stringify(details));
      await cell.run({ cluster, worker: { progress } });
      assert.match(cell.did(), /\{"startsContainers":true\}, begin, \{\}, begin command, test/);
    });

    for (const framework of [undefined, false])
      it(`${framework === false ? "not " : ""}for a framework if test.framework is ${framework}`, async () => {
        const started = replace(testStart, "startTest", () => ({
          [Symbol.dispose]: () => cell.done.push("release"),
        }));
        await cell.run({ cluster, test: { framework } });
        assert.partialDeepStrictEqual(started[0]?.[1], { isFresh: true, observesContact: framework ?? true });
        assert.equal(cell.did(/test|release/), "test, release");
      });
  });

  it("notes the builds of one master and one agent of each image, and warns of a silent node", async () => {
    const cluster = prepared('masters: { count: 3 }\nagents: [{ count: 2 }, { version: "1.7.3" }]');
    const imageOf = (node: string) => cluster.plan.containers.find(({ key }) => key === node)?.image;
    const versions: Record<string, Json> = {
      "master-3": { version: "1.11.0", git_sha: "abc", build_date: "today" },
      "agent-2": { version: "x".repeat(200) },
    };
    const { builds, warnings } = await cell.run({
      cluster,
      answer: (key, request) => (request === "/version" ? versions[key] : {}),
    });
    assert.deepEqual(builds, [
      { role: "masters", version: "1.11.0", commit: "abc", built: "today", image: imageOf("master-3") },
      { role: "agents", version: `${"x".repeat(99)}…`, image: imageOf("agent-2") },
    ]);
    const text = "agent-2-1 is down, so the report does not name its build";
    assert.deepEqual(warnings, [{ id: "unanswered-node", text }]);
  });

  it("hides the cluster's keys", async () => {
    replace(keys, "secretsToHide", () => ["a-private-key-0123"]);
    const { judged } = await cell.run({
      code: 1,
      during: ({ onLine }) => onLine?.("Error: a-private-key-0123"),
    });
    assert.match(judged.reason, /Error: \[secret:\w+\]$/);
  });

  describe("records its exchange", () => {
    const incomplete = (text: string) => [
      { id: "incomplete-exchange", text: `exchange.jsonl is incomplete: ${text}` },
    ];

    for (const [what, gaps, warnings] of [
      ["no gap", [], []],
      ["a minor gap", [{ text: "a", minor: true }], []],
      ["a gap", [{ text: "a" }], incomplete("a")],
      ["several", [{ text: "a", minor: true }, { text: "b" }, { text: "c" }], incomplete("b (and 1 more)")],
      [
        "no capture",
        [{ text: "a", reason: "not-started" }],
        incomplete("a; test.record: false turns it off"),
      ],
      ["TLS without keys", [{ text: noKeyLog }], [{ id: "encrypted-exchange", text: noKeyLog }]],
    ] as const)
      it(`and has ${warnings.length} warnings for ${what}`, async () => {
        const found: object[] = [];
        const recording = { gaps: found, stop: () => Promise.resolve(found.push(...gaps)) };
        assert.deepEqual((await cell.run({ recording })).warnings, warnings);
      });

    it("and reports no gap of an interrupted run", async () => {
      const stop = new AbortController();
      const scene = {
        worker: { signal: stop.signal },
        during: () => stop.abort(),
        recording: { gaps: [gap] },
      };
      assert.deepEqual((await cell.run(scene)).warnings, []);
    });

    it("unless test.record is false, or there is no test", async () => {
      for (const scene of [{ recording: false } as const, interrupted])
        assert.equal(await cell.run(scene).then(() => cell.did(/record/)), "");
    });

    it("and marks the lost messages once a driver has gone, or warns that it cannot", async () => {
      replace(deliveries, "correctDeliveries", () => assert.fail("no space"));
      const error = event("ERROR", { error: { message: "Framework disconnected" } });
      assert.deepEqual((await cell.run({ during: sends(gap, error) })).warnings, []);
      const { warnings } = await cell.run({ during: sends({ ...error, protocol: "libmesos" }, error) });
      assert.deepEqual(warnings, incomplete("its lost messages cannot be marked (no space)"));
    });
  });
});
