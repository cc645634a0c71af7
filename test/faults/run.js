// @ts-check
// Injects deliberate faults into a copy of this tree, one at a time, and runs the test that should catch
// each.
// Usage: node test/faults/run.js [TEXT]; TEXT selects faults by file or description
"use strict";
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { root, nodeBinary } = require("../../launch/layout");
const { run } = require("../../launch/run");
const { countsIn, total } = require("../../packages/toolchain/test-counts");

/** @typedef {{what: string, file: string, text: string, fault: string, noticedBy: string, grep?: string}} Fault */

/** @type {Fault[]} */
const all = JSON.parse(fs.readFileSync(path.join(__dirname, "faults.json"), "utf8"));

/** Copies the working tree, except for git-ignored files, and links node_modules. @param {string} copy */
function copyTree(copy) {
  const listed = execFileSync("git", ["ls-files", "-co", "--exclude-standard", "-z"], { cwd: root });
  for (const name of listed.toString().split("\0").filter(Boolean)) {
    const from = path.join(root, name);
    if (fs.existsSync(from)) fs.cpSync(from, path.join(copy, name));
  }
  fs.symlinkSync(path.join(root, "node_modules"), path.join(copy, "node_modules"));
}

/**
 * Runs the tests that should catch the given faults. A fault with a `grep` filter must be tested alone.
 * @param {string} copy @param {Fault[]} faults
 */
async function test(copy, faults) {
  const files = [...new Set(faults.map(({ noticedBy }) => noticedBy))];
  const grep = faults[0]?.grep;
  const filters = ["--file", `^(${files.join("|")})$`, ...(grep === undefined ? [] : ["--grep", grep])];
  // Only the commands that CI runs may catch a fault.
  const commands = new Set(
    files.map((file) => (/^test\/(unit|components|quick)\//.test(file) ? "test" : "test:full")),
  );
  const counts = [];
  let stderr = "";
  for (const command of commands) {
    const argv = [nodeBinary(), "packages/toolchain/test.js", command, ...filters];
    const ended = await run(argv, { cwd: copy, timeout: 1800 });
    counts.push(countsIn(ended.stdout, ended.code === 0));
    stderr += ended.stderr;
  }
  // The suite `types` only appears in the summary if it failed.
  return { compiles: !/^ {2}types: /m.test(stderr), ...total(counts), stderr };
}

/**
 * @param {string} copy @param {Fault} fault
 * @returns {Promise<string | undefined>} the problem, or undefined if the fault was caught
 */
async function judge(copy, fault) {
  const file = path.join(copy, fault.file);
  const source = fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "";
  if (source.split(fault.text).length !== 2)
    return `applies no more: the file does not hold its text exactly once; write the fault anew in faults.json`;
  fs.writeFileSync(
    file,
    source.replace(fault.text, () => fault.fault),
  );
  try {
    const { compiles, failed, stderr } = await test(copy, [fault]);
    if (!compiles) return `is found by the compiler, which says nothing of tests:\n${stderr}`;
    return failed > 0 ? undefined : `goes unnoticed by ${fault.noticedBy}`;
  } finally {
    fs.writeFileSync(file, source);
  }
}

/** @returns {Promise<number>} the exit code */
async function main() {
  const [wanted = ""] = process.argv.slice(2);
  const faults = all.filter(({ file, what }) => `${file} ${what}`.includes(wanted));
  const copy = fs.mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-faults-"));
  try {
    copyTree(copy);
    // Run the tests without faults first, because a test that already fails cannot show that a fault was
    // caught.
    const parts = faults.filter(({ grep }) => grep !== undefined).map((fault) => [fault]);
    for (const some of [faults.filter(({ grep }) => grep === undefined), ...parts]) {
      if (some.length === 0) continue;
      const { passed, failed, stderr } = await test(copy, some);
      if (passed > 0 && failed === 0) continue;
      console.error(`${stderr}\nthese tests do not pass as it is: no fault was tried`);
      return 1;
    }
    let missed = 0;
    for (const fault of faults) {
      const wrong = await judge(copy, fault);
      if (wrong !== undefined) missed += 1;
      const label = `${fault.file}: ${fault.what}`;
      console.log(wrong === undefined ? `✓ ${label}` : `✗ ${label}: ${wrong}`);
    }
    console.log(`${faults.length - missed} passed, ${missed} failed`);
    return missed === 0 && faults.length > 0 ? 0 : 1;
  } finally {
    fs.rmSync(copy, { recursive: true, force: true });
  }
}

main().then((code) => (process.exitCode = code));
