import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import * as path from "node:path";
import type { NodeFault } from "../../core/drills/faults";
import type { HostPlan } from "../../core/model/plan";
import { journalFolder } from "../../core/records/fault-log";
import { livenessOf, isFromAnotherBoot, ownProcess } from "../../core/system/process-name";
import { replaceFile } from "../../core/system/replace-file";
import type { FaultSite } from "./network-tools";
import { tryReadJson } from "../../core/system/try-read";

/**
 * Everything that another process needs to undo a drill's faults. The entry is written before the faults are
 * injected.
 */
export interface JournalEntry extends Pick<FaultSite, "cluster" | "tools"> {
  readonly process: string;
  readonly hosts: readonly HostPlan[];
  readonly faults: readonly NodeFault[];
}

/**
 * Writes a journal entry.
 * @returns the path of its file, which the caller removes once the faults are undone
 */
export function writeEntry(entry: Omit<JournalEntry, "process">): string {
  const folder = journalFolder(entry.cluster);
  const file = path.join(folder, `${randomUUID()}.json`);
  mkdirSync(folder, { recursive: true });
  replaceFile(file, `${JSON.stringify({ ...entry, process: ownProcess() })}\n`);
  return file;
}

/** Reads a journal entry. Returns undefined if another process has removed it. */
export function readEntry(file: string): JournalEntry | undefined {
  return tryReadJson(file) as JournalEntry | undefined;
}

/**
 * Lists the cluster's abandoned journal entries, keyed by file. An entry is abandoned if the process that
 * wrote it has died, or the machine has rebooted since.
 */
export function abandonedEntries(cluster: string): Map<string, JournalEntry> {
  const folder = journalFolder(cluster);
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith(".json")) : [];
  return new Map(
    names.flatMap((name) => {
      const file = path.join(folder, name);
      const entry = readEntry(file);
      const abandoned =
        entry !== undefined && (livenessOf(entry.process) === "dead" || isFromAnotherBoot(entry.process));
      return abandoned ? [[file, entry] as const] : [];
    }),
  );
}
