// @ts-check
// `npm run bench [-- --help]`: see main.ts. `npm run bench -- NAME [ARGUMENTS]` runs one of the programs below.
"use strict";
const programs = new Map([
  ["apps", "bench/apps.js"],
  ["commands", "bench/commands.js"],
  ["difference", "bench/difference.js"],
  ["failover", "bench/failover.js"],
  ["growth", "bench/growth.js"],
  ["hash", "bench/hash.js"],
  ["plan", "bench/plan.js"],
  ["record", "bench/record.js"],
  ["simulator", "packages/simulator/bench/main.js"],
  ["soak", "bench/soak.js"],
  ["sweep", "bench/sweep.js"],
  ["tasks", "bench/tasks/main.js"],
]);

const program = programs.get(process.argv[2] ?? "");
if (program !== undefined) process.argv.splice(2, 1);
require("../core/launch/start").launch(program ?? "bench/main.js");
