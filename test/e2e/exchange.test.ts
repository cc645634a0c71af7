import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { recordExchange } from "../../automation/observation/recorder/recording";
import {
  type Exchange,
  exchangeFile,
  type Gap,
  type Message,
  readExchange,
} from "../../automation/observation/exchange/message";
import type { Recorder } from "../../automation/observation/exchange/recording";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { prepareRecorder } from "../../automation/observation/recorder/image";
import { readDeployed } from "../../core/inventory/deployed";
import { intendedFaults } from "../../core/records/fault-log";
import type { CellResult } from "../../automation/report/run-report";
import { docker } from "../../core/engine/docker";
import { listContainers } from "../../core/engine/docker-queries";
import type { ClusterPlan } from "../../core/model/plan";
import { useScratch } from "../helpers/scratch";
import { until } from "../helpers/until";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import {
  cli,
  clustersIn,
  type Folder,
  quietOptions,
  reportOf,
  Scratch,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { SteadyFramework } from "../helpers/steady-framework";

interface Recorded {
  readonly cell: CellResult;
  readonly file: string;
  readonly exchange: Exchange | undefined;
}

const secrets = { DECLARED: "a-declared-secret", PASSWORD: "an-undeclared-password" };

async function runCell(scratch: Folder, matrix: string, ...flags: string[]): Promise<Recorded> {
  const args = ["run", scratch.file("matrix.yaml", matrix), "--out", scratch.path, "--json", ...flags];
  const stdout = await succeeds(cli(args, { env: secrets, seconds: 500 }));
  const { run, cells } = reportOf(stdout);
  const file = scratch.at(run, cells[0]!.name, exchangeFile);
  return { cell: cells[0]!, file, exchange: readExchange(file) };
}

const urlsIn = (exchange: Exchange | undefined): string[] =>
  exchange?.messages.flatMap(({ url }) => url ?? []) ?? [];

describe("the record of a cell's exchange", function () {
  this.timeout(600_000);

  describe("with a test that uses every protocol and restarts the master", () => {
    const scratch = useScratch("suite");
    let recorded: Recorded;
    let messages: readonly Message[];
    let plan: ClusterPlan;
    let recorder: Recorder;
    const captures = async (): Promise<string[]> =>
      (
        await listContainers({
          label: [`mesos-matrix.cluster=${plan.cluster}`, "mesos-matrix.role=recorder"],
        })
      ).map(({ id }) => id);

    before(async () => {
      await apacheImage("1.11.0", quietOptions);
      const credentials = { file: scratch.file("credentials", `me ${secrets.PASSWORD}\n`) };
      const matrix = matrixFile({
        versions: ["1.4.3"],
        command: [process.execPath, path.join(__dirname, "../fixtures/programs/exchange-client.js")],
        cluster: { masters: { flags: { credentials } } },
        test: { timeout: "4m", env: { DECLARED: { secret: { env: "DECLARED" } } } },
      });
      recorded = await runCell(scratch, matrix, "--keep", "always");
      messages = recorded.exchange!.messages;
      plan = (await readDeployed(recorded.cell.name))!.applied!;
      recorder = await prepareRecorder(undefined, quietOptions);
    });
    after(async () => {
      for (const name of await clustersIn(scratch.path)) await cli(["down", name]);
    });

    it("has each subscription in the shape of the v1 API, with the fields that the master does not know", () => {
      const info = { user: "root", principal: "me" };
      const mark = /"json (\[secret:\w+\])"/.exec(JSON.stringify(messages))?.[1] ?? "a mark";
      assert.deepEqual(
        messages.filter(({ kind, type }) => kind === "call" && type === "SUBSCRIBE").map(({ body }) => body),
        [
          { ...info, name: `json ${mark}` },
          { ...info, name: `protobuf ${mark}`, offer_filters: { "*": {} } },
          { ...info, name: `libmesos ${mark}` },
        ].map((framework_info) => ({ type: "SUBSCRIBE", subscribe: { framework_info } })),
      );
      assert.deepEqual(
        messages
          .filter(({ type }) => type === "SUBSCRIBED")
          .map(({ protocol, framework }) => [protocol, framework?.slice(-4)]),
        [
          ["json", "0000"],
          ["protobuf", "0001"],
          ["libmesos", "0002"],
        ],
      );
    });

    it("has no credential and no declared secret", () => {
      const steps = messages.filter(({ type }) => type === "AuthenticationStepMessage");
      assert.deepEqual(
        steps.map(({ kind, body }) => [kind, body]),
        ["event", "call"].map((kind) => [kind, { data: "[secret]" }]),
      );
      assert.match(messages[0]?.headers?.authorization ?? "", /^\[secret:\w+\]$/);
      const text = readFileSync(recorded.file, "utf8");
      for (const secret of Object.values(secrets)) assert.ok(!text.includes(secret), secret);
    });

    it("has the test's last message after the restart, and nothing of ours or of the agent", () => {
      assert.deepEqual(
        urlsIn(recorded.exchange).filter((url) => url !== "/health"),
        ["/api/v1/scheduler", "/api/v1/scheduler", "/version?last"],
      );
      assert.deepEqual([messages.at(-1)?.type, messages.at(-1)?.status], ["GET /version", 200]);
      assert.deepEqual(
        messages.filter(({ pid }) => pid !== undefined && !pid.startsWith("scheduler-1@")),
        [],
      );
      assert.deepEqual(
        recorded.exchange!.gaps.filter(({ minor }) => minor !== true),
        [],
      );
      assert.deepEqual(recorded.cell.warnings, []);
    });

    it("notes the fault that the test asked for", () => {
      assert.deepEqual(
        intendedFaults(plan.cluster).map(({ nodes, started, ended = "" }) => [nodes, started < ended]),
        [[["master-1"], true]],
      );
    });

    it("has each request to an agent once, also while the capture narrows its filter", async () => {
      const { address, port } = plan.readiness.nodes.find(({ role }) => role === "agent")!;
      const file = scratch.at("agents.jsonl");
      await using recording = recordExchange(plan, { recorder, secrets: [], file, watchesContact: true });
      await recording.begin();
      const paths: string[] = [];
      const ask = async (): Promise<void> => {
        paths.push(`/health/${paths.length}`);
        await (await fetch(`http://${address}:${port}${paths.at(-1)}`)).text();
      };
      await ask();
      // The first call notices the contact, and the second returns after the filter has been replaced.
      let isNarrow = false as boolean;
      void recording.reach().then(async () => (isNarrow = (await recording.reach()).seen));
      while (!isNarrow && paths.length < 20_000) await ask();
      await ask();
      const headers = { "content-type": "application/x-protobuf", accept: "application/x-protobuf" };
      const getVersion = Buffer.from([8, 3]);
      await (
        await fetch(`http://${address}:${port}/api/v1`, { method: "POST", headers, body: getVersion })
      ).text();
      await recording.stop();
      const { messages: all, gaps } = readExchange(file)!;
      const answers = all.filter(({ kind, agent }) => kind === "response" && agent === "agent-1");
      assert.deepEqual(
        [gaps, answers.map(({ type }) => type)],
        [[], [...paths.map((one) => `GET ${one}`), "POST /api/v1 GET_VERSION"]],
      );
      assert.match(JSON.stringify(answers.at(-1)?.body), /"version":"1\.4\.3"/);
    });

    it("joins a subscription that is already open, and reports a capture that is killed", async () => {
      const { address, port } = plan.readiness.nodes.find(({ role }) => role === "master")!;
      await using framework = new SteadyFramework([`${address}:${port}`], 1, 1);
      await until("a task runs", () => framework.now("TASK_RUNNING").length === 1 || undefined, 180);
      await using recording = recordExchange(plan, { recorder, secrets: [] });
      const lines: (Message | Gap)[] = [];
      using _listener = recording.listen((line) => lines.push(line));
      await recording.begin();
      await until("an event", () => lines.find(({ kind }) => kind === "event"));
      assert.deepEqual(recording.gaps, []);
      const [id = ""] = await captures();
      assert.equal(
        (await docker(["inspect", "--format", "{{.HostConfig.LogConfig.Type}}", id])).trim(),
        "none",
      );
      await docker(["kill", id]);
      await recording.catchUp();
      assert.match(
        recording.gaps.map((gap: Gap) => gap.text).join("\n"),
        /^the recording of master-1 stopped/,
      );
    });

    it("reports a capture that cannot start", async () => {
      const image = { id: `sha256:${"0".repeat(64)}`, reference: "missing" };
      await using recording = recordExchange(plan, { recorder: { image }, secrets: [] });
      await recording.begin();
      assert.deepEqual(
        recording.gaps.map(({ reason }) => reason),
        ["not-started"],
      );
    });

    it("leaves no capture behind if the recording process is killed", async () => {
      const program = `const [file, plan, recorder] = process.argv.slice(1);
        require(file).recordExchange(JSON.parse(plan), { recorder: JSON.parse(recorder), secrets: [] }).begin().then(() => console.log("begun"));`;
      const module = require.resolve("../../automation/observation/recorder/recording");
      const child = spawn(
        process.execPath,
        ["-e", program, module, JSON.stringify(plan), JSON.stringify(recorder)],
        { timeout: 120_000 },
      );
      await once(child.stdout, "data");
      const running = await captures();
      child.kill("SIGKILL");
      assert.equal(running.length, 1);
      await until("the capture is gone", async () => (await captures()).length === 0 || undefined, 60, 250);
    });
  });

  it("is absent with test.record: false, and on a warm cluster has only the current test @long", async () => {
    using scratch = new Scratch();
    const name = uniqueName("record");
    const run = (query: string, test: object): Promise<Recorded> => {
      const command = [
        process.execPath,
        "-e",
        `fetch("http://" + process.env.MESOS_MATRIX_MASTER + "/version?${query}")`,
      ];
      const matrix = JSON.parse(matrixFile({ command, test: { framework: false, ...test } })) as object;
      return runCell(scratch, JSON.stringify({ ...matrix, name }), "--reuse");
    };
    const first = await run("first", { record: false });
    try {
      assert.equal(first.exchange, undefined);
      const { cell, exchange } = await run("second", {});
      assert.deepEqual([cell.reused, urlsIn(exchange), exchange?.gaps], [true, ["/version?second"], []]);
    } finally {
      await cli(["down", first.cell.cluster!]);
    }
  });

  needsLab.it("has each message once if several masters share an ssh host @soak", async () => {
    using scratch = new Scratch();
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    const { address, hostKey } = lab.host(1);
    const script = `(async () => { for (const master of process.env.MESOS_MATRIX_MASTERS.split(","))
      await (await fetch("http://" + master + "/version")).text();
      const { slaves } = await (await fetch("http://" + process.env.MESOS_MATRIX_MASTER + "/slaves")).json();
      const viaProxy = ["--noproxy", "", "--proxy", process.env.MESOS_MATRIX_PROXY];
      require("child_process").execFileSync("curl", ["-sSf", ...viaProxy, slaves[0].pid.split("@")[1] + "/flags"]); })()`;
    const matrix = matrixFile({
      command: ["sh", "-c", '"$0" -e "$1" && "$0" examples/node-framework/main.js', process.execPath, script],
      cluster: {
        masters: { count: 3 },
        target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] },
      },
      test: { timeout: "3m" },
    });
    const { messages, gaps } = (await runCell(scratch, matrix)).exchange!;
    const answers = messages.filter(({ kind, type }) => kind === "response" && type === "GET /version");
    assert.deepEqual(answers.map(({ master }) => master).sort(), ["master-1", "master-2", "master-3"]);
    assert.deepEqual([gaps, messages.filter(({ protocol }) => protocol === "libmesos")], [[], []]);
    assert.deepEqual(
      messages.flatMap(({ agent, type, status }) => (agent === undefined ? [] : [[type, status]])),
      [
        ["GET /flags", undefined],
        ["GET /flags", 200],
      ],
    );
    assert.ok(messages.some(({ type, status }) => type === "TEARDOWN" && status === 202));
    assert.equal((await lab.host(1).must("docker", "ps", "-aq")).trim(), "");
  });
});
