// @ts-check
// The kinds of job that a suite consists of: a check, a script, Mocha files, or Go tests.
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { root, nodeBinary } = require("../../launch/layout");
const { goSettings } = require("./go-build");
const { countsIn } = require("./test-counts");
const { slowUnits, exclusive } = require("./test-files");

/** @typedef {Omit<import("./test-queue").Job, "suite">} Job */
/** @typedef {import("./test-counts").Counts & {output: string}} Result */

/**
 * @typedef {object} Context
 * @property {typeof import("../../launch/run").run} run runs a command as part of this test run
 * @property {Context["run"]} runIsolated the same, without the user's cache, Pulumi or Docker
 * @property {string | undefined} grep selects tests by title
 * @property {string | undefined} file a regular expression that selects test files by name
 * @property {string[] | undefined} [paths] selects the test files at these paths
 * @property {string[]} args the arguments for a suite's script
 * @property {boolean} stream whether output is shown as it arrives, instead of when the job ends
 */

/**
 * @typedef {object} MochaSettings
 * @property {boolean} [long] selects the tests that are tagged as long, instead of all others
 * @property {boolean} [random] selects only the files with property-based tests
 * @property {Record<string, string>} [env]
 * @property {number} [hours] how long one Mocha process may run; the default is 1
 */

/** Cap the parallelism, because too many clusters at once would exhaust a small machine's networks and ports. */
const cores = Math.min(os.availableParallelism(), 4);

/**
 * The fraction of a core that a Docker test uses. In our measurements, it took three Docker tests, or two Docker tests
 * and a CPU-bound job, to saturate two cores.
 */
const withDocker = 0.5;

/** Each part has to load the product again, which takes a second or two. */
const filesPerPart = 60;

/** Tests and suites with this tag in their title run only in the release suite `long`. */
const longTag = " @long";

/**
 * V8's background threads pay off only with an idle core, which a test run does not have. A small heap also makes it
 * cheaper to start a child process.
 */
const leanNode = ["--no-turbofan", "--single-threaded-gc", "--max-semi-space-size=16"];

/** The command that runs a program from node_modules. @param {string} name @param {string[]} args */
const tool = (name, ...args) => [nodeBinary(), path.join(root, "node_modules", name), ...args];

/**
 * A command that counts as one test.
 * @param {Context} context @param {string} name @param {string[]} argv @param {Partial<Job>} [needs] @returns {Job}
 */
function check({ run }, name, argv, needs = {}) {
  const work = async () => {
    const { code, stdout, stderr } = await run(argv, { timeout: 900 });
    const output = `${stdout}${stderr}`.trim();
    return code === 0
      ? { passed: 1, failed: 0, output }
      : { passed: 0, failed: 1, reasons: [output], output };
  };
  return { name, cores: 1, ...needs, work };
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
  return [{ name, cores, compiled: true, needsSetUp: true, work }];
}

/**
 * Splits the CPU-bound test files in these places into a few jobs per core, so that no core is idle during the last.
 * @param {Context} context @param {string[]} places @param {MochaSettings} [settings] @returns {Job[]}
 */
function inParts(context, places, settings = {}) {
  const files = testFiles(context, places, settings);
  const size = (/** @type {string} */ file) => fs.statSync(path.join(root, file)).size;
  const bySize = files.toSorted((a, b) => size(b) - size(a));
  const slowFirst = [...new Set([...slowUnits.filter((file) => files.includes(file)), ...bySize])];
  const perCore = Math.ceil(files.length / filesPerPart / cores);
  const count = Math.min(context.grep === undefined ? perCore * cores : 1, files.length);
  return Array.from({ length: count }, (_, part) => {
    const own = slowFirst.filter((_file, i) => i % count === part);
    const name = count === 1 ? places.join(", ") : `${places.join(", ")}, part ${part + 1} of ${count}`;
    return {
      name,
      cores: 1,
      filler: true,
      compiled: true,
      work: () => mocha({ ...context, run: context.runIsolated }, own, settings),
    };
  });
}

/**
 * Creates a separate job for each test file in these places, because Docker tests spend much of their time waiting.
 * @param {Context} context @param {string[]} places @param {MochaSettings} [settings] @returns {Job[]}
 */
function fileByFile(context, places, settings = {}) {
  const files = testFiles(context, places, settings);
  // One process is faster than one per file if few tests or none will run, as with --grep.
  const together = files.filter(
    (file) => context.grep !== undefined || (!settings.long && looksAllLong(file)),
  );
  const alone = files.filter((file) => !together.includes(file));
  const groups = [...alone.map((file) => [file]), ...(together.length > 0 ? [together] : [])];
  return groups.map((group) => ({
    name: (group.length === 1 ? group : places).join(", "),
    cores: group.some((file) => exclusive.includes(file)) ? cores : withDocker,
    compiled: true,
    needsSetUp: true,
    work: () => mocha(context, group, settings),
  }));
}

/**
 * Guesses whether every test of a file is tagged as long. Such files share one process instead of being skipped, so
 * that a wrong guess loses no test.
 * @param {string} file
 */
function looksAllLong(file) {
  const source = fs.readFileSync(path.join(root, file), "utf8");
  const allTagged = (/** @type {RegExp} */ lines) =>
    source.match(lines)?.every((line) => new RegExp(`${longTag}.,`).test(line)) ?? false;
  return allTagged(/^(?:\S.*)?describe.*\(.*/gm) || allTagged(/^.*\bit\(.*/gm);
}

/** @param {string} file @param {string} text */
const contains = (file, text) => fs.readFileSync(path.join(root, file), "utf8").includes(text);
const hasLongTests = (/** @type {string} */ file) => contains(file, longTag);
const usesLab = (/** @type {string} */ file) => contains(file, '/lab/images"');

/**
 * Lists test files from the sources, because dist may still contain deleted ones.
 * @param {Context} context @param {string[]} places files or folders @param {MochaSettings} settings
 * @returns {string[]}
 */
function testFiles({ file = "", paths }, places, { long, random }) {
  const below = (/** @type {string} */ folder) =>
    fs
      .readdirSync(path.join(root, folder), { recursive: true, encoding: "utf8" })
      .map((name) => `${folder}/${name}`);
  return places
    .flatMap((place) => (place.endsWith(".ts") ? [place] : below(place)))
    .filter((name) => name.endsWith(".test.ts") && new RegExp(file).test(name))
    .filter((name) => paths?.some((one) => `${name}/`.startsWith(`${one}/`)) ?? true)
    .filter((name) => (!long || hasLongTests(name)) && (!random || contains(name, '"fast-check"')));
}

/** @param {Context} context @param {string[]} files @param {MochaSettings} settings @returns {Promise<Result>} */
async function mocha({ run, grep, stream }, files, { long = false, env, hours = 1 }) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-counts-"));
  const counts = path.join(folder, "counts.json");
  const argv = tool(
    "mocha/bin/mocha.js",
    ...["--no-config", "--reporter", path.join(__dirname, "mocha-reporter.js")],
    ...["--require", path.join(__dirname, "test-process.js")],
    ...(files.some(usesLab) ? ["--require", "./dist/test/lab/global-setup.js"] : []),
    ...["--forbid-only", "--timeout", "300000"],
    ...(grep === undefined ? ["--fgrep", longTag, ...(long ? [] : ["--invert"])] : ["--grep", grep]),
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
    /** @type {import("./test-counts").Counts & {finished?: boolean}} */
    const { finished, ...counted } = saved === "" ? { passed: 0, failed: 0 } : JSON.parse(saved);
    if (!finished) {
      const reasons = [...(counted.reasons ?? []), `${files[0]}: ${code} before its last test`];
      return { ...counted, failed: counted.failed + 1, reasons, output };
    }
    // A test file that runs no tests counts as a failure, unless a filter excluded its tests.
    const filtered = grep !== undefined || (!long && files.some(hasLongTests));
    if (counted.passed + counted.failed + (counted.skipped?.length ?? 0) === 0 && !filtered)
      return { ...counted, failed: 1, reasons: [`${files[0]}: nothing ran`], output };
    return ended.code !== 0 && counted.failed === 0
      ? { ...counted, failed: 1, reasons: [`${files[0]}: ${code}`], output }
      : { ...counted, output };
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

/** Runs the tests of a Go module. @param {Context} context @param {string} folder @returns {Job} */
function goTests({ run }, folder) {
  const work = async () => {
    const command = ["go", "test", ...goSettings.words, "-json", "-count=1", "-timeout=10m", "./..."];
    const options = { cwd: path.join(root, folder), env: goSettings.env, timeout: 900 };
    const { code, stdout, stderr } = await run(command, options);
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
  return { name: folder, cores: 1, needsSetUp: true, work };
}

module.exports = {
  cores,
  withDocker,
  tool,
  check,
  script,
  inParts,
  fileByFile,
  goTests,
  hasLongTests,
  usesLab,
};
