import { cpSync, existsSync, readdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as os from "node:os";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";

const launch = createRequire(path.join(packageRoot, "core", "launch", "layout.js"));
const { versions } = launch("./layout") as { versions: Record<"pulumi" | "docker" | "command", string> };
const { readDecision } = launch("./chosen-tools") as {
  readDecision: () => { pulumiRoot: string; pulumiHome: string | null } | undefined;
};

/**
 * Copies the local Pulumi CLI and plugins into another user's cache, as if setup had downloaded them.
 * @param cache another user's XDG_CACHE_HOME
 * @returns the folder of the CLI, and the PULUMI_HOME with the plugins
 */
export function copyPulumi(cache: string): { readonly bin: string; readonly home: string } {
  const decision = readDecision();
  if (decision === undefined) throw new Error("Pulumi is not set up; run: node packages/toolchain/setup.js");
  const home = path.join(cache, "mesos-matrix", "pulumi-home");
  // Copy from both folders, because a locally built CLI keeps its language host in `host` rather than `bin`.
  for (const part of ["bin", "host"]) {
    const folder = path.join(decision.pulumiRoot, part);
    const names = existsSync(folder) ? readdirSync(folder) : [];
    for (const name of names.filter((one) => ["pulumi", "pulumi-language-nodejs"].includes(one))) {
      const target = path.join(home, "versions", versions.pulumi, part, name);
      cpSync(path.join(folder, name), target, { dereference: true });
    }
  }
  const plugins = decision.pulumiHome ?? process.env.PULUMI_HOME ?? path.join(os.homedir(), ".pulumi");
  for (const name of ["docker", "command"] as const) {
    const folder = path.join("plugins", `resource-${name}-v${versions[name]}`);
    cpSync(path.join(plugins, folder), path.join(home, folder), { recursive: true });
    writeFileSync(path.join(home, folder, "origin"), "official\n");
  }
  return { bin: path.join(home, "versions", versions.pulumi, "bin"), home };
}
