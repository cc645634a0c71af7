import assert from "node:assert/strict";
import * as path from "node:path";
import { statusIn } from "../../../automation/observation/exchange/fields";
import type { Message } from "../../../automation/observation/exchange/message";
import { assertPassed, runMatrix } from "../../helpers/containers-example";
import { cli, patient, root, Scratch } from "../../helpers/harness";
import { messagesOf } from "../../helpers/sweep-example";
import { needsClusters } from "../../helpers/needs";

const framework = ["node", path.join(root, "examples/node-framework/main.js"), "1"];
const cluster = { timings: "fast", masters: { flags: patient } };

needsClusters(2).describe("the record of a cluster with TLS", function () {
  this.timeout(900_000);

  it("has the same messages as that of a plain one, those to an agent too", async () => {
    using scratch = new Scratch();
    const agent = "node -p 'require(process.env.MESOS_MATRIX_CLUSTER_FILE).agents[0].address'";
    const askAgent = `curl -fsS --cacert "\${MESOS_MATRIX_CA_FILE:-/dev/null}" "$MESOS_MATRIX_SCHEME://$(${agent})/version"`;
    const command = ["sh", "-c", `${askAgent} && exec ${framework.join(" ")}`];
    const ran = await runMatrix(scratch, { command, cluster, axes: { tls: [false, true] } });
    assertPassed(ran);
    // How many offers, heartbeats and answers to reconciliation arrive depends on timing.
    const outline = (messages: readonly Message[]): string[] =>
      messages
        .filter(({ type }) => !["OFFERS", "DECLINE", "HEARTBEAT"].includes(type))
        .filter((message) => statusIn(message)?.reason !== "REASON_RECONCILIATION")
        .map(({ kind, type, status, agent: to = "" }) => `${kind} ${type} ${status} ${to}`)
        .sort();
    const [plain, secured] = ran.report.cells.map((cell) => outline(messagesOf(ran.report, cell)));
    assert.ok(plain?.includes("response GET /version 200 agent-1"));
    assert.deepEqual(secured, plain);
    const folders = ran.report.cells.map(({ name }) => path.join(ran.report.out, name));
    const { stdout } = await cli(["compare", ...folders, "--json"]);
    assert.equal((JSON.parse(stdout) as { outcome: string }).outcome, "none");
  });

  it("leads to the same cause as a plain one", async () => {
    using scratch = new Scratch();
    const command = ["node", path.join(root, "examples/deploy-web.js")];
    const config = { command, cluster, versions: ["1.4.3", "1.11.0"], axes: { tls: [false, true] } };
    const { report } = await runMatrix(scratch, config, { args: ["--retry", "1"] });
    const [plain, secured] = report.cells.flatMap(({ verdict, difference }) =>
      verdict === "failed" ? [difference?.findings[0]] : [],
    );
    assert.match(plain?.text ?? "", /TASK_STARTING/);
    assert.deepEqual([secured?.text, secured?.confirmed], [plain?.text, true]);
  });

  it("holds a message between ends that both require a certificate", async () => {
    using scratch = new Scratch();
    const env = { LIBPROCESS_SSL_REQUIRE_CERT: "true" };
    const without = `curl -sS --cacert "$MESOS_MATRIX_CA_FILE" -o /dev/null "https://$MESOS_MATRIX_MASTER/health"`;
    const withCertificate = `
      const [https, { readFileSync: read }] = [require("node:https"), require("node:fs")];
      const [cert, key] = ["CERT", "KEY"].map((name) => read(process.env["LIBPROCESS_SSL_" + name + "_FILE"]));
      const { request } = https;
      https.request = (options) => request({ ...options, cert, key });`;
    const preload = scratch.file("certificate.js", withCertificate);
    const script = `! ${without} && exec node --require ${preload} ${framework.slice(1).join(" ")}`;
    const drill = { name: "message-lost", when: { call: "ACCEPT" }, waive: ["outcome"] };
    const ran = await runMatrix(scratch, {
      command: ["sh", "-c", script],
      versions: ["1.4.3", "1.11.0"],
      cluster: { ...cluster, tls: true, masters: { flags: patient, env } },
      test: { drill, timeout: "3m" },
    });
    assertPassed(ran);
    for (const cell of ran.report.cells)
      assert.deepEqual(messagesOf(ran.report, cell)[0]?.body, {
        endedBy: "server",
        alert: "handshake_failure",
      });
  });
});
