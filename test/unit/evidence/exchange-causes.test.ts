import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { Evidence } from "../../../automation/observation/evidence/evidence";
import { withoutOwnRequests } from "../../../automation/observation/evidence/own-requests";
import {
  acknowledge,
  call,
  event,
  gap,
  launch,
  request,
  response,
  type Sent,
  subscribe,
  update,
} from "../claims/wire";
import { at, evidence, logLines, recorded } from "./fixtures";

const test = evidence().test!;
const timedOut = { test: { ...test, outcome: { code: undefined, signal: undefined, timedOut: true } } };
const printing = (...lines: string[]) => ({ test: { ...test, lines: logLines(...lines) } });
const onMesos = (version: string) => ({ nodes: { "master-1": { version } } });

const offer = (second: number, framework = "f1"): Sent =>
  event(second, "OFFERS", { offers: [{}] }, { framework });
const declined = (second: number, framework = "f1"): Sent[] => [
  offer(second, framework),
  call(second, "DECLINE", { offer_ids: [{ value: "o" }] }, { framework }),
];
const refusedTask = (message: string): Evidence =>
  recorded([launch(11, "t1"), update(11, "t1", "ERROR", { message, uuid: undefined })]);
const needing = (asked: string, offered: string): Evidence =>
  refusedTask(`Total resources ${asked} required by task and its executor is more than available ${offered}`);
const refusedCall = (
  type: string,
  answer = "Failed to validate scheduler::Call: Expecting 'type' to be present",
): Sent[] => [...subscribe(11), offer(11), call(12, type), response(12, type, 400, answer)];
const ended = (second: number, id: string, state = "FAILED"): Sent[] => [
  update(second, id, state, { message: "Command exited with status 1" }),
  acknowledge(second, id, state),
];
const attempts = (...seconds: number[]): Sent[] =>
  seconds.flatMap((second) => [launch(second, `w-${second}`), ...ended(second, `w-${second}`)]);
const driver = (count: number, address: string): Sent[] =>
  Array.from({ length: count }, () =>
    call(11, "SUBSCRIBE", {}, { protocol: "libmesos", pid: `scheduler-0b3c@${address}` }),
  );
const leads = { nodes: { "master-1": { metrics: { "master/elected": 1 } } } };
const gateway = `${evidence().plan.network?.gateway}:40001`;
const starting = update(12, "ok", "STARTING");

/** `absence` marks a cause that rests on something that was not sent. */
const found: readonly (readonly [id: string, what: string, Evidence, RegExp, absence?: true])[] = [
  [
    "loopback",
    "a driver at 127.0.0.1",
    recorded(driver(1, "127.0.0.1:41321")),
    /bound to 127\.0\.0\.1:41321/,
  ],
  [
    "no-way-back",
    "an unanswered driver on this machine",
    recorded(driver(3, gateway), leads),
    /this machine's firewall/,
    true,
  ],
  [
    "no-way-back",
    "an unanswered driver elsewhere",
    recorded(driver(3, "192.0.2.7:40001"), leads),
    /set LIBPROCESS_IP/,
    true,
  ],
  [
    "unknown-call",
    "a call of 1.9 that the test does not print",
    recorded(refusedCall("UPDATE_FRAMEWORK"), onMesos("1.8.1")),
    /sends the call UPDATE_FRAMEWORK, which Mesos 1\.8\.1 does not know: it was added in 1\.9\.0-rc1$/,
    true,
  ],
  [
    "unknown-call",
    "a call that 1.4 cannot parse",
    recorded(
      refusedCall(
        "UPDATE_FRAMEWORK",
        "Failed to convert JSON into Call protobuf: Failed to find enum for 'UPDATE_FRAMEWORK'",
      ),
      onMesos("1.4.3"),
    ),
    /sends the call UPDATE_FRAMEWORK, which Mesos 1\.4\.3 does not know/,
    true,
  ],
  [
    "unknown-call",
    "a call without a type",
    recorded(refusedCall("UNKNOWN"), printing("HTTP 400")),
    /a call that has no type/,
  ],
  [
    "missing-endpoint",
    "a 404 whose path the test does not print",
    recorded(
      [...request(11, "GET /master/state.json", 404), ...request(12, "GET /health", 200)],
      printing("curl: (22) The requested URL returned error: 404"),
    ),
    /asks for \/state\.json, which Mesos 1\.11\.0 does not serve: 1\.7\.3 was the last .*\n {2}use \/state instead$/,
  ],
  [
    "missing-endpoint",
    "a misspelt path",
    recorded(request(11, "POST /api/v1/schedulers", 404)),
    /asks for \/api\/v1\/schedulers, which no Mesos serves\n {2}did you mean \/api\/v1\/scheduler\?$/,
    true,
  ],
  [
    "unnamed-path",
    "a 404 from an endpoint that exists",
    recorded(request(11, "GET /files/read", 404), printing("HTTP Error 404: Not Found")),
    /^master-1 answered GET \/files\/read with 404$/,
  ],
  [
    "unacknowledged",
    "a test that gives up before the update is repeated",
    recorded([starting]),
    /sent TASK_STARTING of the task ok, and waited 8 s for an answer\n {2}send ACKNOWLEDGE for each/,
    true,
  ],
  [
    "unacknowledged",
    "one repeated update among acknowledged ones",
    recorded([...ended(11, "a"), starting, { ...starting, second: 19 }]),
    /sent TASK_STARTING of the task ok 2 times/,
    true,
  ],
  [
    "unacknowledged",
    "an invalid acknowledgement",
    recorded([
      starting,
      acknowledge(12, "ok", "STARTING"),
      response(12, "ACKNOWLEDGE", 400, "Expecting 'agent_id'"),
    ]),
    /answered its ACKNOWLEDGE with 400 Expecting 'agent_id'$/,
    true,
  ],
  [
    "offers",
    "a task that is larger than its offers",
    needing("cpus(*):8; mem(*):64", "cpus(*):1; mem(*):128"),
    /more than its offers contain \(asked: cpus\(\*\):8; mem\(\*\):64 - offered: cpus\(\*\):1/,
  ],
  [
    "offers",
    "a misspelt resource",
    needing("cpu(allocated: *):0.1; mem(allocated: *):32", "cpus(allocated: *):2; mem(allocated: *):512"),
    /^a task asks for the resource cpu, which Mesos does not know\n {2}did you mean cpus\?$/,
  ],
  [
    "offers",
    "a task with another role than its offer",
    needing("cpus(allocated: *):0.1", "cpus(allocated: dev):2"),
    /allocated to the role \*, those of the offer to dev: copy their allocation_info$/,
  ],
  [
    "offers",
    "a task without its offer's reservation",
    needing(
      "cpus(allocated: dev):0.1",
      "cpus(allocated: dev)(reservations: [(STATIC,dev)]):1; ports(allocated: dev):[31000-32000]",
    ),
    /\[31000-32000\]\)\n {2}these resources are reserved, so copy the role and reservations/,
  ],
  [
    "offers",
    "two frameworks, choosing the one that declines most",
    recorded(
      [
        ...subscribe(11, "quick"),
        ...subscribe(11, "picky", { framework: "f2" }),
        ...declined(12),
        ...declined(13, "f2"),
        ...declined(14, "f2"),
      ],
      { test: { ...timedOut.test, lines: logLines("still waiting for a suitable offer") } },
    ),
    /^the framework picky declined all 2 offers and launched nothing/,
    true,
  ],
  [
    "offers",
    "a framework that answers no offer",
    recorded([...subscribe(11), offer(12)], timedOut),
    /^the framework web got offers but answered none\n {2}it must ACCEPT or DECLINE each$/,
    true,
  ],
  [
    "no-offer",
    "a quota that leaves no offer",
    recorded(subscribe(11), {
      nodes: { "master-1": { metrics: { "allocator/mesos/quota/roles/prod/resources/cpus/guarantee": 2 } } },
    }),
    /^the framework web got no offer\n {2}Mesos holds resources back for a quota: cpus:2 for prod/,
    true,
  ],
  [
    "crash-loop",
    "a silent test that times out",
    recorded(attempts(14, 16, 18), {
      ...timedOut,
      tasks: [
        {
          id: "w-16",
          agent: "agent-1",
          state: "TASK_FAILED",
          stdout: "",
          stderr: "no main\u001b[0m class\n",
        },
      ],
    }),
    /^crash loop: 3 tasks such as w-18 ended as TASK_FAILED: Command exited with status 1; last line: no main class\n.* task-w-16-\*\.log$/,
  ],
  [
    "crash-loop",
    "a test that gives up waiting",
    recorded(attempts(14, 16, 18), printing("gave up waiting for a worker")),
    /^crash loop: 3 tasks .* status 1$/,
  ],
];

const lookalikes: readonly (readonly [what: string, Evidence])[] = [
  ["a driver that retried once", recorded(driver(2, gateway), leads)],
  ["a driver that asked a master that does not lead", recorded(driver(3, gateway))],
  [
    "a driver that retried and then got an answer",
    recorded(
      [
        ...driver(3, gateway),
        event(12, "SUBSCRIBED", {}, { protocol: "libmesos", pid: `scheduler-0b3c@${gateway}` }),
        offer(12),
      ],
      leads,
    ),
  ],
  [
    "a test that probes for an endpoint and uses another",
    recorded([...request(11, "GET /state.json", 404), ...request(11, "GET /state", 200)]),
  ],
  [
    "a test that probes for a call and goes on",
    recorded(
      [...refusedCall("UPDATE_FRAMEWORK"), launch(13, "a"), response(13, "ACCEPT", 202)],
      onMesos("1.8.1"),
    ),
  ],
  ["a call that is invalid in another way", recorded(refusedCall("KILL", "Expecting 'kill' to be present"))],
  ["an acknowledged update", recorded([starting, acknowledge(12, "ok", "STARTING")])],
  ["an update that was in flight when the test ended", recorded([{ ...starting, second: 19 }])],
  [
    "an update that was in flight when its master stopped",
    recorded([starting], {
      engine: [{ at: at(13), node: "master-1", action: "pause", exitCode: undefined, signal: undefined }],
    }),
  ],
  ...["Framework f1 (web) disconnected", "Removing framework f1 (web)"].map(
    (text) =>
      [
        `an update that was followed by "${text}"`,
        recorded([starting], { nodes: { "master-1": { log: [{ at: at(13), text }] } } }),
      ] as const,
  ),
  [
    "a framework that declined some offers and ran its task",
    recorded([...subscribe(11), ...declined(12), launch(13, "a")], timedOut),
  ],
  [
    "a framework that had nothing to launch",
    recorded([...subscribe(11), ...declined(12)], printing("assert 1 == 5")),
  ],
  ["a task that was retried once", recorded(attempts(16, 18), timedOut)],
  [
    "three tasks that failed side by side",
    recorded([launch(15, "a", "b", "c"), ...["a", "b", "c"].flatMap((id) => ended(16, id))], timedOut),
  ],
  [
    "a failure that was reported three times",
    recorded([...attempts(16), ...ended(17, "w-16"), ...ended(18, "w-16")], timedOut),
  ],
  [
    "a task that finished at the fourth attempt",
    recorded([...attempts(14, 15, 16), launch(17, "w-17"), ...ended(18, "w-17", "FINISHED")], timedOut),
  ],
  ["a loop that ended long before the test", recorded(attempts(1, 2, 3), timedOut)],
  [
    "a test of retries that fails an assertion",
    recorded(attempts(14, 16, 18), printing("expected 4 to equal 3")),
  ],
  [
    "calls of any shape",
    recorded(
      [
        call(11, "ACCEPT", { operations: 3 }),
        { ...call(11, "ACKNOWLEDGE"), body: null },
        event(11, "UPDATE"),
      ],
      timedOut,
    ),
  ],
];

describe("likelyCause with a record of the exchange", () => {
  for (const [id, what, scene, expected, absence] of found) {
    it(`diagnoses "${id}" for ${what}`, () => {
      const cause = likelyCause(scene);
      assert.equal(cause.id, id, cause.text);
      assert.match(cause.text, expected);
      assert.match(cause.text, /^.{1,300}(?:\n {2}\S.{0,200})*$/);
      const incomplete = { ...scene, exchange: { messages: scene.exchange!.messages, gaps: [gap] } };
      assert.equal(likelyCause(incomplete).id, absence === true ? "unknown" : id);
    });
  }

  for (const [what, scene] of lookalikes)
    it(`reports no cause for ${what}`, () =>
      assert.equal(likelyCause(scene).id, "unknown", likelyCause(scene).text));
});

describe("a node's log in the report", () => {
  it("loses the lines of our own requests, and keeps the test's", () => {
    const mesos = (text: string): string => `I1226 23:18:39.574493    13 http.cpp:1185] ${text}`;
    const zookeeper = (text: string): string => `2026-12-26 23:18:06.908 INFO NIOServerCnxn - ${text}`;
    const lines: readonly (readonly [isKept: boolean, text: string])[] = [
      [false, mesos("HTTP POST for /master/api/v1 from 10.0.0.1:4000 with User-Agent='mesos-matrix'")],
      [true, mesos("HTTP GET for /master/state from 10.0.0.1:5000 with User-Agent='mesos-matrix-sample'")],
      [false, mesos("Processing call GET_STATE")],
      [false, mesos("HTTP POST for /master/api/v1 from 10.0.0.1:4000: '200 OK' after 1.2ms")],
      [true, mesos("HTTP GET for /master/state from 10.0.0.1:5000: '200 OK' after 3ms")],
      [true, mesos("HTTP POST for /master/api/v1 from 10.0.0.1:4000")],
      [true, mesos("Processing call GET_STATE")],
      [true, mesos("HTTP POST for /master/api/v1 from 10.0.0.1:4000: '200 OK' after 1.2ms")],
      [false, zookeeper("Accepted socket connection from /10.0.0.1:6000")],
      [false, zookeeper("Processing srvr command from /10.0.0.1:6000")],
      [
        false,
        zookeeper("Closed socket connection for client /10.0.0.1:6000 (no session established for client)"),
      ],
      [true, zookeeper("Accepted socket connection from /10.0.0.21:6000")],
    ];
    assert.deepEqual(
      withoutOwnRequests(logLines(...lines.map(([, text]) => text))).map(({ text }) => text),
      lines.filter(([isKept]) => isKept).map(([, text]) => text),
    );
  });
});
