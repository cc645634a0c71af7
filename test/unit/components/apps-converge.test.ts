import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { applyApp, keepApp } from "./one-app";
import { deleteApp } from "../../../core/apps/remove";
import type { AppClient } from "../../../core/apps/requests";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import type { JsonObject } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import type { AppPlan } from "../../../core/model/plan";
import { clusterSpec, marathon as marathonSpec, planInputs } from "../fixtures";
import { SimulatedMarathon } from "./simulated-marathon";

const read = (...names: string[]): string => readFileSync(path.join(packageRoot, ...names), "utf8");
const recorded = JSON.parse(read("test/unit/components/marathon-answers.json")) as Record<
  "web" | "oldNotation" | "tooLarge" | "failing",
  { sent: JsonObject; shown: JsonObject; queue: JsonObject }
> & { group: { sent: JsonObject; shown: JsonObject[] } };

const silent = (): void => undefined;

/** Plans the apps with a timeout of 0, because the simulated agents react instantly and one poll is enough. */
const plansOf = (...definitions: JsonObject[]): readonly AppPlan[] => {
  const apps = definitions.map((definition) => ({ definition }));
  return planCluster(clusterSpec({ marathon: marathonSpec(), apps, appsTimeout: 0 }), planInputs()).apps;
};
const planOf = (definition: JsonObject): AppPlan => plansOf(definition)[0]!;

const healthChecks = [{ protocol: "HTTP", portIndex: 0 }];
const app = (id: string, more: JsonObject = {}): JsonObject => ({
  ...{ id, cmd: "serve", cpus: 0.1, mem: 32, healthChecks },
  ...more,
});

async function deployed(definition: JsonObject, version?: string): Promise<SimulatedMarathon> {
  const marathon = new SimulatedMarathon(version);
  await applyApp(marathon, planOf(definition), silent);
  marathon.changes.length = 0;
  return marathon;
}

/** A fake Marathon client that answers GET requests from `answers` and records all other requests in `changes`. */
function replaying(answers: Record<string, unknown>): AppClient & { changes: string[] } {
  const changes: string[] = [];
  return {
    changes,
    ask: (method, address) => {
      const [path = ""] = address.split("?");
      if (method !== "GET") changes.push(`${method} ${path}`);
      return Promise.resolve({
        status: method !== "GET" || path in answers ? 200 : 404,
        body: answers[path] ?? {},
      });
    },
  };
}

describe("updating Marathon after apps or groups are removed from the cluster file", () => {
  const shop = { id: "/shop", apps: [app("web")], groups: [{ id: "back", apps: [app("db")] }] };

  it("stops the apps in a removed subgroup, even if it was the group's only subgroup", async () => {
    const marathon = await deployed(shop);
    await applyApp(marathon, planOf({ id: "/shop", apps: shop.apps }), silent);
    assert.deepEqual([marathon.running, marathon.groups], [["/shop/web"], ["/shop"]]);
  });

  it("stops a group's apps when the file replaces them with nested groups", async () => {
    const marathon = await deployed(shop);
    const groups = [{ id: "back", groups: [{ id: "sql", apps: [app("db")] }] }];
    await applyApp(marathon, planOf({ id: "/shop", groups }), silent);
    assert.deepEqual(marathon.running, ["/shop/back/sql/db"]);
  });

  it("removes only the groups that become empty", async () => {
    const marathon = await deployed(app("/shop/back/sql/db"));
    await applyApp(marathon, planOf(app("/shop/web")), silent);
    await deleteApp(marathon, planOf(app("/shop/back/sql/db")), silent);
    assert.deepEqual([marathon.running, marathon.groups], [["/shop/web"], ["/shop"]]);
    await deleteApp(marathon, planOf(app("/shop/web")), silent);
    assert.deepEqual(marathon.groups, []);
  });

  it("keeps a separately defined app when the group that contains it is removed", async () => {
    const [group, below] = plansOf({ id: "/shop", apps: [app("web")] }, app("/shop/back/db"));
    const marathon = new SimulatedMarathon();
    for (const plan of [below!, group!]) await applyApp(marathon, plan, silent);
    marathon.changes.length = 0;
    await keepApp(marathon, group!, silent);
    assert.deepEqual([marathon.running, marathon.changes], [["/shop/back/db", "/shop/web"], []]);
    await deleteApp(marathon, group!, silent);
    assert.deepEqual(marathon.running, ["/shop/back/db"]);
  });
});

describe("app reconciliation (keepApp) with an unchanged app", () => {
  const empty = { env: {}, labels: {}, args: null, constraints: [], dependencies: [], uris: [] };
  const cases: Record<string, JsonObject> = {
    "with empty values": app("/web", empty),
    "with numbers where Marathon uses strings": app("/web", { env: { N: 1 }, labels: { on: true } }),
    "with a key that Marathon ignores": app("/web", { instance: 2 }),
    "with relative dependencies": {
      id: "/shop",
      apps: [app("db"), app("web", { dependencies: ["db", "../shop/back/./cache"] })],
      groups: [{ id: "back", apps: [app("cache")] }],
    },
  };
  for (const [what, definition] of Object.entries(cases)) {
    it(`does not resend a definition ${what}`, async () => {
      for (const version of ["0.8.2", "1.4.13", "1.7.216"]) {
        const marathon = await deployed(definition, version);
        await keepApp(marathon, planOf(definition), silent);
        assert.deepEqual(marathon.changes, [], version);
      }
    });
  }

  it("does not resend apps or groups (using recorded Marathon responses)", async () => {
    const { web, oldNotation, group } = recorded;
    const [a, b, c] = group.shown as [JsonObject, JsonObject, JsonObject];
    const client = replaying({
      "/v2/groups/g": { id: "/g", apps: [a, b], groups: [{ id: "/g/sub", apps: [c], groups: [] }] },
      ...Object.fromEntries(
        [web.shown, oldNotation.shown, a, b, c].map((app) => [`/v2/apps${app.id as string}`, { app }]),
      ),
    });
    for (const { sent } of [web, oldNotation, group]) await keepApp(client, planOf(sent), silent);
    assert.deepEqual(client.changes, []);
  });
});

describe("app reconciliation (keepApp) after a manual change", () => {
  const additions: JsonObject[] = [
    { labels: { tier: "front", extra: "" } },
    { env: { DEBUG: "1" } },
    { instances: 2 },
    { constraints: [["hostname", "UNIQUE"]] },
    { user: "nobody" },
    { upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 1 } },
    { healthChecks: [{ ...healthChecks[0], gracePeriodSeconds: 5 }] },
    { portDefinitions: [{ port: 0 }, { port: 0 }] },
    { container: { type: "MESOS", volumes: [{ containerPath: "/a", hostPath: "/b", mode: "RO" }] } },
  ];
  const web = app("/shop/web", { labels: { tier: "front" } });

  for (const addition of additions) {
    const [key = ""] = Object.keys(addition);
    it(`reverts a change to "${key}" in a standalone app and in a group`, async () => {
      for (const definition of [web, { id: "/shop", apps: [web] }]) {
        const marathon = await deployed(definition);
        const before = (await marathon.app("/shop/web"))[key];
        await marathon.byHand("PUT", "/v2/apps/shop/web", addition);
        const messages: string[] = [];
        await keepApp(marathon, planOf(definition), (line) => messages.push(line));
        assert.deepEqual((await marathon.app("/shop/web"))[key], before);
        assert.match(messages[0] ?? "", new RegExp(`^/shop/web was changed in Marathon \\(${key}`));
      }
    });
  }

  it("removes a manually added label (using recorded Marathon responses)", async () => {
    const { sent, shown } = recorded.web;
    const client = replaying({ "/v2/apps/web": { app: { ...shown, labels: { tier: "front", a: "b" } } } });
    await keepApp(client, planOf(sent), silent);
    assert.deepEqual(client.changes, ["PUT /v2/apps/web"]);
  });

  it("reverts changes on Marathon versions before 1.4, where PUT cannot replace an app", async () => {
    const marathon = await deployed(web, "0.8.2");
    await marathon.byHand("PUT", "/v2/apps/shop/web", { env: { DEBUG: "1" }, instances: 2 });
    await keepApp(marathon, planOf(web), silent);
    assert.deepEqual([(await marathon.app("/shop/web")).env, marathon.running], [{}, ["/shop/web"]]);
  });

  it("removes manually added apps and subgroups without restarting the other apps", async () => {
    const shop = { id: "/shop", apps: [web] };
    const marathon = await deployed(shop);
    const tasks = marathon.tasks.map(({ id }) => id);
    await marathon.byHand("PUT", "/v2/apps/shop/extra", app("/shop/extra"));
    await marathon.byHand("PUT", "/v2/apps/shop/more/extra", app("/shop/more/extra"));
    await keepApp(marathon, planOf(shop), silent);
    assert.deepEqual([marathon.tasks.map(({ id }) => id), marathon.groups], [tasks, ["/shop"]]);
  });
});

describe("app definition normalisation", () => {
  it("adds a default port index to the health checks of apps in a group", async () => {
    const checked = app("db", { healthChecks: [{ protocol: "TCP" }, { port: 80 }] });
    const marathon = await deployed({ id: "/shop", groups: [{ id: "back", apps: [checked] }] });
    const shown = await marathon.app("/shop/back/db");
    assert.equal(shown.tasksHealthy, 1);
    assert.deepEqual(shown.healthChecks, [{ protocol: "TCP", portIndex: 0 }, { port: 80 }]);
  });

  it("converts numbers and booleans in labels, env and constraints to strings", async () => {
    const typed = {
      labels: { HAPROXY_0_PORT: 10080 },
      env: { ON: true },
      constraints: [["hostname", "MAX_PER", 2]],
    };
    for (const definition of [app("/shop/web", typed), { id: "/shop", apps: [app("web", typed)] }]) {
      const { labels, env, constraints } = await (await deployed(definition)).app("/shop/web");
      assert.deepEqual(
        [labels, env, constraints],
        [{ HAPROXY_0_PORT: "10080" }, { ON: "true" }, [["hostname", "MAX_PER", "2"]]],
      );
    }
  });
});

describe("stuck deployment diagnosis", () => {
  it("reports that an app's old tasks are using the resources that its new tasks need", async () => {
    const full = app("/web", { cpus: 1, instances: 3 });
    const marathon = await deployed(full);
    await assert.rejects(
      applyApp(marathon, planOf({ ...full, cmd: "serve --fast" }), silent),
      /: 0 of 3 new instances are healthy, 3 old ones still run; Marathon declines offers: too few CPUs on 3 agents\n.*upgradeStrategy: \{ minimumHealthCapacity: 0,/,
    );
    const upgradeStrategy = { minimumHealthCapacity: 0, maximumOverCapacity: 0 };
    await applyApp(marathon, planOf({ ...full, cmd: "serve --fast", upgradeStrategy }), silent);
  });

  it("reports that too few agents satisfy a constraint", async () => {
    await assert.rejects(
      deployed(app("/web", { instances: 4, constraints: [["hostname", "UNIQUE"]] })),
      /3 of 4 instances are healthy; Marathon declines offers: constraints not met on 3 agents\n.*constraints/,
    );
  });

  const stuck = ({ shown, queue }: typeof recorded.failing): Promise<void> => {
    const id = shown.id as string;
    return applyApp(
      replaying({ [`/v2/apps${id}`]: { app: shown }, "/v2/queue": queue }),
      planOf({ id }),
      silent,
    );
  };

  it("reports that no agent has enough CPUs (using recorded Marathon responses)", async () => {
    await assert.rejects(
      stuck(recorded.tooLarge),
      /0 of 1 instances run; Marathon declines offers: too few CPUs on 2 agents\n.*agents more/,
    );
  });

  it("reports the launch delay after a task fails (using recorded Marathon responses)", async () => {
    await assert.rejects(stuck(recorded.failing), /status 3\n.*next launch by 68 s \(backoffSeconds\)/);
  });
});

describe("the simulated Marathon with the documented example app", () => {
  it("has enough resources to redeploy the example app in docs/services.md", async () => {
    const [, yaml = ""] = /```yaml\n(.*?)```/s.exec(read("docs", "services.md")) ?? [];
    const { apps, agents } = parseCluster(yaml, "services.md", { defaultName: "example" });
    assert.match(JSON.stringify(agents), /^\[\{"count":3,.*"cpus:1;mem:512;/);
    const { definition } = apps[0] as { definition: JsonObject };
    const marathon = await deployed(definition);
    const old = marathon.tasks.map(({ id }) => id);
    await applyApp(marathon, planOf({ ...definition, cmd: "serve --fast" }), silent);
    assert.equal(marathon.tasks.filter(({ id }) => !old.includes(id)).length, 3);
  });
});
