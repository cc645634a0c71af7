import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { docker } from "../../core/engine/docker";
import { eventually } from "../helpers/mesos";
import {
  Balancer,
  Load,
  MarathonWire,
  Task,
  taskOf,
  TestNetwork,
  webApp,
} from "../helpers/load-balancer-scene";

/**
 * A fixture with two identical fake Marathon instances, three tasks, and the load balancer in front of them.
 */
class Scene implements AsyncDisposable {
  readonly #stack = new AsyncDisposableStack();
  private constructor(
    readonly marathons: readonly [MarathonWire, MarathonWire],
    readonly tasks: readonly Task[],
  ) {}
  balancer!: Balancer;

  static async open(): Promise<Scene> {
    const network = await TestNetwork.create();
    const host = network.gateway;
    const marathons = [new MarathonWire(host), new MarathonWire(host)] as const;
    const tasks = await Promise.all([1, 2, 3].map(() => Task.start(host)));
    const scene = new Scene(marathons, tasks);
    for (const part of [network, ...marathons, ...tasks]) scene.#stack.use(part);
    try {
      await Promise.all(marathons.map((marathon) => marathon.start()));
      scene.say([webApp()], tasks);
      scene.balancer = scene.#stack.use(
        await Balancer.start(
          marathons.map(({ url }) => url),
          network.name,
        ),
      );
      await scene.balancer.until(
        "web is served and events are followed",
        ({ services, stream }) => services.length > 0 && stream === "open",
      );
    } catch (error) {
      // Clean up here on failure, because the caller never receives the fixture and so cannot dispose of it.
      await scene[Symbol.asyncDispose]();
      throw error;
    }
    return scene;
  }

  say(apps: object[], tasks: readonly Task[]): void {
    for (const marathon of this.marathons)
      marathon.say(
        apps,
        tasks.map((task) => taskOf(task)),
      );
  }

  /** Sends `count` requests, and returns the sorted ports of the tasks that responded. */
  async answering(count: number): Promise<string[]> {
    const bodies = new Set<string>();
    for (let i = 0; i < count; i++) {
      const { status, body } = await this.balancer.ask();
      assert.equal(status, 200, body);
      bodies.add(body);
    }
    return [...bodies].sort();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}

const ports = (tasks: readonly Task[]): string[] => tasks.map(({ port }) => String(port)).sort();

describe("the load balancer", () => {
  let scene: Scene;
  before(async () => (scene = await Scene.open()));
  after(() => scene[Symbol.asyncDispose]());
  beforeEach(async () => {
    scene.say([webApp()], scene.tasks);
    await scene.balancer.until(
      "web alone is served",
      ({ services, refused }) => services.length === 1 && refused.length === 0,
    );
  });

  it("balances requests across all tasks, whether they use a virtual host or a service port", async () => {
    assert.deepEqual(await scene.answering(6), ports(scene.tasks));
    assert.equal((await scene.balancer.ask("web.example", 10_000)).status, 200);
    assert.equal((await scene.balancer.ask("WEB.example:80")).status, 200);
    assert.equal((await scene.balancer.ask("other.example")).status, 503);
  });

  it("drops no requests while tasks start and stop under load", async () => {
    const [stays] = scene.tasks;
    assert.ok(stays !== undefined);
    const before = (await scene.balancer.status()).reloads;
    const load = new Load(() => scene.balancer.ask());
    try {
      // Repeat until enough requests have been sent, which takes more rounds on a busy machine.
      for (let round = 0; round < 5 || load.count <= 100; round++) {
        await using first = await Task.start(stays.host);
        await using second = await Task.start(stays.host);
        scene.say([webApp()], [stays, first, second]);
        await eventually("traffic to three tasks", 30, async () =>
          (await scene.answering(6)).includes(String(second.port)) ? true : undefined,
        );
        // Stop the tasks before Marathon reports their removal, which is the order of events when tasks are
        // killed.
        await Promise.all([first[Symbol.asyncDispose](), second[Symbol.asyncDispose]()]);
        scene.say([webApp()], [stays]);
        // Wait for HAProxy to reload, so that this change is not applied together with the next change.
        await scene.balancer.until(
          "one task is served",
          ({ services, reloads }) => services[0]?.servers.length === 1 && reloads >= before + 2 * (round + 1),
        );
      }
    } finally {
      await load.end();
    }
    assert.deepEqual(
      load.failures.slice(0, 5),
      [],
      `${load.failures.length} of ${load.count} requests failed`,
    );
  });

  it("fails over to the other Marathon instance", async () => {
    const [first, second] = scene.marathons;
    const gone = first.followers > 0 ? first : second;
    const other = gone === first ? second : first;
    await gone.stop();
    try {
      await eventually("a subscription to the other Marathon", 30, () =>
        Promise.resolve(other.followers > 0 ? true : undefined),
      );
      const [task] = scene.tasks;
      assert.ok(task !== undefined);
      scene.say([webApp()], [task]);
      await scene.balancer.until("the other Marathon's answer is served", ({ failing }) => !failing);
      await eventually("traffic to one task", 30, async () =>
        (await scene.answering(3)).length === 1 ? true : undefined,
      );
    } finally {
      await gone.start();
    }
  });

  it("keeps serving the other apps if one app has an invalid label", async () => {
    const bad = webApp({ HAPROXY_0_VHOST: "bad host }\n  bind *:2222" }, "/bad", 10_001);
    scene.say([bad, webApp()], scene.tasks.slice(0, 1));
    const status = await scene.balancer.until("bad is refused", ({ refused }) => refused.length > 0);
    assert.deepEqual(
      status.refused.map(({ app }) => app),
      ["/bad"],
    );
    assert.match(status.refused[0]?.why ?? "", /label HAPROXY_0_VHOST/);
    await eventually("traffic to one task", 30, async () =>
      (await scene.answering(3)).length === 1 ? true : undefined,
    );
    const page = await (await fetch(`http://${scene.balancer.address}:9091/`)).text();
    assert.match(page, /\/bad/);
  });

  it("keeps serving the other apps if one app's port is already in use", async () => {
    const taken = webApp({ HAPROXY_0_PORT: "9999" }, "/taken", 10_002);
    const listener = 'require("http").createServer((_, answer) => answer.end()).listen(9999, "0.0.0.0")';
    await docker(["exec", "--detach", scene.balancer.container, "node", "-e", listener]);
    const url = `http://${scene.balancer.address}:9999`;
    await eventually("listener at 9999", 30, () => fetch(url).catch(() => undefined));
    scene.say([taken, webApp()], scene.tasks);
    const status = await scene.balancer.until("taken is refused", ({ refused }) => refused.length > 0);
    assert.deepEqual(status.refused, [{ app: "/taken", why: "port 9999 is in use on this machine" }]);
    assert.deepEqual(await scene.answering(6), ports(scene.tasks));
  });

  it("serves the last known routes if it restarts while Marathon is down", async () => {
    await Promise.all(scene.marathons.map((marathon) => marathon.stop()));
    try {
      const stale = await scene.balancer.until("the routes are stale", (status) => status.stale);
      assert.match(stale.lastError?.text ?? "", /no Marathon instance responded|event stream/);
      const health = await fetch(`http://${scene.balancer.address}:9091/health`);
      assert.equal(health.status, 503);
      assert.match(await health.text(), /^stale: last synced with Marathon \d+ s ago; the last good routes/);
      // Wait longer than any timeout in the load balancer: 5 s per response, and 2 s between polls.
      await pause(12_000);
      assert.deepEqual(await scene.answering(6), ports(scene.tasks));
      await docker(["restart", "--time", "2", scene.balancer.container]);
      await eventually("traffic to all tasks", 30, async () =>
        (await scene.answering(6).catch(() => [])).length === 3 ? true : undefined,
      );
    } finally {
      await Promise.all(scene.marathons.map((marathon) => marathon.start()));
    }
    await scene.balancer.until("the routes are fresh", (status) => !status.stale);
  });
});
