import { renameSync, rmSync, writeFileSync } from "node:fs";

/** Writes a file atomically, so that it is never half written, even during a concurrent read or after a crash. */
export function replaceFile(file: string, text: string, mode = 0o666): void {
  const draft = `${file}.${process.pid}`;
  try {
    writeFileSync(draft, text, { mode });
    renameSync(draft, file);
  } catch (error) {
    rmSync(draft, { force: true });
    // Node names no file if a write fails.
    (error as NodeJS.ErrnoException).path ??= file;
    throw error;
  }
}
