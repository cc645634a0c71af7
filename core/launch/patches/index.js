// @ts-check
// Our patches of Node and Pulumi. Each file gives its reason, and only our own entry points load them: the CLI, a worker,
// a helper and bin/program.js. The library must not, because its process is the user's.
"use strict";
require("./one-pulumi");
require("./lean-pulumi");
require("./debug-log");
