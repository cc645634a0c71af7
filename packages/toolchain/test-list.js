// @ts-check
// Formats the suites of a request for --list.
"use strict";
const { suiteNamed } = require("./test-suites");

/** @typedef {import("./test-selection").Choice & import("./test-suites").Suite} Row */

/** @param {import("./test-request").Request} request @returns {string} */
function suiteList({ command, choices }) {
  const width = Math.max(...choices.map(({ name }) => name.length));
  const rows = choices.map((choice) => ({
    ...suiteNamed(choice.name),
    ...choice,
    name: choice.name.padEnd(width),
  }));
  if (command === "test:changed") return rows.map(withReason).join("\n") || "nothing has changed";
  if (command !== "test:release") return rows.map(({ name, about }) => `${name}  ${about}`).join("\n");
  const inGate = rows.filter(({ subject }) => subject === undefined);
  const others = rows.filter((row) => !inGate.includes(row));
  return [
    ...group("in the gate of every release", inGate),
    ...group("to run by name when their subject changes", others),
  ].join("\n\n");
}

/** @param {Row} row */
function withReason({ name, minutes, paths, because = ["every change"] }) {
  const time = minutes === undefined || paths ? "" : `${minutes} min`;
  const more = because.length > 1 ? ` and ${because.length - 1} more` : "";
  return `${name}  ${time.padStart(7)}  ${paths ? "only" : "for"} ${because[0]}${more}`;
}

/** @param {string} heading @param {Row[]} members */
function group(heading, members) {
  const total = members.reduce((sum, { minutes = 0 }) => sum + minutes, 0);
  const lines = members.flatMap(({ name, about, minutes, subject }) => [
    `  ${name}  ${(minutes === undefined ? "not timed" : `${minutes} min`).padStart(9)}  ${about}`,
    ...(subject === undefined ? [] : [`${" ".repeat(name.length + 15)}subject: ${subject}`]),
  ]);
  return members.length === 0 ? [] : [[`${heading}: ${total} min`, ...lines].join("\n")];
}

module.exports = { suiteList };
