// @ts-check
// Runs the frameworks of matrix.yaml, and checks that each failed cell's summary names the planted difference.
// Usage: node test/soak/differences/main.js [OPTIONS OF run]
"use strict";
const path = require("node:path");
const { spawnSync } = require("node:child_process");
const { root } = require("../../../core/launch/layout");

/**
 * The release on which each framework fails, and the first finding that is expected there.
 * @type {Record<string, [string, RegExp]>}
 */
const planted = {
  "json-endpoint": ["1.11.0", /GET \/master\/state.json with 404 instead of 200 \(removed in 1.8.0\)/],
  "json-empty-list": ["1.4.3", /GET_FRAMEWORKS lacked .*completed_frameworks.* \(new in 1.10.0\)/],
  "json-metric": ["1.4.3", /lacked master\/operator_event_stream_subscribers \(new in 1.8.0\)/],
  "json-offer-constraints": ["1.4.3", /offer_constraints, which 1.4.3 does not know \(new in 1.11.0\)/],
  "json-strict-parser": ["1.11.0", /SUBSCRIBED also had master_info.capabilities \(new in 1.5.0\)/],
  "protobuf-time-limit": [
    "1.4.3",
    /TaskInfo.max_completion_time, which 1.4.3 does not know \(new in 1.6.0\)/,
  ],
  "protobuf-operation-status": ["1.4.3", /Offer.Operation.id, which 1.4.3 does not know \(new in 1.5.0\)/],
  "protobuf-update-framework": [
    "1.4.3",
    /answered UPDATE_FRAMEWORK with \d+ instead of 200 \(new in 1.9.0\)/,
  ],
  "libmesos-starting": ["1.11.0", /TASK_STARTING for "web" before TASK_RUNNING \(new in 1.5.0\)/],
  "libmesos-limits": [
    "1.11.0",
    /limits, which 1.4.3 does not know \(new in 1.10.0\), and Mesos sent TASK_ERROR/,
  ],
};

const { stdout } = spawnSync(
  path.join(root, "bin", "mesos-matrix"),
  ["run", "matrix.yaml", "--json", ...process.argv.slice(2)],
  { cwd: __dirname, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"], maxBuffer: 2 ** 26 },
);

/** @type {{coordinates: Record<string, string>, verdict: string, difference?: {outcome: string, findings: {text: string}[]}}[]} */
const cells = stdout.trim() === "" ? [] : JSON.parse(stdout).cells;
let named = 0;
let wrong = 0;
for (const { coordinates, verdict, difference } of cells) {
  const name = coordinates["masters.env.PLANTED"] ?? "";
  const [release, expected] = planted[name] ?? [];
  const text = difference?.findings[0]?.text ?? "";
  if (verdict !== (coordinates.mesos === release ? "failed" : "passed")) {
    console.log(`✗ ${name}: ${verdict} on ${coordinates.mesos}, so the difference is not the planted one`);
    wrong++;
  } else if (verdict === "failed") {
    const isNamed = difference?.outcome === "found" && expected?.test(text) === true;
    console.log(`${isNamed ? "✓" : "✗"} ${name}, ${difference?.outcome ?? "not compared"}: ${text}`);
    if (isNamed) named++;
    else wrong++;
  }
}
console.log(`the summary names ${named} of ${named + wrong} planted differences`);
process.exitCode = named > 0 && wrong === 0 ? 0 : 1;
