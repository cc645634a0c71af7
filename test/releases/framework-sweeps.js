// @ts-check
// Runs the sweeps of the frameworks in examples/frameworks, and checks that they find what docs/frameworks.md says.
// Usage: node test/releases/framework-sweeps.js [FRAMEWORK ...]
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { folder, runExample, concludeCells } = require("./run-example");

const asked = process.argv.slice(2);
const names =
  asked.length > 0
    ? asked
    : fs.readdirSync(folder).filter((name) => fs.existsSync(path.join(folder, name, "sweep.yaml")));
const flags = ["--concurrency", "3"];
const found = names.map((name) => ({ name, cells: runExample(name, "sweep.yaml", flags) }));

for (const { name, cells } of found)
  for (const { coordinates, verdict, reason } of cells)
    if (verdict !== "passed") console.log(`\n${name} ${coordinates.when}: ${verdict}, ${reason}`);

// Whether a task already runs at any other step depends on timing, and only then must the service reconcile.
concludeCells(found, (_, { coordinates, verdict, reason = "" }) =>
  coordinates.when === "before ACCEPT"
    ? verdict === "failed" && /^Mesos runs 1 task .* but 2 without the fault/.test(reason)
    : verdict === "passed" ||
      (verdict === "failed" && /^Mesos runs task .* has not asked about it/.test(reason)),
);
