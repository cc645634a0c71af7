// @ts-check
// This file is only type-checked, never run. The check fails if the types in automation/system/launch.ts do not
// match the scripts in launch/.
"use strict";

/** @type {import("../../automation/system/launch").Scripts<import("../../launch/decision").Decision | undefined>} */
const scripts = {
  backend: require("../../launch/backend"),
  decision: require("../../launch/decision"),
  environment: require("../../launch/environment"),
  lock: require("../../launch/lock"),
  "node-version": require("../../launch/node-version"),
  "patches/index": require("../../launch/patches/index"),
  "patches/source-positions": require("../../launch/patches/source-positions"),
  "pinned-node": require("../../launch/pinned-node"),
  secrets: require("../../launch/secrets"),
};

module.exports = { scripts };
