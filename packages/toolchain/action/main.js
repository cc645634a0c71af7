// @ts-check
// The steps of action.yml, in their order. Runs before `npm ci`.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { run } = require("../../../core/launch/run");
const { savedContents } = require("./cache-archives");
const { currentKey } = require("./cache-key");
const { baseCommit } = require("./base");
const { cleanUp } = require("./clean");
const { combinePreviews, missingPreview } = require("./comment");
const { addSummary, rebaseAnnotations, setOutputs, variable, withoutCommands } = require("./github");
const { digest, planAction, planRefusedPreview, sharesArtifact } = require("./plan");
const { copyForUpload, describeFailure, describeRun } = require("./reports");

/**
 * @typedef {object} State what the steps pass on to each other
 * @property {import("./plan").Plan} plan
 * @property {number} use
 * @property {string} cachePrefix
 * @property {string[]} earlierRuns the runs that existed before this use
 * @property {string} out the folder for a preview or a merged report
 * @property {string} subject the previewed file or stack
 * @property {{artifact: string, text: string}[]} previews this job's previews so far
 * @property {{commit?: string, gap?: string}} comment what the uploaded preview must say about itself
 * @property {string} [annotations] of a preview
 * @property {string} [failure] the last lines of the program that failed
 */

// The runner empties RUNNER_TEMP after each job.
const temp = path.join(variable("RUNNER_TEMP"), "mesos-matrix-action");
const stateFile = path.join(temp, "state.json");
const cache = path.join(temp, "cache");
const upload = path.join(temp, "upload");

const cancellation = new AbortController();
const programOptions = {
  tee: true,
  // The job's own time limit applies, which is at most five days.
  timeout: 5 * 24 * 3600,
  signal: cancellation.signal,
  // The user's test keeps the Node on PATH.
  env: { MESOS_MATRIX_NODE: process.execPath },
};

function planStep() {
  const { use: lastUse = 0, previews = [] } = fs.existsSync(stateFile) ? readState() : {};
  const use = lastUse + 1;
  /** @type {import("./plan").Inputs} */
  const inputs = JSON.parse(variable("ACTION_INPUTS"));
  const { ACTION_BASE: base = "", GITHUB_BASE_REF: branch = "", ACTION_HEAD: head = "" } = process.env;
  const file = path.resolve(inputs["working-directory"] ?? "", inputs.file || "file");
  const job = {
    id: variable("GITHUB_JOB"),
    matrix: JSON.parse(process.env.ACTION_MATRIX || "null"),
    index: Number(process.env.ACTION_JOB_INDEX || 0),
    total: Number(process.env.ACTION_JOB_TOTAL || 1),
    use,
    base: inputs.command === "preview" ? baseCommit(file, { base, branch, head }) : base,
    workspace: process.cwd(),
  };
  const plan = checkedPlan(inputs, job);

  // A later use in a job caches only the images that the earlier ones have not built.
  const images =
    plan.command === "run"
      ? [use, plan.args, fs.readFileSync(plan.file, "utf8")]
      : plan.file === ""
        ? [use, plan.args]
        : [];
  const cachePrefix = `mesos-matrix-${digest([currentKey(), images])}-`;
  const out = path.join(temp, `${plan.command}-${use}`);
  for (const folder of [cache, upload]) fs.rmSync(folder, { recursive: true, force: true });
  fs.mkdirSync(out, { recursive: true });
  const isShared = sharesArtifact(inputs, job);
  // The comment workflow of 0.8.0 posts one named artifact as it is.
  const comment = {
    ...(inputs.artifact && { commit: head }),
    ...(isShared && {
      gap: `only 1 of ${job.total} jobs is shown (they share the input \`artifact\`; copy the current example workflows)`,
    }),
  };
  const subject = inputs.stack ? `stack ${inputs.stack}` : plan.file;
  writeState({ plan, use, cachePrefix, earlierRuns: runFolders(plan), out, subject, previews, comment });
  // A job that is run again replaces its reports. A preview must rather fail than silently replace another job's.
  const isRerun = Number(process.env.GITHUB_RUN_ATTEMPT) > 1;
  const isOwn = previews.some(({ artifact }) => artifact === plan.artifact);
  const overwrite = plan.command !== "preview" || isRerun || isShared || isOwn;
  setOutputs({ cache, "cache-prefix": cachePrefix, artifact: plan.artifact, overwrite: String(overwrite) });
}

/** @param {import("./plan").Inputs} inputs @param {import("./plan").Job} job */
function checkedPlan(inputs, job) {
  try {
    const plan = planAction(inputs, job);
    if (!fs.existsSync(plan.folder))
      throw new Error(
        `there is no folder ${plan.folder}\ncorrect working-directory, or add actions/checkout`,
      );
    // A preview's file may be missing, because a pull request can delete or rename it.
    if (plan.command === "run" && !fs.statSync(plan.file, { throwIfNoEntry: false })?.isFile())
      throw new Error(`there is no file ${plan.file}\ncorrect the input file, or add actions/checkout`);
    return plan;
  } catch (error) {
    if (inputs.command !== "preview" || !(error instanceof Error)) throw error;
    return planRefusedPreview(inputs, job, error.message);
  }
}

async function runStep() {
  const state = readState();
  const { code, stdout, stderr } = await withoutCommands(async () => {
    if (state.plan.refusal !== undefined) return { code: 1, stdout: "", stderr: state.plan.refusal };
    await toolchain("cache.js", "restore", cache);
    const setup = await toolchain("setup.js", ...state.plan.setupArgs);
    return setup.code === 0 ? runCommand(state) : setup;
  });
  if (code !== 0) state.failure = (stderr || stdout).trim().split("\n").slice(-30).join("\n").slice(-4000);
  writeState(state);
  process.exitCode = code;
}

/** @param {State} state @returns {Promise<import("../../../core/launch/run").Ended>} */
async function runCommand(state) {
  const { plan, earlierRuns, out } = state;
  const argv = [path.join(root, "bin", "mesos-matrix"), ...plan.args];
  const options = { ...programOptions, cwd: plan.folder };
  switch (plan.command) {
    case "run":
      return run(argv, options);
    case "merge":
      if (earlierRuns.length > 0) return run([...argv, ...earlierRuns, "--out", out], options);
      return {
        code: 2,
        stdout: "",
        stderr:
          ".mesos-matrix/runs has no reports\ndownload the shards' artifacts there, with merge-multiple: true",
      };
    case "preview": {
      const markdown = await run([...argv, "--format=markdown"], options);
      if (markdown.stdout === "") return markdown;
      fs.writeFileSync(path.join(out, "preview.md"), markdown.stdout);
      // Annotations belong to the lines of a file, and a second preview would run the program again.
      if (plan.file === "") return markdown;
      const { stdout } = await run([...argv, "--format=annotations"], { ...options, tee: false });
      state.annotations = rebaseAnnotations(stdout, plan.folder);
      return markdown;
    }
  }
}

/** This is a step of its own, so that it also runs after the runner has killed a cancelled run. */
function reportStep() {
  const state = readState();
  const { plan, earlierRuns, out, annotations = "", failure } = state;
  if (plan.command === "preview") uploadPreview(state);
  const isRun = plan.command === "run";
  const reports = isRun ? runFolders(plan).find((folder) => !earlierRuns.includes(folder)) : out;
  if (reports === undefined || fs.readdirSync(reports).length === 0) {
    publish(describeFailure(failure || "the command ended before it wrote a report"));
    return;
  }
  publish(
    plan.command === "preview"
      ? { summary: fs.readFileSync(path.join(reports, "preview.md"), "utf8"), annotations }
      : describeRun(reports, isRun ? plan.file : undefined),
  );
  setOutputs({ reports });
  if (plan.command === "preview") return;
  setOutputs({ upload });
  // A run keeps its folder's name, so that the artifacts of all shards can be unpacked side by side.
  copyForUpload(reports, isRun ? path.join(upload, path.basename(reports)) : upload);
}

/**
 * Uploads an answer even if the preview failed. Steps that name the same artifact add to it.
 * @param {State} state
 */
function uploadPreview(state) {
  const { plan, out, subject, previews, comment } = state;
  const file = path.join(out, "preview.md");
  const own = fs.existsSync(file) ? fs.readFileSync(file, "utf8") : missingPreview(subject);
  previews.push({ artifact: plan.artifact, text: own });
  writeState(state);
  const all = previews.filter(({ artifact }) => artifact === plan.artifact).map(({ text }) => text);
  fs.mkdirSync(upload, { recursive: true });
  const isComplete = all.length === 1 && !comment.commit && !comment.gap;
  fs.writeFileSync(path.join(upload, "preview.md"), isComplete ? own : combinePreviews(all, comment));
  setOutputs({ upload });
}

/** Removes what a cancelled or killed run has left. */
async function cleanStep() {
  const { plan, earlierRuns } = readState();
  const folder = plan.command === "run" && runFolders(plan).find((one) => !earlierRuns.includes(one));
  if (!folder) return;
  const gc = [path.join(root, "bin", "mesos-matrix"), "gc", "--json", `--run=${path.basename(folder)}`];
  const options = { ...programOptions, cwd: plan.folder };
  const left = await withoutCommands(() => cleanUp(() => run(gc, options)));
  if (left !== undefined) publish(describeFailure(left));
}

/** GitHub never replaces a cache. With the contents in its key, a later job can add what a failed job did not build. */
async function packStep() {
  await withoutCommands(() => toolchain("cache.js", "save", cache));
  const contents = savedContents(cache);
  if (contents.length > 0) setOutputs({ key: readState().cachePrefix + digest(contents) });
}

/** Runs a script of the set-up, with this Node and its npm first on PATH. @param {string} script @param {string[]} args */
function toolchain(script, ...args) {
  const env = { PATH: [path.dirname(process.execPath), process.env.PATH].join(path.delimiter) };
  return run([process.execPath, path.join(__dirname, "..", script), ...args], {
    ...programOptions,
    cwd: root,
    env,
  });
}

/** @param {import("./plan").Plan} plan */
function runFolders({ folder }) {
  const runs = path.resolve(folder, ".mesos-matrix", "runs");
  return (fs.existsSync(runs) ? fs.readdirSync(runs) : [])
    .map((name) => path.join(runs, name))
    .filter((one) => fs.existsSync(path.join(one, "report.json")));
}

/** @param {{summary: string, annotations: string}} description */
function publish({ summary, annotations }) {
  process.stderr.write(annotations);
  addSummary(summary);
}

/** @returns {State} */
function readState() {
  return JSON.parse(fs.readFileSync(stateFile, "utf8"));
}

/** @param {State} state */
function writeState(state) {
  fs.writeFileSync(stateFile, JSON.stringify(state));
}

async function main(name = "") {
  const step = { plan: planStep, run: runStep, report: reportStep, clean: cleanStep, pack: packStep }[name];
  if (step === undefined) throw new Error("usage: start.sh plan|run|report|clean|pack");
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => cancellation.abort());
  await step();
}

main(process.argv[2]).catch((error) => {
  publish(describeFailure(error instanceof Error ? error.message : String(error)));
  process.exitCode = 1;
});
