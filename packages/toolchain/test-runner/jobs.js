// @ts-check
// The kinds of job that a suite consists of: a check, a script, Mocha files, or Go tests.
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { goSettings } = require("../pulumi-builds/go-build");
const { writeOverlay } = require("../pulumi-builds/overlay");
const { countsIn } = require("./counts");
const { mostProcesses } = require("./clusters");

/** @typedef {Omit<import("./queue").Job, "suite">} Job */
/** @typedef {import("./counts").Counts & {output: string}} Result */

/**
 * @typedef {object} Context
 * @property {typeof import("../../../core/launch/run").run} run runs a command as part of this test run
 * @property {string | undefined} grep selects tests by title
 * @property {string[]} files the suite's test files that were selected
 * @property {string[]} args the arguments for a suite's script
 * @property {boolean} stream whether output is shown as it arrives, instead of when the job ends
 */

/**
 * @typedef {object} MochaSettings
 * @property {"@long" | "@soak"} [tag] in a file with this tag, selects its tests instead of the untagged ones
 * @property {Record<string, string>} [env]
 * @property {number} [hours] how long one Mocha process may run; the default is 1
 */

/** The titles that each tag selects. A test with both tags belongs to the later tier. */
const titlesWith = { none: "^(?!.* @(long|soak))", "@long": "^(?!.* @soak).* @long", "@soak": " @soak" };

/**
 * V8's background threads pay off only with an idle core, which a test run does not have. A small heap also makes it
 * cheaper to start a child process.
 */
const leanNode = ["--no-turbofan", "--single-threaded-gc", "--max-semi-space-size=16"];

/** The command that runs a program from node_modules. @param {string} name @param {string[]} args */
const tool = (name, ...args) => [process.execPath, path.join(root, "node_modules", name), ...args];

/**
 * A command that counts as one test.
 * @param {Pick<Context, "run">} context @param {string} name @param {string[]} argv @returns {Job}
 */
function check({ run }, name, argv) {
  const work = async () => {
    const { code, stdout, stderr } = await run(argv, { timeout: 900 });
    const output = `${stdout}${stderr}`.trim();
    return code === 0
      ? { passed: 1, failed: 0, output }
      : { passed: 0, failed: 1, reasons: [output], output };
  };
  return { name, work };
}

/**
 * A script that runs its own tests and has the machine to itself.
 * @param {Context} context @param {string[]} argv @returns {Job[]}
 */
function script({ run, args }, ...argv) {
  const name = [...argv, ...args].join(" ");
  const work = async () => {
    const { code, stdout } = await run([...argv, ...args], { tee: true, timeout: 6 * 3600 });
    const counts = countsIn(stdout, code === 0);
    return counts.failed === 0 ? counts : { ...counts, reasons: [`${name} failed; see its output above`] };
  };
  return [{ name, alone: true, work }];
}

/**
 * Unit tests, which Mocha's parallel mode spreads over the cores.
 * @param {Context} context @param {string} name @param {MochaSettings} [settings] @returns {Job[]}
 */
function inParallel(context, name, settings = {}) {
  const { files } = context;
  const work = () => mocha({ ...context, stream: true }, forkingFirst(files), settings, true);
  return files.length === 0 ? [] : [{ name, alone: true, work }];
}

/**
 * Puts the files that start programs, such as git, first. The time to fork a process grows with its memory, and a
 * worker's memory grows with every file.
 * @param {string[]} files
 */
function forkingFirst(files) {
  const signs = ["node:child_process", "machine.run(", "runProgram", "startProgram", '/repository"'];
  const forking = files.filter((file) => signs.some((sign) => contains(file, sign)));
  return [...forking, ...files.filter((file) => !forking.includes(file))];
}

/**
 * Gives each test file a new process. Mocha's parallel mode would reuse its workers, but these tests load Pulumi and
 * our library, which keep state in the process.
 * @param {Context} context @param {MochaSettings} [settings] @returns {Job[]}
 */
function fileByFile(context, { tag, ...settings } = {}) {
  const { files, grep } = context;
  // One process is faster than one per file if few tests will run.
  if (grep !== undefined && files.length > 1)
    return [{ name: `tests that match ${grep}`, work: () => mocha(context, files, settings) }];
  return files.map((file) => ({
    severalClusters: contains(file, "needsClusters("),
    ...(tag !== undefined && hasTag(file, tag)
      ? { name: `${file} ${tag}`, work: () => mocha(context, [file], { ...settings, tag }) }
      : { name: file, work: () => mocha(context, [file], settings) }),
  }));
}

/** @param {string} file @param {string} text */
const contains = (file, text) => fs.readFileSync(path.join(root, file), "utf8").includes(text);
const usesLab = (/** @type {string} */ file) => contains(file, '/lab/images"');

/** @param {string} file @param {string} tag */
const hasTag = (file, tag) => !file.includes("/unit/") && contains(file, ` ${tag}`);

/** @param {Context} context @param {string[]} files @param {MochaSettings} settings @returns {Promise<Result>} */
async function mocha({ run, grep, stream }, files, { tag, env, hours = 1 }, isUnit = false) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-counts-"));
  const counts = path.join(folder, "counts.json");
  const argv = tool(
    "mocha/bin/mocha.js",
    ...["--no-config", "--reporter", path.join(__dirname, "mocha-reporter.js")],
    ...["--require", path.join(__dirname, "process.js")],
    ...["--require", path.join(__dirname, isUnit ? "watchdog.js" : "clusters.js")],
    ...(isUnit ? ["--require", path.join(__dirname, "leftover-mocks.js")] : []),
    ...(isUnit ? ["--parallel", "--jobs", String(Math.min(mostProcesses, files.length))] : []),
    ...(files.some(usesLab) ? ["--require", "./dist/test/lab/global-setup.js"] : []),
    ...["--forbid-only", "--timeout", "300000"],
    ...["--grep", grep ?? titlesWith[tag ?? "none"]],
    ...files.map((file) => `dist/${file.replace(/\.ts$/, ".js")}`),
  ).toSpliced(1, 0, ...leanNode);
  try {
    const ended = await run(argv, {
      tee: stream,
      timeout: hours * 3600,
      env: { ...env, MESOS_MATRIX_COUNTS: counts },
    });
    const output = stream ? "" : `${ended.stdout}\n${ended.stderr}`;
    const code = `mocha ended with exit code ${ended.code}`;
    const saved = fs.existsSync(counts) ? fs.readFileSync(counts, "utf8") : "";
    /** @type {import("./counts").Counts & {finished?: boolean}} */
    const { finished, ...counted } = saved === "" ? { passed: 0, failed: 0 } : JSON.parse(saved);
    if (fs.existsSync(`${counts}.hung`)) {
      const hung = fs.readFileSync(`${counts}.hung`, "utf8").split("\0").slice(0, -1);
      // Mocha has counted the killed workers, but without the names of their tests.
      const others = (counted.reasons ?? []).filter((reason) => !reason.includes("Worker terminated"));
      return { ...counted, failed: hung.length + others.length, reasons: [...hung, ...others], output };
    }
    if (!finished) {
      const reasons = [...(counted.reasons ?? []), `${files[0]}: ${code} before its last test`];
      return { ...counted, failed: counted.failed + 1, reasons, output };
    }
    // A test file that runs no tests counts as a failure, unless a filter excluded its tests.
    if (counted.passed + counted.failed + (counted.skipped?.length ?? 0) === 0 && grep === undefined)
      return { ...counted, failed: 1, reasons: [`${files[0]}: nothing ran`], output };
    return ended.code !== 0 && counted.failed === 0
      ? { ...counted, failed: 1, reasons: [`${files[0]}: ${code}`], output }
      : { ...counted, output };
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Runs the tests of a Go module, whose adapted/ folder describes its overlay.
 * @param {Context} context @param {string} folder @returns {Job}
 */
function goTests({ run }, folder) {
  const goTest = async () => {
    const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "go-tests-"));
    try {
      const overlay = path.join(scratch, "overlay.json");
      await writeOverlay(overlay, path.join(root, folder, "adapted"));
      // `go test` runs `go vet` in each package's folder, which must exist outside the overlay too.
      for (const file of Object.keys(JSON.parse(fs.readFileSync(overlay, "utf8")).Replace))
        if (file.endsWith(".go")) fs.mkdirSync(path.dirname(file), { recursive: true });
      const flags = [...goSettings.words, "-overlay", overlay, "-json", "-count=1", "-timeout=10m"];
      const options = { cwd: path.join(root, folder), env: goSettings.env, timeout: 900 };
      return await run(["go", "test", ...flags, "./..."], options);
    } finally {
      fs.rmSync(scratch, { recursive: true, force: true });
    }
  };
  const work = async () => {
    const { code, stdout, stderr } = await goTest();
    const events = stdout.split("\n").flatMap((line) => (line.startsWith("{") ? [JSON.parse(line)] : []));
    const ended = (/** @type {string} */ action) => events.filter((e) => e.Test && e.Action === action);
    const failed = ended("fail");
    const outputOf = (/** @type {string | undefined} */ test) =>
      events.flatMap((e) => ((test === undefined || e.Test === test) && e.Output ? [e.Output] : [])).join("");
    const reasons = failed.map(({ Test, Package }) => `${Package} ${Test}\n${outputOf(Test)}`);
    if (code !== 0 && failed.length === 0) reasons.push(`${stderr}\n${outputOf(undefined)}`);
    const output = reasons.map((reason) => `✗ ${reason}`).join("\n");
    return { passed: ended("pass").length, failed: reasons.length, reasons, output };
  };
  return { name: folder, work };
}

module.exports = { tool, check, script, inParallel, fileByFile, goTests, contains, hasTag, usesLab };
