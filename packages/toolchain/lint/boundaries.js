// @ts-check
// An oxlint plugin with the rules of folders.js. oxlint's own rules match an import's text, and not the file that it names.
// dependency-cruiser reads only imports, so it misses a pure file's clock, and it takes over three times as long.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { folders, legacy, lastPure, open } = require("./folders");

const order = Object.keys(folders);

/** The innermost listed folder that has this file. @param {string} file */
const folderOf = (file) =>
  [...order, ...Object.keys(legacy)]
    .filter((folder) => file.startsWith(`${folder}/`))
    .sort((a, b) => b.length - a.length)[0];

/** @param {string} folder */
const levelOf = (folder) => order.indexOf(legacy[folder] ?? folder);

/** Turns a relative import into a path from the root, without an ending. @param {string} file @param {string} name */
const resolved = (file, name) =>
  name.startsWith(".") ? path.posix.join(path.posix.dirname(file), name).replace(/\.js$/, "") : name;

/** Says why a file of the product may not import a module, if so. @param {string} file @param {string} name */
function boundaryProblem(file, name) {
  const target = resolved(file, name);
  const from = folderOf(file);
  const to = folderOf(target);
  if (/^(packages|images)\//.test(target)) return `The product must not import ${target}.`;
  if (from === undefined && /^(core|automation)\/.*\//.test(file)) return "Add this folder to folders.js.";
  // The config reserves legacy/ for a few importers. Generated files have only types.
  if (to === undefined || to === from || to in legacy || target.endsWith(".generated")) return undefined;
  if (from !== undefined && levelOf(to) > levelOf(from))
    return `${from} is below ${to}, and imports point downwards (folders.js).`;
  const entries = folders[to]?.split(/\s+/) ?? [];
  if (entries.includes(open) || entries.includes(path.posix.relative(to, target))) return undefined;
  return `${target} is not an entry file of ${to} (folders.js).`;
}

/** Whether a module promises to use no Pulumi, process, network or clock. @param {string} module */
function isPure(module) {
  const file = path.join(root, `${module}.ts`);
  if (!fs.existsSync(file))
    return !/^(@pulumi\/|(node:)?(child_process|dgram|dns|https?|net|os|timers|tls)\b)/.test(module);
  const mark = /^(?:\/\/.*\n)*?\/\/.*\b(Pure|Impure)\.\n/.exec(fs.readFileSync(file, "utf8"))?.[1];
  const pureFolders = order.slice(0, order.indexOf(lastPure) + 1);
  return mark === undefined ? pureFolders.includes(folderOf(module) ?? "") : mark === "Pure";
}

/** @typedef {{ filename: string, report: (problem: object) => void }} Context */
/** @typedef {{ source?: { value?: unknown } | null, importKind?: string, exportKind?: string }} Import */

/** @param {Context} context */
const moduleOf = ({ filename }) => path.relative(root, filename).replace(/\.ts$/, "");

/** Visits every import. @param {Context} context @param {(name: string, node: Import) => string | undefined} problemOf */
function onImports(context, problemOf) {
  const visit = (/** @type {Import} */ node) => {
    const message = typeof node.source?.value === "string" ? problemOf(node.source.value, node) : undefined;
    if (message !== undefined) context.report({ node, message });
  };
  return { "ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration": visit };
}

/** @param {Context} context @param {string} message */
const reporting = (context, message) => (/** @type {object} */ node) => context.report({ node, message });

const clockOrProcess = [
  'MemberExpression[object.name="process"]',
  'MemberExpression[object.name=/^(Date|performance)$/][property.name="now"]',
  'NewExpression[callee.name="Date"][arguments.length=0]',
  "CallExpression[callee.name=/^(fetch|setTimeout|setInterval)$/]",
].join(", ");

/** @type {Record<string, { create: (context: Context) => object }>} */
const rules = {
  imports: { create: (context) => onImports(context, (name) => boundaryProblem(moduleOf(context), name)) },
  pure: {
    create(context) {
      const module = moduleOf(context);
      if (!isPure(module)) return {};
      return {
        ...onImports(context, (name, { importKind, exportKind }) =>
          (importKind ?? exportKind) === "type" || isPure(resolved(module, name))
            ? undefined
            : `This file is pure, and ${name} is not.`,
        ),
        [clockOrProcess]: reporting(context, "This file is pure: no process, network or clock."),
      };
    },
  },
  "one-assignment": {
    create: (context) => ({
      'VariableDeclarator[id.type="ArrayPattern"] > ArrayExpression.init:not(:has(> SpreadElement))':
        reporting(context, "Write one assignment per line."),
    }),
  },
};

module.exports = { meta: { name: "own" }, rules };
