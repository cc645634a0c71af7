// @ts-check
// Talks to GitHub's runner. Source of the syntax: actions/runner src/Runner.Common/ActionCommand.cs.
"use strict";
const { randomUUID } = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");

/** @param {string} name */
function variable(name) {
  const value = process.env[name];
  if (value === undefined) throw new Error(`${name} is not set\nrun this script through action.yml`);
  return value;
}

/** @param {Record<string, string>} outputs */
function setOutputs(outputs) {
  const end = randomUUID();
  for (const [name, value] of Object.entries(outputs))
    fs.appendFileSync(variable("GITHUB_OUTPUT"), `${name}<<${end}\n${value}\n${end}\n`);
}

/** @param {string} markdown */
function addSummary(markdown) {
  fs.appendFileSync(variable("GITHUB_STEP_SUMMARY"), markdown);
}

/**
 * Makes the runner ignore workflow commands in whatever `work` prints. Indenting would not do, because the runner finds
 * `##[command]` anywhere in a line.
 * @template T @param {() => Promise<T>} work
 */
async function withoutCommands(work) {
  const token = randomUUID();
  console.error(`::stop-commands::${token}`);
  try {
    return await work();
  } finally {
    console.error(`\n::${token}::`);
  }
}

/** @param {string} title @param {string} message @param {string} [file] */
function errorAnnotation(title, message, file) {
  const place = file === undefined ? "" : `,file=${escapeProperty(file)},line=1`;
  return `::error title=${escapeProperty(title)}${place}::${escapeMessage(message)}\n`;
}

/** Makes the files of a preview's annotations relative to the workspace. @param {string} lines @param {string} folder */
function rebaseAnnotations(lines, folder) {
  return lines.replaceAll(/(?<=^::\w+ file=)[^/,][^,]*/gm, (file) => path.join(escapeProperty(folder), file));
}

/** @param {string} text */
const escapeMessage = (text) => text.replaceAll(/[%\r\n]/g, encodeURIComponent);

/** @param {string} text */
const escapeProperty = (text) => text.replaceAll(/[%\r\n:,]/g, encodeURIComponent);

module.exports = { variable, setOutputs, addSummary, withoutCommands, errorAnnotation, rebaseAnnotations };
