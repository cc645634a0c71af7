// @ts-check
// Builds and parses file backend URLs the same way as Pulumi (pulumi/pulumi pkg/backend/diy/backend.go,
// massageBlobPath).
"use strict";
const fs = require("node:fs");
const path = require("node:path");

/**
 * Returns the Pulumi backend URL for the mesos-matrix state folder.
 * @param {string} folder
 */
function backendUrl(folder) {
  const escaped = (misreadFolder(folder) ?? folder).replaceAll(/[%#?\p{Cc}]/gu, encodeURIComponent);
  // Tell Pulumi not to write a metadata file next to each stack. If Pulumi is killed, that file can be left truncated,
  // which breaks every later command on this backend.
  return `file://${escaped}?metadata=skip`;
}

/**
 * Finds state that an earlier release stored in the wrong folder. Those releases did not escape the path, so Pulumi cut
 * it at `#` or `?` and decoded `%20`. If the resulting folder holds stacks, it stays in use until the last of them is
 * removed.
 * @param {string} folder
 */
function misreadFolder(folder) {
  const misread = folderOf(`file://${folder}`);
  if (misread === undefined || misread === folder || fs.existsSync(path.join(folder, ".pulumi")))
    return undefined;
  const stacks = path.join(misread, ".pulumi", "stacks", "mesos-matrix");
  const inUse = fs.existsSync(stacks) && fs.readdirSync(stacks).some((name) => name.endsWith(".json"));
  return inUse ? misread : undefined;
}

/**
 * Returns the folder that a `file://` backend URL points to.
 * @param {string} url
 * @returns {string | undefined} undefined for other backends, relative paths, and URLs that Pulumi rejects
 */
function folderOf(url) {
  const escaped = /^file:\/\/(\/[^?#]*)/.exec(url)?.[1];
  try {
    return escaped === undefined ? undefined : decodeURIComponent(escaped);
  } catch {
    return undefined;
  }
}

module.exports = { backendUrl, folderOf };
