// @ts-check
// Posts a file as a note on the job's merge request, replacing the previous one.
// Usage: node gitlab-note.js FILE
// Environment: CI_API_V4_URL, CI_PROJECT_ID, CI_MERGE_REQUEST_IID, PREVIEW_TOKEN
"use strict";
const fs = require("node:fs");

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

/** Finds the previous note, if any. GitLab returns at most 100 notes per page. @param {string} notes */
async function ownNote(notes) {
  for (let page = "1"; page !== "";) {
    const response = await gitlab("GET", `${notes}?per_page=100&sort=asc&order_by=created_at&page=${page}`);
    const found = /** @type {{ id: number, body: string }[]} */ (await response.json());
    const own = found.find(({ body }) => body.startsWith(mark));
    if (own !== undefined) return own;
    page = response.headers.get("x-next-page") ?? "";
  }
  return undefined;
}

/** @param {string | undefined} file */
async function main(file) {
  if (file === undefined) throw new Error("usage: node gitlab-note.js FILE");
  const notes = `/projects/${variable("CI_PROJECT_ID")}/merge_requests/${variable("CI_MERGE_REQUEST_IID")}/notes`;
  const body = { body: `${mark}\n${fs.readFileSync(file, "utf8")}` };
  const own = await ownNote(notes);
  if (own === undefined) await gitlab("POST", notes, body);
  else await gitlab("PUT", `${notes}/${own.id}`, body);
}

main(process.argv[2]).catch((error) => {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
});
