// @ts-check
// Runs three frameworks with TLS and authentication: the sample on every release, and mesos-go and the Java example on
// the oldest and the newest. Usage: node test/releases/secured.js [--only CELLS] [sample | mesos-go | java ...]
"use strict";
const path = require("node:path");
const { parseArgs } = require("node:util");
const { line, runExample, concludeCells } = require("./run-example");

const { values, positionals } = parseArgs({ options: { only: { type: "string" } }, allowPositionals: true });
const flags = values.only === undefined ? [] : ["--only", values.only];

const names = positionals.length > 0 ? positionals : ["sample", "mesos-go", "java"];
const found = names.map((name) => ({
  name,
  cells:
    name === "sample"
      ? runExample("../node-framework", path.join(__dirname, "secured.yaml"), flags)
      : runExample(name, "secured.yaml", flags),
}));
line("framework", "Mesos", "verdict");
line("---", "---", "---");
for (const { name, cells } of found)
  for (const { coordinates, verdict, reason = "" } of cells)
    line(name, coordinates.mesos, `${verdict} ${reason}`.trim());
concludeCells(found, (_, { verdict }) => verdict === "passed");
