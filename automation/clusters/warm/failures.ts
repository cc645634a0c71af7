// The background process that resets a warm cluster has no terminal, so it saves its errors for the cell's next
// run to report. Otherwise, the only symptom of a failing reset would be that runs never get faster.
import { createHash } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { NoEngineError } from "../../../core/engine/docker";
import { expectedFailure, failureMessage } from "../../../core/connection/failure";
import type { WarmRecord } from "../../../core/records/warm-record";
import { warmFolder } from "../../../core/system/paths";

type Cell = Pick<WarmRecord, "folder" | "cell">;

export function saveFailure(cell: Cell, cluster: string, error: unknown): void {
  writeFileSync(fileOf(cell), `the reset of ${cluster} failed: ${lastingReason(error)}`);
}

/** Describes an error without advice about this machine, which may be out of date by the next run. */
function lastingReason(error: unknown): string {
  if (error instanceof NoEngineError) return "Docker was not running";
  const message = failureMessage(error);
  return expectedFailure(error)?.kind === "precondition" ? message.replace(/\n.*/s, "") : message;
}

/** Returns the last error from the background process that resets the cell's cluster, and deletes the saved copy. */
export function takeFailure(cell: Cell): string | undefined {
  try {
    const text = readFileSync(fileOf(cell), "utf8");
    rmSync(fileOf(cell));
    return text;
  } catch {
    return undefined;
  }
}

function fileOf({ folder, cell }: Cell): string {
  const hash = createHash("sha256")
    .update(JSON.stringify([folder, cell]))
    .digest("hex");
  return path.join(warmFolder(), `${hash.slice(0, 16)}.failure`);
}
