// The machines of `runOn`, each of which runs whole clusters.
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { list } from "../../../core/base/text";
import { machineCapacity } from "../../../core/checks/capacity";
import { connectOver, gcCommandFor, listMachines } from "../../../core/hosts/machines/connect";
import type { GcpTargetSpec, RunOnSpec, TestSpec } from "../../../core/model/spec/spec";
import { billingNote } from "../../../core/placement/gcp";
import { allWarm } from "../../../core/records/warm-record";
import { removeAbandonedClusters } from "../../clusters/removal/remove-cluster";
import type { Run } from "../run-context";
import { poolFor } from "./capacity";
import type { Pool, PoolOptions } from "./cloud-pools";
import { LeasePool } from "./lease-pool";
import type { PoolMachine } from "./machine";
import { type PreparedMachine, prepareMachine } from "./prepare-machine";

/** How long the first machine that is ready waits for the others, so that it does not get all the first cells. */
const headStartSeconds = 5;

/**
 * Creates the machines if they are Google's, and returns once one of them is ready.
 * @throws PreconditionError if none can be used
 */
export async function openMachines(
  run: Run,
  test: TestSpec,
  runOn: RunOnSpec,
  cloudOptions: PoolOptions,
): Promise<LeasePool<PreparedMachine>> {
  const cloud = runOn.kind === "gcp" ? await createPool(run, test, runOn, cloudOptions) : undefined;
  const prepare = runOn.kind === "ssh" && runOn.prepare;
  const reuse = run.options.reuse && cloud === undefined;
  const pool = new LeasePool<PreparedMachine>(run, {
    cloud: cloud === undefined ? [] : [cloud],
    cloudOptions,
    list: (hostsFrom) => listMachines({ hosts: [], hostsFrom }),
    async admit(machine, link, earlier, work) {
      const connection = await connectOver(link, machine.listed, { ...work, prepare });
      machine.watch(connection.link);
      // A cell that runs here again needs the names of its earlier containers.
      for (const { shared, abandoned } of earlier) {
        run.record.leave(await shared.close());
        if (await removeAbandonedClusters([...abandoned.keys()], connection.machine)) abandoned.clear();
      }
      return prepareMachine(run, machine, connection, { ...work, test, reuse });
    },
    removalCommands: ({ connection }) => [gcCommandFor(connection.machine)],
  });
  if (cloudOptions.signal.aborted) return pool;
  const target = runOn.kind === "ssh" ? runOn : { hosts: [], hostsFrom: cloud?.name };
  // A cell would otherwise get a second cluster on the machine that is ready first.
  const warm = reuse ? allWarm().filter(({ folder }) => folder === process.cwd()) : [];
  const hasWarm = ({ name }: PoolMachine): boolean => warm.some(({ machine }) => machine?.name === name);
  await pool.open(await listMachines(target), headStartSeconds, hasWarm);
  if (run.options.signal.aborted) return pool;
  if (pool.all.length === 0) {
    await pool.close();
    throw noMachineError([...pool.failures.values()]);
  }
  const shares = pool.available.map(({ name, room }) => `${name} (up to ${room.slots} at once)`);
  if (shares.length > 0) run.note(`the cells run on ${list(shares, 8)}`);
  return pool;
}

async function createPool(
  run: Run,
  test: TestSpec,
  target: GcpTargetSpec,
  options: PoolOptions,
): Promise<Pool> {
  const { concurrency, reuse } = run.options;
  const wanted = poolFor(target, {
    cells: run.cells,
    test,
    concurrency,
    memory: machineCapacity(concurrency).memory,
  });
  run.note(billingNote(wanted.target));
  if (reuse)
    run.note("the machines end with the run, so their clusters cannot be reused; every cell gets a new one");
  const pool = await run.cloud.ensure(wanted, options);
  if (pool.failure === undefined || options.signal.aborted) return pool;
  throw new PreconditionError(`the machines of runOn could not be created: ${pool.failure}`);
}

/** A problem of the test itself is the same on every machine, and is reported once. */
function noMachineError(errors: readonly unknown[]): PreconditionError {
  const messages = [...new Set(errors.map(errorMessage))];
  return new PreconditionError(messages.join("\n"), { cause: errors[0] });
}
