// @ts-check
// Generates the `go build -overlay` file for a slim build of large modules. parts/ holds our replacement
// files for each module, and the overlay takes all other files from Go's module cache without copying them.
"use strict";
const crypto = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");
const { cacheDir } = require("../../../core/launch/layout");
const { must } = require("../../../core/launch/run");

/** Source files that the slim Pulumi build omits entirely: Pulumi Cloud commands and desktop key stores. */
const leftOut = [
  /^cmd\/pulumi\/config\/config_env.*\.go$/,
  /^cmd\/pulumi\/plugin\/(plugin_run|rpc)\.go$/,
  /^cmd\/pulumi\/stack\/stack_(drift|history_events|migrate|policy|schedule|webhook).*\.go$/,
  /^go\/common\/util\/securestore\/(keyring|probe_linux|tpm.*)\.go$/,
];

/**
 * Edits that make a module compile with our Pulumi SDK, in which the `All` of a property's map or array returns an
 * iterator instead of being one. They are not part of a binary's cache key.
 * @type {Record<string, (source: string) => string>}
 */
const adaptations = {
  "github.com/pulumi/pulumi-go-provider": (source) => source.replace(/(\brange .*\.All) \{$/gm, "$1() {"),
};

/**
 * Writes the overlay file that tells `go build` which upstream sources to replace.
 * @param {string} file the overlay file to write
 * @param {string} folder the folder that contains parts/ and originals/; its go.mod pins the modules
 * @param {string[]} [restored] the packages to take from upstream although parts/ replaces them
 * @param {string} [additions] a folder with the same layout as `folder`, whose files complete our replacements
 */
async function writeOverlay(file, folder, restored = [], additions = undefined) {
  const { stdout } = await must(["go", "mod", "download", "-json"], {
    cwd: path.join(folder, "originals"),
    env: { GOFLAGS: "-mod=readonly", GOWORK: "off" },
    timeout: 900,
  });
  /** @type {{Path: string, Dir: string}[]} */
  const originals = JSON.parse(`[${stdout.trim().replaceAll("\n}\n{", "\n},{")}]`);
  /** @type {Record<string, string>} */
  const Replace = {};
  for (const name of fs.readdirSync(path.join(folder, "parts"))) {
    const ours = path.join(folder, "parts", name);
    const module = /^module (.*)$/m.exec(fs.readFileSync(path.join(ours, "go.mod"), "utf8"))?.[1];
    const original = originals.find(({ Path }) => Path === module);
    if (original === undefined) throw new Error(`${folder}/originals/go.mod does not name ${module}`);
    add(Replace, original.Dir, ours, "");
    const edit = adaptations[original.Path];
    if (edit !== undefined)
      for (const [target, source] of Object.entries(Replace))
        if (target.startsWith(ours + path.sep) && target.endsWith(".go"))
          Replace[target] = edited(source, edit);
    for (const one of restored.filter((inside) => fs.existsSync(path.join(ours, inside))))
      for (const source of fs
        .readdirSync(path.join(original.Dir, one))
        .filter((n) => /(?<!_test)\.go$/.test(n)))
        Replace[path.join(ours, one, source)] = path.join(original.Dir, one, source);
    // An empty target deletes a file.
    for (const stub of restored.map((one) => path.join(ours, one, "package.go")).filter(fs.existsSync))
      Replace[stub] = "";
  }
  if (additions !== undefined)
    for (const name of fs.readdirSync(additions, { recursive: true, encoding: "utf8" }))
      if (name.endsWith(".go")) Replace[path.join(folder, name)] = path.join(additions, name);
  fs.writeFileSync(file, JSON.stringify({ Replace }));
}

/**
 * Adds the files of an upstream Go package to the overlay, except those that have a replacement. A replacement named
 * package.go replaces the whole package. Any other replacement overrides the upstream file of the same name.
 * @param {Record<string, string>} list
 * @param {string} original
 * @param {string} ours
 * @param {string} folder
 */
function add(list, original, ours, folder) {
  const own = path.join(ours, folder);
  const whole = fs.existsSync(path.join(own, "package.go"));
  for (const entry of fs.readdirSync(path.join(original, folder), { withFileTypes: true })) {
    const name = path.posix.join(folder, entry.name);
    if (entry.isDirectory()) {
      if (entry.name !== "testdata") add(list, original, ours, name);
    } else if (!whole && !/_test\.go$/.test(name) && !leftOut.some((pattern) => pattern.test(name))) {
      if (!fs.existsSync(path.join(ours, name))) list[path.join(ours, name)] = path.join(original, name);
    }
  }
}

/**
 * Returns the path of an edited copy of a file, or the file's own if the edit changes nothing.
 * @param {string} file
 * @param {(source: string) => string} edit
 */
function edited(file, edit) {
  const before = fs.readFileSync(file, "utf8");
  const after = edit(before);
  if (after === before) return file;
  const hash = crypto.createHash("sha256").update(after).digest("hex").slice(0, 16);
  const copy = path.join(cacheDir, "go", "adapted", `${hash}.go`);
  fs.mkdirSync(path.dirname(copy), { recursive: true });
  fs.writeFileSync(`${copy}.${process.pid}`, after);
  fs.renameSync(`${copy}.${process.pid}`, copy);
  return copy;
}

module.exports = { writeOverlay };
