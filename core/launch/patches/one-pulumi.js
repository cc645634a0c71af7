// @ts-check
// Makes a process load a single copy of Pulumi's SDK, even if npm installed several.
//
// The SDK and the Docker provider only work together if they share one copy. However, npm installs a separate copy for
// each of them if the project has a dependency that conflicts with the SDK, such as a newer TypeScript.
"use strict";
const Module = require("node:module");
const path = require("node:path");

const loaded = /^(.*[\\/]node_modules)[\\/]@pulumi[\\/]pulumi[\\/]/;

/** @type {any} */
const internal = Module;
/** @type {(request: string, parent: unknown, ...rest: unknown[]) => string} */
const resolve = internal._resolveFilename;
/** @type {object | undefined} */
let home;

/**
 * Returns the module from which all imports of Pulumi's SDK are resolved. If a copy of the SDK is already loaded,
 * imports resolve to that copy. Otherwise they resolve to the copy that mesos-matrix depends on.
 */
function homeOfSdk() {
  if (home !== undefined) return home;
  const first = Object.keys(require.cache).find((file) => loaded.test(file));
  const folder = loaded.exec(first ?? resolve("@pulumi/pulumi/package.json", module))?.[1];
  if (folder === undefined) return module;
  const finder = new Module(path.join(folder, "finder.js"));
  finder.filename = finder.id;
  finder.paths = [folder];
  return (home = finder);
}

internal._resolveFilename = function (
  /** @type {string} */ request,
  /** @type {any} */ parent,
  /** @type {unknown[]} */ ...rest
) {
  const shared = request === "@pulumi/pulumi" || request.startsWith("@pulumi/pulumi/");
  return resolve.call(this, request, shared ? homeOfSdk() : parent, ...rest);
};
