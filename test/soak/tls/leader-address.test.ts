import assert from "node:assert/strict";
import * as path from "node:path";
import { runProgram } from "../../../core/system/program";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";
import { needsClusters, needsLab } from "../../helpers/needs";
import { assertPassed, callsOf, debian, runMatrix } from "../../helpers/containers-example";
import { patient, root, Scratch } from "../../helpers/harness";
import { messagesOf } from "../../helpers/sweep-example";

const secured = {
  ...{ tls: true, authentication: true, timings: "fast" },
  masters: { count: 3, flags: { agent_ping_timeout: patient.agent_ping_timeout } },
};
const untilDrilled = 'until [ -e "$MESOS_MATRIX_OUT/drilled" ]; do sleep 0.5; done';

describe("leader.mesos", function () {
  this.timeout(1_800_000);

  /** Returns a matrix in which the Go scheduler knows this one address, and the test prints what it has seen. */
  async function goMatrix(scratch: Scratch, address: string): Promise<Parameters<typeof runMatrix>[1]> {
    const source = path.join(root, "test/soak/tls/one-address/main.go");
    const build = ["build", "-o", scratch.at("app/scheduler"), source];
    const built = await runProgram("go", build, { env: { CGO_ENABLED: "0" }, timeout: 600 });
    assert.equal(built.code, 0, built.stderr);
    const scheduler = {
      ...{ image: debian, command: ["/app/scheduler"], volumes: ["./app:/app"], ports: [8080] },
      ...{ environment: { MASTER: address }, stop_signal: "SIGKILL" },
    };
    const ask = 'curl -fsS "http://$MESOS_MATRIX_SCHEDULER_HOST:$MESOS_MATRIX_SCHEDULER_PORT"';
    return {
      command: ["sh", "-c", `${untilDrilled}; ${ask} | grep -x "2 subscriptions, 0 redirects"`],
      cluster: { ...secured, containers: { scheduler } },
      test: { drill: { name: "leader-dies", when: "framework", recovery: "40s" }, timeout: "3m" },
    };
  }

  needsClusters(2).it(
    "takes a Go scheduler that drops its login at a redirect through leader-dies, ten times in a row",
    async () => {
      using scratch = new Scratch();
      const axes = { "masters.env.ROUND": Array.from({ length: 10 }, (_, i) => `round-${i + 1}`) };
      const ran = await runMatrix(scratch, { ...(await goMatrix(scratch, "leader.mesos:5050")), axes });
      assertPassed(ran);
      assert.equal(ran.report.cells.length, 10);
      for (const cell of ran.report.cells)
        assert.equal(
          messagesOf(ran.report, cell, true).filter(({ type }) => type === "SUBSCRIBED").length,
          2,
        );
    },
  );

  it("is what that scheduler needs: with a master's address it fails", async () => {
    using scratch = new Scratch();
    const config = await goMatrix(scratch, "${MESOS_MATRIX_MASTER}");
    const { report } = await runMatrix(scratch, { ...config, test: { ...config.test, timeout: "90s" } });
    assert.deepEqual(
      [report.cells[0]?.verdict, report.cells[0]?.cause?.id],
      ["failed", "redirect-drops-login"],
    );
  });

  /** The sample framework's task asks for the state by name, and the test does by address. Neither follows a redirect. */
  const fromTaskAndTest = `
    const { Connection } = require(${JSON.stringify(path.join(root, "examples/node-framework/connection"))});
    const { request, principal } = require(${JSON.stringify(path.join(root, "examples/node-framework/access"))});
    const { MESOS_MATRIX_LEADER: leader, MESOS_MATRIX_MASTERS: masters, MESOS_MATRIX_CLUSTER_FILE: file } = process.env;
    const inside = require(file).leaderAddress.address.split(":")[1];
    const connection = new Connection(masters.split(","), { name: "asker", user: "root", principal }, undefined);
    connection.once("OFFERS", ({ offers: [{ id, agent_id }] }) => {
      const resources = [["cpus", 0.1], ["mem", 32]].map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } }));
      const value = "curl -fsS --cacert /etc/mesos-matrix/tls/ca.pem https://leader.mesos:" + inside + "/health";
      const task_infos = [{ name: "ask", task_id: { value: "ask" }, agent_id, resources, command: { value } }];
      connection.call("ACCEPT", { offer_ids: [id], operations: [{ type: "LAUNCH", launch: { task_infos } }] });
    });
    connection.on("UPDATE", ({ status: { state, task_id, agent_id, uuid } }) => {
      if (/STARTING|RUNNING/.test(state)) return connection.call("ACKNOWLEDGE", { task_id, agent_id, uuid });
      const [host, port] = leader.split(":");
      request({ host, port, path: "/state" }).end().on("response", ({ statusCode }) => {
        console.log(state, statusCode);
        process.exit(state === "TASK_FINISHED" && statusCode === 200 ? 0 : 1);
      });
    });
    connection.run();`;

  async function assertReached(more: object): Promise<void> {
    using scratch = new Scratch();
    const command = ["node", scratch.file("test.js", fromTaskAndTest)];
    const ran = await runMatrix(scratch, { command, cluster: { ...secured, leaderAddress: true, ...more } });
    assertPassed(ran);
    assert.ok(callsOf(ran.report, ran.report.cells[0]!).includes("ACCEPT"));
  }

  it("reaches the leader from a task and from the test, with a valid certificate", () => assertReached({}));

  needsLab.it("does so on ssh hosts, whose TLS is recorded too", async () => {
    const images = await clusterImages();
    await using lab = await Lab.start([{ images }, { images }]);
    const hosts = [1, 2].map((n) => ({ address: lab.host(n).address, hostKey: lab.host(n).hostKey }));
    await assertReached({ target: { kind: "ssh", identity: lab.identity, hosts } });
  });
});
