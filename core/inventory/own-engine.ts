import { realpathSync } from "node:fs";
import { advise } from "../base/advice";
import { clientAddress } from "../engine/docker-address";
import { orUndefined, PreconditionError, refuseWith } from "../base/errors";
import { localHost } from "../model/logical-names";
import { shellWord } from "../base/shell";
import { readRecord } from "../records/cluster-record";
import { leftoversOf } from "./engine-labels";
import { labelledClusters, type LabelledCluster } from "./labelled-clusters";
import { readWarm } from "../records/warm-record";
import { identityOf } from "../model/identity";
import { lastingAddress, type RemoteMachine, selectedMachine } from "../system/machine-selection";

/** The address of the selected Docker engine, as a cluster's record stores it. */
export async function selectedEngine(): Promise<string> {
  const machine = selectedMachine();
  return machine === undefined ? resolved(await clientAddress()) : lastingAddress(machine);
}

/** The machine on which a run with `runOn` has created a cluster. */
export function recordedMachine(name: string): RemoteMachine | undefined {
  return readRecord(name)?.machine ?? readWarm(name)?.machine;
}

/**
 * Returns the address of a local cluster's engine if another one is selected. One engine may have several addresses,
 * so the selected engine also counts as the cluster's own if it has the cluster's objects.
 * @param seen the cluster of that name on the selected engine
 */
export function otherEngineOf(
  name: string,
  selected: string,
  seen: LabelledCluster | undefined,
): string | undefined {
  const record = readRecord(name);
  const engine = recordedEngine(name);
  if (engine === undefined || resolved(engine) === selected) return undefined;
  return seen !== undefined && record !== undefined && identityOf(seen) === identityOf(record.ownership)
    ? undefined
    : engine;
}

/** @throws PreconditionError if the cluster is on another Docker engine than the selected one */
export async function requireOwnEngine(name: string): Promise<void> {
  refuseWith(await otherEngineProblem(name));
}

export async function otherEngineProblem(name: string): Promise<string | undefined> {
  const selected = await selectedEngine();
  if (otherEngineOf(name, selected, undefined) === undefined) return undefined;
  const seen = (await labelledClusters()).find((cluster) => cluster.name === name);
  const engine = otherEngineOf(name, selected, seen);
  if (engine === undefined) return undefined;
  return [
    `${name} is on the Docker engine ${engine}, but ${selected} is selected`,
    `run this again with DOCKER_HOST=${shellWord(engine)}`,
    `if that engine is gone for good: ${advise("down", { name, kind: "lasting" }, "--forget-host", localHost)}`,
  ].join("\n");
}

/** @throws PreconditionError unless a removal on the selected engine would really remove the cluster */
export async function requireRemovableHere(name: string): Promise<void> {
  await requireOwnEngine(name);
  if (!namesNoEngine(name) || (await leftoversOf(name)).length > 0) return;
  throw new PreconditionError(
    [
      `this Docker engine has nothing of ${name}, and its record names no engine`,
      "if it runs on another engine, select that one and run this again",
      `if it is gone: ${advise("down", { name, kind: "lasting" }, "--forget-host", localHost)}`,
    ].join("\n"),
  );
}

/** Whether this is a local cluster whose engine was not recorded, so that it may run on any. */
export function namesNoEngine(name: string): boolean {
  return readRecord(name)?.target === "local" && recordedEngine(name) === undefined;
}

function recordedEngine(name: string): string | undefined {
  return readRecord(name)?.engine ?? readWarm(name)?.engine;
}

/** Follows symbolic links, because tools that provide an engine point /var/run/docker.sock at their own socket. */
function resolved(address: string): string {
  const socket = /^unix:\/\/(\/.+)$/.exec(address)?.[1];
  return (socket && orUndefined(() => `unix://${realpathSync(socket)}`)) ?? address;
}
