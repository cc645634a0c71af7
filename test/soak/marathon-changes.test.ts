import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { withConsent } from "../helpers/consent";
import { Scratch, succeeds } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { addressOf, eventually } from "../helpers/mesos";
import { TestStack } from "../helpers/stack";

const mesos = { mesos: { version: "1.11.0", image: "apache" }, agents: [{ resources: "cpus:4;mem:4096" }] };
const simulated = { version: "1.7.216", image: "simulator" };

const getJson = async <T>(container: string, port: number, path: string): Promise<T> =>
  (await (await fetch(`http://${await addressOf(container, port)}${path}`)).json()) as T;

describe("thirty apps that wait for one another in a chain", function () {
  this.timeout(900_000);

  for (const order of ["first to last", "last to first"])
    it(`come up if they are listed from ${order}`, async () => {
      const chain = Array.from({ length: 30 }, (_, i) => ({
        // The ids sort against the chain, so neither the file's order nor ours helps.
        id: `/link-${99 - i}`,
        cmd: `until [ ${i} = 0 ] || [ -e /tmp/up-${i - 1} ]; do sleep 0.2; done; touch /tmp/up-${i}; exec python3 -S -m http.server $PORT0`,
        cpus: 0.1,
        mem: 32,
        healthChecks: [{ protocol: "TCP", intervalSeconds: 2, timeoutSeconds: 1, gracePeriodSeconds: 900 }],
      }));
      await using stack = new TestStack(800);
      await stack.init();
      stack.configure({
        ...mesos,
        marathon: simulated,
        apps: order === "first to last" ? chain : chain.toReversed(),
      });
      await stack.must("up", "--yes", "--skip-preview", "--parallel", "2");
      const { apps } = await getJson<{ apps: { tasksHealthy: number }[] }>(
        `${stack.name}-marathon-1`,
        8080,
        "/v2/apps",
      );
      assert.deepEqual(
        apps.map(({ tasksHealthy }) => tasksHealthy),
        chain.map(() => 1),
      );
    });
});

// No real Marathon can be had here. Its stand-in is the simulator in an image of the user's, which counts as a real one.
describe("a Marathon that is replaced or removed", function () {
  this.timeout(900_000);
  inOrder(this);
  const stack = new TestStack(600);
  const scratch = new Scratch();
  const apps = [{ id: "/job", cmd: "exec sleep 9999", cpus: 3, mem: 32 }];
  const up = (cluster: object) => {
    stack.configure({ ...mesos, ...cluster });
    return succeeds(withConsent((...consent) => stack.pulumi("up", "--yes", "--skip-preview", ...consent)));
  };
  const frameworks = async () =>
    (
      await getJson<{ frameworks: { id: string; tasks: { id: string }[] }[] }>(
        `${stack.name}-master-1`,
        5050,
        "/frameworks",
      )
    ).frameworks.map(({ id, tasks }) => ({ id, tasks: tasks.map((task) => task.id) }));
  const processes = async () =>
    (await docker(["top", `${stack.name}-agent-1`]))
      .split("\n")
      .filter((line) => line.endsWith(" sleep 9999") && !/\bsh\b/.test(line)).length;

  before(async () => {
    await stack.init();
    await up({ marathon: simulated, apps });
  });
  after(async () => {
    await stack[Symbol.asyncDispose]();
    scratch[Symbol.dispose]();
  });

  it("starts over with the file's apps and no orphaned task if its successor cannot read its state", async () => {
    const [old] = await frameworks();
    const image = (
      await docker([
        "inspect",
        "--format",
        '{{index .Config.Labels "mesos-matrix.image"}}',
        `${stack.name}-marathon-1`,
      ])
    ).trim();
    scratch.file("Dockerfile", `FROM ${image}\nENV SIMULATED_MARATHON=1.7.216\nENTRYPOINT ["marathon"]\n`);
    const output = await up({
      marathon: { version: "1.7.216", image: { build: { context: scratch.path } } },
      apps,
    });
    assert.match(output, /explain marathon-state-loss/);
    const now = await frameworks();
    assert.deepEqual(
      now.map(({ id, tasks }) => [id === old?.id, tasks.length]),
      [[false, 1]],
    );
    await eventually("only the new task to run", 30, async () => (await processes()) === 1 || undefined);
  });

  it("takes its framework and its tasks with it, even if it is down", async () => {
    await docker(["stop", `${stack.name}-marathon-1`]);
    await up({});
    assert.deepEqual(await frameworks(), []);
    await eventually("the task to end", 30, async () => (await processes()) === 0 || undefined);
  });

  it("can be added again", async () => {
    await up({ marathon: simulated, apps });
    assert.equal(await processes(), 1);
  });
});
