import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { TestScheduler, type TaskStatus } from "./scheduler";
import { until } from "./until";
import { cli, clusterText, type Ended, Scratch, uniqueName } from "./harness";

export const debian = "mesos-matrix/debian:bookworm";
export const inDocker = (more = {}): object => ({
  container: { type: "DOCKER", docker: { image: debian }, ...more },
});

/** A local cluster that runs real Mesos, for testing agent features. */
export class AgentCluster implements AsyncDisposable {
  readonly name = uniqueName("agents");
  readonly scratch = new Scratch();

  /** Writes the given settings to the `cluster` section of a config file, and runs `up`. */
  up(keys: object, ...options: string[]): Promise<Ended> {
    const masters = { flags: { allocation_interval: "100ms" } };
    const cluster = { mesos: { version: "1.11.0", image: "apache" }, masters, ...keys };
    const file = clusterText(cluster, this.name);
    return cli(["up", this.scratch.file("cluster.yaml", file), ...options], { seconds: 600 });
  }

  run(command: string, ...args: string[]): Promise<Ended> {
    return cli([command, this.name, ...args]);
  }

  async masterPort(): Promise<number> {
    return Number((await docker(["port", `${this.name}-master-1`, "5050/tcp"])).trim().split(":")[1]);
  }

  async framework(info = {}): Promise<TestScheduler> {
    return TestScheduler.subscribe({ port: await this.masterPort() }, { checkpoint: true, ...info });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.run("down");
    this.scratch[Symbol.dispose]();
  }
}

/**
 * Launches a task on the first suitable offer. The caller can add resources, and offer operations to apply
 * before the launch.
 */
export async function launchWith(
  scheduler: TestScheduler,
  id: string,
  value: string,
  { fits = () => true, before = [], extra = [], ...more }: Launch = {},
): Promise<void> {
  const filters = { refuse_seconds: 0 };
  const offer = await until(`an offer for ${id}`, async () => {
    const next = scheduler.offers.shift();
    if (next === undefined || fits(JSON.stringify(next))) return next;
    await scheduler.call({ type: "DECLINE", decline: { offer_ids: [next.id], filters } });
    return undefined;
  });
  const resources = [scalar("cpus", 0.1), scalar("mem", 64), ...extra];
  const task = {
    name: id,
    task_id: { value: id },
    agent_id: offer.agent_id,
    resources,
    command: { value },
    ...more,
  };
  const operations = [...before, { type: "LAUNCH", launch: { task_infos: [task] } }];
  await scheduler.call({ type: "ACCEPT", accept: { offer_ids: [offer.id], operations, filters } });
}

interface Launch {
  /** Decides whether to use an offer, which is passed as JSON text. */
  readonly fits?: (offer: string) => boolean;
  readonly before?: readonly object[];
  readonly extra?: readonly object[];
  readonly container?: object;
}

export function endOf(scheduler: TestScheduler, id: string): Promise<TaskStatus> {
  return until(`the end of ${id}`, () =>
    scheduler.updates.find(({ task_id, state }) => task_id.value === id && !/STARTING|RUNNING/.test(state)),
  );
}

export async function finishes(
  scheduler: TestScheduler,
  id: string,
  value: string,
  how?: Launch,
): Promise<void> {
  await launchWith(scheduler, id, value, how);
  const { state, message } = await endOf(scheduler, id);
  assert.equal(state, "TASK_FINISHED", `${id}: ${message ?? ""}`);
}

/** The role and principal of the framework that owns the persistent volume. */
export const volumeOwner = { role: "db", principal: "tester" };

const disk = { ...scalar("disk", 32), role: "db", reservation: { principal: "tester" } };
const volume = {
  ...disk,
  disk: { persistence: { id: "rows", principal: "tester" }, volume: { container_path: "data", mode: "RW" } },
};

/**
 * Task launch options that create a persistent volume and mount it at `data`. Later tasks reuse the volume
 * through `sameVolume`.
 */
export const newVolume = {
  before: [
    { type: "RESERVE", reserve: { resources: [disk] } },
    { type: "CREATE", create: { volumes: [volume] } },
  ],
  extra: [volume],
};
export const sameVolume = { fits: (offer: string) => offer.includes('"persistence"'), extra: [volume] };

function scalar(name: string, value: number): object {
  return { name, type: "SCALAR", scalar: { value } };
}
