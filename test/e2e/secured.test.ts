import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { textsBelow } from "../helpers/containers-example";
import { inOrder } from "../helpers/in-order";
import { cli, type Folder, patient, reportOf, root, Scratch, type Ended } from "../helpers/harness";
import { verifiedMatrixFile } from "../helpers/matrix-file";
import { useScratch } from "../helpers/scratch";
import { messagesOf } from "../helpers/sweep-example";

const framework = `node ${path.join(root, "examples/node-framework/main.js")} 1`;
const secured = { tls: true, authentication: true };

/** Prints the password, and notes it for this file's tests outside the run's folder. */
const tellPassword = 'echo "the password is $MESOS_MATRIX_SECRET"; echo "$MESOS_MATRIX_SECRET" > password';

function assertNoSecret({ path: folder }: Folder, { stdout, stderr }: Ended): void {
  const password = readFileSync(path.join(folder, "password"), "utf8").trim();
  const written = [textsBelow(path.join(folder, "runs")), stdout, stderr].join("\n");
  assert.match(password, /^\w{32}$/);
  assert.match(written, /the password is \[secret/);
  assert.ok(!written.includes(password), "the password was written");
  assert.ok(!written.includes("PRIVATE KEY"), "a key was written");
  assert.doesNotMatch(written, /CLIENT_RANDOM|\b[\da-f]{96}\b/, "a session's key was written");
}

describe("a cluster with TLS and authentication", function () {
  this.timeout(600_000);

  it("records the sample framework through leader-dies, follows the leader at one address, and keeps its keys and passwords to itself", async () => {
    using scratch = new Scratch();
    const script = [
      tellPassword,
      'echo "$LIBPROCESS_SSL_KEY_FILE" > key-file',
      'sed -n 5p "$LIBPROCESS_SSL_KEY_FILE" | cat - password > secrets',
      'docker inspect $(docker ps -q --filter "label=mesos-matrix.cluster=$MESOS_MATRIX_CLUSTER") > containers',
      'grep -rlaFf secrets containers /proc/[0-9]*/cmdline "${XDG_STATE_HOME:-$HOME/.local/state}/mesos-matrix" > leaks',
      // Without --location, a redirect would not be the 200 that grep wants.
      `ask() { echo "user = $MESOS_MATRIX_PRINCIPAL:$MESOS_MATRIX_SECRET" | curl --config - -sS -o /dev/null -w '%{http_code}' --cacert "$MESOS_MATRIX_CA_FILE" "https://$MESOS_MATRIX_LEADER/flags" | grep 200; }`,
      `ask && ${framework} && ask`,
    ];
    const config = verifiedMatrixFile({
      command: ["sh", "-c", script.join("\n")],
      cluster: {
        ...secured,
        masters: { count: 3, flags: { agent_ping_timeout: patient.agent_ping_timeout } },
      },
      test: { timeout: "5m", drill: "leader-dies" },
    });
    const args = ["run", scratch.file("matrix.yaml", config), "--json", "--out", "runs"];
    const ended = await cli(args, { cwd: scratch.path, seconds: 560 });
    assert.equal(ended.code, 0, ended.stdout + ended.stderr);
    const report = reportOf(ended.stdout);
    const [cell] = report.cells;
    assert.match(textsBelow(scratch.at("runs")), /the leading master is now [^]*1 tasks are running/);
    assert.deepEqual(cell?.warnings, []);
    const messages = messagesOf({ ...report, out: path.resolve(scratch.path, report.out) }, cell, true);
    const leaders = (type: string, kind: string): string[] =>
      messages.flatMap((one) => (one.type === type && one.kind === kind ? one.master : []));
    assert.equal(new Set(leaders("SUBSCRIBED", "event")).size, 2);
    assert.deepEqual(leaders("GET /flags", "request"), leaders("SUBSCRIBED", "event"));

    const noted = (name: string): string => readFileSync(scratch.at(name), "utf8").trim();
    assertNoSecret(scratch, ended);
    assert.match(noted("secrets"), /^\S{64}\n\w{32}$/);
    assert.match(noted("containers"), /--authenticate_http_frameworks=true/);
    assert.equal(noted("leaks"), "");
    assert.ok(!existsSync(noted("key-file")));
  });

  describe("that is warm @long", function () {
    inOrder(this);
    const scratch = useScratch("suite");
    const clusters = new Set<string | undefined>();
    after(async () => {
      for (const name of clusters) await cli(["down", name ?? ""]);
    });

    /** Runs a script as the test, and returns the summary. */
    async function summaryOf(script: string): Promise<string> {
      const cluster = { ...secured, masters: { flags: patient } };
      const config = verifiedMatrixFile({ command: ["sh", "-c", `${tellPassword}; ${script}`], cluster });
      const args = ["run", scratch.file("matrix.yaml", config), "--reuse", "--out", "runs"];
      const ended = await cli(args, { cwd: scratch.path });
      const report = /^report: (.*)\.html$/m.exec(ended.stdout)?.[1] ?? assert.fail(ended.stderr);
      const { cells } = reportOf(readFileSync(path.resolve(scratch.path, `${report}.json`), "utf8"));
      clusters.add(cells[0]?.cluster);
      assert.equal(ended.code, 5, ended.stdout + ended.stderr);
      assert.equal(clusters.size, 1, "the cluster was not reused");
      assertNoSecret(scratch, ended);
      return ended.stdout;
    }

    it("says that a client lacks the authority", async () => {
      assert.match(
        await summaryOf(`MESOS_MATRIX_CA_FILE= ${framework}`),
        /does not trust the cluster's certificate authority[^]*MESOS_MATRIX_CA_FILE/,
      );
    });

    it("says that a client lacks credentials", async () => {
      assert.match(
        await summaryOf(`MESOS_MATRIX_PRINCIPAL= ${framework}`),
        /did not authenticate[^]*MESOS_MATRIX_PRINCIPAL and MESOS_MATRIX_SECRET/,
      );
    });

    it("does not take its own encrypted requests for the test's", async () => {
      assert.match(await summaryOf('mesos-matrix status "$MESOS_MATRIX_CLUSTER"'), /reached no node/);
    });
  });
});
