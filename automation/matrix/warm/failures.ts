// The background process that resets a warm cluster has no terminal, so it saves its errors for the cell's next
// run to report. Otherwise, the only symptom of a failing reset would be that runs never get faster.
import { createHash } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { WarmRecord } from "../../inventory/warm-record";
import { warmFolder } from "../../system/paths";

type Cell = Pick<WarmRecord, "folder" | "cell">;

export function saveFailure(cell: Cell, text: string): void {
  writeFileSync(fileOf(cell), text);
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
