// @ts-check
// Every Mocha process loads this file before its tests.
"use strict";
require("./seed");
require("../../../core/launch/patches/lean-pulumi");

// This module reads the XDG variables once. Unit tests share a process, so it must not first load while one has changed them.
require("../../../core/launch/layout");

// Commands in messages name the CLI alike, wherever this clone is.
process.env.MESOS_MATRIX_TYPED = "mesos-matrix";

// Stack traces name lines of the .ts files. The maps of our dependencies would only slow down the start.
require("node:module").setSourceMapsSupport(true, { nodeModules: false });
