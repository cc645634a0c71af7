import { PreconditionError } from "../../core/base/errors";
import { localHost } from "../../core/plan/host-choice";
import { readRecord } from "../../core/inventory/cluster-record";
import { leftoversOf } from "../../core/inventory/engine-labels";
import { readWarm } from "../../core/inventory/warm-record";
import { localBackend } from "../../core/pulumi/backend-choice";
import { locateStack } from "../../core/pulumi/locate-stack";

/** Whether this is a local cluster of an earlier release, which did not record the engine. */
export function namesNoEngine(name: string): boolean {
  const record = readRecord(name);
  return record?.target === "local" && (record.engine ?? readWarm(name)?.engine) === undefined;
}

/** @throws PreconditionError if the record names no engine, and the selected one has nothing of the cluster */
export async function requireKnownEngine(name: string): Promise<void> {
  if (!namesNoEngine(name) || (await leftoversOf(name)).length > 0) return;
  throw new PreconditionError(
    [
      `this Docker engine has nothing of ${name}, and its record names no engine`,
      "if it runs on another engine, select that one and run this again",
      `if it is gone: mesos-matrix down ${name} --forget-host ${localHost}`,
    ].join("\n"),
  );
}

/** A record of an earlier release names no backend, but most of those stacks are in ours. */
export async function presumedBackend(name: string): Promise<string | undefined> {
  return (await locateStack(name, { url: localBackend() })).kind === "found" ? localBackend() : undefined;
}
