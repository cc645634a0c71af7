import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { LeasePool, type MachineKind } from "../../../automation/runs/machines/lease-pool";
import type { PoolMachine } from "../../../automation/runs/machines/machine";
import { PreconditionError } from "../../../core/base/errors";
import { listMachines } from "../../../core/hosts/machines/connect";
import type { SshTarget } from "../../../core/model/spec/spec";
import { onHosts } from "../hosts/shared-hosts";
import { useSpanningRun } from "./spanning-run";

describe("the machines of a run", () => {
  const { run } = useSpanningRun();
  const cluster = onHosts("a", 3);
  let pool: LeasePool;
  afterEach(() => pool.close());

  /** How each host becomes ready, once all have logged in. */
  type Admissions = Partial<Record<string, (signal: AbortSignal) => Promise<unknown>>>;
  const stuck = (signal: AbortSignal): Promise<void> => pause(3_600_000, undefined, { signal });
  const refused = (why: string) => (): Promise<never> => Promise.reject(new PreconditionError(why));
  const names = (machines: readonly PoolMachine[]): string =>
    machines.map(({ listed }) => listed.host.name).join();
  const settled = async (): Promise<void> => {
    while (pool.isExpectingMore) await pool.waitForChange(1, run.stop.signal);
  };

  /**
   * Returns the machines that are ready when the run begins. The last two hosts are in the pools `a` and `b`.
   * @param needed the hosts that have a warm cluster; without this list, the run waits for all
   */
  async function open(
    admissions: Admissions,
    needed?: readonly string[],
    more: Partial<MachineKind<PoolMachine>> = {},
  ): Promise<string> {
    const listed = (await listMachines(cluster.target as SshTarget)).map((one, i) =>
      i === 0 ? one : { ...one, pool: i === 1 ? "a" : "b" },
    );
    const allLoggedIn = Promise.withResolvers<undefined>();
    let logins = 0;
    pool = new LeasePool({ ...run, cells: [{ cell: { cluster, refused: [] } }] } as never, {
      cloud: [],
      cloudOptions: {} as never,
      list: () => Promise.resolve(listed),
      removalCommands: () => [],
      async admit(machine, link, _, { signal }) {
        machine.watch(link);
        if (++logins === listed.length) allLoggedIn.resolve(undefined);
        await allLoggedIn.promise;
        await admissions[machine.listed.host.name]?.(signal!);
        return machine;
      },
      ...more,
    });
    await pool.open(listed, needed ? 0 : 60, (one) => needed?.includes(one.listed.host.name) === true);
    return names(pool.available);
  }

  it("start without a slow one", async () => assert.equal(await open({ h2: stuck, h3: stuck }, []), "h1"));

  it("wait for a slow one that has a warm cluster, but not for the others", async () =>
    assert.equal(await open({ h2: () => pause(200), h3: stuck }, ["h1", "h2"]), "h1,h2"));

  it("do not wait for a warm cluster's machine that has failed", async () =>
    assert.equal(await open({ h2: refused("full"), h3: stuck }, ["h2"]), "h1"));

  it("do not pass off a bug of ours as a machine's fault", () =>
    assert.rejects(open({ h2: () => Promise.reject(new TypeError("ours")) }), /ours/));

  it("each have their own reason for being left out", async () => {
    await open({ h2: refused("full"), h3: refused("old") });
    assert.deepEqual(
      pool.listed.slice(1).map((one) => pool.problemOf(one)),
      ["full", "old"],
    );
  });

  it("warn once of one that fails after the start, even if it is tried again", async () => {
    const started = Promise.withResolvers<undefined>();
    await open({ h2: () => started.promise.then(refused("full")) }, []);
    started.resolve(undefined);
    await settled();
    pool.retry();
    await settled();
    assert.deepEqual(
      run.notes.filter((note) => note.includes("192.0.2.2")),
      ["warning: the run goes on without 192.0.2.2: full"],
    );
  });

  it("outlive the run unless the run has created their pool", async () => {
    await open({}, undefined, { cloud: [{ name: "b" }] as never });
    assert.equal(names(pool.lasting), "h1,h2");
  });

  it("get a lost cloud machine back from its own pool, and under its own name", async () => {
    const replaced: string[] = [];
    run.cloud = {
      replace: ({ name }: { name: string }, host: string) => void replaced.push(`${name}/${host}`),
    };
    await open({}, undefined, { cloud: [{ name: "a" }, { name: "b" }] as never });
    pool.all.at(-1)!.lose("it is gone");
    pool.recover();
    await settled();
    assert.deepEqual([replaced, names(pool.available)], [["b/h3"], "h1,h2,h3"]);
  });
});
