// @ts-check
// Builds the images of `npm test` during the set-up, so that they do not have to wait for Pulumi.
"use strict";
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { must } = require("../../../core/launch/run");

async function provideTestImages() {
  await must([process.execPath, path.join(__dirname, "..", "compile.js")], { timeout: 900 });
  await must([process.execPath, "dist/test/helpers/build-images.js"], { cwd: root, timeout: 1800 });
}

module.exports = { provideTestImages };
