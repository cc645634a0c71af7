// @ts-check
// Combines previews into the text of one comment, for the action and for examples/ci/gitlab-note.js. No I/O.
// examples/ci/github-preview-comment.yml may not run our code, so it has the same rules in jq.
"use strict";

const prefix = "## mesos-matrix: ";

/** Only these endings of `previewHeadline` in automation/preview/formats/summary.ts rule out a loss and a danger. */
const harmless = /(?:: no change|(?<!dangerous); nothing is lost)$/;

/** Patterns that match the text of `harmSummary` in core/update/rows/harm.ts, from most to least severe. */
const worstFirst = [/(?<!may) deletes? data|loses all/, /delete data|tasks or data|ruled out/, /⚠️/, /^/];

/** GitHub refuses a comment of more than 65,536 characters. The rest is for the first line and the notices. */
const room = 55_000;

/**
 * @param {readonly string[]} previews each in Markdown, with its headline first
 * @param {{commit?: string, gap?: string}} about `gap` says why these may not be all previews
 */
function combinePreviews(previews, { commit = "", gap }) {
  const headlines = previews.map((text) => (text.split("\n")[0] ?? "").replace(prefix, ""));
  const isAlone = previews.length === 1 && gap === undefined;
  const sections = previews.map((text) => shortened(text, room / previews.length));
  return [
    prefix + (isAlone ? headlines[0] : summary(headlines, gap)),
    ...(commit === "" ? [] : [`For commit ${commit}.`]),
    ...sections.map((text) => (isAlone ? text.replace(/^.*/, "") : text).trim()),
  ].join("\n\n");
}

/** @param {string[]} headlines @param {string | undefined} gap */
function summary(headlines, gap) {
  const harmful = headlines.filter((line) => !harmless.test(line));
  if (harmful.length === 0 && gap === undefined) return `${headlines.length} previews; nothing is lost`;
  const worst = worstFirst.flatMap((words) => harmful.filter((line) => words.test(line))).slice(0, 1);
  const others = headlines.length - harmful.length;
  return [
    ...(gap === undefined ? [] : [`${gap}, so losses cannot be ruled out`]),
    ...worst,
    ...(harmful.length > 1 ? [`${harmful.length - 1} more to check`] : []),
    ...(harmful.length <= 1 && others > 0 ? [`${others} without losses`] : []),
  ].join(" · ");
}

/** Cuts between lines and before any folded part, so that no markup stays open. @param {string} text @param {number} limit */
function shortened(text, limit) {
  if (text.length <= limit) return text;
  const lines = `${text.split("\n<details>")[0]}\n`.slice(0, limit).split("\n").slice(0, -1);
  return `${lines.join("\n")}\n\n_The job has the rest._`;
}

/**
 * Stands in for a preview that has no result. It does not quote the error, because CI systems mask secrets only in logs.
 * @param {string} subject the user's name for the file, stack or job
 * @param {string} [what]
 */
function missingPreview(subject, what = "the preview failed") {
  const name = subject.replaceAll(/[`\p{C}\s]+/gu, " ").slice(0, 200);
  return `${prefix}\`${name}\`: ${what}, so losses cannot be ruled out\n\nSee the job's log.\n`;
}

module.exports = { combinePreviews, missingPreview };
