import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { killScheduler, pidFile } from "../../../automation/drills/scheduler-process";
import { Scratch } from "../../helpers/harness";

describe("scheduler-dies for a plain process", () => {
  it("kills the process of the test that scheduler.pid names, once it is stopped", async () => {
    using scratch = new Scratch();
    const script = `sh -c 'echo $$ > "${scratch.path}/${pidFile}"; echo started; exec sleep 60'; exit $?`;
    const test = spawn("sh", ["-c", script], { stdio: ["ignore", "pipe", "ignore"] });
    await once(test.stdout, "data");
    let wasAlive = false;
    await killScheduler(scratch.path, () => Promise.resolve(void (wasAlive = test.exitCode === null)));
    assert.deepEqual([wasAlive, (await once(test, "exit"))[0]], [true, 137]);
  });

  it("kills the scheduler behind a wrapper too", async () => {
    using scratch = new Scratch();
    const wrapper = spawn("sh", ["-c", "sh -c 'echo started; exec sleep 60'; exit"], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    scratch.file(pidFile, `${wrapper.pid}\n`);
    await once(wrapper.stdout, "data");
    await killScheduler(scratch.path, () => Promise.resolve());
    // The output closes only when both have died.
    await once(wrapper, "close");
  });

  it("kills no process that the test did not start", async () => {
    using scratch = new Scratch();
    const starter = spawn("sh", ["-c", "sleep 60 >/dev/null & echo $!"], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    const [[output]] = (await Promise.all([once(starter.stdout, "data"), once(starter, "exit")])) as [
      [Buffer],
      unknown,
    ];
    const orphan = Number(output.toString());
    try {
      for (const text of [String(orphan), "", "no number"]) {
        scratch.file(pidFile, text);
        await assert.rejects(
          killScheduler(scratch.path, () => assert.fail("it was stopped")),
          /does not name a running process of the test/,
        );
      }
    } finally {
      process.kill(orphan);
    }
  });

  it("says both ways to take part if there is no file", async () => {
    using scratch = new Scratch();
    await assert.rejects(
      killScheduler(scratch.path, () => Promise.resolve()),
      /no container called scheduler[^]*write its process id into \$MESOS_MATRIX_OUT\/scheduler.pid/,
    );
  });
});
