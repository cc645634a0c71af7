// @ts-check
// Decides what one use of the action does. No I/O.
"use strict";
const crypto = require("node:crypto");
const path = require("node:path");

/** @typedef {Partial<Record<"file" | "command" | "shard" | "against" | "stack" | "working-directory" | "artifact", string>>} Inputs */

/**
 * @typedef {object} Job
 * @property {string} id
 * @property {Record<string, unknown> | null} matrix its values in GitHub's job matrix
 * @property {number} [index] its position in the job matrix, from 0
 * @property {number} [total] the number of jobs in the job matrix
 * @property {number} use counts the uses of the action in this job, from 1
 * @property {string} base the base commit of the pull request, or empty
 * @property {string} workspace
 */

/**
 * @typedef {object} Plan
 * @property {"run" | "preview" | "merge"} command
 * @property {string[]} args
 * @property {string[]} setupArgs
 * @property {string} folder the working directory, relative to the workspace
 * @property {string} file relative to the workspace; empty for a stack
 * @property {string} artifact
 * @property {string} [refusal] why a preview cannot run
 */

/** @param {Inputs} inputs @param {Job} job @returns {Plan} @throws if the inputs are wrong */
function planAction(inputs, job) {
  const { command, file = "", shard, stack, artifact } = inputs;
  if (command !== "run" && command !== "preview" && command !== "merge")
    throw new Error(`there is no command ${JSON.stringify(command)}\nuse run, preview or merge`);
  const against = inputs.against || job.base;
  const problems = [
    !file && !stack && command !== "merge" && "file is empty\nname a file, such as matrix.yaml",
    shard && command !== "run" && `${command} takes no shard\nremove the input shard`,
    inputs.against && command !== "preview" && "against is only for a preview\nadd command: preview",
    stack && command !== "preview" && "stack is only for a preview\nadd command: preview",
    stack && inputs.against && "a stack is compared with what is deployed\nremove the input against",
    !against &&
      !stack &&
      command === "preview" &&
      "there is no pull request to preview\nset against to a git revision",
    !isValidName(artifact) &&
      `the artifact cannot be named ${JSON.stringify(artifact)}\nuse letters, digits, dots, dashes and underscores`,
  ].filter(Boolean);
  if (problems.length > 0) throw new Error(problems.join("\n"));

  // Neither the file nor an option's value may be taken for a flag.
  const operand = file.startsWith("-") ? `./${file}` : file;
  const args = {
    run: ["run", operand, ...(shard ? [`--shard=${shard}`] : [])],
    preview: stack ? ["preview", `--stack=${stack}`] : ["preview", operand, `--against=${against}`],
    merge: ["merge"],
  }[command];
  const cwd = path.resolve(job.workspace, inputs["working-directory"] ?? "");
  const folder = path.relative(job.workspace, cwd) || ".";
  return {
    command,
    args,
    setupArgs: command === "run" || stack ? ["--pinned-pulumi"] : ["--only", "packages"],
    folder,
    file: stack ? "" : path.relative(job.workspace, path.resolve(cwd, file)),
    // The base can move before a job is run again.
    artifact:
      artifact || artifactName(job, [folder, ...args.filter((one) => one !== `--against=${job.base}`)]),
  };
}

/**
 * Plans a preview that only reports its failure. Without an artifact, the pull request would keep an earlier answer.
 * @param {Inputs} inputs @param {Job} job @param {string} refusal @returns {Plan}
 */
function planRefusedPreview({ file = "", stack, artifact }, job, refusal) {
  return {
    command: "preview",
    args: [],
    setupArgs: [],
    folder: ".",
    file: stack ? "" : file,
    artifact: artifact && isValidName(artifact) ? artifact : artifactName(job, [file, stack ?? ""]),
    refusal,
  };
}

/**
 * Whether the jobs of a job matrix seem to upload under one name, as in workflows that were copied from 0.8.0.
 * @param {Inputs} inputs @param {Job} job
 */
function sharesArtifact({ artifact }, { matrix, index = 0, total = 1 }) {
  /** @type {(value: unknown) => string[]} */
  const leaves = (value) =>
    typeof value === "object" ? Object.values(value ?? {}).flatMap(leaves) : [String(value)];
  const isInName = (/** @type {string} */ value) =>
    value !== "" && (artifact ?? "").replace("mesos-matrix-preview", "").includes(value);
  return Boolean(artifact) && total > 1 && !leaves([matrix, index]).some(isInName);
}

const isValidName = (artifact = "") => !/[^\w.-]/.test(artifact);

/**
 * Returns a name that is unique in the workflow's run, but the same when a job is run again.
 * @param {Job} job @param {string[]} work distinguishes the calls of a reusable workflow, whose jobs share an id
 */
function artifactName({ id, matrix, use }, work) {
  const values = Object.values(matrix ?? {}).filter((value) => typeof value !== "object");
  const label = [id, ...values].join("-").replaceAll(/[^\w.-]+/g, "-");
  return `mesos-matrix-${label.slice(0, 80)}-${digest([id, matrix, use, work])}`;
}

/** @param {unknown} value */
function digest(value) {
  return crypto.createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 12);
}

module.exports = { planAction, planRefusedPreview, sharesArtifact, digest };
