import assert from "node:assert/strict";
import { mock } from "node:test";
import { awaitServices } from "../../../core/change/app-readiness";
import * as observation from "../../../core/observation/observe";
import { replace } from "../../helpers/replace";
import { withAppFiles } from "../../../core/config/services/app-files";
import { planCluster } from "../../../core/plan/cluster";
import { applyApp, keepApp } from "./one-app";
import { appIds } from "../../../core/model/spec/app-definition";
import { changedSettings } from "../../../core/apps/drift";
import { deleteApp } from "../../../core/apps/remove";
import { AppError, type AppClient } from "../../../core/apps/requests";
import type { JsonObject } from "../../../core/model/spec/spec";
import { appState, Steadiness, type AppState } from "../../../core/apps/health";
import { imageOf } from "../../../core/model/inputs";
import type { AppPlan } from "../../../core/model/plan";
import { refusals } from "../config/problems";
import { clusterSpec, marathon, planInputs } from "../fixtures";

const silent = (): void => undefined;

const isAsGiven = (shown: JsonObject, given: JsonObject): boolean =>
  changedSettings(shown, given).length === 0;

const web: AppPlan = {
  key: "app-web",
  id: "/web",
  kind: "app",
  definition: { id: "/web", instances: 2 },
  timeoutSeconds: 1,
};

/** A fake Marathon client that gets its responses from `answer` and records all requests in `asked`. */
const marathonOf = (
  answer: (request: string, n: number) => { status: number; body: unknown },
): AppClient & { asked: string[] } => {
  const asked: string[] = [];
  return {
    asked,
    ask: (method, path) => Promise.resolve(answer(`${method} ${path}`, asked.push(`${method} ${path}`))),
  };
};

describe("app planning", () => {
  it("normalises ids and expands variables in app definitions", () => {
    const spec = clusterSpec({
      marathon: marathon(),
      apps: [
        {
          definition: {
            id: "web",
            cmd: "run ${MESOS_MATRIX_ZK} ${PORT0}",
            env: { M: "${MESOS_MATRIX_MARATHON}" },
          },
        },
        { definition: { id: "/shop", apps: [{ id: "a", args: ["${MESOS_MATRIX_MESOS_VERSION}"] }] } },
      ],
    });
    const { apps } = planCluster(spec, planInputs());
    assert.deepEqual(apps, [
      {
        key: "app-web",
        id: "/web",
        kind: "app",
        definition: {
          id: "/web",
          cmd: "run zk://10.192.16.11:2181/mesos ${PORT0}",
          env: { M: "http://10.192.16.31:8080" },
        },
        timeoutSeconds: 300,
      },
      {
        key: "app-shop",
        id: "/shop",
        kind: "group",
        definition: { id: "/shop", apps: [{ id: "a", args: ["1.11.0"] }] },
        timeoutSeconds: 300,
      },
    ]);
  });

  it("waits for the Mesos-DNS name of each app that has instances", async () => {
    const apps = [{ id: "/v1.web" }, { id: "/none", instances: 0 }, { id: "/shop", apps: [{ id: "a" }] }];
    const spec = clusterSpec({
      marathon: marathon({ flags: { framework_name: "Apps" } }),
      mesosDns: { version: "0.6.0", image: undefined, domain: "test", config: {} },
      apps: apps.map((definition) => ({ definition })),
    });
    const inputs = planInputs();
    const images = { ...inputs.images, mesosDns: imageOf(inputs.images, "masters") };
    const plan = planCluster(spec, { ...inputs, images });
    const asked = replace(observation, "observe", () => []);
    await awaitServices(plan, { onProgress: silent, signal: new AbortController().signal }).finally(() =>
      mock.reset(),
    );
    assert.deepEqual(
      asked[0]?.[0].nodes.map(({ dns }) => dns?.name),
      ["v1-web.apps.test", "a-shop.apps.test"],
    );
  });

  it("reports the line and column of an error in an app file", () => {
    const spec = clusterSpec({ apps: [{ file: "a.json" }, { definition: { id: "/b" } }] });
    const good = withAppFiles(spec, () => '{ "id": "/a", "cmd": "true" }');
    assert.deepEqual(good.apps[0], { definition: { id: "/a", cmd: "true" } });
    const exported = withAppFiles(spec, () => '{ "app": { "id": "/a", "tasksRunning": 1 } }');
    assert.deepEqual(exported.apps[0], { definition: { id: "/a" } });
    const [wrong] = refusals(() => withAppFiles(spec, () => '{\n  "id": "/A" }'), "id: invalid");
    assert.deepEqual(wrong?.place, { file: "a.json", line: 2, column: 9 });
    const [twice] = refusals(() => withAppFiles(spec, () => '{ "id": "b" }'), "apps: invalid");
    assert.match(twice?.message ?? "", /"\/b".*a\.json/);
    const [none] = refusals(() => withAppFiles(spec, () => "[]"), "apps: invalid");
    assert.match(none?.message ?? "", /object/);
  });
});

describe("app deployment", () => {
  it("waits until all instances of the app are healthy", async () => {
    const client = marathonOf((request, n) => {
      if (request.startsWith("PUT")) return n === 1 ? { status: 503, body: {} } : { status: 200, body: {} };
      const healthy = n < 4 ? 1 : 2;
      return {
        status: 200,
        body: {
          app: { instances: 2, tasksRunning: 2, tasksHealthy: healthy, healthChecks: [{}], deployments: [] },
        },
      };
    });
    const messages: string[] = [];
    await applyApp(client, web, (line) => messages.push(line));
    assert.deepEqual(messages, ["/web: 1 of 2 instances are healthy", "/web is healthy"]);
    assert.equal(client.asked.filter((one) => one.startsWith("PUT /v2/apps/web?force=true")).length, 2);
  });

  it("fails with Marathon's message if Marathon rejects the app", async () => {
    const client = marathonOf(() => ({
      status: 422,
      body: { message: "Object is not valid", details: [{ path: "/cmd", errors: ["is wrong"] }] },
    }));
    await assert.rejects(applyApp(client, web, silent), (error) => {
      assert.ok(error instanceof AppError);
      assert.equal(error.message, "Marathon refuses /web: 422 Object is not valid; /cmd is wrong");
      return true;
    });
  });

  it("reports the progress and the last task failure if the deployment times out", async () => {
    const lastTaskFailure = { state: "TASK_FAILED", message: "Command exited with status 1" };
    const client = marathonOf(() => ({
      status: 200,
      body: { app: { instances: 2, tasksRunning: 0, deployments: [{}], lastTaskFailure } },
    }));
    await assert.rejects(
      applyApp(client, web, silent),
      /\/web is not healthy after .* s: appsTimeout\): \/web: 0 of 2 instances run, the last failure: TASK_FAILED Command exited/,
    );
  });

  it("waits until a deleted app is gone", async () => {
    const client = marathonOf((request, n) =>
      request.startsWith("DELETE")
        ? { status: 200, body: { deploymentId: "d" } }
        : { status: 200, body: n < 4 ? [{ id: "d" }] : [] },
    );
    await deleteApp(client, { ...web, timeoutSeconds: 60 }, silent);
    assert.equal(client.asked.length, 4);
    await deleteApp(
      marathonOf(() => ({ status: 404, body: {} })),
      web,
      silent,
    );
  });

  it('resends an app on the next "up" only if it is missing or has changed', async () => {
    const well = { tasksRunning: 2, tasksHealthy: 2, healthChecks: [{}], deployments: [] };
    const putRequests = async (shown: (n: number) => object | undefined): Promise<string[]> => {
      const client = marathonOf((request, n) => {
        const app = request.startsWith("PUT") ? {} : shown(n);
        return { status: app === undefined ? 404 : 200, body: { app } };
      });
      await keepApp(client, checked, silent);
      return client.asked.filter((one) => one.startsWith("PUT"));
    };
    const put = ["PUT /v2/apps/web?force=true&partialUpdate=false"];
    const asGiven = { ...well, id: "/web", instances: 2, cpus: 1 };
    const checked = { ...web, definition: { ...web.definition, healthChecks: [{}] } };
    assert.deepEqual(await putRequests(() => asGiven), []);
    assert.deepEqual(await putRequests((n) => (n === 1 ? undefined : asGiven)), put);
    assert.deepEqual(await putRequests((n) => (n === 1 ? { ...asGiven, instances: 1 } : asGiven)), put);
    const sick = marathonOf(() => ({ status: 200, body: { app: { ...asGiven, tasksHealthy: 1 } } }));
    await assert.rejects(keepApp(sick, checked, silent), /\/web: 1 of 2 instances are healthy/);
  });

  it("treats Marathon 1.5's app format as equivalent to the older format", () => {
    const given = {
      ...{ id: "/old", uris: ["http://x/a.tgz"], ports: [0], acceptedResourceRoles: ["*"] },
      container: {
        type: "DOCKER",
        docker: { image: "nginx", network: "BRIDGE", portMappings: [{ containerPort: 80, servicePort: 0 }] },
      },
    };
    const mapping = { containerPort: 80, hostPort: 0, labels: {}, protocol: "tcp", servicePort: 10004 };
    const shown = {
      ...{ id: "/old", acceptedResourceRoles: ["*"], instances: 1, cpus: 1 },
      fetch: [{ uri: "http://x/a.tgz", extract: true, executable: false, cache: false }],
      networks: [{ mode: "container/bridge" }],
      container: {
        ...{ type: "DOCKER", docker: { image: "nginx", forcePullImage: false, privileged: false } },
        ...{ portMappings: [mapping], volumes: [] },
      },
    };
    assert.ok(isAsGiven(shown, given));
    assert.ok(!isAsGiven({ ...shown, fetch: [] }, given));
    assert.ok(!isAsGiven({ ...shown, networks: [{ mode: "host" }] }, given));
    const moved = { ...shown.container, portMappings: [{ ...mapping, containerPort: 81 }] };
    assert.ok(!isAsGiven({ ...shown, container: moved }, given));
    const host = { id: "/h", portDefinitions: [{ port: 10005, protocol: "tcp" }], fetch: [] };
    assert.ok(isAsGiven(host, { id: "/h", ports: [0], uris: [] }));
    assert.ok(!isAsGiven(host, { id: "/h", ports: [10006] }));
  });

  it("lists the ids of all apps in a nested group", () => {
    const group = { id: "/shop", apps: [{ id: "a" }], groups: [{ id: "x", apps: [{ id: "/shop/x/b" }] }] };
    assert.deepEqual(appIds(group), ["/shop/a", "/shop/x/b"]);
    assert.deepEqual(appIds({ id: "web" }), ["/web"]);
  });

  it("considers an app without health checks ready only after it has run for a while", () => {
    const steadiness = new Steadiness();
    const state = (task: string, running = 1): AppState =>
      appState("/a", { instances: 1, tasksRunning: running, deployments: [], tasks: [{ id: task }] });
    assert.equal(steadiness.isSteady("/a", state("one"), 0), false);
    assert.equal(steadiness.isSteady("/a", state("one", 0), 400), false);
    assert.equal(steadiness.isSteady("/a", state("two"), 800), false);
    assert.equal(steadiness.isSteady("/a", state("two"), 2200), false);
    assert.equal(steadiness.isSteady("/a", state("two"), 2300), true);
    const checked = { instances: 1, tasksRunning: 1, tasksHealthy: 1, healthChecks: [{}], deployments: [] };
    assert.equal(steadiness.isSteady("/b", appState("/b", checked), 0), true);
  });

  it("interprets exit status 127 to mean that the program is missing on the agents", () => {
    const lastTaskFailure = { state: "TASK_FAILED", message: "Command exited with status 127" };
    const { text } = appState("/a", { cmd: "exec java -jar a.jar", instances: 1, lastTaskFailure });
    assert.match(text, /status 127: the agents do not have the program in "exec java -jar a\.jar"$/);
  });

  it("does not count a task whose agent has left, although Marathon still does", () => {
    const tasks = ["S1", "S2"].map((slaveId) => ({ id: slaveId, slaveId, startedAt: "2026-01-31" }));
    const stateWith = (...agents: string[]): AppState =>
      appState("/a", { instances: 2, tasksRunning: 2, tasks }, undefined, new Set(agents));
    assert.equal(stateWith("S1", "S2").healthy, true);
    const { healthy, text } = stateWith("S1");
    assert.deepEqual(
      [healthy, text],
      [false, "/a: 1 of 2 instances run; 1 is on an agent that is down or gone"],
    );
  });

  it("counts an app scaled to zero as healthy", () => {
    assert.equal(appState("/a", { instances: 0, tasksRunning: 0, deployments: [] }).healthy, true);
    assert.equal(appState("/a", { instances: 1, tasksRunning: 1, deployments: [{}] }).healthy, false);
  });
});
