// @ts-check
// This file is only type-checked, never run. The check fails if the types in core/system/launch.ts do not
// match the scripts in core/launch/.
"use strict";

/** @type {import("../../core/system/launch").Scripts<import("../../core/launch/chosen-tools").Decision | undefined>} */
const scripts = {
  backend: require("../../core/launch/backend"),
  "chosen-tools": require("../../core/launch/chosen-tools"),
  environment: require("../../core/launch/environment"),
  layout: require("../../core/launch/layout"),
  lock: require("../../core/launch/lock"),
  login: require("../../core/launch/login"),
  "node-version": require("../../core/launch/node-version"),
  "patches/index": require("../../core/launch/patches/index"),
  "patches/source-positions": require("../../core/launch/patches/source-positions"),
  "pinned-node": require("../../core/launch/pinned-node"),
  secrets: require("../../core/launch/secrets"),
};

module.exports = { scripts };
