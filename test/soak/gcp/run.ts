// Runs this folder's test files with Mocha in new Linux namespaces. The network namespace has no outside
// access, so nothing can reach Google or a real metadata server. All machines, mounts and processes disappear
// when the run ends.
// Usage: run.js MOCHA-ARGUMENTS...
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import * as path from "node:path";
import { resolveImages } from "../../../core/images/resolve";
import { apacheImage } from "../../../core/images/sources/apache/apache";
import { zookeeperImage } from "../../../core/images/sources/zookeeper";
import { packageRoot } from "../../../core/system/paths";
import { loadStackConfig } from "../../../core/config/files/load";
import { fullStackFile, projectKey } from "../../helpers/full-stack";
import { quietOptions } from "../../helpers/harness";

const prepare = "mount -t tmpfs tmpfs /run/netns && ip link set lo up";

async function main(args: readonly string[]): Promise<number> {
  // Build the images first, because they download packages and the isolated namespace has no internet access.
  if (!args.some((file) => file.endsWith("boot.test.js"))) {
    for (const release of ["1.8.1", "1.11.0"]) await apacheImage(release, quietOptions);
    await zookeeperImage({ version: undefined }, quietOptions);
    await resolveImages(loadStackConfig({ file: fullStackFile, projectKey, name: "full" }), quietOptions);
  }
  mkdirSync("/run/netns", { recursive: true });
  // Use /var/tmp, because /tmp may be an overlay file system, which cannot hold another overlay.
  const folder = mkdtempSync("/var/tmp/mesos-matrix-gcp-");
  const mocha = [process.execPath, path.join(packageRoot, "node_modules/mocha/bin/mocha.js")];
  const child = spawn(
    "unshare",
    [
      ...["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "--propagation", "private"],
      // Keep the shell as PID 1, so that it reaps orphaned processes.
      ...["bash", "-c", `${prepare} && "$@"; exit $?`, "bash"],
      ...[...mocha, "--forbid-only", "--exit", "--timeout", "1200000", ...args],
    ],
    { stdio: "inherit", env: { ...process.env, GCP_RIG_FOLDER: folder } },
  );
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => child.kill("SIGKILL"));
  const [code] = (await once(child, "exit")) as [number | null];
  rmSync(folder, { recursive: true, force: true, maxRetries: 20 });
  return code ?? 130;
}

void main(process.argv.slice(2)).then((code) => (process.exitCode = code));
