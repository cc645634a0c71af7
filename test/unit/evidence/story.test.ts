import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { readEngineEvents } from "../../../automation/observation/evidence/engine-events";
import { keepEvidence } from "../../../automation/observation/evidence/keep";
import { Scratch } from "../../helpers/harness";
import { withoutMiddle, storyOf } from "../../../automation/observation/evidence/story";
import { TestLines } from "../../../automation/runs/test/test-lines";
import { SecretFilter } from "../../../core/redaction/filter";
import { at, evidence, logLines } from "./fixtures";

describe("the timeline of a matrix cell", () => {
  it("has a drill's fault in story.txt, at its time", async () => {
    using scratch = new Scratch();
    const { plan, up } = evidence();
    const test = { started: at(10), ended: at(20), outcome: undefined, lines: [] };
    const steps = [{ at: at(15), source: "drill", text: "ACCEPT is lost" }];
    // Without hosts, no engine is queried.
    await keepEvidence({ plan: { ...plan, hosts: [] }, out: scratch.path }, up, test, [], steps);
    assert.match(
      readFileSync(path.join(scratch.path, "story.txt"), "utf8"),
      /test starts\n.* drill +ACCEPT is lost\n.* test /,
    );
  });

  it("opens story.txt with a failed claim, instead of an unknown cause", async () => {
    using scratch = new Scratch();
    const { plan } = evidence();
    const test = { started: at(10), ended: at(20), outcome: undefined, lines: [] };
    const claim = {
      id: "outcome",
      title: "",
      outcome: "failed",
      message: "it ran twice\nthe fault: a crash",
    } as const;
    await keepEvidence(
      { plan: { ...plan, hosts: [] }, out: scratch.path },
      { kind: "ready" },
      test,
      [],
      [],
      [claim],
    );
    const story = readFileSync(path.join(scratch.path, "story.txt"), "utf8");
    assert.match(story, /^.*\nfailed claim outcome: it ran twice\n {2}the fault: a crash\n/);
    assert.doesNotMatch(story, /not known/);
  });

  it("merges log lines, Docker events and test events in chronological order", () => {
    const scene = evidence({
      nodes: {
        "master-1": {
          log: [
            {
              at: at(3),
              text: "I0131 12:00:03.000000     1 master.cpp:2113] Elected as the leading master!",
            },
            { at: at(4), text: "I0131 12:00:04.000000     1 master.cpp:1234] This is no news" },
            {
              at: at(4),
              text: "E0131 12:00:04.000000     1 process.cpp:2584] Failed to shutdown socket with fd 8",
            },
            {
              at: at(5),
              text: "I0131 12:00:05.000000     9 master.cpp:5123] Registered agent S0 at slave(1)@10.0.0.3:5051 (10.0.0.3)",
            },
          ],
        },
      },
      engine: [{ at: at(1), node: "master-1", action: "start", exitCode: undefined, signal: undefined }],
      test: {
        started: at(10),
        ended: at(20),
        outcome: { code: 7, signal: undefined, timedOut: false },
        lines: [{ at: at(12), text: "hello" }],
      },
    });
    assert.deepEqual(
      storyOf(scene).map(({ source, text }) => `${source}: ${text}`),
      [
        "master-1: container: starts",
        "master-1: election: Elected as the leading master!",
        "master-1: registration: Registered agent S0 at slave(1)@10.0.0.3:5051 (10.0.0.3)",
        "test: the test starts",
        "test: hello",
        "test: the test exits with code 7",
      ],
    );
  });

  it("shows only the significant messages from ZooKeeper's log", () => {
    const log = logLines(
      "2026-01-31 12:00:00.309+0000 [main] INFO org.apache.zookeeper.server.NIOServerCnxnFactory - binding to port 0.0.0.0/0.0.0.0:2181",
      "2026-01-31 12:00:01.324+0000 [main] INFO org.apache.zookeeper.server.RequestThrottler - zookeeper.request_throttler.shutdownTimeout = 10000 ms",
      "2026-01-31 12:00:02,915 [myid:1] - INFO  [QuorumPeer[myid=1](plain=[0:0:0:0:0:0:0:0]:2181):o.a.z.s.q.QuorumPeer@863] - LEADING - LEADER ELECTION TOOK - 12 MS",
    );
    const scene = evidence({ test: undefined, nodes: { "zookeeper-1": { log } } });
    assert.deepEqual(
      storyOf(scene).map(({ text }) => text),
      [
        "zookeeper: binding to port 0.0.0.0/0.0.0.0:2181",
        "zookeeper: LEADING - LEADER ELECTION TOOK - 12 MS",
      ],
    );
  });

  it("leaks no part of a secret when a long line is truncated", () => {
    const log = logLines(`Launching task ${"x".repeat(275)}planted-secret`);
    const scene = evidence({ test: undefined, nodes: { "master-1": { log } } });
    assert.doesNotMatch(
      new SecretFilter().declare(["planted-secret"]).sentence(storyOf(scene)[0]!.text),
      /plan/,
    );
  });

  it("collapses a node's repeated messages into one with a count", () => {
    const offers = [1, 2, 3].map(
      (n) => `Sending ${n} offers to framework 0f8fad5b-d9cb-469f-a165-70867728950e-000${n}`,
    );
    const scene = evidence({ test: undefined, nodes: { "master-1": { log: logLines(...offers) } } });
    assert.deepEqual(
      storyOf(scene).map(({ text }) => text),
      [`offers: ${offers[0]!} (3 times in a row)`],
    );
  });

  it("replaces the middle of a long timeline with a count of the omitted events", () => {
    const events = Array.from({ length: 100 }, (_, i) => ({ at: at(i), source: "test", text: String(i) }));
    const short = withoutMiddle(events, 11);
    assert.equal(short.length, 11);
    assert.deepEqual([short[0]?.text, short.at(-1)?.text], ["0", "99"]);
    assert.equal(short[5]?.text, "90 more events are in story.txt");
    assert.deepEqual(withoutMiddle(events, 100), events);
  });
});

describe("evidence collection", () => {
  it("keeps the first and last lines of a long test log", () => {
    const testOutput = new TestLines();
    for (let i = 0; i < 5000; i++) testOutput.add(String(i));
    const lines = testOutput.lines().map(({ text }) => text);
    assert.equal(lines.length, 250);
    assert.deepEqual([lines[0], lines[49], lines[50], lines.at(-1)], ["0", "49", "4800", "4999"]);
  });

  it("skips a truncated line when reading Docker events", () => {
    using scratch = new Scratch();
    const file = scratch.at("events");
    const died = {
      Action: "die",
      timeNano: 1769860815123000000,
      Actor: { Attributes: { exitCode: "137", name: "x-agent-1", "mesos-matrix.node": "agent-1" } },
    };
    writeFileSync(file, `${JSON.stringify(died)}\n{"Action":"di`);
    assert.deepEqual(readEngineEvents(file), [
      { at: "2026-01-31T12:00:15.123Z", node: "agent-1", action: "die", exitCode: 137, signal: undefined },
    ]);
    assert.deepEqual(readEngineEvents(scratch.at("none")), []);
  });
});
