import * as os from "node:os";

/**
 * Returns the bytes of memory that new processes can use. On macOS, libuv before 1.52 counts only free pages, which the
 * file cache keeps near zero (https://github.com/libuv/libuv/issues/3897). There we assume that half is available.
 */
export function availableMemory(
  machine: Pick<NodeJS.Process, "platform" | "availableMemory"> = process,
  libuv: string = process.versions.uv,
): number {
  const countsCache =
    machine.platform !== "darwin" || libuv.localeCompare("1.52", "en", { numeric: true }) >= 0;
  return Math.max(machine.availableMemory(), countsCache ? 0 : os.totalmem() / 2);
}
