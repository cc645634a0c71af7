import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { load } from "./load";

/**
 * Returns the environment in which mesos-matrix runs a shell script before each start of the real Pulumi CLI.
 * @param folder an empty folder for the wrapper
 */
export function beforeEachPulumi(folder: string, script: string): Record<string, string> {
  // The setup script has recorded the CLI's location in a file of the cache.
  const { cacheDir, decisionFile } = load("core/launch/layout.js") as {
    readonly cacheDir: string;
    readonly decisionFile: string;
  };
  const decision = JSON.parse(readFileSync(decisionFile, "utf8")) as { readonly pulumiRoot: string };
  const cache = path.join(folder, "mesos-matrix");
  const bin = path.join(folder, "bin");
  for (const made of [cache, bin]) mkdirSync(made, { recursive: true });
  const decisionName = path.basename(decisionFile);
  for (const name of readdirSync(cacheDir).filter((one) => one !== decisionName))
    symlinkSync(path.join(cacheDir, name), path.join(cache, name));
  writeFileSync(path.join(cache, decisionName), JSON.stringify({ ...decision, pulumiRoot: folder }));
  const real = path.join(decision.pulumiRoot, "bin", "pulumi");
  writeFileSync(path.join(bin, "pulumi"), `#!/bin/sh\n${script}\nexec '${real}' "$@"\n`, { mode: 0o755 });
  return { XDG_CACHE_HOME: folder };
}
