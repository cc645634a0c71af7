import type { EngineEvent, Stack } from "@pulumi/pulumi/automation";
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { valueAt } from "../../../core/base/json";
import type { HostsOrder, MakeHosts, Placements } from "../../../components/hosts/declare-machines";
import { exhaustedZone, noMachinesIn, refusalOfUpdate } from "../../../core/gcp/refusals";
import { recordPool, recordStack } from "../../../core/records/cluster-record";
import { isPrecondition } from "../../../core/connection/failure";
import { withoutDeadAgent } from "../../../core/pulumi/environment";
import { errorText, openStack, skipOutputs } from "../../../core/pulumi/stack";
import { StackLockedError } from "../../../core/pulumi/stack-lock";
import { exportState } from "../../../core/pulumi/stack-state";
import type { StateResource } from "../../../core/pulumi/state";
import type { UpOutcome } from "../../../core/model/cluster-change";
import { placeMachines } from "./zones";
import { scopedName, subjectOf, typeAndName } from "../../../core/model/logical-names";
import { refreshAndRepair } from "../removal/deleted-machines";

/** A request for the machines of a run. */
export interface PoolOrder extends HostsOrder {
  /** The module that exports `makeHosts`, which declares the machines' resources. */
  readonly program: string;
  /** The Google Cloud project, for the pool's record. */
  readonly project?: string | undefined;
  /** Set if the pool exists, and this machine is lost. `ttl` is the new machine's lifetime in seconds. */
  readonly replacement?: { readonly host: string; readonly ttl: number };
}

interface Progress {
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

const instanceType = "gcp:compute/instance:Instance";

/** Creates a run's machines in a separate stack, or replaces one of them. If a zone has none left, it tries the next. */
export async function makeHostsStack(job: PoolOrder, progress: Progress): Promise<UpOutcome> {
  const { name, target, ownership, replacement } = job;
  const errors: string[] = [];
  try {
    const { makeHosts } = (await import(job.program)) as { makeHosts: MakeHosts };
    let placements: Placements | undefined;
    if (replacement === undefined) recordPool(name, ownership, job.project);
    const program = async (): Promise<object> => ({ ...(await makeHosts({ ...job, placements })) });
    const { stack } = await openStack(name, program, await withoutDeadAgent());
    recordStack(name, ownership);
    skipOutputs(stack);
    const lost = replacement && (await refreshMachine(name, replacement.host));
    for (const exhausted: string[] = []; ;) {
      const machines = replacement === undefined && exhausted.length === 0 ? [] : await machinesOf(name);
      // Google may still have a machine that has stopped answering.
      const hanging = machines.filter(
        ({ urn, outputs }) => urn === lost?.urn && idOf(outputs) === idOf(lost.outputs),
      );
      const staying = placementsOf(machines.filter((one) => !hanging.includes(one)));
      placements = placeMachines(target, staying, exhausted, replacement?.ttl ?? target.ttl);
      if (placements === undefined) throw new PreconditionError(noMachinesIn(target, exhausted));
      try {
        await update(stack, hanging, errors, progress);
        return { kind: "ready" };
      } catch (error) {
        const zones = [...new Set(errors.map(exhaustedZone))];
        const further = zones
          .filter((zone) => zone !== undefined)
          .filter((zone) => !exhausted.includes(zone));
        if (further.length === 0 || zones.includes(undefined)) throw error;
        for (const zone of further) progress.onProgress(`${zone} has no ${target.machineType} machines left`);
        exhausted.push(...further);
        errors.length = 0;
      }
    }
  } catch (error) {
    return failureOf(job, error, errors);
  }
}

async function update(
  stack: Stack,
  replaced: readonly StateResource[],
  errors: string[],
  { signal, onProgress }: Progress,
): Promise<void> {
  signal.throwIfAborted();
  await stack.up({
    signal,
    replace: replaced.map(({ urn }) => urn),
    suppressOutputs: true,
    showSecrets: false,
    onEvent: (event) => {
      const text = errorText(event);
      // "update canceled" is only a consequence of an earlier error.
      if (text !== undefined && text !== "update canceled") errors.push(text);
      const made = machineOf(event);
      if (made !== undefined) onProgress(made);
    },
  });
}

/** Asks Google about one machine, and returns it if it still exists. Other lost machines wait for their own turn. */
async function refreshMachine(name: string, host: string): Promise<StateResource | undefined> {
  const { deployment: state } = await exportState(name);
  await refreshAndRepair({ name, state }, `**:Instance::${scopedName("*", host)}`);
  return (await machinesOf(name)).find(({ urn }) => typeAndName(urn)[1] === host);
}

async function machinesOf(name: string): Promise<StateResource[]> {
  const { resources = [] } = (await exportState(name)).deployment;
  return resources.filter(({ type }) => type === instanceType);
}

function idOf(outputs: StateResource["outputs"]): unknown {
  return outputs?.instanceId;
}

function placementsOf(machines: readonly StateResource[]): Placements {
  return Object.fromEntries(
    machines.map(({ urn, inputs }) => [
      typeAndName(urn)[1],
      {
        zone: String(inputs?.zone),
        ttl: Number(valueAt(inputs, ["scheduling", "maxRunDuration", "seconds"])),
      },
    ]),
  );
}

function failureOf({ name, target }: PoolOrder, error: unknown, errors: readonly string[]): UpOutcome {
  if (error instanceof StackLockedError)
    return { kind: "locked", message: `another process is creating ${name}` };
  const refusal = refusalOfUpdate(target, errors);
  if (refusal !== undefined) return { kind: "precondition", message: refusal };
  if (isPrecondition(error)) return { kind: "precondition", message: error.message };
  return {
    kind: "error",
    message: errors.length > 0 ? [...new Set(errors)].join("\n") : errorMessage(error),
  };
}

/** Returns a progress message if a Pulumi event shows that a machine has been created or prepared. */
function machineOf({ resOutputsEvent }: EngineEvent): string | undefined {
  const { urn = "", op = "" } = resOutputsEvent?.metadata ?? {};
  const [type, name] = typeAndName(urn);
  if (op !== "create" && op !== "create-replacement") return undefined;
  if (type === instanceType) return `machine ${name} is created`;
  const machine = subjectOf("machine", name);
  return machine === undefined ? undefined : `machine ${machine} is prepared`;
}
