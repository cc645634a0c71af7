import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import * as path from "node:path";
import type { RunReport } from "../../automation/report/run-report";
import { onMachine } from "../../core/system/machine-selection";
import { reconnect } from "../../core/hosts/machines/connect";
import { BuildError } from "../../core/images/build/build-error";
import { buildOnce } from "../../core/images/build/build-once";
import { localBase } from "../../core/images/debian-base";
import { docker } from "../../core/engine/docker";
import { cli, quietOptions, reportOf, root, start, succeeds, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters, needsLab } from "../helpers/needs";
import { eventually } from "../helpers/mesos";
import { useScratch } from "../helpers/scratch";
import type { Lab } from "../lab/lab";
import { clusterObjectsOn, loginTo, runOn, startMachines } from "../lab/machines";
import { planChange } from "../../core/change/change";
import { loadMatrixFile } from "../../core/config/files/load";

const framework = ["node", path.join(root, "examples/node-framework/main.js")];

needsLab.and(needsClusters(2)).describe("a matrix on two other machines", function () {
  this.timeout(600_000);
  let lab: Lab;
  const project = useScratch();
  /** As on a laptop without Docker. */
  const env = { DOCKER_HOST: "unix:///nonexistent/docker.sock" };

  before(async () => void (lab = await startMachines(2)));
  after(() => lab[Symbol.asyncDispose]());

  const argsFor = (change: Parameters<typeof matrixFile>[0], hosts = lab.hosts): string[] => [
    ...["run", project.file("matrix.yaml", matrixFile(change)), "--json"],
    ...["--on", JSON.stringify(runOn(lab, hosts))],
  ];
  const run = async (args: readonly string[], variables: Record<string, string> = env) => {
    const ended = await cli(args, { cwd: project.path, env: variables, seconds: 500 });
    assert.notEqual(ended.stdout, "", ended.stderr);
    return { ...ended, report: JSON.parse(ended.stdout) as RunReport };
  };
  const connect = () =>
    reconnect({ name: "lab1", login: loginTo(lab, lab.host(1).address), pool: undefined });
  const outcomes = ({ cells }: RunReport): string[] =>
    cells.map((cell) => `${cell.verdict} on ${cell.machine}`);
  const leftovers = async (): Promise<string[]> =>
    (await Promise.all(lab.hosts.map(clusterObjectsOn))).flat();

  it("gives each machine a cell, needs neither root there nor an engine here, and leaves nothing", async () => {
    const { report, stderr } = await run(argsFor({ versions: ["1.4.3", "1.11.0"], command: framework }));
    assert.deepEqual(outcomes(report), ["passed on lab1", "passed on lab2"], stderr);
    assert.deepEqual(
      report.cells.map(({ contact, unverified }) => [contact, unverified]),
      [
        ["framework", undefined],
        ["framework", undefined],
      ],
    );
    assert.match(stderr, /^mesos=1\.11\.0: test on lab2$/m);
    assert.deepEqual(await leftovers(), []);
  });

  it("copies the project and the mounts, follows an edit, and fetches the results @long", async () => {
    project.file("conf/motd", "for the agent\n");
    project.file("old", "");
    project.file("large", Buffer.alloc(5e6));
    const script = [
      'ls >"$MESOS_MATRIX_OUT/seen"; touch written; mkdir -p reports',
      `echo '<testsuite><testcase name="one"/></testsuite>' >reports/a.xml`,
      'exec 3<>"/dev/tcp/${MESOS_MATRIX_MASTER/://}"',
    ];
    const args = argsFor(
      {
        command: ["bash", "-c", script.join("; ")],
        cluster: { agents: [{ mounts: [{ source: "conf", target: "/conf" }] }] },
        test: { image: localBase, framework: false, parallel: false, junit: "./reports/*.xml" },
      },
      lab.hosts.slice(0, 1),
    );
    const seen = ({ out, cells }: RunReport): string =>
      readFileSync(path.join(out, cells[0]!.name, "seen"), "utf8");

    const first = await run([...args, "--keep", "always"]);
    const { name, verdict, tests } = first.report.cells[0]!;
    try {
      assert.deepEqual([verdict, tests?.cases.length], ["passed", 1], first.stderr);
      assert.match(first.stderr, /^lab1: sending 5 MB of /m);
      assert.equal(
        await lab.host(1).must("docker", "exec", `${name}-agent-1`, "cat", "/conf/motd"),
        "for the agent\n",
      );
      assert.ok(!existsSync(project.at("written")));
    } finally {
      await cli(["down", name], { env });
    }

    project.file("new", "");
    rmSync(project.at("old"));
    const second = await run(args);
    assert.deepEqual(seen(second.report).split("\n"), ["conf", "large", "matrix.yaml", "new", "reports", ""]);
    assert.deepEqual(await leftovers(), []);
  });

  it("sends a machine one of our images that it cannot build @soak", async () => {
    const known = uniqueName("run-on");
    const unknown = uniqueName("run-on");
    const files = { Dockerfile: project.file("Dockerfile", `FROM ${localBase}\nCOPY step .\nRUN sh step\n`) };
    // A generated file is not part of the image's name, so it can stand for a download that only works here.
    const buildWith = (name: string, step: string) => {
      const generate = (folder: string) => writeFile(path.join(folder, "step"), step);
      return buildOnce({ name, files, args: {}, generate }, quietOptions);
    };
    await using connection = await connect();
    const buildThere = (name: string) => onMachine(connection.machine, () => buildWith(name, "exit 1"));

    await assert.rejects(buildThere(unknown), BuildError);
    const here = await buildWith(known, "true");
    try {
      assert.equal((await buildThere(known)).content, here.content);
    } finally {
      await docker(["image", "rm", here.reference]);
    }
  });

  it("lets the commands reach a kept cluster with TLS and Docker tasks @soak", async () => {
    const cluster = { tls: true, agents: [{ containerizers: "docker,mesos", resources: "cpus:1;mem:512" }] };
    const failing = ["sh", "-c", `${framework.join(" ")} && exit 7`];
    const { report, stderr } = await run([...argsFor({ cluster, command: failing }), "--keep", "on-failure"]);
    const { name, kept, reason } = report.cells[0]!;
    try {
      assert.ok(kept && reason.includes("code 7"), stderr);
      assert.match((await cli(["logs", name, "agent-1"], { env })).stdout, /TASK_FINISHED/);
      assert.match((await cli(["ls"], { env })).stdout, new RegExp(`^${name} .* lab1 +kept`, "m"));
      await succeeds(cli(["status", name], { env }));
      await succeeds(cli(["connect", name, "--", ...framework], { env }));
    } finally {
      await succeeds(cli(["down", name], { env }));
    }
    assert.deepEqual(await leftovers(), []);
  });

  it("reuses warm clusters where they are, and upgrades them through a later login @soak", async () => {
    const test = { upgrade: { to: "1.11.0", after: "1s" }, timeout: "4m", framework: false };
    const command = ["sh", "-c", 'until [ -e "$MESOS_MATRIX_OUT/upgraded" ]; do sleep 0.2; done'];
    const args = [...argsFor({ versions: ["1.7.3"], command, test }), "--reuse"];
    const first = await run(args);
    try {
      assert.deepEqual(outcomes(first.report), ["passed on lab1"], first.stdout);
      const { report, stdout } = await run(args);
      assert.deepEqual([outcomes(report), report.cells[0]!.reused], [["passed on lab1"], true], stdout);
    } finally {
      await cli(["down", first.report.cells[0]!.cluster!], { env });
    }
    assert.deepEqual(await leftovers(), []);
  });

  it("gives each test on a warm cluster an unwritten copy of a mount @soak", async () => {
    mkdirSync(project.at("out"));
    const cluster = { agents: [{ mounts: [{ source: "out", target: "/out", readOnly: false }] }] };
    const test = { image: localBase, framework: false };
    const args = [...argsFor({ cluster, command: ["mkdir", "out/once"], test }), "--reuse"];
    const first = await run(args);
    try {
      const { report, stdout } = await run(args);
      assert.deepEqual([outcomes(report), report.cells[0]!.reused], [outcomes(first.report), true], stdout);
      assert.equal(report.cells[0]!.verdict, "passed");
    } finally {
      await cli(["down", first.report.cells[0]!.cluster!], { env });
    }
  });

  it("leaves no copy behind if a cluster cannot be planned @soak", async () => {
    const mounts = ["one", "two"].map((source) => ({ source, target: `/${source}`, readOnly: false }));
    for (const { source } of mounts) mkdirSync(project.at(source));
    const file = project.file(
      "matrix.yaml",
      matrixFile({ cluster: { agents: [{ mounts }] }, command: ["true"] }),
    );
    const { cluster } = loadMatrixFile(file).cells[0]!;
    await using connection = await connect();
    const onProgress = (text: string): void => assert.doesNotMatch(text, /^sending .*two$/);
    project.file("two/unsent", uniqueName("content"));
    const options = {
      deployed: undefined,
      ownership: { run: "run", cell: "cell", expires: undefined },
      onProgress,
      signal: undefined,
    };
    await assert.rejects(
      onMachine(connection.machine, () => planChange({ ...cluster, name: uniqueName("run-on") }, options)),
      { code: "ERR_ASSERTION" },
    );
    assert.deepEqual(await leftovers(), []);
  });

  it("goes on with its only machine after a reboot, and asks Mesos-DNS there @soak", async () => {
    const command = ["sh", "-c", `[ -e rebooted ] || sleep 200; ${framework.join(" ")}`];
    const change = { command, cluster: { mesosDns: { version: "0.6.0" } }, test: { timeout: "4m" } };
    const running = start(["bin/mesos-matrix", ...argsFor(change, lab.hosts.slice(0, 1))], {
      cwd: project.path,
      seconds: 550,
    });
    await running.sees(/test on lab1$/m);
    await lab.host(1).reboot();
    project.file("rebooted", "");
    const { stdout, stderr } = await running.ended;
    assert.deepEqual(outcomes(reportOf(stdout)), ["passed on lab1"], stderr);
    assert.match(stderr, /^lab1 joins the run$/m);
    assert.deepEqual(await leftovers(), []);
  });

  it("runs a cell again elsewhere if its machine loses power, and gc cleans that machine later @long", async () => {
    const script = `touch "begun-$MESOS_MATRIX_MESOS_VERSION"; until [ -e dead ]; do sleep 0.2; done; ${framework.join(" ")}`;
    const args = argsFor({
      versions: ["1.4.3", "1.11.0"],
      command: ["sh", "-c", script],
      test: { timeout: "4m" },
    });
    const running = start(["bin/mesos-matrix", ...args, "--fail-fast"], {
      cwd: project.path,
      env,
      seconds: 500,
    });
    await eventually("the test on lab2", 300, () =>
      Promise.resolve(existsSync(project.at("begun-1.11.0")) || undefined),
    );
    await lab.host(2).powerOff();
    project.file("dead", "");
    const { stdout, stderr, code } = await running.ended;
    await lab.host(2).powerOn();
    const report = reportOf(stdout);
    assert.deepEqual([code, outcomes(report)], [0, ["passed on lab1", "passed on lab1"]], stderr);
    assert.deepEqual(
      report.cells.flatMap(({ attempts }) => attempts),
      [],
    );
    assert.match(stderr, /^mesos=1\.11\.0: lost with lab2, and will start again$/m);
    const [, advice = ""] =
      /^when it is back, run: .*mesos-matrix (gc --on .*)$/m.exec(stderr) ?? assert.fail(stderr);

    assert.notDeepEqual(await leftovers(), []);
    const gc = await start(["/bin/sh", "-c", `bin/mesos-matrix ${advice}`], { env }).ended;
    assert.deepEqual([gc.code, await leftovers()], [0, []], gc.stdout + gc.stderr);
  });
});
