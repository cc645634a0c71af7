import { renameSync, writeFileSync } from "node:fs";

/** Writes a file whole or not at all: others read it meanwhile, and a process may be killed at any moment. */
export function replaceFile(file: string, text: string): void {
  const draft = `${file}.${process.pid}`;
  writeFileSync(draft, text);
  renameSync(draft, file);
}
