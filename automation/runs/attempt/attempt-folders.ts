import { existsSync, mkdirSync, renameSync } from "node:fs";
import * as path from "node:path";

/**
 * Gives an attempt the cell's folder to itself, by moving the files of earlier attempts next to it. Otherwise, a
 * pattern such as `test.junit` would find them again. Whole folders are renamed, because we cannot move individual
 * files that a test's container created as root.
 * @param attempt counts from 1
 * @returns a function to call after the attempt, which moves the earlier ones into subfolders named `attempt-N`
 */
export function clearForAttempt(folder: string, attempt: number): () => void {
  const earlier = Array.from({ length: attempt - 1 }, (_, i) => ({
    inside: path.join(folder, `attempt-${i + 1}`),
    aside: `${folder}.attempt-${i + 1}`,
  }));
  for (const { inside, aside } of earlier.slice(0, -1)) move(inside, aside);
  for (const { aside } of earlier.slice(-1)) move(folder, aside);
  return () => {
    if (earlier.length > 0) mkdirSync(folder, { recursive: true });
    for (const { inside, aside } of earlier) move(aside, inside);
  };
}

/** If the test has created a folder of the same name, the attempt's files stay next to the cell's folder. */
function move(from: string, to: string): void {
  if (existsSync(from) && !existsSync(to)) renameSync(from, to);
}
