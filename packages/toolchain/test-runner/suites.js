// @ts-check
// Every test suite, and the command that runs it. test/README.md describes them for people.
"use strict";
const { randomInt } = require("node:crypto");
const path = require("node:path");
const { checkTaskPrograms } = require("./task-programs");
const { tool, check, script, inParallel, fileByFile, goTests, contains } = require("./jobs");

/**
 * @typedef {object} Suite
 * @property {string} about
 * @property {(context: import("./jobs").Context) => import("./jobs").Job[]} jobs
 * @property {string[]} [places] the files and folders of its own tests; a file belongs to the nearest place
 * @property {"@long" | "@soak"} [tag] it also has the tests with this tag in the files of earlier tiers
 * @property {(file: string) => boolean} [borrows] selects the files of other suites that it runs again
 * @property {Record<string, Suite>} [parts] scripts that it includes, and that can also be run by name
 * @property {boolean} [mocha] whether --file and --grep apply to it
 * @property {string[][]} [setUp] the arguments of each call of setup.js that it needs; without any, it runs isolated
 * @property {boolean} [early] whether it starts right after the set-up, while the unit tests may still run
 * @property {number} [minutes] for a suite that test/times.json lacks: how long it took on two shared cores
 */

/** What `npm start` sets up. */
const product = [/** @type {string[]} */ ([])];
const forTests = [["--tests"]];
const only = (/** @type {string} */ steps) => [["--only", steps]];
/** One call, so that the images are built while Pulumi is. */
const productWithImages = only("packages,engine,pulumi,state,base-image,images");
const forExamples = [...forTests, ...only("toil,java-17")];

/** Leak warnings are suppressed because some libraries and objects are deliberately never freed. */
const cppcheck = [
  ...[
    "cppcheck",
    "--quiet",
    "--error-exitcode=1",
    "--enable=warning,portability,performance",
    "--library=posix",
  ],
  ...["--suppress=leakReturnValNotUsed", "--suppress=resourceLeak:images/mesos/*.c"],
  ...["-DJNIEXPORT=", "-DJNICALL=", "-DElfW(type)=Elf64_##type", "images"],
];

const simulator = "packages/simulator/test";

/**
 * A suite of Mocha files that use Docker.
 * @param {string} about @param {string} place @param {string[][]} [setUp]
 * @param {import("./jobs").MochaSettings} [settings] @returns {Suite}
 */
const dockerSuite = (about, place, setUp = forTests, settings = {}) => ({
  about,
  places: [place],
  ...(settings.tag && { tag: settings.tag }),
  mocha: true,
  setUp,
  jobs: (context) => fileByFile(context, settings),
});

/** @param {string} about @param {string} place @param {string[]} argv @param {string[][]} [setUp] @returns {Suite} */
const scriptSuite = (about, place, argv, setUp = product) => ({
  about,
  places: [place],
  setUp,
  jobs: (context) => script(context, ...argv),
});

/** @param {string} about @param {string} file @param {string[][]} [setUp] */
const nodeSuite = (about, file, setUp) =>
  scriptSuite(about, path.dirname(file), ["node", file.replace(/^(.*)\.ts$/, "dist/$1.js")], setUp);

/** @param {string} about @param {string} file */
const matrixSuite = (about, file) =>
  scriptSuite(about, path.dirname(file), ["bin/mesos-matrix", "run", file]);

/** A suite of Mocha files that need no Docker. @param {string} about @param {string} place @returns {Suite} */
const unitSuite = (about, place) => ({
  about,
  places: [place],
  mocha: true,
  jobs: (context) => inParallel(context, place),
});

/**
 * Adds scripts with the same set-up and subject to a suite. Arguments are meant for its first script, which then runs alone.
 * @param {Suite} suite @param {Record<string, Suite>} parts @returns {Suite}
 */
const withParts = (suite, parts) => ({
  ...suite,
  parts,
  places: [suite, ...Object.values(parts)].flatMap(({ places = [] }) => places),
  jobs: (context) =>
    [suite, ...(context.args.length > 0 ? [] : Object.values(parts))].flatMap(({ jobs }) => jobs(context)),
});

const examples = "test/soak/releases/frameworks.js";

/** @param {string} name @param {string} about */
const exampleSuite = (name, about) => scriptSuite(about, examples, ["node", examples, name], forExamples);

/** @type {Record<string, Suite>} */
const checks = {
  format: {
    about: "formatting",
    jobs: (context) => [check(context, "format", tool("oxfmt/bin/oxfmt", "--check"))],
  },
  types: {
    about: "the type checker, on all TypeScript and JavaScript",
    jobs: (context) => [
      check(context, "types of the tools", tool("typescript-native/bin/tsc", "-p", "packages/toolchain")),
      // The master's web page runs in browsers, so it has its own tsconfig.
      check(context, "types of the page", tool("typescript-native/bin/tsc", "-p", "images/mesos/page")),
    ],
  },
  lint: {
    about: "the linter, on all TypeScript and JavaScript",
    jobs: (context) => [check(context, "lint", tool("oxlint/bin/oxlint", "--config", "oxlint.config.mjs"))],
  },
  unit: unitSuite("tests without Docker or Pulumi", "test/unit"),
  simulator: unitSuite("the simulator's unit tests", `${simulator}/unit`),
};

/** @type {Record<string, Suite>} */
const quick = {
  ...checks,
  mesos: {
    ...dockerSuite("a stack, a matrix and a preview, on real Mesos", "test/e2e/quick", productWithImages),
    // Its two files often wait for Mesos, and would leave a core idle.
    early: true,
  },
};

/** @type {Record<string, Suite>} */
const full = {
  e2e: dockerSuite("the commands, on real Docker, Pulumi and Mesos", "test/e2e"),
  integration: dockerSuite("single parts, on real Docker, ssh and Pulumi", "test/integration"),
  pulumi: dockerSuite("parts that need Pulumi, but no cluster", "test/integration/pulumi", product),
  "task-programs": {
    about: "tests and linters of our images' Python and C++",
    setUp: forTests,
    jobs: (context) => [
      { name: "task programs", work: () => checkTaskPrograms(context.run) },
      check(context, "lint of C and C++", cppcheck),
    ],
  },
  api: {
    about: "that the public API is the one in docs/api",
    jobs: (context) => [
      check(context, "public API", ["node", "packages/toolchain/api/generate.js", "--check"]),
    ],
  },
};

const forSlowTests = [...forTests, ...only("browser,moto,s3-pulumi,cloud-pulumi")];

/** @type {Record<string, Suite>} */
const release = {
  long: dockerSuite("behaviour that is too slow for CI", "test/release", forSlowTests, { tag: "@long" }),
  "released-stacks": dockerSuite(
    "updating clusters that a released commit created",
    "test/release/released-stacks",
  ),
  images: dockerSuite(
    "every kind of image builds and runs",
    "test/release/images",
    only("engine,base-image"),
  ),
  behaviours: matrixSuite(
    "our fetcher and executors, on 1.4.3 and 1.11.0",
    "test/release/behaviours/matrix.yaml",
  ),
};

const gcp = (/** @type {string[]} */ ...files) => [
  "node",
  "dist/test/soak/gcp/run.js",
  ...files.map((name) => `dist/test/soak/gcp/${name}.test.js`),
];

/** @type {Record<string, Suite>} */
const soak = {
  variations: dockerSuite(
    "further variations of the earlier tiers' tests",
    "test/soak",
    [...forSlowTests, ...only("lab-stable,gradle,compose,old-java")],
    { tag: "@soak" },
  ),
  pairs: {
    ...dockerSuite("seeded combinations with every pair of features", "test/soak/pairs", [
      ...product,
      ...only("compose"),
    ]),
    jobs(context) {
      // Two processes share the combinations, so they need the same seed.
      const { SEED: wanted = "1", PAIRS } = process.env;
      const SEED = wanted === "new" ? String(randomInt(2 ** 31)) : wanted;
      const parts = PAIRS === undefined ? ["1/2", "2/2"] : ["1/1"];
      return parts.flatMap((PART) => fileByFile(context, { env: { SEED, PART }, hours: 3 }));
    },
  },
  releases: withParts(
    nodeSuite("tasks, restarts and failover on every release", "test/soak/releases/table.js"),
    {
      candidates: matrixSuite(
        "the sample framework on the 14 real candidates",
        "test/soak/releases/candidates.yaml",
      ),
    },
  ),
  libmesos: scriptSuite(
    "the JNI library, with the driver of each release",
    "test/soak/libmesos",
    [
      "sh",
      "-c",
      'cd test/soak/libmesos && ./build.sh && ../../../bin/mesos-matrix run matrix.yaml "$@"',
      "sh",
    ],
    forTests,
  ),
  frameworks: exampleSuite("frameworks", "the example frameworks on each release"),
  secured: exampleSuite("secured", "TLS and authentication on each release"),
  "frameworks-twice": exampleSuite("frameworks-twice", "two runs of each example show no difference"),
  differences: withParts(
    nodeSuite("the summary names ten planted differences", "test/soak/differences/main.js", forTests),
    {
      explanations: nodeSuite(
        "a version is blamed only for what it caused",
        "test/soak/explanations/main.js",
        forTests,
      ),
    },
  ),
  "framework-drills": withParts(
    exampleSuite("framework-drills", "example frameworks in every drill, and in sweeps"),
    {
      "framework-sweeps": exampleSuite("framework-sweeps", "sweeps of mesos-go, pymesos and libmesos"),
    },
  ),
  drills: dockerSuite("every drill ten times, on 1.4.3, and on ssh hosts", "test/soak/drills"),
  tls: dockerSuite("the record of TLS, its key log, and leader.mesos", "test/soak/tls"),
  sweeps: dockerSuite("faults at every step of seven schedulers", "test/soak/sweeps", forTests, { hours: 5 }),
  warm: nodeSuite("50 tests in a row on the same warm clusters", "test/soak/warm/rounds.ts", forTests),
  life: dockerSuite("a cluster lives through changes and accidents", "test/soak/life", [
    ...product,
    ...only("lab-base"),
  ]),
  previews: dockerSuite("each edit of a cluster loses what its previews say", "test/soak/previews"),
  "build-tools": dockerSuite("init and run with each build tool", "test/soak/build-tools", [
    ...product,
    ...only("build-tools"),
  ]),
  "old-images": dockerSuite("schema 1 images, also on engines that refuse them", "test/soak/old-images", [
    ...forTests,
    ...only("lab-stable,lab-testing"),
  ]),
  install: {
    ...dockerSuite("installing on each Node, and the GitHub Action", "test/soak/install", [
      ...product,
      ...only("pytest,act"),
    ]),
    borrows: (file) => file === "test/release/package.test.ts",
  },
  "oldest-pulumi": dockerSuite(
    "a program and our commands on the oldest CLI and SDK",
    "test/soak/oldest-pulumi",
    [...productWithImages, ...only("oldest-pulumi")],
  ),
  current: nodeSuite(
    "a fresh clone on the newest Docker, without root",
    "test/soak/current/main.ts",
    only("engine,pulumi,base-image,lab-testing"),
  ),
  podman: dockerSuite(
    "Podman's Docker socket, as root and without",
    "test/soak/podman",
    [...product, ...only("lab-podman,compose")],
    { hours: 3 },
  ),
  "docker-29": dockerSuite("Docker Engine 29, locally and as an ssh host", "test/soak/docker-29", [
    ...product,
    ...only("lab-testing,lab-docker-29"),
  ]),
  gcp: scriptSuite(
    "Google Cloud, against a local API",
    "test/soak/gcp",
    gcp("project", "clusters", "programs", "pools", "run-on", "own-machines"),
    only("engine,pulumi,base-image,lab-base,test-tools,gcp-provider,gcp-image"),
  ),
  "gcp-boot": scriptSuite(
    "the startup script of a Google machine, in QEMU",
    "test/soak/gcp/boot.test.ts",
    gcp("boot"),
    only("lab-base,gcp-image,gcp-boot"),
  ),
  arm64: dockerSuite("an arm64 engine in QEMU, and emulated builds", "test/soak/arm64", [
    ...product,
    ...only("arm64"),
  ]),
  "command-plugin": {
    about: "our stand-in for Pulumi's command plugin",
    setUp: forTests,
    jobs: (context) => [goTests(context, "packages/toolchain/pulumi-builds/resource-command")],
  },
  "simulator-all": dockerSuite("the simulator, next to every real release", simulator, forTests, {
    env: { RELEASES: "all" },
  }),
  explore: {
    about: "the property-based tests, with ten new seeds",
    mocha: true,
    borrows: (file) => /test\/(unit|random)\//.test(file) && contains(file, '"fast-check"'),
    jobs: (context) =>
      Array.from({ length: 10 }, () => inParallel(context, "a new seed", { env: { SEED: "new" } })).flat(),
  },
  faults: nodeSuite("CI's tests catch each fault in faults.json", "test/soak/faults/run.js", forTests),
};

const soakMinutes = {
  pairs: 25,
  releases: 14,
  libmesos: 11,
  frameworks: 28,
  secured: 8,
  "frameworks-twice": 24,
  differences: 15,
  "framework-drills": 44,
  drills: 47,
  tls: 14,
  sweeps: 145,
  warm: 53,
  life: 65,
  previews: 85,
  "build-tools": 12,
  "old-images": 7,
  install: 43,
  "oldest-pulumi": 10,
  current: 22,
  podman: 52,
  "docker-29": 17,
  gcp: 32,
  "gcp-boot": 22,
  arm64: 28,
  "command-plugin": 1,
  "simulator-all": 8,
  explore: 14,
  faults: 22,
};
for (const [name, minutes] of Object.entries(soakMinutes)) Object.assign(soak[name] ?? {}, { minutes });

/** The suites of each npm script. @type {Record<string, Record<string, Suite>>} */
const commands = {
  check: checks,
  test: quick,
  "test:full": full,
  "test:release": release,
  "test:soak": soak,
};

/** @type {Record<string, Suite>} */
const allSuites = { ...quick, ...full, ...release, ...soak };

/** @param {string} name */
const isInCi = (name) => name in quick || name in full;

/** @param {string} name of a suite, or of a part of one @returns {Suite} */
function suiteNamed(name) {
  const suite =
    allSuites[name] ??
    Object.values(allSuites)
      .map(({ parts }) => parts?.[name])
      .find(Boolean);
  if (suite === undefined) throw new Error(`there is no suite ${name}`);
  return suite;
}

/** Returns the distinct calls of setup.js that these suites need. @param {string[]} names @returns {string[][]} */
function setUpCalls(names) {
  const calls = names.flatMap((name) => suiteNamed(name).setUp ?? []);
  return [...new Map(calls.map((call) => [call.join(" "), call])).values()];
}

module.exports = { commands, allSuites, isInCi, suiteNamed, setUpCalls };
