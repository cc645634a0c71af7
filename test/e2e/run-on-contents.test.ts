import assert from "node:assert/strict";
import { existsSync, mkdirSync } from "node:fs";
import * as path from "node:path";
import type { CellResult } from "../../automation/report/run-report";
import { docker } from "../../core/engine/docker";
import { localBase } from "../../core/images/debian-base";
import { dockerProxyImage } from "../../core/images/sources/helper-images";
import { ownImage } from "../../core/images/sources/user-image";
import { reconnect } from "../../core/hosts/machines/connect";
import { onMachine } from "../../core/system/machine-selection";
import { cli, quietOptions, reportOf, start, uniqueName } from "../helpers/harness";
import { loadImage, pack } from "../helpers/image-archive";
import { verifiedMatrixFile } from "../helpers/matrix-file";
import { needsLab } from "../helpers/needs";
import { useScratch } from "../helpers/scratch";
import { until } from "../helpers/until";
import type { Lab } from "../lab/lab";
import { clusterObjectsOn, loginTo, preload, runOn, startMachines } from "../lab/machines";

type Change = Parameters<typeof verifiedMatrixFile>[0];

needsLab.describe("the files and images of a cell on another machine", function () {
  this.timeout(600_000);
  let lab: Lab;
  const project = useScratch();

  before(async () => void (lab = await startMachines(1)));
  after(() => lab[Symbol.asyncDispose]());

  const on = (): string[] => ["--on", JSON.stringify(runOn(lab))];
  const argsFor = (change: Change): string[] => {
    const file = project.file(
      "matrix.yaml",
      verifiedMatrixFile({ ...change, test: { timeout: "3m", ...change.test } }),
    );
    return ["run", file, "--json", ...on()];
  };
  async function run(change: Change, ...more: string[]): Promise<CellResult & { readonly stderr: string }> {
    const { stdout, stderr } = await cli([...argsFor(change), ...more], { cwd: project.path, seconds: 500 });
    assert.notEqual(stdout, "", stderr);
    return { ...reportOf(stdout).cells[0]!, stderr };
  }
  const leftovers = (): Promise<string[]> => clusterObjectsOn(lab.host(1));
  const assertPassed = ({ verdict, reason, unverified }: CellResult): void =>
    assert.deepEqual([verdict, reason, unverified], ["passed", "", undefined]);
  const assertUnverified = ({ verdict, reason, unverified }: CellResult, why: RegExp): void => {
    assert.match(reason, why);
    assert.deepEqual([verdict, unverified], ["failed", true]);
  };
  const onAgent = (script: string): string => `docker exec "$MESOS_MATRIX_CLUSTER-agent-1" sh -c '${script}'`;

  it("are one copy for a container and the test, from which the results come back, and nothing stays", async () => {
    project.file(".env", "KEY=1");
    for (const folder of ["data/logs", "reports"]) mkdirSync(project.at(folder), { recursive: true });
    const scheduler = {
      ...{ image: localBase, init: true, volumes: ["./data/logs:/logs:rw"] },
      command: ["sh", "-c", "echo started >/logs/log; exec sleep infinity"],
      healthcheck: { test: "test -s /logs/log" },
    };
    const mounts = [
      { source: "data", target: "/data" },
      { source: "reports", target: "/reports", readOnly: false },
    ];
    const script = `cmp /data/logs/log data/logs/log && echo '<testsuite><testcase name="one"/></testsuite>' >/reports/a.xml`;
    const cell = await run({
      cluster: { containers: { scheduler } },
      command: ["sh", "-c", script],
      test: { image: localBase, mounts, framework: false, parallel: false, junit: "reports/*.xml" },
    });
    assertPassed(cell);
    assert.equal(cell.tests?.cases.length, 1);
    assert.ok(!existsSync(project.at("data/logs/log")));
    assert.deepEqual(await leftovers(), []);
  });

  it("must not differ from those that a test on this machine sees, except in its logs @soak", async () => {
    const change = (script: string): Change => ({
      cluster: { agents: [{ mounts: [{ source: ".", target: "/app", readOnly: false }] }] },
      command: ["sh", "-c", `date >>test.log; mkdir -p .cache; ${script}`],
      test: { framework: false },
    });
    project.file("job.sh", "exit 0");
    project.file("test.log", "");
    const job = onAgent("sh /app/job.sh");
    assertPassed(await run(change(job)));
    assertUnverified(
      await run(change(`echo 'exit 1' >job.sh; ${job} && ${onAgent("touch /app/fatal")} && [ ! -e fatal ]`)),
      /job\.sh changed on this machine.*\n.*test\.build.*\n.*wrote to fatal/,
    );
  });

  it("count as read if the cluster did that before the test began @soak", async () => {
    project.file("conf/env", '{"PATH":"/usr/bin:/bin"}');
    const agent = {
      mounts: [{ source: "conf", target: "/conf" }],
      flags: { executor_environment_variables: "file:///conf/env" },
    };
    const command = ["sh", "-c", "echo >>conf/env"];
    assertUnverified(
      await run({ cluster: { agents: [agent] }, command, test: { framework: false } }),
      /conf\/env changed on this machine/,
    );
    assert.deepEqual(await leftovers(), []);
  });

  it("follow an edit on a warm cluster, which keeps the only copy @soak", async () => {
    project.file("conf/a", "");
    project.file("large", Buffer.alloc(5e6));
    const change = {
      cluster: { agents: [{ mounts: [{ source: "conf", target: "/conf" }] }] },
      command: ["sh", "-c", "cat word; mkdir once"],
      test: { image: localBase, framework: false },
    };
    project.file("word", "first");
    const first = await run(change, "--reuse");
    try {
      project.file("word", "second");
      const second = await run(change, "--reuse");
      assert.deepEqual([second.verdict, second.reused, second.testTail], ["passed", true, ["second"]]);
      assert.match(second.stderr, /^lab1: sending 0 MB of /m);
    } finally {
      await cli(["down", first.cluster!]);
    }
    assert.deepEqual(await leftovers(), []);
  });

  for (const [moment, line, volume] of [
    ["sends them", /^lab1: sending \d+ MB of /m, "-sent-"],
    ["gives a cell its copy", /create on lab1$/m, "-copy-"],
  ] as const)
    it(`are removed if the run is interrupted while it ${moment} @soak`, async () => {
      for (let i = 0; i < 10_000; i++) project.file(`many/${i}`, "");
      const args = argsFor({ command: ["true"], test: { image: localBase, framework: false } });
      const running = start(["bin/mesos-matrix", ...args], { cwd: project.path, seconds: 500 });
      await running.sees(line);
      await until("the volume", async () => (await leftovers()).find((name) => name.includes(volume)));
      running.child.kill("SIGINT");
      const { code, stderr } = await running.ended;
      assert.deepEqual([code, await leftovers()], [130, []], stderr);
    });

  it("are removed or named by the next run after a kill, and removed by gc @soak", async () => {
    const change = {
      command: ["sh", "-c", "[ -e next ] || sleep 170"],
      test: { image: localBase, framework: false },
    };
    const logins = (): Promise<string> =>
      lab.host(1).must("sh", "-c", "grep -als '^sshd.*: dev' /proc/[0-9]*/cmdline; true");
    const kill = async (): Promise<void> => {
      const running = start(["bin/mesos-matrix", ...argsFor(change)], { cwd: project.path, seconds: 500 });
      await running.sees(/test on lab1$/m);
      assert.notEqual(await logins(), "");
      running.child.kill("SIGKILL");
      await running.ended;
      await until("the end of its login", async () => (await logins()) === "" || undefined);
    };
    const sent = async (): Promise<string[]> => (await leftovers()).filter((name) => name.includes("-sent-"));
    await kill();
    assert.equal((await sent()).length, 1);
    project.file("next", "");
    const { stderr } = await run(change);
    assert.match(stderr, /^earlier runs have left \S+ on lab1\n.*mesos-matrix gc --on /m);
    assert.deepEqual(await sent(), []);

    change.command[2] = "sleep 170";
    await kill();
    await until(
      "gc to remove everything",
      async () => {
        await cli(["gc", ...on()]);
        return (await leftovers()).length === 0 || undefined;
      },
      200,
    );
  });

  describe("if the machine has another image under the same name", () => {
    let image: string;
    const built = new Set<string>();
    const idThere = (): Promise<string> =>
      lab.host(1).must("docker", "inspect", "--format", "{{.Id}}", image);
    const build = async (script: string): Promise<void> => {
      project.file("task/job.sh", script);
      const args = ["build", "--quiet", "--tag", image, project.at("task")];
      built.add((await docker(args, { timeout: 200, env: { DOCKER_BUILDKIT: "0" } })).trim());
    };
    let theirs: string;
    const dockerTask = [process.execPath, path.join(__dirname, "../fixtures/programs/docker-task.js")];

    beforeEach(async () => {
      // Our own images have this prefix too.
      image = `mesos-matrix/${uniqueName("run-on")}:dev`;
      project.file("image", image);
      project.file("task/Dockerfile", `FROM ${localBase}\nLABEL test=${image}\nCOPY job.sh /\n`);
      const recipe = `FROM ${localBase}\nRUN echo 'echo theirs' >/job.sh`;
      await lab
        .host(1)
        .must("sh", "-c", 'echo "$0" | DOCKER_BUILDKIT=0 docker build -q -t "$1" -', recipe, image);
      theirs = await idThere();
    });
    afterEach(async () => {
      for (const one of [image, ...built]) await docker(["image", "rm", one]).catch(() => undefined);
      built.clear();
      assert.equal(await idThere(), theirs);
    });

    it("are this machine's for a Docker task, or the cell does not pass @soak", async () => {
      await preload(lab, [await dockerProxyImage(quietOptions)]);
      const change = {
        cluster: { agents: [{ containerizers: "docker,mesos", resources: "cpus:1;mem:512" }] },
        command: dockerTask,
      };
      await build("exit 1");
      assertUnverified(await run(change), /Docker tasks ran another image than this machine's \S+run-on/);

      project.file("task/job.sh", "exit 2");
      const test = { build: ["sh", "-c", 'DOCKER_BUILDKIT=0 docker build -q -t "$(cat image)" task'] };
      const { verdict, unverified, failedTasks } = await run({ ...change, test });
      assert.deepEqual([verdict, unverified], ["failed", undefined]);
      assert.match(JSON.stringify(failedTasks), /status 2/);
    });

    it("are not passed off as this machine's if an agent has its own docker_socket @soak", async () => {
      await build("exit 0");
      const agent = {
        containerizers: "docker,mesos",
        resources: "cpus:1;mem:512",
        flags: { docker_socket: "/run/docker.sock" },
      };
      const change = { cluster: { agents: [agent] }, command: dockerTask, test: { env: { IMAGE: image } } };
      assertUnverified(await run(change), /ran another image than this machine's .*\n.*push or pull it/);

      await lab.host(1).must("sh", "-c", 'docker tag "$0" aside && docker rmi "$0"', image);
      try {
        assertUnverified(await run(change), /could not get this machine's .*\n.*push or pull it/);
      } finally {
        await lab.host(1).must("docker", "tag", "aside", image);
      }
    });

    it("are those of the run's start on a machine that comes back, and nothing is said to stay @soak", async () => {
      await build("cat word");
      project.file("word", "first");
      // The machine's own /dev/shm is empty again after its reboot.
      await lab.host(1).must("touch", "/dev/shm/wait");
      const args = argsFor({
        command: ["sh", "-c", "[ ! -e /shm/wait ] || sleep 170; sh /job.sh"],
        test: { image, mounts: [{ source: "/dev/shm", target: "/shm" }], framework: false },
      });
      const running = start(["bin/mesos-matrix", ...args], { cwd: project.path, seconds: 550 });
      await running.sees(/test on lab1$/m);
      project.file("word", "second");
      await build("echo rebuilt");
      await lab.host(1).reboot();
      const { stdout, stderr } = await running.ended;
      assert.match(stderr, /^lab1 joins the run$/m);
      assert.deepEqual(reportOf(stdout).cells[0]!.testTail, ["first"], stderr);
      assert.doesNotMatch(stderr, /may still have/);
      assert.deepEqual(await leftovers(), []);
    });

    it("are this machine's for the test, also as the base of its Dockerfile, or from an archive @soak", async () => {
      await build("echo ours");
      project.file("test/Dockerfile", `FROM ${image}\nRUN touch /built\n`);
      for (const source of [image, { build: "test" }]) {
        const { testTail, stderr } = await run({
          command: ["sh", "/job.sh"],
          test: { image: source, framework: false },
        });
        assert.deepEqual(testTail, ["ours"], stderr);
      }
      await docker(["save", "--output", project.at("image.tar"), image], { timeout: 300 });
      await using connection = await reconnect({
        name: "lab1",
        login: loginTo(lab, lab.host(1).address),
        pool: undefined,
      });
      const { id } = await onMachine(connection.machine, () =>
        ownImage({ kind: "archive", file: project.at("image.tar") }, quietOptions),
      );
      assert.ok(built.has(id));
    });

    it("are refused if this machine's is for another processor @soak", async () => {
      const layers = [await pack(project.path, project.at("layer.tar"), ["image"])];
      await loadImage({ name: image, architecture: "arm64", layers, config: {} });
      const args = argsFor({ command: ["sh", "/job.sh"], test: { image, framework: false } });
      const { code, stderr } = await cli(args, { cwd: project.path, seconds: 200 });
      assert.match(stderr, /is for arm64, but lab1 needs an image for x86-64\n.*--platform linux\/amd64/);
      assert.equal(code, 3);
    });
  });
});
