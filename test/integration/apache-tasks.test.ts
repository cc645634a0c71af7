import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { keepEvidence } from "../../automation/observation/evidence/keep";
import { localPlan } from "../../core/inventory/deployed";
import { docker } from "../../core/engine/docker";
import { behaviours } from "../release/behaviours/all";
import { fileServer, observe } from "../release/behaviours/behaviour";
import { cli, clusterText, Scratch, tearDown, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { addressOf } from "../helpers/mesos";
import { runTasks, type TaskUpdate } from "../helpers/small-frameworks";
import { until } from "../helpers/until";

const of = (updates: readonly TaskUpdate[], id: string): TaskUpdate[] =>
  updates.filter(({ task }) => task === id);

describe("a real Mesos cluster with executor authentication and domain sockets", function () {
  this.timeout(900_000);
  const name = uniqueName("it");
  const scratch = new Scratch();
  let master = "";

  before(async () => {
    const cluster = {
      mesos: { version: "1.11.0", image: "apache" },
      agents: [
        {
          // Each behaviour test needs an offer of at least 2 CPUs, even while its other tasks are running.
          resources: "cpus:8;mem:1024;disk:1024",
          flags: {
            authenticate_http_executors: true,
            http_executor_domain_sockets: true,
            jwt_secret_key: { file: scratch.file("key", "of an executor's token") },
            http_credentials: { secret: { file: scratch.file("credentials", "ops secret\n") } },
          },
        },
      ],
    };
    const file = clusterText(cluster, name);
    const { code, stderr } = await cli(["up", scratch.file("c.yaml", file)], {
      seconds: 800,
    });
    assert.equal(code, 0, stderr);
    master = await addressOf(`${name}-master-1`, 5050);
  });

  after(() => tearDown(name, scratch));

  describe("with tasks that fail", function () {
    inOrder(this);

    it("reports the same task states and messages as the Mesos executors", async () => {
      const updates = await runTasks(
        master,
        { good: "test -S $MESOS_DOMAIN_SOCKET", bad: "echo no key >&2; exit 3" },
        { group: false },
      );
      const begin = (task: string): TaskUpdate[] => [
        { task, state: "TASK_STARTING" },
        { task, state: "TASK_RUNNING" },
      ];
      const good = { task: "good", state: "TASK_FINISHED", message: "Command exited with status 0" };
      const bad = { task: "bad", state: "TASK_FAILED", message: "Command exited with status 3" };
      assert.deepEqual(of(updates, "good"), [...begin("good"), good]);
      assert.deepEqual(of(updates, "bad"), [...begin("bad"), bad]);
    });

    it("kills the rest of a task group when one task fails", async () => {
      const updates = await runTasks(
        master,
        {
          fails: "echo one of a group; until [ -e /tmp/waits ]; do sleep 0.1; done; exit 3",
          waits: "touch /tmp/waits; exec sleep 600",
        },
        { group: true },
      );
      assert.equal(of(updates, "fails").at(-1)?.state, "TASK_FAILED");
      assert.deepEqual(of(updates, "waits").at(-1), {
        task: "waits",
        state: "TASK_KILLED",
        message: "Command terminated with signal Terminated",
      });
    });

    it("reports the first task failure as the likely cause of a failed test", async () => {
      const plan = localPlan(name);
      assert.ok(plan);
      const now = new Date().toISOString();
      const outcome = { code: 1, signal: undefined, timedOut: false };
      const lines = [{ at: now, text: "expected TASK_FINISHED, got TASK_FAILED" }];
      const test = { started: now, ended: now, outcome, lines };
      const cell = { plan, out: scratch.at("cell") };
      const { cause, warnings } = await keepEvidence(cell, { kind: "ready" }, test, []);
      assert.deepEqual(warnings, []);
      const readOutput = (file: string): string => readFileSync(path.join(cell.out, file), "utf8");
      assert.match(readOutput("task-bad-stderr.log"), /^no key$/m);
      assert.match(readOutput("task-fails-stdout.log"), /^one of a group$/m);
      assert.equal(cause.id, "failed-task", cause.text);
      assert.match(cause.text, /^the task (?:bad|fails) on agent-1 ended as TASK_FAILED: /);
    });
  });

  // Mocha runs a group's own tests before its subgroups. These fail tasks too, so they must follow the group above.
  describe("with a sample of the recorded behaviours", () => {
    for (const behaviour of behaviours.filter(({ sample }) => sample)) {
      it(behaviour.title, async () => {
        const gateways = "{{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}";
        const host = (await docker(["inspect", "--format", gateways, `${name}-agent-1`])).trim();
        using files = await fileServer(host, "http");
        await observe(behaviour, {
          cluster: name,
          master,
          version: "1.11.0",
          host,
          files: files.url,
          image: "",
        });
      });
    }
  });

  it("serves a master web page that lists running tasks", async () => {
    const page = await fetch(`http://${master}/`);
    assert.equal(page.headers.get("content-type"), "text/html");
    assert.match(await page.text(), /Running tasks/);
  });

  it("has a keeper process that exits if it is stopped just before it restarts a failed program", async () => {
    const image = (await docker(["inspect", "--format", "{{.Image}}", `${name}-agent-1`])).trim();
    const container = `${name}-keeper`;
    const isolated = ["--name", container, "--network", "none", "--entrypoint", "mesos-keeper"];
    await docker(["run", "--detach", ...isolated, image, "sleep", "600"]);
    try {
      // The first run fails, and leaves a child that signals the keeper as soon as it has been reaped.
      const signalOnceReaped = "(while kill -0 $$; do sleep 0.05; done; kill -TERM 1) &";
      const failsOnce = `mkdir /tmp/failed || exec sleep 600; ${signalOnceReaped} exit 3`;
      await docker(["exec", "--detach", container, "mesos-keeper", "--use", "", "sh", "-c", failsOnce]);
      await until("the container's exit", async () =>
        (await docker(["inspect", "--format", "{{.State.Running}}", container])).trim() === "false"
          ? true
          : undefined,
      );
    } finally {
      await docker(["rm", "--force", container]);
    }
  });
});
