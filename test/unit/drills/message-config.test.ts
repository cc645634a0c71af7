import assert from "node:assert/strict";
import { assertRefused, matrix, matrixFile, expecting, type Reason } from "../config/problems";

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

  const refusals: readonly (readonly [title: string, text: string, message: Reason, remedy?: RegExp])[] = [
    ["an unknown call", file(dies("{ call: «ACEPT }")), "unknown-value"],
    ["an unknown event", file(dies("{ event: «OFFER }")), "unknown-value"],
    ["an event under call", file(dies("{ call: «UPDATE }")), "unknown-value"],
    ["an unknown state", file(dies("{ event: UPDATE, state: «RUNNING }")), "unknown-value"],
    [
      "a state for another message",
      file(dies("«{ call: KILL, state: TASK_LOST }")),
      /no task state/,
      /remove/,
    ],
    ["two messages", file(dies("«{ call: KILL, event: UPDATE }")), /one call or one event/, /call: ACCEPT/],
    [
      "ssh hosts",
      file(`«${dies("every")}`, `${apache}\ntarget: { kind: ssh, hosts: [{ address: a.example }] }`),
      /host's firewall/,
      /run locally/,
    ],
    ["record: false", file(`«${dies("every")}`, apache, ", record: false"), /needs the record/, /remove/],
    ["a delay", file("«drill: { name: scheduler-dies, when: every, after: 1s }"), /exact/, /remove after/],
    ["message-lost without a message", file("«drill: message-lost"), /no message to lose/, /when: every/],
    [
      "an event that is lost after its delivery",
      file("«drill: { name: message-lost, when: { event: OFFERS, delivery: after } }"),
      /cannot be lost after/,
      /before/,
    ],
    [
      "an unknown container",
      file("«drill: { name: scheduler-dies, container: ap }", withContainers),
      /no container "ap"/,
      /app/,
    ],
    [
      "a container for another drill",
      file("drill: { name: agent-lost, «container: app }", withContainers),
      /only scheduler-dies/,
      /remove/,
    ],
    [
      "a process in test.image",
      file("«drill: scheduler-dies", apache, ", image: node"),
      /inside test.image/,
      /containers:/,
    ],
  ];
  for (const [title, text, message, remedy] of refusals)
    it(`refuses ${title}`, () => assertRefused(matrix, text, expecting(message, remedy)));
});
