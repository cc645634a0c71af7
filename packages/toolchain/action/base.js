// @ts-check
// Finds the commit that a pull request's preview compares with.
"use strict";
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");

/**
 * Returns the commit from which the checkout differs by only the pull request's changes. The event's `base.sha` is the
 * last resort, because it can be older than the base into which GitHub has merged the pull request.
 * @param {string} file the previewed file, whose folder may have been deleted
 * @param {{base: string, branch: string, head: string}} pullRequest its `base.sha`, `base.ref` and `head.sha`
 */
function baseCommit(file, { base, branch, head }) {
  if (base === "") return "";
  let cwd = path.dirname(path.resolve(file));
  while (!fs.existsSync(cwd)) cwd = path.dirname(cwd);
  const git = (/** @type {string[]} */ ...args) => {
    const { status, stdout } = spawnSync("git", args, { cwd, encoding: "utf8", timeout: 120_000 });
    return status === 0 ? stdout.trim() : "";
  };
  const [, first = "", second] = git("rev-list", "--parents", "--max-count=1", "HEAD").split(" ");
  if (second === head) return first;
  return (
    git("merge-base", "HEAD", `refs/remotes/origin/${branch}`) || git("merge-base", "HEAD", base) || base
  );
}

module.exports = { baseCommit };
