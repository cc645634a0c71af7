// @ts-check
// The steps of action.yml, in their order. Runs on plain Node 20, before `npm ci`.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { run } = require("../../../core/launch/run");
const { savedContents } = require("../cache-archives");
const { currentKey } = require("../cache-key");
const { addSummary, rebaseAnnotations, setOutputs, variable, withoutCommands } = require("./github");
const { digest, planAction } = require("./plan");
const { copyForUpload, describeFailure, describeRun } = require("./reports");

/**
 * @typedef {object} State what the steps pass on to each other
 * @property {import("./plan").Plan} plan
 * @property {number} use
 * @property {string} cachePrefix
 * @property {string[]} earlierRuns the runs that existed before this use
 * @property {string} out the folder for a preview or a merged report
 * @property {string} [annotations] of a preview
 * @property {string} [failure] the last lines of the program that failed
 */

// The runner empties RUNNER_TEMP after each job.
const temp = path.join(variable("RUNNER_TEMP"), "mesos-matrix-action");
const stateFile = path.join(temp, "state.json");
const cache = path.join(temp, "cache");
const upload = path.join(temp, "upload");

const cancellation = new AbortController();
/** The job's own time limit applies, which is at most five days. */
const programOptions = { tee: true, timeout: 5 * 24 * 3600, signal: cancellation.signal };

function planStep() {
  const use = fs.existsSync(stateFile) ? readState().use + 1 : 1;
  const plan = planAction(JSON.parse(variable("ACTION_INPUTS")), {
    id: variable("GITHUB_JOB"),
    matrix: JSON.parse(process.env.ACTION_MATRIX || "null"),
    use,
    base: process.env.ACTION_BASE ?? "",
    workspace: process.cwd(),
  });
  if (!fs.existsSync(plan.folder))
    throw new Error(`there is no folder ${plan.folder}\ncorrect working-directory, or add actions/checkout`);
  if (
    plan.command !== "merge" &&
    plan.file !== "" &&
    !fs.statSync(plan.file, { throwIfNoEntry: false })?.isFile()
  )
    throw new Error(`there is no file ${plan.file}\ncorrect the input file, or add actions/checkout`);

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
  writeState({ plan, use, cachePrefix, earlierRuns: runFolders(plan), out });
  setOutputs({ cache, "cache-prefix": cachePrefix, artifact: plan.artifact });
}

async function runStep() {
  const state = readState();
  const { code, stdout, stderr } = await withoutCommands(async () => {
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
  const { plan, earlierRuns, out, annotations = "", failure } = readState();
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
  setOutputs({ reports, upload });
  // A run keeps its folder's name, so that the artifacts of all shards can be unpacked side by side.
  copyForUpload(reports, isRun ? path.join(upload, path.basename(reports)) : upload);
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
  const step = { plan: planStep, run: runStep, report: reportStep, pack: packStep }[name];
  if (step === undefined) throw new Error("usage: start.sh plan|run|report|pack");
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => cancellation.abort());
  await step();
}

main(process.argv[2]).catch((error) => {
  publish(describeFailure(error instanceof Error ? error.message : String(error)));
  process.exitCode = 1;
});
