// `npm run docs:picture`: runs examples/first-update.yaml, and saves a screenshot of its report for the README.
// Needs Docker and Chromium.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { Scratch } from "../harness";
import { startBrowser } from "./chromium";

void main();

async function main(): Promise<void> {
  using scratch = new Scratch();
  writeFileSync(path.join(packageRoot, "docs", "report.png"), await screenshot(runExample(scratch.path)));
}

/** Runs the example matrix and returns the path of its HTML report. */
function runExample(out: string): string {
  const args = ["run", "examples/first-update.yaml", "--retry", "1", "--json", "--out", out];
  const { status, stdout } = spawnSync(path.join(packageRoot, "bin", "mesos-matrix"), args, {
    cwd: packageRoot,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  assert.equal(status, 5, "the example's test should fail on Mesos 1.11.0, and nothing else should go wrong");
  return path.join((JSON.parse(stdout) as { out: string }).out, "report.html");
}

/** Shows the page from the matrix to the end of the failed cell. */
async function screenshot(page: string): Promise<Buffer> {
  await using browser = await startBrowser();
  await browser.open(page, 1100);
  const edge = (selector: string, side: string): Promise<number> =>
    browser.evaluate(`document.querySelector("${selector}").getBoundingClientRect().${side}`);
  const bottom = await edge(".cell:has(.step.first)", "bottom");
  return await browser.screenshot((await edge("#matrix", "top")) - 16, bottom + 16);
}
