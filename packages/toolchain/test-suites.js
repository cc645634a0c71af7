// @ts-check
// Every test suite, and the command that runs it. test/README.md describes them for people.
"use strict";
const { randomInt } = require("node:crypto");
const { checkTaskPrograms } = require("./task-programs");
const { tool, check, script, inParts, fileByFile, goTests } = require("./test-jobs");

/**
 * @typedef {object} Suite
 * @property {string} about
 * @property {(context: import("./test-jobs").Context) => import("./test-jobs").Job[]} jobs
 * @property {string[]} [places] the files and folders of its own tests
 * @property {Record<string, Suite>} [parts] scripts that it includes, and that can also be run by name
 * @property {boolean} [mocha] whether --file and --grep apply to it
 * @property {string[][]} [setUp] the arguments of each call of setup.js that it needs
 * @property {number} [minutes] how long to expect it to take, after its set-up
 * @property {string} [subject] for a release suite outside the gate: the change that calls for it
 */

/** What `npm start` sets up. */
const product = [/** @type {string[]} */ ([])];
const forTests = [["--tests"]];
const only = (/** @type {string} */ steps) => [["--only", steps]];
const forExamples = [...forTests, ...only("toil")];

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
 * @param {import("./test-jobs").MochaSettings} [settings] @returns {Suite}
 */
const dockerSuite = (about, place, setUp = forTests, settings = {}) => ({
  about,
  places: [place],
  mocha: true,
  setUp,
  jobs: (context) => fileByFile(context, [place], settings),
});

/** @param {string} about @param {string[]} argv @param {string[][]} [setUp] @returns {Suite} */
const scriptSuite = (about, argv, setUp = product) => ({
  about,
  setUp,
  jobs: (context) => script(context, ...argv),
});

/** A suite of Mocha files that need no Docker. @param {string} about @param {string} place @returns {Suite} */
const unitSuite = (about, place) => ({
  about,
  places: [place],
  mocha: true,
  jobs: (context) => inParts(context, [place]),
});

/**
 * Adds scripts with the same set-up and subject to a suite. Arguments are meant for its first script, which then runs alone.
 * @param {Suite} suite @param {Record<string, Suite>} parts @returns {Suite}
 */
const withParts = (suite, parts) => ({
  ...suite,
  parts,
  jobs: (context) =>
    [suite, ...(context.args.length > 0 ? [] : Object.values(parts))].flatMap(({ jobs }) => jobs(context)),
});

/** A suite of test/soak/releases/frameworks.js. @param {string} name @param {string} about */
const exampleSuite = (name, about) =>
  scriptSuite(about, ["node", "test/soak/releases/frameworks.js", name], forExamples);

/** @type {Record<string, Suite>} */
const checks = {
  format: {
    about: "formatting",
    jobs: (context) => [check(context, "format", tool("oxfmt/bin/oxfmt", "--check"))],
  },
  types: {
    about: "the type checker, on all TypeScript and JavaScript",
    jobs: (context) => [
      // This check needs the compiled sources, because the examples import the package's type declarations.
      check(context, "types of the tools", tool("typescript-native/bin/tsc", "-p", "packages/toolchain"), {
        compiled: true,
      }),
      // The master's web page runs in browsers, so it has its own tsconfig.
      check(context, "types of the page", tool("typescript-native/bin/tsc", "-p", "images/mesos/page")),
    ],
  },
  lint: {
    about: "the linter, on all TypeScript and JavaScript",
    // Linting needs the compiled sources, because examples/library imports the package's type declarations.
    jobs: (context) => [
      check(context, "lint", tool("oxlint/bin/oxlint", "--config", "oxlint.config.mjs"), { compiled: true }),
    ],
  },
  unit: unitSuite("tests without Docker", "test/unit"),
};

/** @type {Record<string, Suite>} */
const quick = {
  ...checks,
  components: unitSuite("the components, on Pulumi's mocks", "test/unit/resources"),
  pulumi: dockerSuite("parts that need Pulumi, but no cluster", "test/integration/pulumi", product),
  mesos: dockerSuite("the main uses, once each, on real Mesos", "test/e2e/quick", product),
};

/** @type {Record<string, Suite>} */
const full = {
  e2e: dockerSuite("the commands, on real Docker, Pulumi and Mesos", "test/e2e"),
  integration: dockerSuite("single parts, on real Docker, ssh and Pulumi", "test/integration"),
  "task-programs": {
    about: "tests and linters of the Python and C++ in our images",
    setUp: forTests,
    jobs: (context) => [
      { name: "task programs", cores: 1, needsSetUp: true, work: () => checkTaskPrograms(context.run) },
      check(context, "lint of C and C++", cppcheck, { needsSetUp: true }),
    ],
  },
  api: {
    about: "that the public API is the one in docs/api",
    jobs: (context) => [
      check(context, "public API", ["node", "packages/toolchain/api/generate.js", "--check"], {
        compiled: true,
      }),
    ],
  },
  simulator: unitSuite("the simulator's unit tests", `${simulator}/unit`),
};

const gcp = (/** @type {string[]} */ ...files) => [
  ...["node", "dist/test/soak/gcp/run.js"],
  ...files.map((name) => `dist/test/soak/gcp/${name}.test.js`),
];

/** @type {Record<string, Suite>} */
const release = {
  long: {
    about: "the slow tests of e2e and integration, tagged @long",
    mocha: true,
    setUp: [...forTests, ...only("lab-stable,browser,gradle")],
    jobs: (context) => fileByFile(context, ["test/e2e", "test/integration"], { long: true }),
  },
  pairs: {
    about: "seeded combinations that cover every pair of features",
    mocha: true,
    setUp: [...product, ...only("compose")],
    jobs(context) {
      // Two processes share the combinations, so they need the same seed.
      const { SEED: wanted = "1", PAIRS } = process.env;
      const SEED = wanted === "new" ? String(randomInt(2 ** 31)) : wanted;
      const parts = PAIRS === undefined ? ["1/2", "2/2"] : ["1/1"];
      return parts.flatMap((PART) =>
        fileByFile(context, ["test/helpers/pairs"], { env: { SEED, PART }, hours: 3 }),
      );
    },
  },
  releases: withParts(
    scriptSuite("tasks, restarts and failover on all 14 releases, and their candidates", [
      "node",
      "test/soak/releases/table.js",
    ]),
    {
      candidates: scriptSuite("the sample framework on the 14 real candidates", [
        "bin/mesos-matrix",
        "run",
        "test/soak/releases/candidates.yaml",
      ]),
    },
  ),
  behaviours: scriptSuite("our fetcher and executors, on 1.4.3 and 1.11.0", [
    "bin/mesos-matrix",
    "run",
    "test/release/behaviours/matrix.yaml",
  ]),
  libmesos: scriptSuite(
    "the JNI library, with the driver of each release",
    ["sh", "-c", 'cd test/soak/libmesos && ./build.sh && ../../bin/mesos-matrix run matrix.yaml "$@"', "sh"],
    forTests,
  ),
  frameworks: exampleSuite("frameworks", "the example frameworks on each release"),
  secured: exampleSuite("secured", "TLS and authentication on each release, and with Go and Java clients"),
  "frameworks-twice": exampleSuite(
    "frameworks-twice",
    "two runs of each example framework show no difference",
  ),
  differences: withParts(
    scriptSuite(
      "the summary names ten planted differences, and blames the right one",
      ["node", "test/soak/differences/main.js"],
      forTests,
    ),
    {
      explanations: scriptSuite(
        "a version is blamed only for the failures that it caused",
        ["node", "test/soak/explanations/main.js"],
        forTests,
      ),
    },
  ),
  "framework-drills": withParts(
    exampleSuite("framework-drills", "example frameworks in every drill, and in sweeps"),
    {
      "framework-sweeps": exampleSuite(
        "framework-sweeps",
        "faults at every step of frameworks on mesos-go, pymesos and libmesos",
      ),
    },
  ),
  drills: dockerSuite("every drill ten times, on 1.4.3, and on ssh hosts", "test/soak/drills"),
  tls: dockerSuite("the record of TLS, its key log, and leader.mesos", "test/soak/tls", forTests),
  sweeps: dockerSuite(
    "faults at every step of the example scheduler, and their exactness",
    "test/soak/sweeps",
    forTests,
    { hours: 4 },
  ),
  warm: scriptSuite(
    "50 tests in a row on the same warm clusters",
    ["node", "dist/test/soak/warm/rounds.js"],
    forTests,
  ),
  "build-tools": dockerSuite(
    "init and run with Maven, sbt, tox, Go, Cargo, make and npm",
    "test/soak/build-tools",
    [...product, ...only("build-tools")],
  ),
  images: dockerSuite(
    "every kind of image builds and runs",
    "test/release/images",
    only("engine,base-image"),
  ),
  "old-images": dockerSuite("schema 1 images, also on engines that refuse them", "test/soak/old-images", [
    ...forTests,
    ...only("lab-stable,lab-testing"),
  ]),
  install: {
    about: "installing from git, the examples from the packed package, and the GitHub Action",
    mocha: true,
    setUp: [...product, ...only("pytest,act")],
    jobs: (context) => fileByFile(context, ["test/soak/install", "test/e2e/package.test.ts"]),
  },
  "released-stacks": dockerSuite(
    "updating real clusters that a released commit created",
    "test/soak/releases",
  ),
  current: scriptSuite(
    "a fresh clone on the newest Docker, without root",
    ["node", "dist/test/soak/current/main.js"],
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
    gcp("project", "clusters", "programs"),
    only("engine,pulumi,base-image,lab-base,test-tools,gcp-provider,gcp-image"),
  ),
  "gcp-boot": scriptSuite(
    "the startup script of a Google machine, in QEMU",
    gcp("boot"),
    only("lab-base,gcp-image,gcp-boot"),
  ),
  arm64: dockerSuite("an arm64 engine in QEMU, and builds under emulation", "test/soak/arm64", [
    ...product,
    ...only("arm64"),
  ]),
  "command-plugin": {
    about: "our stand-in for Pulumi's command plugin",
    setUp: forTests,
    jobs: (context) => [goTests(context, "packages/toolchain/resource-command")],
  },
  "simulator-all": {
    about: "the rest of the simulator's tests, next to every real release",
    mocha: true,
    setUp: forTests,
    jobs: (context) => [
      ...inParts(context, [`${simulator}/random`]),
      ...fileByFile(context, [`${simulator}/integration`, `${simulator}/against-real`], {
        env: { RELEASES: "all" },
      }),
    ],
  },
  explore: {
    about: "the property-based tests, with ten new seeds",
    mocha: true,
    jobs: (context) =>
      Array.from({ length: 10 }, () =>
        inParts(context, ["test/unit", `${simulator}/unit`, `${simulator}/random`], {
          random: true,
          env: { SEED: "new" },
        }),
      ).flat(),
  },
  faults: scriptSuite(
    "the tests catch each fault in test/soak/faults/faults.json",
    ["node", "test/soak/faults/run.js"],
    forTests,
  ),
};

// The minutes below are how long each suite took after its set-up, on two cores that it shared with another suite.

/** The suites that run before every release. @type {Record<string, number>} */
const gate = {
  long: 95,
  pairs: 25,
  releases: 14,
  behaviours: 4,
  secured: 8,
  differences: 15,
  images: 2,
  "released-stacks": 20,
  current: 22,
};

/** The suites that run when their subject changes. @type {Record<string, [minutes: number, subject: string]>} */
const bySubject = {
  libmesos: [11, "the JNI library in images/mesos/jni"],
  frameworks: [28, "examples/frameworks, our executors, or the list of releases"],
  "frameworks-twice": [24, "how exchanges are recorded or compared"],
  "framework-drills": [44, "the claims, the steps of a sweep, or the services in examples/frameworks"],
  drills: [47, "how a drill causes or undoes its fault"],
  tls: [14, "how TLS is recorded or held, or leader.mesos"],
  sweeps: [145, "faults at a message, baselines, or the claim outcome"],
  warm: [53, "how warm clusters are kept and reset"],
  "build-tools": [12, "what init writes, or how JUnit files are read"],
  "old-images": [7, "the conversion of schema 1 images"],
  install: [43, "package.json, launch/, action.yml, or the CI examples"],
  podman: [52, "how we detect or call the engine"],
  "docker-29": [17, "how we call the engine, or the proxy for Docker tasks"],
  gcp: [32, "target: gcp, or the set-up of ssh hosts"],
  "gcp-boot": [22, "the startup script of a Google machine"],
  arm64: [28, "the recipes of our images, or the choice of a platform"],
  "command-plugin": [1, "packages/toolchain/resource-command"],
  "simulator-all": [8, "the simulator, or the tables in mesos/"],
  explore: [14, "code that a property-based test covers"],
  faults: [22, "test/soak/faults/faults.json, or a file that it names"],
};

/** The places of the release suites that are more than one folder of Mocha files. @type {Record<string, string[]>} */
const ownPlaces = {
  pairs: ["test/helpers/pairs"],
  behaviours: ["test/release/behaviours"],
  libmesos: ["test/soak/libmesos"],
  differences: ["test/soak/differences", "test/soak/explanations"],
  warm: ["test/soak/warm"],
  install: ["test/soak/install"],
  gcp: ["test/soak/gcp"],
  "gcp-boot": ["test/soak/gcp/boot.test.ts"],
  "simulator-all": ["random", "integration", "against-real"].map((name) => `${simulator}/${name}`),
  faults: ["test/soak/faults"],
};

for (const [name, places] of Object.entries(ownPlaces)) Object.assign(release[name] ?? {}, { places });
for (const [name, minutes] of Object.entries(gate)) Object.assign(release[name] ?? {}, { minutes });
for (const [name, [minutes, subject]] of Object.entries(bySubject))
  Object.assign(release[name] ?? {}, { minutes, subject });

/** The suites of each npm script. @type {Record<string, Record<string, Suite>>} */
const commands = { check: checks, test: quick, "test:full": full, "test:release": release };

/** @type {Record<string, Suite>} */
const allSuites = { ...quick, ...full, ...release };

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

module.exports = { commands, allSuites, suiteNamed, setUpCalls };
