import assert from "node:assert/strict";
import { assertRefused, matrix, matrixFile, type Expected } from "../config/problems";

const apache = 'mesos: { version: "1.11.0", image: apache }';
const withContainers = `${apache}\ncontainers: { db: { image: db }, app: { image: app } }`;
const file = (drill: string, cluster = apache, more = ""): string =>
  matrixFile(cluster, `axes: { masters.env.AXIS: [a] }\ntest: { command: ["true"], ${drill}${more} }`);
const dies = (when: string): string => `drill: { name: scheduler-dies, when: ${when} }`;

describe("a drill at a message, in a matrix file", () => {
  it("comes after a call and before an event by default, but before a call that is to be lost", () => {
    const moments = [
      dies("{ call: ACCEPT }"),
      dies("{ event: update, state: TASK_RUNNING, occurrence: 2 }"),
      "drill: { name: message-lost, when: { call: ACCEPT } }",
    ].map((drill) => matrix(file(drill)).cells[0]?.drill?.when);
    assert.deepEqual(moments, [
      { kind: "call", type: "ACCEPT", occurrence: 1, delivery: "after" },
      { kind: "event", type: "UPDATE", state: "TASK_RUNNING", occurrence: 2, delivery: "before" },
      { kind: "call", type: "ACCEPT", occurrence: 1, delivery: "before" },
    ]);
  });

  const refusals: readonly (readonly [title: string, text: string, expected: Expected])[] = [
    [
      "an unknown call",
      file(dies("{ call: «ACEPT }")),
      { path: "test.drill.when.call", kind: "unknown-value" },
    ],
    [
      "an unknown event",
      file(dies("{ event: «OFFER }")),
      { path: "test.drill.when.event", kind: "unknown-value" },
    ],
    [
      "an event under call",
      file(dies("{ call: «UPDATE }")),
      { path: "test.drill.when.call", kind: "unknown-value" },
    ],
    [
      "an unknown state",
      file(dies("{ event: UPDATE, state: «RUNNING }")),
      { path: "test.drill.when.state", kind: "unknown-value" },
    ],
    [
      "a state for another message",
      file(dies("«{ call: KILL, state: TASK_LOST }")),
      { path: "test.drill.when", kind: "invalid", message: /no task state/, remedy: /remove/ },
    ],
    [
      "two messages",
      file(dies("«{ call: KILL, event: UPDATE }")),
      { path: "test.drill.when", kind: "invalid", message: /one event/, remedy: /call: ACCEPT/ },
    ],
    [
      "ssh hosts",
      file(`«${dies("every")}`, `${apache}\ntarget: { kind: ssh, hosts: [{ address: a.example }] }`),
      { path: "test.drill", kind: "invalid", message: /host's firewall/ },
    ],
    [
      "record: false",
      file(`«${dies("every")}`, apache, ", record: false"),
      { path: "test.drill", kind: "invalid", message: /needs the record/, remedy: /remove/ },
    ],
    [
      "a delay",
      file("«drill: { name: scheduler-dies, when: every, after: 1s }"),
      { path: "test.drill", kind: "invalid", message: /exact/ },
    ],
    [
      "message-lost without a message",
      file("«drill: message-lost"),
      { path: "test.drill", kind: "invalid", message: /message.*lose/, remedy: /when: every/ },
    ],
    [
      "an event that is lost after its delivery",
      file("«drill: { name: message-lost, when: { event: OFFERS, delivery: after } }"),
      { path: "test.drill", kind: "invalid", message: /lost after/, remedy: /before/ },
    ],
    [
      "an unknown container",
      file("«drill: { name: scheduler-dies, container: ap }", withContainers),
      { path: "test.drill", kind: "invalid", message: /no container "ap"/, remedy: /app/ },
    ],
    [
      "a container for another drill",
      file("drill: { name: agent-lost, «container: app }", withContainers),
      { path: "test.drill.container", kind: "invalid", message: /only scheduler-dies/, remedy: /remove/ },
    ],
    [
      "a process in test.image",
      file("«drill: scheduler-dies", apache, ", image: node"),
      { path: "test.drill", kind: "invalid", message: /inside test.image/, remedy: /containers:/ },
    ],
  ];
  for (const [title, text, expected] of refusals)
    it(`refuses ${title}`, () => assertRefused(matrix, text, expected));
});
