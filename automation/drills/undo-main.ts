// Undoes the faults of a drill whose process died. The drill's watchdog starts this program, passing the path
// of the journal entry.
import { setTimeout as pause } from "node:timers/promises";
import { clearEntry } from "./clear";
import { readEntry } from "./journal";

/**
 * How long to wait before undoing the faults, because a docker client that outlived the drill may still be
 * injecting one.
 */
const graceMilliseconds = 2000;

async function main(file: string): Promise<void> {
  await pause(graceMilliseconds);
  const entry = readEntry(file);
  if (entry !== undefined) await clearEntry(file, entry);
}

// Errors are ignored, because there is no terminal to report them to. The journal entry then remains, and
// `gc` tries again.
main(process.argv[2] ?? "").catch(() => {
  process.exitCode = 1;
});
