// @ts-check
// Injects deliberate faults into a copy of this tree, one at a time, and runs the test that should catch each.
// Usage: node test/soak/faults/run.js [PATTERN]; the regular expression selects faults by file, description or test
"use strict";
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { run, must } = require("../../../core/launch/run");
const { countsIn } = require("../../../packages/toolchain/test-runner/counts");

/** @typedef {{what: string, file: string, text: string, fault: string, noticedBy: string, grep?: string}} Fault */
/** @typedef {{code: string} | {problem: string}} Compiled the faulty contents of `runnable(fault)`, if it compiles */

/** @type {Fault[]} */
const all = JSON.parse(fs.readFileSync(path.join(__dirname, "faults.json"), "utf8"));

/** @returns {Promise<number>} the exit code */
async function main() {
  const wanted = new RegExp(process.argv[2] ?? "");
  const faults = all.filter(({ file, what, noticedBy }) => wanted.test(`${file} ${what} ${noticedBy}`));
  const copy = fs.mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-faults-"));
  try {
    copyTree(copy);
    const compiled = await compileFaults(copy, faults);
    // Run the tests without faults first, because a test that already fails cannot show that a fault was caught.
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
      const result = /** @type {Compiled} */ (compiled.get(fault));
      const problem = "problem" in result ? result.problem : await judge(copy, fault, result.code);
      if (problem !== undefined) missed += 1;
      const label = `${fault.file}: ${fault.what}`;
      console.log(problem === undefined ? `✓ ${label}` : `✗ ${label}: ${problem}`);
    }
    console.log(`${faults.length - missed} passed, ${missed} failed`);
    return missed === 0 && faults.length > 0 ? 0 : 1;
  } finally {
    fs.rmSync(copy, { recursive: true, force: true });
  }
}

/**
 * Copies the working tree and links node_modules. Of the git-ignored files it takes only dist, so that the compiler
 * does not start from scratch.
 * @param {string} copy
 */
function copyTree(copy) {
  const listed = execFileSync("git", ["ls-files", "-co", "--exclude-standard", "-z"], { cwd: root });
  for (const name of [...listed.toString().split("\0").filter(Boolean), "dist"]) {
    const from = path.join(root, name);
    if (fs.existsSync(from))
      fs.cpSync(from, path.join(copy, name), { recursive: true, preserveTimestamps: true });
  }
  fs.symlinkSync(path.join(root, "node_modules"), path.join(copy, "node_modules"));
}

/** The file that Node runs for a fault's source file. @param {Fault} fault */
const runnable = ({ file }) => (file.endsWith(".ts") ? `dist/${file.replace(/ts$/, "js")}` : file);

/**
 * Compiles every fault, and leaves the copy built without any. Compiling costs far more than a unit test, and a file's
 * output depends only on its own source, so faults in different files are compiled together.
 * @param {string} copy @param {Fault[]} faults @returns {Promise<Map<Fault, Compiled>>}
 */
async function compileFaults(copy, faults) {
  /** @type {Map<Fault, Compiled>} */
  const results = new Map();
  const read = (/** @type {string} */ file) =>
    fs.existsSync(path.join(copy, file)) ? fs.readFileSync(path.join(copy, file), "utf8") : "";
  const compile = [process.execPath, "packages/toolchain/compile.js"];
  const options = { cwd: copy, timeout: 900 };

  /** @param {Fault[]} batch at most one fault for each file */
  async function compileTogether(batch) {
    const restores = batch.map(({ file, text, fault }) =>
      overwrite(
        path.join(copy, file),
        read(file).replace(text, () => fault),
      ),
    );
    const { code, stderr } = await run(compile, options);
    const problem = `is found by the compiler, which says nothing of tests:\n${stderr}`;
    for (const fault of batch) results.set(fault, code === 0 ? { code: read(runnable(fault)) } : { problem });
    for (const restore of restores) restore();
    if (code === 0 || batch.length === 1) return;
    // Bisect, to find the faults that do not compile.
    await compileTogether(batch.slice(0, batch.length / 2));
    await compileTogether(batch.slice(batch.length / 2));
  }

  for (const fault of faults) {
    const source = read(fault.file);
    if (source.split(fault.text).length !== 2)
      results.set(fault, { problem: "its file does not contain its text exactly once; update faults.json" });
    else if (runnable(fault) === fault.file)
      results.set(fault, { code: source.replace(fault.text, () => fault.fault) });
  }
  while (results.size < faults.length) {
    const waiting = faults.filter((fault) => !results.has(fault));
    await compileTogether([...new Map(waiting.map((fault) => [fault.file, fault])).values()]);
  }
  await must(compile, options);
  return results;
}

/**
 * Runs a fault's test on its compiled code. The sources stay as they are, so nothing is compiled again.
 * @param {string} copy @param {Fault} fault @param {string} code
 * @returns {Promise<string | undefined>} the problem, or undefined if the fault was caught
 */
async function judge(copy, fault, code) {
  const restore = overwrite(path.join(copy, runnable(fault)), code);
  try {
    const { failedTests, failed, stderr } = await test(copy, [fault], { MOCHA_OPTIONS: "--bail" });
    if (failedTests) return undefined;
    return failed === 0
      ? `goes unnoticed by ${fault.noticedBy}`
      : `no test failed, but the run did:\n${stderr}`;
  } finally {
    restore();
  }
}

/** Returns a function that restores the file. @param {string} file @param {string} text */
function overwrite(file, text) {
  const before = fs.readFileSync(file);
  fs.writeFileSync(file, text);
  return () => fs.writeFileSync(file, before);
}

/**
 * Runs the tests that should catch the given faults. A fault with a `grep` filter must be tested alone.
 * @param {string} copy @param {Fault[]} faults @param {Record<string, string>} [env]
 */
async function test(copy, faults, env = {}) {
  const files = [...new Set(faults.map(({ noticedBy }) => noticedBy))];
  const grep = faults[0]?.grep;
  const argv = [process.execPath, "packages/toolchain/test.js", "test", ...files];
  // Only the tests that CI runs may catch a fault.
  const filter = grep === undefined ? [] : ["--grep", `^(?!.* @(long|soak)).*(${grep})`];
  // The runner resolves paths from INIT_CWD, which npm has set to the original tree.
  const options = { cwd: copy, env: { ...env, INIT_CWD: copy }, timeout: 1800 };
  const { code, stdout, stderr } = await run([...argv, ...filter], options);
  // The summary has a line for each suite, and for the runner's own steps, whose failures catch no fault.
  const failedTests = /^ {2}(?!types|set-up|clean-up)[\w-]+: \d+ passed, [1-9]\d* failed/m.test(stderr);
  return { failedTests, ...countsIn(stdout, code === 0), stderr };
}

main().then((code) => (process.exitCode = code));
