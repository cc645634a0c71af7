import assert from "node:assert/strict";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import * as path from "node:path";
import { allWarm } from "../../core/records/warm-record";
import type { CellResult } from "../../automation/report/run-report";
import { workerOf } from "../../core/system/leftover-processes";
import { docker } from "../../core/engine/docker";
import { waitFor } from "../../core/base/wait";
import { cli, labelled, patient, root, Scratch, start } from "../helpers/harness";
import { verifiedMatrixFile } from "../helpers/matrix-file";
import {
  assertDiedAfterAccept,
  failuresIn,
  messagesOf,
  sweepFile,
  RunFolder,
} from "../helpers/sweep-example";
import { needsClusters } from "../helpers/needs";

const framework = ["node", path.join(root, "examples/node-framework/main.js"), "1"];
const cluster = { masters: { flags: patient } };

describe("a drill at a message", function () {
  this.timeout(900_000);

  needsClusters(2).it(
    "sweeps a scheduler that saves too late: it survives a lost ACCEPT, but a crash after it only once corrected",
    async () => {
      await using folder = new RunFolder(false);
      await using other = new RunFolder(false);
      const axes = { drill: ["scheduler-dies", "message-lost"] };
      const drill = { when: "every", recovery: "30s" };
      // A secret within the tasks' names must not change what the baseline and the claims see.
      const test = { env: { PIN: { secret: { file: folder.scratch.file("pin", "mand-") } } } };
      const crash = ["--only", "drill=scheduler-dies when=after ACCEPT"];
      const loss = ["--only", "drill=message-lost when=before ACCEPT"];
      // A sweep mostly waits. Two at once would book every cluster, and leave the cores idle.
      const mistaken = sweepFile({ axes, drill, test, mistake: "launch-before-save" });
      const report = await folder.run(mistaken, ...crash, ...loss);
      const corrected = await other.run(sweepFile({ axes, drill, test }), ...crash);
      assert.deepEqual([failuresIn(corrected), corrected.exitCode], [[], 0]);
      assert.deepEqual(
        corrected.cells.map((cell) => cell.drill?.claims.at(-1)?.outcome),
        ["passed"],
      );
      assertDiedAfterAccept(messagesOf(corrected, corrected.cells[0]!));

      const [dies, lost] = report.cells;
      assert.deepEqual(
        [report.exitCode, dies?.verdict, lost?.verdict],
        [5, "failed", "passed"],
        failuresIn(report).join("\n"),
      );
      assert.match(
        dies!.reason,
        /^"com\[secret:\w+\]1" has 2 running tasks, but 1 without the fault\n[^]*the fault: a crash after ACCEPT for "task-1"/,
      );
      assert.match(dies!.reason, /write when: \{ call: ACCEPT, delivery: after \}$/);
      assertDiedAfterAccept(messagesOf(report, dies!));

      const messages = messagesOf(report, lost!);
      const first = messages.find(({ type }) => type === "ACCEPT");
      assert.ok(first !== undefined && !messages.some(({ inReplyTo }) => inReplyTo === first.id));
      assert.ok(
        !messages.some(({ kind, body }) => kind === "event" && JSON.stringify(body).includes('"task-1"')),
      );
      assert.equal(
        lost!.drill?.claims.at(-1)?.message,
        "nothing differs from the baselines: 2 tasks launched, 1 running",
      );
    },
  );

  it("loses a call over TLS, and records it and the one that replaces it @long", async () => {
    await using folder = new RunFolder(false);
    const drill = { name: "message-lost", when: { call: "ACCEPT" }, waive: ["outcome"] };
    const test = { drill, timeout: "3m" };
    const report = await folder.run(
      verifiedMatrixFile({ command: framework, cluster: { ...cluster, tls: true }, test }),
    );
    assert.deepEqual([report.exitCode, failuresIn(report)], [0, []]);
    const messages = messagesOf(report, report.cells[0]!);
    const answers = messages
      .filter(({ kind, type }) => kind === "call" && type === "ACCEPT")
      .map(({ id }) => messages.find(({ inReplyTo }) => inReplyTo === id)?.status);
    assert.deepEqual(answers, [undefined, 202]);
  });

  needsClusters(2).it(
    "fails a sweep in every shard whose baseline fails, with that run's evidence and cluster @long",
    async () => {
      await using folder = new RunFolder(false);
      const command = ["sh", "-c", "echo cannot open the fixture; exit 1"];
      const file = verifiedMatrixFile({
        command,
        cluster,
        test: { drill: { name: "message-lost", when: "every" } },
      });
      const { exitCode, out, run, cells } = await folder.run(file, "--shard", "2/2", "--keep", "on-failure");
      const [{ name, reason, kept, evidence, cluster: own = "" }] = cells as [CellResult];
      try {
        assert.deepEqual([exitCode, cells.length, kept], [5, 1, true]);
        assert.match(reason, /^the baseline failed: .*cannot open the fixture/);
        assert.equal(readFileSync(path.join(out, name, "test.log"), "utf8"), "cannot open the fixture\n");
        assert.ok(
          evidence.includes(`${name}/story.txt`) && evidence.every((one) => existsSync(path.join(out, one))),
        );
        assert.notDeepEqual(await labelled(`mesos-matrix.cluster=${own}`), []);
      } finally {
        await cli(["down", own]);
      }
      assert.deepEqual(await labelled(`mesos-matrix.run=${run}`), []);
    },
  );

  it("kills a scheduler that is a process of the test @long", async () => {
    await using folder = new RunFolder();
    const loop = `until sh -c 'echo $$ > "$MESOS_MATRIX_OUT/scheduler.pid"; exec ${framework.join(" ")}'; do echo "again after $?"; done`;
    const drill = { name: "scheduler-dies", when: { call: "ACCEPT" }, recovery: "15s", waive: ["outcome"] };
    const { cells } = await folder.run(
      verifiedMatrixFile({ command: ["sh", "-c", loop], cluster, test: { drill } }),
    );
    // The sample framework saves nothing.
    assert.match(cells[0]!.reason, /subscribed with a new id/);
    assert.equal(cells[0]!.testTail.filter((line) => line.startsWith("again")).join(), "again after 137");
  });

  it("is survived by the sample framework if its ACCEPT is lost @soak", async () => {
    await using folder = new RunFolder();
    const drill = { name: "message-lost", when: { call: "ACCEPT", delivery: "before" }, waive: ["outcome"] };
    const report = await folder.run(
      verifiedMatrixFile({ command: framework, cluster, test: { drill, timeout: "2m" } }),
    );
    assert.equal(report.cells[0]?.verdict, "passed", failuresIn(report).join("\n"));
  });

  it("does not run beside the resets of its baselines' clusters @soak", async () => {
    await using folder = new RunFolder();
    const list = `${path.join(root, "bin/mesos-matrix")} ls --json > listed.json; exec ${framework.join(" ")}`;
    const drill = { name: "message-lost", when: { call: "ACCEPT" } };
    const file = verifiedMatrixFile({ command: ["sh", "-c", list], cluster, test: { drill } });
    const report = await folder.run(file, "--concurrency", "1");
    assert.deepEqual(failuresIn(report), []);
    const own = allWarm().filter((warm) => warm.folder === realpathSync(folder.scratch.path));
    const listed = JSON.parse(readFileSync(folder.scratch.at("listed.json"), "utf8")) as {
      name: string;
      warm: { state: string };
    }[];
    const states = own.map(({ name }) => listed.find((one) => one.name === name)?.warm.state ?? "");
    assert.deepEqual(states.sort(), ["in-use", "used", "used"]);
    assert.ok(
      own.every(({ state, resetAt = "" }) => state !== "used" || resetAt <= new Date().toISOString()),
    );
  });

  it("fails if its message never comes, and lists those that did @soak", async () => {
    await using folder = new RunFolder();
    const drill = { name: "message-lost", when: { call: "SUPPRESS" }, recovery: "15s" };
    const { cells } = await folder.run(verifiedMatrixFile({ command: framework, cluster, test: { drill } }));
    assert.equal(cells[0]?.verdict, "failed");
    assert.match(
      cells[0].reason,
      /never began: the call SUPPRESS did not come\nthese did: SUBSCRIBE, SUBSCRIBED, .*ACCEPT/,
    );
  });

  for (const [signal, how] of [
    ["SIGINT", "Ctrl-C"],
    ["SIGKILL", "kill -9"],
  ] as const)
    it(`leaves nothing in front of the master after ${how} @soak`, async () => {
      using scratch = new Scratch();
      const drill = { name: "message-lost", when: { call: "SUPPRESS" }, waive: ["outcome"] };
      const tell = `echo "$MESOS_MATRIX_CLUSTER $MESOS_MATRIX_MASTER" > where.tmp; mv where.tmp where; exec ${framework.join(" ")}`;
      const file = scratch.file(
        "matrix.yaml",
        verifiedMatrixFile({ command: ["sh", "-c", tell], cluster, test: { drill } }),
      );
      const running = start(["bin/mesos-matrix", "run", file, "--out", "runs"], { cwd: scratch.path });
      const until = async (holds: () => Promise<boolean> | boolean): Promise<void> => {
        const look = async () => ({
          state: (await holds()) ? ("ready" as const) : ("waiting" as const),
          value: 0,
        });
        assert.equal((await waitFor(look, { timeoutSeconds: 200, pauseMilliseconds: 200 })).ended, "ready");
      };
      await until(() => existsSync(scratch.at("where")));
      const [name = "", master] = readFileSync(scratch.at("where"), "utf8").trim().split(" ");
      const listing = [
        "ps",
        "--no-trunc",
        "--format",
        "{{.Command}}",
        "--filter",
        `label=mesos-matrix.cluster=${name}`,
      ];
      const hasGate = async (): Promise<boolean> => (await docker(listing)).includes("gate.pl");
      try {
        assert.ok(await hasGate());
        const worker = workerOf(name) ?? assert.fail("there is no worker");
        running.child.kill(signal);
        if (signal === "SIGKILL") process.kill(worker, signal);
        await running.ended;
        await until(async () => !(await hasGate()));
        if (signal === "SIGKILL") assert.equal((await fetch(`http://${master}/health`)).status, 200);
        else assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
      } finally {
        await cli(["gc", name]);
      }
    });
});
