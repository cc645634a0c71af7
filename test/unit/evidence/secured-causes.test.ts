import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import { evidence, logLines } from "./fixtures";

/** Returns the id of the cause, given what the test printed and what its master logged. */
function causeOf(printed: string, logged = "", tls = true): string {
  const plain = evidence({ nodes: { "master-1": { log: logLines(logged) } } });
  const { plan, test } = plain;
  const nodes = plan.readiness.nodes.map((node) =>
    tls ? { ...node, tls: { certificate: "/cert.pem" } } : node,
  );
  return likelyCause({
    ...plain,
    plan: { ...plan, readiness: { ...plan.readiness, nodes } },
    test: test && { ...test, lines: logLines(printed) },
  }).id;
}

// The masters' lines are from Mesos 1.4.3 and 1.11.0.
const unknownAuthority =
  "I1229 03:57:55.217365    25 process.cpp:1068] Failed to accept socket: Failed accept: connection error: error:0A000418:SSL routines::tlsv1 alert unknown ca";
const plainRequest =
  "W1229 03:47:54.670586    26 process.cpp:911] Failed to accept socket: Failed to complete SSL connection for 127.0.0.1:54524: error:0A00009C:SSL routines::http request";

describe("the causes of a failure over TLS", () => {
  it("reads the master's log if the test printed nothing", () => {
    assert.equal(causeOf("", unknownAuthority), "tls-untrusted");
    assert.equal(causeOf("", plainRequest), "tls-not-used");
  });

  it("reads the test's output, because masters do not log a 401", () => {
    assert.equal(causeOf("urllib.error.HTTPError: HTTP Error 401: Unauthorized"), "not-authenticated");
  });

  it("ignores a number that is not a status, and a cluster without TLS", () => {
    assert.equal(causeOf("401 tasks were launched"), "unknown");
    assert.equal(causeOf("x509: certificate signed by unknown authority", "", false), "unknown");
  });
});
