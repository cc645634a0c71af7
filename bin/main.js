// @ts-check
// The CLI's entry point when it is run from a git clone.
"use strict";
require("../core/launch/require-node");
require("../core/launch/start").launch("automation/cli/main.js");
