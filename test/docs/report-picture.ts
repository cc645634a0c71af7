// `npm run docs:picture`: runs examples/state-json.yaml, and saves a screenshot of its report for the README.
// Needs Docker and Chromium. Set CHROMIUM if the browser is not called `chromium` on your PATH.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";
import { pathToFileURL } from "node:url";
import { packageRoot } from "../../automation/system/paths";

const scratch = mkdtempSync(path.join(tmpdir(), "report-picture-"));
try {
  screenshot(runExample(), path.join(packageRoot, "docs", "report.png"));
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

/** Runs the example matrix and returns the path of its HTML report. */
function runExample(): string {
  const args = ["run", "examples/state-json.yaml", "--json", "--out", path.join(scratch, "runs")];
  const { status, stdout } = spawnSync(path.join(packageRoot, "bin", "mesos-matrix"), args, {
    cwd: packageRoot,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  assert.equal(
    status,
    5,
    "the example's test should fail from Mesos 1.8 on, and nothing else should go wrong",
  );
  return path.join((JSON.parse(stdout) as { out: string }).out, "report.html");
}

function screenshot(page: string, file: string): void {
  const args = [
    ...["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--hide-scrollbars"],
    ...["--disable-background-networking", "--disable-component-update", "--disable-sync"],
    // Disable Chromium's sandbox when running as root, because Chromium otherwise refuses to start.
    ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
    `--user-data-dir=${path.join(scratch, "profile")}`,
    ...["--window-size=1200,790", "--force-device-scale-factor=0.75"],
    `--screenshot=${file}`,
    pathToFileURL(page).href,
  ];
  execFileSync(process.env.CHROMIUM ?? "chromium", args, { stdio: "pipe", timeout: 120_000 });
}
