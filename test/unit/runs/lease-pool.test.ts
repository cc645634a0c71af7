import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { LeasePool } from "../../../automation/runs/machines/lease-pool";
import type { PoolMachine } from "../../../automation/runs/machines/machine";
import { listMachines } from "../../../core/hosts/machines/connect";
import type { SshTarget } from "../../../core/model/spec/spec";
import { onHosts } from "../hosts/shared-hosts";
import { useSpanningRun } from "./spanning-run";

describe("the machines of a run", () => {
  const { run } = useSpanningRun();
  const cluster = onHosts("a", 2);
  let pool: LeasePool;
  afterEach(() => pool.close());

  /** Returns the machines that are ready when the run begins. The second one takes longer than the head start. */
  async function readyAtStart(isNeeded: (machine: PoolMachine) => boolean): Promise<number> {
    const listed = await listMachines(cluster.target as SshTarget);
    const withCells = { ...run, cells: [{ cell: { cluster, refused: [] } }] };
    const secondHasLoggedIn = Promise.withResolvers<undefined>();
    pool = new LeasePool(withCells as never, {
      cloud: [],
      cloudOptions: {} as never,
      list: () => Promise.resolve([]),
      removalCommands: () => [],
      async admit(machine, link) {
        machine.watch(link);
        if (machine.listed === listed[0]) return secondHasLoggedIn.promise.then(() => machine);
        secondHasLoggedIn.resolve(undefined);
        return pause(200, machine);
      },
    });
    await pool.open(listed, 0, isNeeded);
    return pool.available.length;
  }

  it("start without a slow one", async () => assert.equal(await readyAtStart(() => false), 1));

  it("wait for a slow one that has a warm cluster", async () =>
    assert.equal(await readyAtStart(() => true), 2));
});
