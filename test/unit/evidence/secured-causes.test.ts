import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { LikelyCause } from "../../../automation/observation/evidence/facts";
import { call, event, exchangeOf, gap, response, type Sent } from "../claims/wire";
import { evidence, logLines } from "./fixtures";

interface Scene {
  readonly wire?: readonly Sent[];
  readonly isComplete?: boolean;
  readonly logged?: string;
  readonly printed?: string;
  readonly key?: string;
}

function causeOf({ wire = [], isComplete = true, logged = "", printed = "", key }: Scene): LikelyCause {
  const plain = evidence({ nodes: { "master-1": { log: logLines(logged) } } });
  const { plan, test } = plain;
  const tls = { certificate: "/cert.pem", ...(key === undefined ? {} : { key }) };
  const nodes = plan.readiness.nodes.map((node) => ({ ...node, tls }));
  return likelyCause({
    ...plain,
    exchange: exchangeOf(0, wire, isComplete ? [] : [gap]),
    plan: { ...plan, readiness: { ...plan.readiness, nodes } },
    test: test && { ...test, lines: logLines(printed) },
  });
}

const login = { headers: { authorization: "[secret:1]" } };
const asks = (type: string, status: number, more: Partial<Sent> = {}): Sent[] => [
  call(0, type, {}, more),
  response(0, type, status),
];
const handshake = (endedBy: string, alert?: string): Sent =>
  call(0, "TLS handshake", {}, { kind: "request", protocol: "http", body: { endedBy, alert } });

// The masters' lines are from Mesos 1.4.3 and 1.11.0.
const unknownAuthority =
  "I1229 03:57:55.217365    25 process.cpp:1068] Failed to accept socket: Failed accept: connection error: error:0A000418:SSL routines::tlsv1 alert unknown ca";
const plainRequest =
  "W1229 03:47:54.670586    26 process.cpp:911] Failed to accept socket: Failed to complete SSL connection for 127.0.0.1:54524: error:0A00009C:SSL routines::http request";
const refusedDriver =
  "Refusing subscription of framework 'primes' at scheduler-1@10.0.0.1:44289: Framework at scheduler-1@10.0.0.1:44289 is not authenticated";

describe("the causes of a failure on a secured cluster", () => {
  const scenes: readonly (readonly [title: string, Scene, id: string, text?: RegExp])[] = [
    ["a client's alert", { wire: [handshake("client", "unknown_ca")] }, "tls-untrusted", /alert unknown_ca/],
    ["a client that only hangs up", { wire: [handshake("client")] }, "tls-untrusted", /hung up/],
    ["a probe before real requests", { wire: [handshake("client"), ...asks("REVIVE", 202)] }, "unknown"],
    ["the master's log, without a record", { logged: unknownAuthority, isComplete: false }, "tls-untrusted"],
    ["plain HTTP", { logged: plainRequest }, "tls-not-used"],
    ["no common cipher", { wire: [handshake("server", "handshake_failure")] }, "tls-refused", /CIPHERS/],
    [
      "a missing client certificate",
      { wire: [handshake("server", "handshake_failure")], key: "/key.pem" },
      "tls-refused",
      /requires a client certificate/,
    ],
    ["no credentials", { wire: asks("SUBSCRIBE", 401) }, "not-authenticated", /had no credentials/],
    ["wrong ones", { wire: asks("SUBSCRIBE", 401, login) }, "not-authenticated", /had wrong credentials/],
    [
      "a scheduler that is refused while the test is not",
      { wire: [...asks("SUBSCRIBE", 401), ...asks("GET /state", 200, login)] },
      "not-authenticated",
    ],
    [
      "credentials that follow the challenge",
      { wire: [...asks("SUBSCRIBE", 401), ...asks("SUBSCRIBE", 200, login)] },
      "unknown",
    ],
    [
      "a test that checks for a 401 and goes on",
      { wire: [...asks("GET /state", 401), ...asks("GET /flags", 200, login)] },
      "unknown",
    ],
    ["a driver without credentials", { logged: refusedDriver }, "not-authenticated"],
    [
      "a driver whose connection broke after it had authenticated",
      { logged: refusedDriver, wire: [event(0, "AuthenticationCompletedMessage")] },
      "unknown",
    ],
    ["a 401 that only the test printed", { printed: "HTTP Error 401: Unauthorized" }, "unknown"],
    [
      "credentials that are lost in a redirect",
      {
        wire: [
          ...asks("GET /state", 307, { ...login, master: "master-2" }),
          ...asks("GET /master/state", 401),
        ],
      },
      "redirect-drops-login",
      /master-2 redirected GET \/state to master-1[^]*MESOS_MATRIX_LEADER/,
    ],
    [
      "a redirect of a client that never had any",
      { wire: [...asks("SUBSCRIBE", 307), ...asks("SUBSCRIBE", 401)] },
      "not-authenticated",
    ],
  ];
  for (const [title, scene, id, text = /./] of scenes)
    it(`names ${id} for ${title}`, () => {
      const cause = causeOf(scene);
      assert.equal(cause.id, id);
      assert.match(cause.text, text);
    });
});
