import { createHash, randomBytes } from "node:crypto";

const longest = 40;

export function newRunId(): string {
  return randomBytes(4).toString("hex");
}

/**
 * Builds the name for a cell's stack, containers and folder. The name has at most 40 characters from
 * `[a-z0-9-]`. It ends in a hash of the cell and the run id, so that two runs of the same matrix never use the
 * same name.
 */
export function cellName(matrix: string, displayName: string, run: string): string {
  const hash = createHash("sha256")
    .update(JSON.stringify([matrix, displayName, run]))
    .digest("hex")
    .slice(0, 8);
  const words = displayName
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, longest - hash.length - 1)
    .replace(/^-+|-+$/g, "");
  return words === "" ? `cell-${hash}` : `${words}-${hash}`;
}
