// @ts-check
// Keeps the previews of a merge request's latest pipeline in one note. A missing or empty file is a failed preview.
// Usage: node gitlab-note.js FILE...
// Environment: CI_API_V4_URL, CI_PROJECT_ID, CI_MERGE_REQUEST_IID, PREVIEW_TOKEN
"use strict";
const fs = require("node:fs");
const { gunzipSync, gzipSync } = require("node:zlib");
const { combinePreviews, missingPreview } = require("../../packages/toolchain/action/comment");

/** @typedef {{ id: number, body: string, author?: { id: number } }} Note */
/** @typedef {{ pipeline: number, commit: string, previews: Record<string, { name: string, text?: string }> }} Stored */

/** A hidden marker that identifies the note that this script posts. */
const mark = "<!-- mesos-matrix preview -->";
const deadline = 30_000;

/** @param {string} name */
const variable = (name) => {
  const { [name]: value = "" } = process.env;
  if (value === "") throw new Error(`${name} is not set: run this in a GitLab CI merge request job`);
  return value;
};

/** @param {string} method @param {string} path @param {object} [body] @returns {Promise<Response>} */
async function gitlab(method, path, body) {
  const response = await fetch(`${variable("CI_API_V4_URL")}${path}`, {
    method,
    headers: { "PRIVATE-TOKEN": variable("PREVIEW_TOKEN"), "Content-Type": "application/json" },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(deadline),
  });
  if (!response.ok) throw new Error(`GitLab returned ${response.status} for ${method} ${path}`);
  return response;
}

/** Finds the notes that this script has posted. GitLab returns at most 100 notes per page. @param {string} notes */
async function ownNotes(notes) {
  /** @type {Note[]} */
  const marked = [];
  for (let page = "1"; page !== "";) {
    const response = await gitlab("GET", `${notes}?per_page=100&sort=asc&order_by=created_at&page=${page}`);
    marked.push(.../** @type {Note[]} */ (await response.json()).filter(({ body }) => body.startsWith(mark)));
    page = response.headers.get("x-next-page") ?? "";
  }
  if (marked.every(({ author }) => author === undefined)) return marked;
  // Anyone can write the marker.
  const { id } = /** @type {{ id: number }} */ (await (await gitlab("GET", "/user")).json());
  return marked.filter(({ author }) => author?.id === id);
}

/** Reads a note's last line, in which the jobs of a pipeline keep their previews. @param {Note} note @returns {Stored} */
function storedIn({ body }) {
  const [, pipeline = 0, data] = /<!-- pipeline (\d+) (?:(\S+) )?-->\s*$/.exec(body) ?? [];
  const rest = data === undefined ? {} : JSON.parse(gunzipSync(Buffer.from(data, "base64")).toString());
  return { commit: "", previews: {}, ...rest, pipeline: Number(pipeline) };
}

/**
 * Adds this job's previews to those of its pipeline. Of the previous pipeline, only the names remain, until their jobs
 * report again. So a stack that was removed from the list is shown as missing once.
 * @param {Stored[]} earlier @param {Stored} own
 */
function merged(earlier, own) {
  /** @type {Stored["previews"]} */
  const previews = {};
  for (const stored of earlier.toSorted((a, b) => a.pipeline - b.pipeline)) {
    const isCurrent = stored.pipeline === own.pipeline && stored.commit === own.commit;
    for (const [key, { name, text }] of Object.entries(stored.previews)) {
      if (text !== undefined) previews[key] = isCurrent ? { name, text } : { name };
      else if (isCurrent) previews[key] ??= { name };
    }
  }
  return { ...own, previews: { ...previews, ...own.previews } };
}

/** @param {Stored} stored */
function noteBody({ pipeline, commit, previews }) {
  const texts = Object.entries(previews)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, { name, text }]) => text ?? missingPreview(name, "no preview of this commit has arrived"));
  const total = Number(process.env.CI_NODE_TOTAL ?? 1);
  const gap = texts.length < total ? { gap: `only ${texts.length} of ${total} jobs have reported` } : {};
  const data = gzipSync(JSON.stringify({ commit, previews })).toString("base64");
  return `${mark}\n${combinePreviews(texts, { commit, ...gap })}\n\n<!-- pipeline ${pipeline} ${data} -->`;
}

/** @param {string[]} files @returns {Stored} */
function ownPreviews(files) {
  const { CI_JOB_NAME: job, CONFIG: config, CI_PIPELINE_ID: pipeline = 0 } = process.env;
  const previews = files.map((file) => {
    const name = (files.length === 1 && (config ?? job)) || file;
    const text = fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "";
    return [
      JSON.stringify([job, name, file]),
      { name, text: text.trim() === "" ? missingPreview(name) : text },
    ];
  });
  // In a merged results pipeline, CI_COMMIT_SHA is a temporary merge.
  const commit = process.env.CI_MERGE_REQUEST_SOURCE_BRANCH_SHA || process.env.CI_COMMIT_SHA || "";
  return { pipeline: Number(pipeline), commit, previews: Object.fromEntries(previews) };
}

/** @param {string[]} files */
async function main(files) {
  if (files.length === 0) throw new Error("usage: node gitlab-note.js FILE...");
  const notes = `/projects/${variable("CI_PROJECT_ID")}/merge_requests/${variable("CI_MERGE_REQUEST_IID")}/notes`;
  const own = ownPreviews(files);
  const found = await ownNotes(notes);
  const earlier = found.map(storedIn);
  if (earlier.some(({ pipeline }) => pipeline > own.pipeline)) return;
  const body = { body: noteBody(merged(earlier, own)) };
  const [first, ...duplicates] = found;
  if (first === undefined) await gitlab("POST", notes, body);
  else await gitlab("PUT", `${notes}/${first.id}`, body);
  // Parallel jobs without a resource_group can each post a note.
  for (const { id } of duplicates) await gitlab("DELETE", `${notes}/${id}`);
}

main(process.argv.slice(2)).catch((error) => {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
});
