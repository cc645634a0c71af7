import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import { patient, reportOf, root, Scratch } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

const password = "c0rrect-h0rse";

/** Node cannot read the resource usage of its children. */
const measure = `import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
open("peak", "w").write(str(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss))`;

/** Runs a cell, which must pass. Returns its log, and the peak memory of the run's largest process in MiB. */
async function logRequests(prefix: string): Promise<{ readonly log: string; readonly peak: number }> {
  using scratch = new Scratch();
  const env = { PASSWORD: { secret: { file: scratch.file("password", password) } } };
  const text = matrixFile({
    command: [process.execPath, path.join(__dirname, "../fixtures/programs/request-log.js"), prefix],
    cluster: { masters: { flags: patient } },
    test: { env, framework: false, timeout: "15m" },
  });
  const run = [
    path.join(root, "bin/mesos-matrix"),
    "run",
    scratch.file("matrix.yaml", text),
    "--json",
    "--quiet",
  ];
  const { stdout } = await promisify(execFile)("python3", ["-c", measure, ...run], { cwd: scratch.path });
  const { out, cells } = reportOf(stdout);
  const log = readFileSync(path.resolve(scratch.path, out, cells[0]!.name, "test.log"), "latin1");
  assert.ok(!(log + stdout).includes(password));
  assert.match(log.slice(-100), /logged in with \[secret:\w+\]\n$/);
  return { log, peak: Math.round(Number(readFileSync(scratch.at("peak"), "utf8")) / 1024) };
}

describe("a test that logs 200 MB of requests", function () {
  this.timeout(1_800_000);

  it("needs at most 1.5 times the memory if each has its own query value", async () => {
    const { peak: plain } = await logRequests("/api/jobs/request/");
    const { peak, log } = await logRequests("/api/jobs?request=");
    assert.equal(/request=(?!\[secret).*/.exec(log)?.[0], undefined);
    process.stdout.write(`      ${peak} MiB with query values, ${plain} MiB without\n`);
    assert.ok(peak <= 1.5 * plain);
  });
});
