import { rmSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { withHosts } from "../../core/connection/host-links";
import { type NodeFault, undoText } from "../../core/drills/faults";
import { undo } from "./actions";
import { abandonedEntries, type JournalEntry } from "./journal";
import type { FaultSite } from "./network-tools";

/**
 * How many times to try undoing a fault. Retries are needed because Ctrl-C also reaches the docker client,
 * and may interrupt an undo that is in progress.
 */
const attempts = 3;

/**
 * Undoes any faults that are still active in a cluster because the process that injected them was killed.
 * @returns one message for each fault
 */
export async function clearDrills(cluster: string): Promise<string[]> {
  const lines: string[] = [];
  for (const [file, entry] of abandonedEntries(cluster)) {
    await clearEntry(file, entry);
    lines.push(...entry.faults.map(undoText));
  }
  return lines;
}

export async function clearEntry(
  file: string,
  { cluster, tools, hosts, faults }: JournalEntry,
): Promise<void> {
  const affected = hosts.filter(({ key }) => faults.some(({ node }) => node.host === key));
  await withHosts(affected, (links) => undoAll(faults, { cluster, tools, links }));
  rmSync(file, { force: true });
}

/** Undoes every fault, continuing with the others if one fails. */
export async function undoAll(faults: readonly NodeFault[], site: FaultSite): Promise<void> {
  const ends = await Promise.allSettled(faults.map((fault) => undoOne(fault, site)));
  for (const end of ends) if (end.status === "rejected") throw end.reason;
}

async function undoOne(fault: NodeFault, site: FaultSite): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await undo(fault, site);
    } catch (error) {
      if (attempt === attempts) throw error;
    }
    await pause(500);
  }
}
