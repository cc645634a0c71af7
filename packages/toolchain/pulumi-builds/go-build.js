// @ts-check
// Builds Go binaries, cached by a hash of all their inputs.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const crypto = require("node:crypto");
const { cacheDir } = require("../../../core/launch/layout");
const { run, must } = require("../../../core/launch/run");
const { Precondition } = require("../../../core/launch/precondition");
const { writeOverlay } = require("./overlay");

/**
 * @typedef {object} GoBinary
 * @property {string} name file name of the binary
 * @property {string} module folder with go.mod, go.sum and sources
 * @property {string} package the package to build
 * @property {string[]} flags flags for `go build`
 * @property {NodeJS.Platform} [system] the target OS, for a binary that runs in a container
 * @property {string} [slim] folder with our replacements for parts of large modules: see overlay.js
 * @property {string[]} [restored] the packages for which to ignore those replacements
 * @property {string} [additions] folder with the names that the restored packages miss in those replacements
 */

/**
 * Returns the variables of a build. GOOS and GOARCH are always set, in case the user has configured Go to
 * cross-compile.
 * @param {Pick<GoBinary, "system">} binary
 */
const goEnvironment = ({ system = process.platform }) => ({
  ...goSettings.env,
  GOOS: system,
  GOARCH: process.arch === "x64" ? "amd64" : process.arch,
});

/** Large Go packages that are barely used. They are not optimised, because that would take most of the compile time. */
const rarelyUsed = [
  "github.com/docker/buildx/...",
  "github.com/felixge/httpsnoop",
  "github.com/go-git/...",
  "github.com/google/go-tpm/...",
  "github.com/hashicorp/terraform-plugin-framework/...",
  "github.com/moby/buildkit/...",
  "github.com/pulumi/pulumi-cloud-sdk/...",
  "github.com/pulumi/pulumi/sdk/v3/go/pulumi",
  "github.com/uber/...",
  "go.mongodb.org/...",
  "go.opentelemetry.io/...",
];

/** The settings shared by all Go builds and tests. Different settings would force hundreds of packages to recompile. */
const goSettings = {
  words: [
    "-trimpath",
    "-tags=osusergo,grpcnotrace,no_compose",
    // The last matching -gcflags wins. Debug info is not needed, and only the standard library and gRPC are
    // performance-critical enough to need inlining.
    "-gcflags=all=-dwarf=false",
    "-gcflags=github.com/...=-dwarf=false -l",
    ...rarelyUsed.map((packages) => `-gcflags=${packages}=-dwarf=false -l -N`),
  ],
  // Less frequent garbage collection makes the compiler faster.
  env: { CGO_ENABLED: "0", GOFLAGS: "-mod=readonly", GOWORK: "off", GOGC: "400", GOMEMLIMIT: "1GiB" },
};

/** The binary's path in the cache. @param {GoBinary} binary */
function goBinaryPath(binary) {
  const hash = crypto
    .createHash("sha256")
    .update(JSON.stringify([binary.system ?? process.platform, process.arch, binary.package, binary.flags]));
  const { module, slim = module } = binary;
  for (const file of new Set([...sources(module), ...sources(slim)])) {
    hash.update(path.relative(module, file)).update("\0").update(fs.readFileSync(file)).update("\0");
  }
  return path.join(cacheDir, "go", `${binary.name}-${hash.digest("hex").slice(0, 16)}`, binary.name);
}

/** Builds the binary unless it is cached. @param {GoBinary} binary @returns {Promise<string>} its path */
async function buildGoBinary(binary) {
  const target = goBinaryPath(binary);
  if (fs.existsSync(target)) return target;
  if ((await run(["go", "version"])).code !== 0) {
    throw new Precondition(`${binary.name} cannot be downloaded and there is no Go to build it with`, [
      "https://go.dev/dl/   # install Go 1.27 or newer, then run the set-up again; or, if you have internet access,",
      "https://www.pulumi.com/docs/iac/download-install/   # install Pulumi, then run the set-up again",
    ]);
  }
  fs.mkdirSync(path.dirname(target), { recursive: true });
  const draft = `${target}.${process.pid}`;
  // The overlay contains absolute paths, so it is not part of the cache key.
  const list = `${draft}.overlay.json`;
  try {
    if (binary.slim !== undefined) await writeOverlay(list, binary.slim, binary.restored, binary.additions);
    const overlay = binary.slim === undefined ? [] : ["-overlay", list];
    await must(
      ["go", "build", ...goSettings.words, ...overlay, ...binary.flags, "-o", draft, binary.package],
      {
        cwd: binary.module,
        env: goEnvironment(binary),
        timeout: 1800,
      },
    );
    fs.renameSync(draft, target);
  } finally {
    fs.rmSync(list, { force: true });
  }
  return target;
}

/**
 * Hard-links a binary into a folder, atomically replacing an old one that may be running.
 * @param {string} file @param {string} folder
 */
function placeBinary(file, folder) {
  fs.mkdirSync(folder, { recursive: true });
  const draft = path.join(folder, `.${path.basename(file)}.${process.pid}`);
  fs.rmSync(draft, { force: true });
  fs.linkSync(file, draft);
  fs.renameSync(draft, path.join(folder, path.basename(file)));
}

/** Lists a module's files in sorted order, excluding tests and docs. @param {string} folder @returns {string[]} */
function sources(folder) {
  return fs
    .readdirSync(folder, { withFileTypes: true })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const file = path.join(folder, entry.name);
      if (entry.isDirectory()) return sources(file);
      return /(_test\.go|\.md)$/.test(entry.name) ? [] : [file];
    });
}

module.exports = { goSettings, goEnvironment, goBinaryPath, buildGoBinary, placeBinary };
