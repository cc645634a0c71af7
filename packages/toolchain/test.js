// @ts-check
// Runs all checks, in parallel where possible. The last lines list the failures and the totals.
// Usage: node packages/toolchain/test.js [--set-up] [--only PHASE,PHASE] [--file PATTERN] [--grep TEXT] [--long] [--repeat N]
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { parseArgs } = require("node:util");
const { root, nodeBinary } = require("../../launch/layout");
const { run } = require("../../launch/run");
const { pulumiEnvironment } = require("../../launch/environment");
const { goSettings } = require("./go-build");
const { runJobs } = require("./test-queue");
const { total, countsLine, skippedLines } = require("./test-counts");
const { longest, slowUnits, exclusiveGroups, alone } = require("./test-files");
const { checkTaskPrograms } = require("./task-programs");
const simulatorInShort = require("../simulator/test/in-short");

/** @typedef {import("./test-queue").Job} Job */
/** @typedef {import("./test-counts").Counts} Counts */
/** @typedef {import("./mocha-reporter").Duration} Duration */

const bin = (/** @type {string} */ name) => path.join(root, "node_modules", name);
const node = nodeBinary();
/** Cap the parallelism, because too many clusters at once would exhaust a small machine's networks and ports. */
const cores = Math.min(os.availableParallelism(), 4);

/** @param {string[]} argv @returns {Promise<Counts & {output: string}>} */
async function one(argv) {
  const { code, stdout, stderr } = await run(argv, { cwd: root, timeout: 900 });
  const output = `${stdout}${stderr}`.trim();
  return code === 0 ? { passed: 1, failed: 0, output } : { passed: 0, failed: 1, reasons: [output], output };
}

/** @param {string} phase @param {string} name @param {string[]} argv @returns {Job} */
const check = (phase, name, argv) => ({ phase, name, cores: 1, work: () => one([node, ...argv]) });

/**
 * Lists test files from the sources, because dist may still contain deleted ones.
 * @param {string} place a file or a folder @param {Request} request @returns {string[]}
 */
function testFiles(place, request) {
  const found = place.endsWith(".ts")
    ? [place]
    : fs
        .readdirSync(path.join(root, place), { recursive: true, encoding: "utf8" })
        .map((name) => `${place}/${name}`);
  return found.filter(
    (name) =>
      name.endsWith(".test.ts") && new RegExp(request.file).test(name) && (!request.long || hasLong(name)),
  );
}

/** Tests and suites with this tag in their title run only in `npm run test:long`. */
const longTag = "@long";

/** @param {string} file */
const hasLong = (file) => fs.readFileSync(path.join(root, file), "utf8").includes(` ${longTag}`);

/** @param {string} file */
const needsLabImages = (file) => fs.readFileSync(path.join(root, file), "utf8").includes('/lab/images"');

/** @param {string[]} files @param {Request} request @returns {Promise<Counts & {output: string}>} */
async function mocha(files, { grep, show, long }) {
  const withoutLong = !long && grep === undefined && files.some(hasLong);
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-counts-"));
  const counts = path.join(folder, "counts.json");
  const here = (/** @type {string} */ name) => path.join(root, "packages", "toolchain", name);
  const words = [
    ...["--reporter", here("mocha-reporter.js"), "--require", here("test-seed.js")],
    ...(files.some(needsLabImages) ? ["--require", "./dist/test/lab/global-setup.js"] : []),
    ...["--forbid-only", "--timeout", "300000"],
    ...(grep === undefined ? [] : ["--grep", grep]),
    ...(withoutLong ? ["--fgrep", longTag, "--invert"] : []),
    ...files.map((file) => `dist/${file.replace(/\.ts$/, ".js")}`),
  ];
  const env = { ...pulumiEnvironment(), MESOS_MATRIX_COUNTS: counts };
  try {
    const ended = await run([node, bin("mocha/bin/mocha.js"), ...words], {
      ...{ cwd: root, show, timeout: 3600, env },
    });
    const output = `${ended.stdout}\n${ended.stderr}`;
    const code = `mocha ended with exit code ${ended.code}`;
    if (!fs.existsSync(counts))
      return { passed: 0, failed: 1, reasons: [`${code} before its last test`], output };
    /** @type {Counts} */
    const counted = JSON.parse(fs.readFileSync(counts, "utf8"));
    // A test file that runs no tests counts as a failure, unless a filter excluded its tests.
    const filtered = withoutLong || grep !== undefined;
    if (counted.passed + counted.failed + (counted.skipped?.length ?? 0) === 0 && !filtered)
      return { ...counted, failed: 1, reasons: ["nothing ran"], output };
    return ended.code !== 0 && counted.failed === 0
      ? { ...counted, failed: 1, reasons: [code], output }
      : { ...counted, output };
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Splits CPU-bound tests into one job per core.
 * @param {string} phase
 * @param {string[]} files
 * @param {Request} request
 * @returns {Job[]}
 */
function inParts(phase, files, request) {
  if (files.length === 0) return [];
  const size = (/** @type {string} */ file) => fs.statSync(path.join(root, file)).size;
  const bySize = files.toSorted((a, b) => size(b) - size(a));
  const slowFirst = [...new Set([...slowUnits.filter((file) => files.includes(file)), ...bySize])];
  const count = request.grep === undefined ? Math.min(cores, files.length) : 1;
  return Array.from({ length: count }, (_, part) => ({
    ...{
      phase,
      name: count === 1 ? phase : `${phase}, part ${part + 1} of ${count}`,
      cores: 1,
      compiled: true,
    },
    work: () =>
      mocha(
        slowFirst.filter((_file, i) => i % count === part),
        request,
      ),
  }));
}

/**
 * The fraction of a core that a Docker test uses. In our measurements, it took three Docker tests, or two Docker tests
 * and a CPU-bound job, to saturate two cores.
 */
const withDocker = 0.5;
const most = Math.ceil(cores * 1.5);

/**
 * Creates a separate job for each test file, because Docker tests spend much of their time waiting.
 * @param {string} phase
 * @param {string[]} files
 * @param {Request} request
 * @returns {Job[]}
 */
function fileByFile(phase, files, request) {
  const common = { phase, cores: withDocker, compiled: true, needsSetUp: true };
  if (files.length === 0) return [];
  // With --grep, one process finds the few matching tests faster than one process per file.
  if (request.grep !== undefined) return [{ ...common, name: phase, work: () => mocha(files, request) }];
  return files.map((file) => ({
    ...common,
    name: file,
    uses: Object.entries(exclusiveGroups).flatMap(([thing, users]) => (users.includes(file) ? [thing] : [])),
    alone: alone.includes(file),
    work: () => mocha([file], request),
  }));
}

/** Runs the Go tests of our replacement for Pulumi's command plugin. @returns {Promise<Counts & {output: string}>} */
async function plugin() {
  const cwd = path.join(root, "packages", "toolchain", "resource-command");
  const command = ["go", "test", ...goSettings.words, "-json", "-count=1", "-timeout=10m", "./..."];
  const { code, stdout, stderr } = await run(command, { cwd, env: goSettings.env, timeout: 900 });
  const events = stdout.split("\n").flatMap((line) => (line.startsWith("{") ? [JSON.parse(line)] : []));
  const ended = (/** @type {string} */ action) => events.filter((e) => e.Test && e.Action === action);
  const failed = ended("fail");
  const outputOf = (/** @type {string | undefined} */ test) =>
    events.flatMap((e) => ((test === undefined || e.Test === test) && e.Output ? [e.Output] : [])).join("");
  const reasons = failed.map(({ Test, Package }) => `${Package} ${Test}\n${outputOf(Test)}`);
  if (code !== 0 && failed.length === 0) reasons.push(`${stderr}\n${outputOf(undefined)}`);
  const output = reasons.map((reason) => `✗ ${reason}`).join("\n");
  return { passed: ended("pass").length, failed: reasons.length, reasons, output };
}

/**
 * @typedef {object} Request
 * @property {string | undefined} grep
 * @property {string} file a regular expression that selects test files by name
 * @property {boolean} long selects the files with long tests; whole files run, as tests may depend on earlier ones
 * @property {boolean} show whether to stream the output
 */

/** Runs the setup script, in parallel with the tests that do not need it. @type {Job} */
const setUp = {
  ...{ phase: "set-up", name: "set-up", cores: 1, setUp: true },
  work: async () => {
    const words = [path.join(root, "packages", "toolchain", "setup.js"), "--tests"];
    const { code } = await run([process.execPath, ...words], { cwd: root, show: true, timeout: 3600 });
    if (code === 0) return { passed: 0, failed: 0 };
    return { passed: 0, failed: 1, reasons: [`it exited with code ${code}; see its output above`] };
  },
};

/**
 * The cppcheck command. Leak warnings are suppressed because some libraries and objects are deliberately never freed.
 */
const cppcheck = [
  ...[
    "cppcheck",
    "--quiet",
    "--error-exitcode=1",
    "--enable=warning,portability,performance",
    "--library=posix",
  ],
  ...["--suppress=leakReturnValNotUsed", "--suppress=resourceLeak:images/mesos/stand-in.c"],
  ...["-DJNIEXPORT=", "-DJNICALL=", "-DElfW(type)=Elf64_##type", "images"],
];

const simulatorTests = "packages/simulator/test";

/** @type {Record<string, (request: Request) => Job[]>} */
const phases = {
  format: () => [check("format", "format", [bin("oxfmt/bin/oxfmt"), "--check"])],
  types: () => [
    // This check needs the compiled sources, because the examples import the package's type declarations.
    {
      ...check("types", "types of the tools", [bin("typescript-native/bin/tsc"), "-p", "packages/toolchain"]),
      compiled: true,
    },
    // The master's web page runs in browsers, so it has its own tsconfig.
    check("types", "types of the page", [bin("typescript-native/bin/tsc"), "-p", "images/mesos/page"]),
  ],
  // Linting needs the compiled sources, because examples/library imports the package's type declarations.
  lint: () => [
    { ...check("lint", "lint", [bin("oxlint/bin/oxlint"), "--config", "oxlint.config.mjs"]), compiled: true },
  ],
  unit: (request) => inParts("unit", testFiles("test/unit", request), request),
  "task-programs": () => [
    { phase: "task-programs", name: "task programs", cores: 1, needsSetUp: true, work: checkTaskPrograms },
  ],
  native: () => [
    { phase: "native", name: "lint of C and C++", cores: 1, needsSetUp: true, work: () => one(cppcheck) },
  ],
  plugin: () => [{ phase: "plugin", name: "command plugin", cores: 1, needsSetUp: true, work: plugin }],
  components: (request) => inParts("components", testFiles("test/components", request), request),
  simulator: (request) => {
    const files = simulatorInShort.flatMap((name) => testFiles(`${simulatorTests}/${name}`, request));
    const withDocker = (/** @type {string} */ file) => !file.includes("/unit/");
    return [
      ...inParts(
        "simulator",
        files.filter((file) => !withDocker(file)),
        request,
      ),
      ...fileByFile("simulator", files.filter(withDocker), request),
    ];
  },
  integration: (request) => fileByFile("integration", testFiles("test/integration", request), request),
  e2e: (request) => fileByFile("e2e", testFiles("test/e2e", request), request),
  install: (request) => fileByFile("install", testFiles("test/install", request), request),
  drills: (request) => fileByFile("drills", testFiles("test/drills", request), request),
  images: (request) => fileByFile("images", testFiles("test/images", request), request),
  "old-images": (request) => fileByFile("old-images", testFiles("test/old-images", request), request),
  "simulator-unit": (request) =>
    inParts("simulator-unit", testFiles(`${simulatorTests}/unit`, request), request),
  "simulator-random": (request) =>
    inParts("simulator-random", testFiles(`${simulatorTests}/random`, request), request),
  "simulator-integration": (request) =>
    fileByFile("simulator-integration", testFiles(`${simulatorTests}/integration`, request), request),
  "simulator-against-real": (request) =>
    fileByFile("simulator-against-real", testFiles(`${simulatorTests}/against-real`, request), request),
};
/** Test phases that have their own npm script and are not part of `npm test`. */
const optInPhases = [
  "install",
  "drills",
  "images",
  "old-images",
  "simulator-unit",
  "simulator-random",
  "simulator-integration",
  "simulator-against-real",
];

/**
 * Orders the jobs so that CPU-bound jobs run at the same time as Docker tests. The longest Docker tests start first.
 * @param {Job[]} jobs
 */
function inOrder(jobs) {
  const busy = jobs.filter((job) => job.cores === 1);
  const rank = (/** @type {Job} */ { name }) =>
    longest.includes(name) ? longest.indexOf(name) : longest.length;
  const lightJobs = jobs.filter((job) => job.cores < 1).toSorted((a, b) => rank(a) - rank(b));
  const alongside = Math.floor((cores - 1) / withDocker);
  return [
    ...busy.slice(0, 1),
    ...lightJobs.slice(0, alongside),
    ...busy.slice(1),
    ...lightJobs.slice(alongside),
  ];
}

/**
 * Shortens a failure for the summary at the end of the log, because some CI systems keep only the end.
 * @param {string} text
 */
function shortenFailure(text) {
  const lines = text.trim().split("\n");
  const more = lines.length - 20;
  return [...lines.slice(0, 20), ...(more > 0 ? [`(${more} more lines above)`] : [])].join("\n    ");
}

const durationsFile = path.join(root, "dist", "test-durations.json");

/** Prints the slowest tests, and saves all test durations to a file. @param {Duration[]} durations */
function reportDurations(durations) {
  if (durations.length === 0) return;
  const slowest = durations.toSorted((a, b) => b.seconds - a.seconds);
  fs.writeFileSync(durationsFile, JSON.stringify(slowest, undefined, 1));
  const lines = slowest
    .slice(0, 10)
    .map(({ seconds, file, test }) => `${seconds.toFixed(1)} s  ${file}: ${test}`);
  console.error(
    `\n== slowest tests; all durations are in ${path.relative(root, durationsFile)}\n  ${lines.join("\n  ")}`,
  );
}

/** Parses the options. If they are invalid, prints the error and returns undefined. @param {string[]} args */
function readOptions(args) {
  try {
    return parseArgs({
      args,
      options: {
        "set-up": { type: "boolean", default: false },
        only: { type: "string" },
        file: { type: "string", default: "" },
        grep: { type: "string" },
        long: { type: "boolean", default: false },
        repeat: { type: "string", default: "1" },
      },
    }).values;
  } catch (error) {
    console.error(/** @type {Error} */ (error).message);
    return undefined;
  }
}

/** @param {string[]} args @returns {Promise<number>} */
async function main(args) {
  const options = readOptions(args);
  if (options === undefined) return 2;
  const names = Object.keys(phases);
  const only = options.only?.split(",") ?? names.filter((name) => !optInPhases.includes(name));
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    console.error(`no phase "${unknown}"; there are ${names.join(", ")}`);
    return 2;
  }
  const request = { grep: options.grep, file: options.file, long: options.long, show: false };
  const wanted = inOrder(only.flatMap((name) => phases[name]?.(request) ?? []));
  const jobs = options["set-up"] ? [setUp, ...wanted] : wanted;
  // With a single job, stream its output instead of waiting for it to finish.
  request.show = jobs.length === 1;

  /** @type {Record<string, Counts>} */
  const sums = Object.fromEntries(only.map((name) => [name, total([])]));
  /** @type {string[]} */
  const reasons = [];
  /** @type {Duration[]} */
  const durations = [];
  const ended = (/** @type {{phase: string}} */ { phase }, /** @type {Counts} */ counts) => {
    sums[phase] = total([sums[phase] ?? total([]), counts]);
    reasons.push(...(counts.reasons ?? []).map((reason) => `${phase}: ${shortenFailure(reason)}`));
    durations.push(...(counts.durations ?? []));
  };
  const started = Date.now();
  const compile = compiles(jobs, only.includes("types"), ended);
  for (let times = Number(options.repeat); times > 0; times--)
    await runJobs(jobs, { cores, most, compile, ended });
  reportDurations(durations);
  const phaseLines = Object.entries(sums).map(([phase, counts]) => `${phase}: ${countsLine(counts)}`);
  console.error(`\n== all in ${Math.round((Date.now() - started) / 1000)} s\n  ${phaseLines.join("\n  ")}`);
  const all = total(Object.values(sums));
  const skipped = skippedLines(all);
  if (skipped.length > 0) console.error(`\n== skipped\n  ${skipped.join("\n  ")}`);
  if (reasons.length > 0) console.error(`\n== failed\n  ${reasons.join("\n  ")}`);
  console.log(countsLine(all));
  return all.failed === 0 && all.passed > 0 ? 0 : 1;
}

/**
 * Compiles the product and the tests if a job needs them, and returns whether that succeeded. A compile error
 * is reported as a failure of the `types` phase.
 * @param {Job[]} jobs
 * @param {boolean} asked
 * @param {(job: {phase: string}, counts: Counts) => void} ended
 * @returns {Promise<boolean>}
 */
async function compiles(jobs, asked, ended) {
  if (!asked && !jobs.some((job) => job.compiled)) return true;
  const counts = await one([node, path.join(root, "packages", "toolchain", "compile.js")]);
  if (counts.failed > 0) console.error(counts.output);
  if (asked || counts.failed > 0) ended({ phase: "types" }, counts);
  return counts.failed === 0;
}

main(process.argv.slice(2)).then((code) => (process.exitCode = code));
