// A program cannot ask whether Pulumi refreshes the stack, but its containers' outputs show the result. So these warnings wait
// for the outputs, and then describe the cluster as the update leaves it.
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { downWarning, movedPortsWarning } from "../../core/change/drift";
import type { DownNode } from "../../core/checks/stopped-nodes";
import type { ClusterChange } from "../../core/model/cluster-change";
import { forThisShell } from "../../core/system/invocation";
import type { ResourceArgs } from "../cluster-args";
import { knownValue, settled } from "../known-value";
import type { ProgramUpdate } from "../update-start";

/** Returns the update, which now also warns if its first step fails, and the check for when it gets further. */
export function warningOfDrift(
  change: ClusterChange,
  down: readonly DownNode[],
  update: ProgramUpdate,
): Pick<ResourceArgs, "update" | "warnOfDrift"> {
  const { begin } = update;
  const warnOfDown = async (replaced: readonly string[]): Promise<boolean> =>
    down.length > 0 && (await warn(downWarning(change, replaced)));
  const warnAndFail = async (error: unknown): Promise<never> => {
    await warnOfDown([]);
    throw error;
  };
  return {
    update: { ...update, begin: begin && (() => begin().catch(warnAndFail)) },
    async warnOfDrift(containers, ready) {
      const ports = await portsOf(containers);
      const replaced = Object.keys(containers).filter((key) => !ports.has(key));
      // The readiness check fails if it runs while a node is down, so this warning must not wait for it.
      if (await warnOfDown(replaced)) return;
      await settled(ready).catch(() => undefined);
      await warn(movedPortsWarning(change, ports));
    },
  };
}

async function warn(finding: Promise<string | undefined>): Promise<boolean> {
  const text = await finding;
  if (text !== undefined) await pulumi.log.warn(forThisShell(text));
  return text !== undefined;
}

/** The published ports that the stack has for each container. A preview has none for a container that it would create. */
async function portsOf(
  containers: Readonly<Record<string, docker.Container>>,
): Promise<Map<string, number[]>> {
  const entries = await Promise.all(
    Object.entries(containers).map(async ([key, { id, ports }]): Promise<[string, number[]][]> => {
      const isKnown = await knownValue(id).then(
        (value) => value !== undefined,
        // Pulumi reports why the resource has failed.
        () => false,
      );
      return isKnown ? [[key, ((await knownValue(ports)) ?? []).map(({ external }) => external)]] : [];
    }),
  );
  return new Map(entries.flat());
}
