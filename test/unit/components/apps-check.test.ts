import assert from "node:assert/strict";
import { applyApp } from "./one-app";
import { checkApps } from "../../../core/apps/check";
import type { AppClient } from "../../../core/apps/requests";
import { stderrQuote } from "../../../core/apps/stderr";
import type { AppPlan } from "../../../core/model/plan";
import { SimulatedMarathon } from "./simulated-marathon";

const healthChecks = [{ protocol: "HTTP", portIndex: 0 }];
const web: AppPlan = {
  key: "app-web",
  id: "/web",
  kind: "app",
  definition: { id: "/web", cmd: "serve", cpus: 0.1, mem: 32, instances: 3, healthChecks },
  timeoutSeconds: 0,
};
const now = { timeoutSeconds: 0 };

async function deployed(): Promise<SimulatedMarathon> {
  const marathon = new SimulatedMarathon();
  await applyApp(marathon, web, () => undefined);
  return marathon;
}

/** A Marathon that shows what `app` returns, and whose failed tasks have written `stderr`. */
const showing = (app: () => object, stderr = ""): AppClient => ({
  ask: (_method, path) => Promise.resolve({ status: 200, body: path === "/v2/queue" ? {} : { app: app() } }),
  stderrOf: () => Promise.resolve(stderr),
});

const lastTaskFailure = { taskId: "web.1", host: "a", state: "TASK_FAILED", version: "2" };

describe("checking the apps of a running cluster", () => {
  it("only notes an app that was scaled down, and changes nothing", async () => {
    const marathon = await deployed();
    await marathon.byHand("PUT", "/v2/apps/web", { instances: 0 });
    const [app] = (await checkApps(marathon, [web], now)).apps;
    assert.deepEqual([app?.ready, app?.changed, marathon.changes], [true, "scaled", []]);
  });

  it("only notes a deleted app, unless it was never deployed", async () => {
    const marathon = await deployed();
    await marathon.byHand("DELETE", "/v2/apps/web");
    const [deleted] = (await checkApps(marathon, [web], now)).apps;
    assert.deepEqual([deleted?.ready, deleted?.changed], [true, "deleted"]);
    const [absent] = (await checkApps(marathon, [web], { ...now, undeployed: [web] })).apps;
    assert.deepEqual(
      [absent?.ready, absent?.text],
      [false, "/web: was never deployed; update the cluster again"],
    );
  });

  it("fails an app that was scaled down if its remaining instance is dead", async () => {
    const { apps } = await checkApps(
      showing(() => ({ instances: 1, healthChecks })),
      [web],
      now,
    );
    assert.equal(apps[0]?.ready, false);
  });

  it("waits until the instances are back", async () => {
    let polls = 0;
    const app = (): object => ({
      instances: 3,
      healthChecks,
      tasksRunning: 3,
      tasksHealthy: polls++ < 1 ? 0 : 3,
    });
    const { apps } = await checkApps(showing(app), [web], { timeoutSeconds: 60 });
    assert.deepEqual(apps, [{ id: "/web", ready: true, text: "/web: 3 of 3 instances are healthy" }]);
  });

  it("does not trust a single look at an app without health checks that has failed before", async () => {
    let polls = 0;
    const app = (): object => ({
      instances: 3,
      lastTaskFailure,
      ...(polls++ === 0 && { tasksRunning: 3, tasks: [{ id: "web.2" }] }),
    });
    assert.equal((await checkApps(showing(app), [web], now)).apps[0]?.ready, false);
  });

  it("fails an app that always seems to run, but with a new task each time", async () => {
    let polls = 0;
    const app = (): object => ({
      instances: 3,
      tasksRunning: 3,
      lastTaskFailure,
      tasks: [{ id: `web.${polls++}` }],
    });
    const { apps } = await checkApps(showing(app), [web], now);
    assert.deepEqual(apps, [{ id: "/web", ready: false, text: "/web: its tasks keep ending" }]);
  });

  it("quotes the stderr of a crashing app without its secrets", async () => {
    const app = { instances: 3, lastTaskFailure, env: { TOKEN: "hunter2-token" } };
    const client = showing(() => app, "login with hunter2-token failed\n");
    const { explanations } = await checkApps(client, [{ ...web, secretEnv: ["TOKEN"] }], now);
    assert.deepEqual(explanations, [
      "the stderr of the last failed task of /web ends with:\n  | login with [secret] failed",
    ]);
  });

  it("quotes no task of an earlier definition, whose secrets may have been others", async () => {
    const app = { instances: 3, lastTaskFailure, versionInfo: { lastConfigChangeAt: "3" } };
    assert.deepEqual(
      (
        await checkApps(
          showing(() => app, "old"),
          [web],
          now,
        )
      ).explanations,
      [],
    );
  });

  it("does not blame an app's command for the failure of an earlier one", async () => {
    const textAfter = async (lastConfigChangeAt: string): Promise<string | undefined> => {
      const failure = { ...lastTaskFailure, message: "Command exited with status 127" };
      const app = {
        cmd: "serve",
        instances: 3,
        lastTaskFailure: failure,
        versionInfo: { lastConfigChangeAt },
      };
      return (
        await checkApps(
          showing(() => app),
          [web],
          now,
        )
      ).apps[0]?.text;
    };
    assert.match((await textAfter("2")) ?? "", /do not have the program in "serve"/);
    assert.equal(await textAfter("3"), "/web: 0 of 3 instances run");
  });
});

describe("the quote of a task's stderr", () => {
  it("has the task's own last lines, without control characters", () => {
    const own = Array.from({ length: 30 }, (_, i) => `line ${i}`);
    const text = [...own, "\u001b[2Jgone", "I0103 01:11:48.1234 17 exec.cpp:162] Version: 1.11.0", ""].join(
      "\n",
    );
    const lines = stderrQuote("/web", text, []).split("\n");
    assert.deepEqual([lines[1], lines.at(-1)], ["  | line 19", "  | \\x1b[2Jgone"]);
  });
});
