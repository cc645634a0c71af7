// @ts-check
// Lets a patch change a module of Pulumi's SDK without loading it, which is slow and which most commands never need.
"use strict";
const Module = require("node:module");

/**
 * @param {string} file the module's path in the SDK
 * @param {{ before?: (module: NodeJS.Module) => void, after?: (exports: any) => void }} patch
 */
function onLoad(file, { before, after }) {
  const ending = `/@pulumi/pulumi/${file}`;
  /** @type {any} */
  const internal = Module.prototype;
  const evaluate = internal.load;
  internal.load = function (/** @type {string} */ name) {
    if (name.endsWith(ending)) before?.(this);
    evaluate.call(this, name);
    if (name.endsWith(ending)) after?.(this.exports);
  };
  // In a Pulumi program, the language host has loaded parts of the SDK before us.
  for (const [name, loaded] of Object.entries(require.cache))
    if (name.endsWith(ending)) after?.(loaded?.exports);
}

module.exports = { onLoad };
