import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { verdictTable } from "../../automation/report/formats/table";
import { type Ran, runMatrix } from "../helpers/containers-example";
import { Scratch } from "../helpers/harness";
import { askMaster, awaitSubscription, shellContainer, subscribe } from "../helpers/shell-containers";

const inScheduler = (script: string): string =>
  `docker exec "$MESOS_MATRIX_CLUSTER-scheduler" sh -c '${script}'`;

describe("a cell with another Mesos master among its containers", () => {
  const verdictOf = ({ code, report }: Ran): unknown[] => [
    code,
    report.cells[0]?.untested,
    report.cells[0]?.reason.split("\n")[0],
  ];
  const outcome = async (master: string, MASTER: string): Promise<unknown[]> => {
    using scratch = new Scratch();
    const containers = {
      brain: await shellContainer(`${master} --work_dir=/tmp/master & wait`),
      scheduler: await shellContainer(subscribe, { environment: { MASTER } }),
    };
    const command = ["sh", "-c", `${askMaster} && ${inScheduler(awaitSubscription)}`];
    return verdictOf(await runMatrix(scratch, { command, cluster: { containers } }));
  };
  const ran = "your container brain ran another Mesos master";
  const untested = [5, true, `${ran}, and no framework registered with the cell's`];

  it("is untested if the scheduler used that master, even a silent one", async () => {
    assert.deepEqual(await outcome("mesos-master --quiet", "brain:5050"), untested);
  });

  it("is untested if only a log shows that master @soak", async () => {
    using scratch = new Scratch();
    const brain = await shellContainer("grep -m1 'started on' <(mesos-master --work_dir=/tmp/master 2>&1)", {
      job: true,
    });
    const config = { command: ["sh", "-c", askMaster], cluster: { containers: { brain } } };
    assert.deepEqual(verdictOf(await runMatrix(scratch, config)), untested);
  });

  it("passes if the scheduler used the cell's master @soak", async () => {
    assert.deepEqual(await outcome("mesos-master", "${MESOS_MATRIX_MASTER}"), [0, undefined, ran]);
  });
});

describe("the summary of a first failure", () => {
  const launch = `
    const { TestScheduler } = require(${JSON.stringify(require.resolve("../helpers/scheduler"))});
    TestScheduler.subscribe(process.env.MESOS_MATRIX_MASTER).then(async (scheduler) => {
      await scheduler.launch("work", "true", 0.1, { command: { value: "true", uris: [{ value: "/no/worker.sh" }] } });
      await scheduler.reached("work", "TASK_FAILED");
      console.log("expected 1 result, got 0");
      process.exit(1);
    });`;

  for (const record of [true, false])
    it(`quotes why Mesos failed a task that the test does not mention${record ? "" : ", without a record @soak"}`, async () => {
      using scratch = new Scratch();
      const { report } = await runMatrix(scratch, {
        command: ["node", scratch.file("test.js", launch)],
        test: { record },
      });
      assert.match(verdictTable(report), /work: TASK_FAILED.*Failed to fetch all URIs.*\/no\/worker\.sh/);
      for (const file of ["report.html", "report.md", "junit.xml"])
        assert.match(
          readFileSync(path.join(report.out, file), "utf8"),
          /asks that failed[^]*Failed to fetch all URIs/,
          file,
        );
    });

  it("names the variable of a container whose address for the master leads nowhere @soak", async () => {
    using scratch = new Scratch();
    const scheduler = await shellContainer(subscribe, {
      environment: { MASTER: "127.0.0.1:5050" },
      healthcheck: { test: "test -e /tmp/events" },
    });
    const { report } = await runMatrix(scratch, {
      command: ["false"],
      cluster: { containers: { scheduler } },
    });
    assert.match(
      verdictTable(report),
      /logged: curl.*\n.*MESOS_MATRIX_MASTER\} in containers\.scheduler\.environment\.MASTER/,
    );
  });
});

describe("a crash of one of our own programs", () => {
  const launch = (uris: readonly object[]): string => `
    const { TestScheduler } = require(${JSON.stringify(require.resolve("../helpers/scheduler"))});
    TestScheduler.subscribe(process.env.MESOS_MATRIX_MASTER).then(async (scheduler) => {
      await scheduler.launch("work", "true", 0.1, { command: { value: "true", uris: ${JSON.stringify(uris)} } });
      await scheduler.reached("work", "TASK_FAILED");
      process.exit(0);
    });`;
  const plant = (file: string, line: string): string =>
    `docker exec "$MESOS_MATRIX_CLUSTER-agent-1" sed -i '/${line}/s/^\\( *\\)/\\1{}["planted"]; /' /usr/libexec/mesos/mesos_tasks/${file}`;
  const assertError = ({ code, report }: Ran, reason: RegExp): void => {
    assert.deepEqual([code, report.cells[0]?.verdict], [1, "error"]);
    assert.match(verdictTable(report), reason);
  };

  for (const [what, program, bug, uris, record] of [
    ["the fetcher @long", "fetcher", plant("fetcher.py", "uri = item"), [{ value: "/etc/hostname" }], true],
    ["an executor @soak", "executor", plant("command_executor.py", "self._settings = "), [], true],
    [
      "an executor's start, without a record @soak",
      "executor",
      plant("command_executor.py", "loop = Loop"),
      [],
      false,
    ],
  ] as const)
    it(`is an error although the test passed, if it is in ${what}`, async () => {
      using scratch = new Scratch();
      const command = ["sh", "-c", `${bug} && node ${scratch.file("test.js", launch(uris))}`];
      const reason = new RegExp(`own mesos-${program} crashed: KeyError: 'planted'`);
      assertError(await runMatrix(scratch, { command, test: { record } }), reason);
    });

  it("is an error although the test passed, if it is in a proxy @soak", async () => {
    using scratch = new Scratch();
    const proxy = '"$MESOS_MATRIX_CLUSTER-leader.mesos"';
    const restarted = `until [ "$(docker inspect -f '{{.RestartCount}}' ${proxy})" = 1 ]; do sleep 0.2; done`;
    const command = ["sh", "-c", `${askMaster} && docker exec ${proxy} sh -c 'kill 1'; ${restarted}`];
    const ran = await runMatrix(scratch, {
      command,
      cluster: { leaderAddress: true },
      test: { timeout: "1m" },
    });
    assertError(ran, /own proxy leader.mesos crashed/);
  });
});
