import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";

/** Gives a folder a `node` that runs in a plain Debian container too. The binary and its libatomic go into `app/node`. */
export function addPortableNode(folder: string): void {
  const home = path.join(folder, "app", "node");
  mkdirSync(home, { recursive: true });
  const { sharedObjects } = process.report.getReport() as { sharedObjects: string[] };
  for (const file of [process.execPath, ...sharedObjects.filter((one) => one.endsWith("/libatomic.so.1"))])
    copyFileSync(file, path.join(home, path.basename(file)));
  const script = '#!/bin/sh\nhome=$(dirname "$0")/app/node\nLD_LIBRARY_PATH=$home exec "$home/node" "$@"\n';
  writeFileSync(path.join(folder, "node"), script, { mode: 0o755 });
}
