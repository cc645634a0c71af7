// @ts-check
// Reports why Pulumi's CLI or one of its plugins could not be downloaded.
"use strict";
const { stripVTControlCharacters } = require("node:util");
const { Precondition } = require("../../../core/launch/precondition");
const { run } = require("../../../core/launch/run");

const maxLines = 6;

/**
 * Returns the end of a program's errors, indented. The last line alone is often just "Command failed".
 * @param {import("../../../core/launch/run").Ended} ended
 */
function errorLines({ code, stdout, stderr }) {
  const lines = stripVTControlCharacters(`${stdout}\n${stderr}`)
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    // Skip progress bars, stack frames and npm's notices.
    .filter((line) => /[a-z]{2}/i.test(line) && !/^at .*:\d+:\d+\)?$|^npm (?:notice|warn)/.test(line));
  const shown = lines.length === 0 ? [`exit code ${code}`] : [...new Set(lines)].slice(-maxLines);
  return shown.map((line) => `  ${line.slice(0, 300)}`).join("\n");
}

/**
 * Refuses with the download's own reason, if there is no Go to build a replacement with.
 * @param {string} obstacle @param {string[]} remedies
 */
async function requireGo(obstacle, remedies) {
  if ((await run(["go", "version"])).code === 0) return;
  throw new Precondition(obstacle, [
    ...remedies,
    "https://go.dev/dl/   # or install Go 1.27 or newer: the set-up then builds it instead",
  ]);
}

module.exports = { errorLines, requireGo };
