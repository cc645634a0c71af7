// @ts-check
// Formats the suites of a request for --list.
"use strict";
const { minutesFor } = require("./selection");
const { suiteNamed } = require("./suites");

/** @typedef {import("./selection").Choice} Choice */

/** @param {import("./request").Request} request @returns {string} */
function suiteList({ command, choices, later, modules }) {
  const width = Math.max(...[...choices, ...later].map(({ name }) => name.length));
  const time = (/** @type {Choice[]} */ some) => `${Math.max(1, Math.round(minutesFor(some)))} min`;
  const row = (/** @type {Choice} */ choice) =>
    `  ${choice.name.padEnd(width)}  ${time([choice]).padStart(7)}  ${reasonFor(choice)}`;
  /** @param {string} heading @param {Choice[]} members */
  const group = (heading, members) =>
    members.length === 0
      ? []
      : [[`${heading}: about ${time(members)} on two cores`, ...members.map(row)].join("\n")];
  const groups = [...group(command, choices), ...group("left to the later tiers, or to --all", later)];
  if (modules.length > 0)
    groups.push(
      `to find the wrong lines that the unit tests would miss:\n  npm run test:mutation -- ${modules.join(" ")}`,
    );
  return groups.join("\n\n") || (command === "test:changed" ? "nothing has changed" : "no suite is selected");
}

/** @param {Choice} choice */
function reasonFor({ name, files, because }) {
  if (because === undefined) return suiteNamed(name).about;
  const part = files === undefined ? "" : `${files.length} ${files.length === 1 ? "file" : "files"} `;
  return `${part}for ${because[0]}${because.length > 1 ? ` and ${because.length - 1} more` : ""}`;
}

module.exports = { suiteList };
