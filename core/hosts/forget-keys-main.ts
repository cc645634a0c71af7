// Pulumi runs this program when a cluster no longer needs our copies of its private keys (see components/removal-commands.ts).
import { rmSync } from "node:fs";
import { DockerError } from "../engine/docker";
import { onEngines } from "../inventory/all-engines";
import { readRecord } from "../records/cluster-record";
import { leftoversOf } from "../inventory/engine-labels";
import { removeRecordedHosts, recordedHosts } from "../records/host-record";
import { removeUnusedLoginFiles, usesCopiedKey } from "../records/login-files";
import { accessFolder, deleteProgramPlan } from "../records/program-record";

async function main(cluster: string): Promise<void> {
  const keys = recordedHosts(cluster)
    .filter(({ login }) => usesCopiedKey(login) || login.stored !== undefined)
    .map(({ key }) => key);
  if (keys.length > 0) removeRecordedHosts(cluster, keys);
  rmSync(accessFolder(cluster), { recursive: true, force: true });
  if (readRecord(cluster) === undefined && (await isGone(cluster))) {
    removeRecordedHosts(cluster);
    deleteProgramPlan(cluster);
  }
  removeUnusedLoginFiles();
}

/** Pulumi also runs this program for a cluster that stays, such as one whose TLS is turned off. */
async function isGone(cluster: string): Promise<boolean> {
  try {
    const { found, unreachable } = await onEngines(cluster, ({ engine }) => leftoversOf(cluster, engine));
    return found.flat().length === 0 && unreachable.length === 0;
  } catch (error) {
    if (!(error instanceof DockerError)) throw error;
    return false;
  }
}

void main(process.argv[2] ?? "");
