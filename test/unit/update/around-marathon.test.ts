// around-pulumi.test.ts has the steps on the nodes. These are the steps on Marathon, its apps and their images.
import assert from "node:assert/strict";
import * as wait from "../../../core/base/wait";
import { beginUpdate, finishApps, type UpdateOptions } from "../../../core/change/apply";
import { deployApps } from "../../../core/change/apps";
import * as zookeeper from "../../../core/connection/zookeeper-session";
import type { ClusterChange, Deployed } from "../../../core/model/cluster-change";
import { marathonFlag } from "../../../core/model/node-settings";
import { diffWithStack } from "../../../core/update/assessment";
import { replace } from "../../helpers/replace";
import { SimulatedMarathon } from "../components/simulated-marathon";
import { json, runDocker } from "../fake/docker";
import { imageOf, ImageStores } from "../fake/images";
import { useFakeMachine } from "../fake/machine";
import { planAfter, planOf, specOf } from "../plan/edits";
import { deployedWith, ownership } from "../plan/requests";

const app = (id: string, more = {}) => ({ id, cmd: "sleep 1", cpus: 0.1, mem: 32, ...more });
const withApps = (...apps: object[]): object => ({ marathon: "1.8.244", apps });
const options: UpdateOptions = {
  isRetry: false,
  signal: new AbortController().signal,
  onProgress: () => undefined,
};

function changeOf(from: object, to = from, more: Partial<Deployed> = {}): ClusterChange {
  const before = deployedWith(planOf(from), more);
  const after = { spec: specOf(to), ownership, plan: planAfter(before.plan!, to) };
  const ownIds = { identities: [ownership.run] };
  return { before, after, diff: diffWithStack(before, after), ownIds } as unknown as ClusterChange;
}

describe("on a cluster with Marathon,", () => {
  const machine = useFakeMachine("test");
  const plan = planOf(withApps());
  const [master, server] = ["master", "zookeeper"].map((role) =>
    plan.readiness.nodes.find((one) => one.role === role)!,
  );
  beforeEach(() => machine.deploy(plan));

  describe("an update that removes Marathon", () => {
    const hostname = marathonFlag(
      plan.containers.find(({ role }) => role === "marathon")!,
      "hostname",
    );
    const own = { id: "own", name: "marathon", hostname };
    const frameworks = [{ ...own, id: "a", name: "spark" }, own, { ...own, id: "b", hostname: "laptop" }];

    /** Returns the error, if any, and the steps that were taken. */
    async function remove(elected: number, statuses: Record<string, number>): Promise<string> {
      await machine.serve(server!, () => ({}));
      await machine.serve(master!, (url, body, method) => {
        if (method !== "POST") return { "master/elected": elected, version: "1.11.0", frameworks };
        machine.changes.push(`${url}?${body}`);
        return Response.json({}, { status: statuses[url] ?? 200 });
      });
      // An election would get 30 seconds.
      replace(wait, "waitUntil", async (read) => ({ value: await read() }));
      replace(zookeeper, "inZookeeper", (_servers, _seconds, work) => work(undefined as never));
      replace(zookeeper, "removeTree", (_, znode) => void machine.changes.push(`erase ${znode}`));
      const failure = await beginUpdate(changeOf(withApps(), {}), options).then(() => [], String);
      return [machine.changes.filter((step) => !step.includes("reservation")), failure].flat().join(", ");
    }

    const begun =
      "^docker stop --time 1 test-marathon-1, erase /marathon, /master/teardown\\?frameworkId=own";
    for (const [what, elected, statuses, expected] of [
      ["stops it, erases its state, and only then removes its framework, but no other", 1, {}, `${begun}$`],
      [
        "uses the old endpoint of an old master",
        1,
        { "/master/teardown": 404 },
        `${begun}, /master/shutdown\\?frameworkId=own$`,
      ],
      [
        "ends if the master refuses",
        1,
        { "/master/teardown": 403 },
        `${begun}, \\w+: Marathon is stopped, but could not be ended`,
      ],
      ["changes nothing without a leading master", 0, {}, "^\\w+: nothing changed"],
    ] as const)
      it(what, async () => assert.match(await remove(elected, statuses), new RegExp(expected)));
  });

  describe("the end of an update", () => {
    const [web, api] = [app("/web"), app("/api")];
    const failed = { untrackedApps: planOf(withApps(api)).apps };
    const edited = { ...web, cmd: "sleep 2" };
    const table: [
      what: string,
      has: { id: string }[],
      Partial<UpdateOptions>,
      Partial<Deployed>,
      string[],
    ][] = [
      ["of `up` restores an app that was edited", [edited], { restoresApps: true }, {}, ["PUT /v2/apps/web"]],
      ["of a program leaves it", [edited], {}, {}, []],
      ["of a program's retry leaves it too", [edited], { isRetry: true }, {}, []],
      ["of a program's retry sends an app that is missing", [], { isRetry: true }, {}, ["PUT /v2/apps/web"]],
      ["leaves an app that only Marathon has", [web, api], { restoresApps: true }, {}, []],
      [
        "removes the app of a failed update that the file has dropped",
        [web, api],
        {},
        failed,
        ["DELETE /v2/apps/api"],
      ],
    ];
    for (const [what, has, more, deployed, expected] of table)
      it(what, async () => {
        const marathon = await SimulatedMarathon.serving(machine, plan, has);
        const problem = await finishApps(changeOf(withApps(web), withApps(web), deployed), {
          ...options,
          ...more,
        });
        assert.deepEqual([problem, marathon.changes], [undefined, expected]);
      });

    it("deletes no app that the user has not seen among the losses", async () => {
      const marathon = await SimulatedMarathon.serving(machine, plan, [web, api]);
      const change = changeOf(withApps(web), withApps(web), failed);
      const after = { ...change.after, accepted: { volumes: [], apps: [] } };
      await assert.rejects(
        finishApps({ ...change, after }, options),
        /\/api was not among this update's losses/,
      );
      assert.deepEqual(marathon.changes, []);
    });
  });

  it("a reset sends even an app that Marathon has, and names it if it does not become healthy", async () => {
    const large = app("/large", { cpus: 9 });
    const marathon = await SimulatedMarathon.serving(machine, plan, [large]);
    const { after } = changeOf(withApps(large));
    const apps = after.plan.apps.map((one) => ({ ...one, timeoutSeconds: 0 }));
    const problem = await deployApps({ ...after, plan: { ...after.plan, apps } }, options.onProgress);
    assert.match(problem ?? "", /^test is not ready: \/large is not healthy/);
    assert.deepEqual(marathon.changes, ["PUT /v2/apps/large"]);
  });

  it("an update with fresh images pulls the published ones, and restarts only the unedited apps whose image has moved", async () => {
    const names = ["moved", "same", "built", "edited"];
    const imageName = (name: string): string => `${name === "edited" ? "moved" : name}:1`;
    const apps = names.map((name) =>
      app(`/${name}`, { container: { type: "DOCKER", docker: { image: imageName(name) } } }),
    );
    const marathon = await SimulatedMarathon.serving(machine, plan, apps);
    const stores = new ImageStores(machine);
    const published = (content: string, name: string) =>
      imageOf(content, [`${name}:1`], { RepoDigests: [`${name}@${content}`] });
    stores.images = {
      local: [published("moved", "moved"), published("same", "same"), imageOf("built", ["built:1"])],
      registry: [published("newer", "moved"), published("same", "same"), published("other", "built")],
    };
    const tasks = marathon.tasks.map(({ id, appId }) => {
      const name = appId.slice(1);
      const object = machine.add(`mesos-${name}`, { labels: {} });
      const [inspected] = JSON.parse(
        runDocker([object], ["container", "inspect", object.id]).stdout!,
      ) as object[];
      return {
        ...inspected,
        Image: `sha256:${name}`,
        Config: { Image: imageName(name), Env: ["A=1", `MESOS_TASK_ID=${id}`] },
      };
    });
    machine.on(/^docker container inspect (?!.*test-)/, json(tasks));
    const settings = (...all: object[]): object => ({
      ...withApps(...all),
      agents: [{ containerizers: "docker" }],
    });
    const change = changeOf(
      settings(...apps.slice(0, -1), { ...apps.at(-1), cmd: "sleep 2" }),
      settings(...apps),
    );
    await beginUpdate(change, { ...options, refreshesApps: true });
    assert.equal(await finishApps(change, { ...options, refreshesApps: true }), undefined);
    assert.deepEqual(
      [stores.transfers, marathon.changes],
      [["registry > local: moved:1", "registry > local: same:1"], ["POST /v2/apps/moved/restart"]],
    );
  });
});
