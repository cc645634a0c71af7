// Keeps `pulumi up` from removing a cluster or machines that the program no longer declares, and that no plan would mention.
// At its end, the program compares what it has declared with its stack. A program that declares nothing of ours runs none
// of our code, so the stack also has guard resources. Pulumi deletes them first, and their delete command fails.
import { setImmediate as nextTurn } from "node:timers/promises";
import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { advise } from "../../core/base/advice";
import { shellWord } from "../../core/base/shell";
import { guardOwner, removalVariable, scopedName } from "../../core/model/logical-names";
import type { DeclaredData } from "../../core/model/losses";
import type { ClusterPlan } from "../../core/model/plan";
import { settled } from "../known-value";

/** The resources that a cluster or pool creates last. Undefined if it is refused, or its settings are unknown. */
type LastResources = Promise<readonly pulumi.Resource[] | undefined>;

interface Program extends DeclaredData {
  readonly plans: Set<ClusterPlan>;
  readonly volumes: Map<string, pulumi.Resource>;
  readonly pools: Set<string>;
  readonly confirmed: Set<string>;
  readonly holders: LastResources[];
  hasVolumeGuard?: true;
}

/** Separate for each connection to Pulumi's engine, because one process may run the programs of several stacks. */
const byMonitor = new WeakMap<object, Program>();

/** Guards the stack of a user's program, which has a cluster or pool. The CLI checks its own stacks before it starts Pulumi. */
export function guardStack(last: LastResources): void {
  const program = thisProgram();
  // Pulumi reports the failure of a program itself. Keep it waiting only afterwards, since a program may wait for its calls.
  if (program.holders.push(last) === 1)
    void returned().then(
      () => atEnd(program).finally(pulumi.runtime.rpcKeepAlive()),
      () => undefined,
    );
}

export function noteVolume(plan: ClusterPlan, name: string, volume: pulumi.Resource): void {
  const program = thisProgram();
  program.plans.add(plan);
  program.volumes.set(name, volume);
  // This guard exists even if the first update fails. The cluster's other volumes are declared before the next turn.
  if (program.holders.length > 0) void nextTurn().then(() => guardVolumes(program));
}

export function notePool(name: string): void {
  thisProgram().pools.add(name);
}

/** Notes that the user has already confirmed the removal of a cluster. */
export function noteConfirmed(cluster: string): void {
  thisProgram().confirmed.add(cluster);
}

async function atEnd(program: Program): Promise<void> {
  const last = await lastResources(program).catch(() => undefined);
  // The update fails or leaves the cluster out, so the guards in the state stay as they are.
  if (last === undefined && !pulumi.runtime.isDryRun()) return;
  guardVolumes(program);
  guard("clusters", [...(last ?? []), ...program.volumes.values()]);
  if (last !== undefined) await (await import("./consent.js")).requireConsentToRemovals(program);
}

/** Resolves when the program's function has returned, which the stack's outputs wait for. */
async function returned(): Promise<void> {
  const stack = pulumi.runtime.getStackResource();
  if (stack !== undefined) await settled(stack.outputs);
}

/** Waits for the program's clusters and pools, whose outputs may declare more of them. */
async function lastResources({ holders }: Program): LastResources {
  const all: pulumi.Resource[] = [];
  for (const holder of holders) {
    const last = await holder;
    if (last === undefined) return undefined;
    await Promise.all(last.map(({ urn }) => settled(urn)));
    all.push(...last);
  }
  return all;
}

function guardVolumes(program: Program): void {
  if (program.hasVolumeGuard !== true) guard("volumes", [...program.volumes.values()]);
  program.hasVolumeGuard = true;
}

/** Pulumi tells no provider which command runs. A `destroy` of only some resources shows in the arguments of its process. */
const refuseDeletion = `[ "$${removalVariable}" = "$STACK" ] ||
ps -ww -o args= -p $(ps -o ppid= -p $PPID) | grep -Eq '^[^ ]*pulumi( -[^ ]+)* (destroy|down|dn)( |$)' ||
{ cat >&2; exit 1; }`;

function guard(name: string, dependsOn: pulumi.Resource[]): void {
  const stack = pulumi.getStack();
  new command.local.Command(
    scopedName(guardOwner, name),
    {
      delete: refuseDeletion,
      environment: { STACK: stack },
      stdin: [
        "the program no longer declares any cluster or GcpHosts, so this update would delete their stored data",
        `to confirm this one update: ${removalVariable}=${shellWord(stack)} ${advise("pulumi", "up")}`,
      ].join("\n"),
    },
    // Only `destroy` deletes the stack's own resource, and then skips this one. `protect` and hooks would stop it too.
    { dependsOn, deletedWith: pulumi.runtime.getStackResource() as pulumi.Resource },
  );
}

function thisProgram(): Program {
  return byMonitor.getOrInsertComputed(pulumi.runtime.getMonitor() ?? {}, () => ({
    plans: new Set(),
    volumes: new Map(),
    pools: new Set(),
    confirmed: new Set(),
    holders: [],
  }));
}
