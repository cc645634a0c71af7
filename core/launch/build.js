// @ts-check
// Recompiles the TypeScript only when it has changed, and never runs stale output.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const crypto = require("node:crypto");
const { spawnSync } = require("node:child_process");
const layout = require("./layout");
const { withLock } = require("./lock");
const { packagesPresent } = require("./packages");

/** Programs that run inside images: source folder -> bundle name. @type {Record<string, string>} */
const bundles = {
  "packages/simulator/src": "simulator",
  "images/load-balancer/bridge": "bridge",
  "images/docker-tasks/docker-proxy": "docker-proxy",
  "images/leader/proxy": "leader-proxy",
};

/** The modules that are replaced by a bundle of the packages that they import, with a credit. Their first comments say why. */
const inlined = {
  "components/hosts/google-sdk":
    "parts of @pulumi/gcp and @pulumi/tls, by Pulumi Corporation, under Apache-2.0",
  "automation/terminal/string-width":
    "string-width and its dependencies, by Sindre Sorhus, under the MIT licence",
};

/** Programs that stacks name by a path which is no longer their source's: that path -> the source. */
const storedPaths = {
  "automation/hosts/forget-keys-main": "core/hosts/forget-keys-main",
  "automation/images/deliver-main": "core/images/deliver-main",
  "components/apps/main": "core/apps/main",
  "engine/ssh/bridge-main": "core/ssh/bridge-main",
  "engine/ssh/script-main": "core/ssh/script-main",
  "readiness/main": "core/readiness/main",
  "readiness/orphans-main": "core/readiness/orphans-main",
  "readiness/tasks-main": "core/readiness/tasks-main",
};

/** The public types, which git ignores: an export of automation/declarations/sources.ts -> its file. */
const generatedTypes = {
  cluster: "components/settings/cluster.generated.ts",
  matrix: "automation/library/matrix-settings.generated.ts",
  report: "automation/report/report-types.generated.ts",
  inferred: "core/config/inferred.generated.ts",
};

const sourceRoots = [
  "index.ts",
  "core",
  "components",
  "automation",
  "legacy",
  "bench",
  ...Object.keys(bundles),
];
const settings = [
  "package.json",
  "package-lock.json",
  "tsconfig.base.json",
  "tsconfig.json",
  "packages/simulator/tsconfig.json",
];

/**
 * The compiler's package name. We compile with the native TypeScript 7, which needs a tenth of the CPU time of version
 * 6. Pulumi's SDK only accepts versions up to 6.
 */
const compiler = "typescript-native";

/** A compile error or missing packages. The message is all that the user needs to see. */
class CompileError extends Error {}

/**
 * Compiles the product if a source file has changed. Throws a CompileError that lists the file and line of each error,
 * and keeps throwing on later calls until the errors are fixed.
 * @param {() => void} [begins] called before a compilation starts, since compiling takes a while
 */
function ensureBuilt(root = layout.root, begins = () => undefined) {
  const stamp = stampFile(root);
  if (isBuilt(root)) return;
  requirePackages(root);
  begins();
  withLock(lockFile(root), () => {
    if (isBuilt(root)) return;
    // Fingerprint the sources before compiling, so that edits made during the build trigger another build.
    const sources = fingerprint(root);
    fs.rmSync(stamp, { force: true });
    generateTypes(root);
    compile(root, ["-b", ".", "packages/simulator"]);
    bundle(root);
    forwardStoredPaths(root);
    fs.writeFileSync(stamp, sources);
  });
}

/** Whether dist/ was compiled from the present sources. */
function isBuilt(root = layout.root) {
  return fs.existsSync(stampFile(root)) && fs.readFileSync(stampFile(root), "utf8") === fingerprint(root);
}

/** Declares that dist/ was compiled from the present sources, if it comes from another copy of them. */
function markBuilt(root = layout.root) {
  fs.writeFileSync(stampFile(root), fingerprint(root));
}

/** @param {string} root */
const stampFile = (root) => path.join(root, "dist", ".built");

/** Compiles the product and the tests. */
function buildTests(root = layout.root) {
  ensureBuilt(root);
  withLock(lockFile(root), () => {
    // A dist/ from another copy of the sources comes without them.
    if (!hasTypes(root)) generateTypes(root);
    compile(root, ["-b", "packages/simulator/test"]);
  });
}

/** @param {string} root */
const lockFile = (root) => path.join(root, "node_modules", ".mesos-matrix-build");

/** @param {string} root */
function requirePackages(root) {
  if (fs.existsSync(path.join(root, "node_modules", compiler))) return;
  throw new CompileError(`the packages are not installed in ${root}\nrun: node packages/toolchain/setup.js`);
}

/** @param {string} root */
const hasTypes = (root) =>
  Object.values(generatedTypes).every((file) => fs.existsSync(path.join(root, file)));

/** Runs the schemas through esbuild, because the compiler needs their types first. @param {string} root */
function generateTypes(root) {
  const options = {
    entryPoints: ["automation/declarations/sources.ts"],
    outfile: "./dist/automation/declarations/bundle.js",
    bundle: true,
    packages: "external",
    platform: "node",
    logLevel: "silent",
  };
  const call = `const [options, files] = JSON.parse(process.argv[1]);
    require("esbuild").buildSync(options);
    for (const [name, text] of Object.entries(require(options.outfile))) fs.writeFileSync(files[name], text);`;
  const result = node(root, ["-e", call, JSON.stringify([options, generatedTypes])], 60_000);
  if (result.status === 0) return;
  // The compiler explains a mistake in a schema's source, or a missing package, better than a stack trace does.
  if (hasTypes(root) || !packagesPresent(root)) compile(root, ["-b", "."]);
  throw new CompileError(result.text);
}

/** @param {string} root @param {string[]} args */
function compile(root, args) {
  const tsc = path.join(root, "node_modules", compiler, "bin", "tsc");
  const result = node(root, [tsc, ...args, "--pretty", "false"], 300_000);
  if (result.status === 0) return;
  // Convert tsc's file(line,column) to file:line:column, which terminals and editors turn into links.
  const errors = result.text.replaceAll(/^(.+?)\((\d+),(\d+)\): /gm, "$1:$2:$3: ");
  const cause = packagesPresent(root)
    ? ""
    : `\nnode_modules does not match package-lock.json, which may be the cause\nrun: node packages/toolchain/setup.js --only packages`;
  throw new CompileError(errors + cause);
}

/** Bundles each program that runs inside an image, and the inlined modules, with their dependencies. @param {string} root */
function bundle(root) {
  // Use esbuild's API, because bin/esbuild is either a script or a binary, depending on whether install scripts ran.
  const call = `for (const options of JSON.parse(process.argv[1])) require("esbuild").buildSync(options)`;
  const common = { bundle: true, platform: "node", logLevel: "warning" };
  const programs = {
    ...common,
    entryPoints: Object.entries(bundles).map(([folder, name]) => ({
      in: `dist/${folder}/main.js`,
      out: name,
    })),
    outdir: "dist",
    outExtension: { ".js": ".cjs" },
    target: "node26",
  };
  const modules = Object.entries(inlined).map(([file, credit]) => ({
    ...common,
    entryPoints: [`${file}.ts`],
    outfile: `dist/${file}.js`,
    external: ["@pulumi/pulumi"],
    banner: { js: `// Contains ${credit}.` },
  }));
  const result = node(root, ["-e", call, JSON.stringify([programs, ...modules])], 60_000);
  if (result.status !== 0) throw new CompileError(result.text);
}

/** @param {string} root */
function forwardStoredPaths(root) {
  for (const [stored, source] of Object.entries(storedPaths)) {
    const file = path.join(root, "dist", `${stored}.js`);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    const modules = ["core/launch/require-node", source].map((one) =>
      path.relative(path.dirname(stored), one),
    );
    fs.writeFileSync(file, modules.map((one) => `require(${JSON.stringify(one)});\n`).join(""));
  }
}

/** @param {string} root @param {string[]} args @param {number} timeout milliseconds */
function node(root, args, timeout) {
  const result = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: "utf8",
    timeout,
    killSignal: "SIGKILL",
  });
  return { status: result.status, text: `${result.stdout}${result.stderr}`.trim() || String(result.error) };
}

/** Hashes the name, size and mtime of every source file. @param {string} root */
function fingerprint(root) {
  const hash = crypto.createHash("sha256");
  for (const file of [...settings, ...sourceRoots].flatMap((name) => files(path.join(root, name))).sort()) {
    const { size, mtimeNs } = fs.statSync(file, { bigint: true });
    hash.update(`${file}\0${size}\0${mtimeNs}\n`);
  }
  return hash.digest("hex");
}

/**
 * Lists source files recursively. This runs before every command, so it gets file types from `readdir` instead of
 * calling `stat` on each file.
 * @param {string} file @param {fs.Dirent | fs.Stats} [kind] @returns {string[]}
 */
function files(file, kind = fs.statSync(file, { throwIfNoEntry: false })) {
  if (kind === undefined) return [];
  if (kind.isSymbolicLink()) return files(file);
  if (!kind.isDirectory()) return /(?<!\.generated)\.(ts|js|json)$/.test(file) ? [file] : [];
  return fs
    .readdirSync(file, { withFileTypes: true })
    .flatMap((entry) => files(`${file}/${entry.name}`, entry));
}

module.exports = { bundles, ensureBuilt, isBuilt, markBuilt, buildTests, CompileError };
