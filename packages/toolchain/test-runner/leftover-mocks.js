// @ts-check
// Unit test files share processes, in an order that varies. So a file that leaves Pulumi's mocks set must fail itself,
// and not whichever file comes next.
"use strict";

exports.mochaHooks = {
  afterAll() {
    // Most files do not load the SDK, which is slow.
    const settings = require.cache[require.resolve("@pulumi/pulumi/runtime/settings")]?.exports;
    if (settings?.getMonitor() === undefined) return;
    settings.resetOptions("project", "stack", -1, "", "", false, "");
    throw new Error("Pulumi's mocks are still set; use graphOf, or call resetOptions in an `after` hook");
  },
};
