// @ts-check
// Spares Pulumi's SDK two costs that it has no setting for. Source of the module names: @pulumi/pulumi 3.280.0.
// If another version moves them, it is only slower.
"use strict";
const { onLoad } = require("./on-load");

/** The functions of the serializer that runtime/index.js re-exports, by module. */
const serializer = new Map([
  ["./closure/serializeClosure", ["serializeFunction", "serializeFunctionAsync"]],
  ["./closure/codePaths", ["computeCodePaths"]],
]);

/**
 * Loads the function serializer on first use. It imports the TypeScript compiler and much of npm, which takes longer
 * than the rest of the SDK. Only dynamic providers and serverless functions need it, and we declare neither.
 * @param {NodeJS.Module} index
 */
function deferSerializer(index) {
  const load = index.require.bind(index);
  index.require = (/** @type {string} */ request) => {
    const functions = serializer.get(request);
    if (functions === undefined) return load(request);
    const get = (/** @type {object} */ _, /** @type {string} */ name) =>
      functions.includes(name)
        ? (/** @type {unknown[]} */ ...args) => load(request)[name](...args)
        : load(request)[name];
    return new Proxy({}, { get });
  };
}

/**
 * Skips the stack trace that the SDK formats for every promise, and prints only with PULUMI_DEBUG_PROMISE_LEAKS.
 * @param {{debuggablePromise?: (...args: unknown[]) => unknown}} debuggable
 */
function omitPromiseTraces(debuggable) {
  const track = debuggable.debuggablePromise;
  if (track === undefined || process.env.PULUMI_DEBUG_PROMISE_LEAKS) return;
  debuggable.debuggablePromise = (...args) => {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      return track(...args);
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
    }
  };
}

onLoad("runtime/index.js", { before: deferSerializer });
onLoad("runtime/debuggable.js", { after: omitPromiseTraces });
