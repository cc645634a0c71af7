// @ts-check
// Turns a run's folder into a summary, annotations and an artifact.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { root, unfilteredLabel } = require("../../../core/launch/layout");
const { errorAnnotation } = require("./github");

/** GitHub shows at most ten errors per step. */
const maxAnnotations = 10;

/** GitHub drops a summary of more than 1 MiB, and a character may take three bytes. */
const summaryLimit = 300_000;

/** Loads a module of the product, which exists only after the set-up. @param {string} name */
const compiled = (name) => require(path.join(root, "dist", "automation", name));

/** @param {string} folder a run's folder @param {string} [file] the matrix file, to attach the annotations to */
function describeRun(folder, file) {
  /** @type {typeof import("../../../automation/runs/results/run-folder")} */
  const { readRunReport } = compiled("runs/results/run-folder");
  /** @type {typeof import("../../../automation/report/renderers")} */
  const { renderers } = compiled("report/renderers");
  // A run that was killed has no report.md.
  const report = readRunReport(folder);
  return { summary: renderers.markdown(report, summaryLimit), annotations: annotationsOf(report, file) };
}

/** @param {import("../../../automation/report/run-report").RunReport} report @param {string} [file] */
function annotationsOf(report, file) {
  /** @type {typeof import("../../../automation/report/explanation")} */
  const { answerLines, lastReason } = compiled("report/explanation");
  /** @type {typeof import("../../../automation/report/summary")} */
  const { headline, remarks, standingOf } = compiled("report/summary");
  /** @type {typeof import("../../../automation/report/text")} */
  const { oneLine, readable } = compiled("report/text");
  const annotation = (/** @type {string} */ title, /** @type {string} */ message) =>
    errorAnnotation(oneLine(title, 200), readable(message || title, 500), file);

  const failed = report.cells.filter(({ exitCode }) => exitCode !== 0);
  // A run can fail although no cell did, as when a shard is missing from a merge.
  if (failed.length === 0 && report.exitCode !== 0)
    return annotation(headline(report), remarks(report).join("\n"));
  const shown = failed.length > maxAnnotations ? failed.slice(0, maxAnnotations - 1) : failed;
  const rest = failed.length - shown.length;
  return [
    ...shown.map((cell) =>
      annotation(
        `${standingOf(cell)}: ${cell.displayName}`,
        [...answerLines(cell), lastReason(cell)].join("\n"),
      ),
    ),
    ...(rest > 0 ? [annotation(`${rest} more cells did not pass`, "see the job's summary")] : []),
  ].join("");
}

/** Describes a failure that left no report, such as a mistake in the file. @param {string} message */
function describeFailure(message) {
  const codeBlock = message.replaceAll(/^/gm, "    ");
  return {
    summary: `## ✗ mesos-matrix failed\n\n${codeBlock}\n`,
    annotations: errorAnnotation("mesos-matrix", message),
  };
}

/**
 * Copies reports for upload-artifact, which would follow a test's links out of the folder. It also refuses the whole
 * artifact if one name has a character that Windows forbids, such as the colon of a time.
 * @param {string} from @param {string} to
 * @param {(file: string) => boolean} [isWithheld]
 */
function copyForUpload(from, to, isWithheld = () => false) {
  fs.mkdirSync(to, { recursive: true });
  const isUnfiltered = unfilteredIn(from);
  const skips = (/** @type {string} */ file) => isWithheld(file) || isUnfiltered(file);
  for (const entry of fs.readdirSync(from, { withFileTypes: true })) {
    const name = entry.name.replaceAll(/["*:<>?|\r\n]/g, (sign) => `%${Buffer.from(sign).toString("hex")}`);
    const source = path.join(from, entry.name);
    const target = path.join(to, name);
    try {
      if (skips(source))
        console.error(`not uploaded: ${encodeURIComponent(entry.name)} (not filtered for secrets)`);
      else if (entry.isDirectory()) copyForUpload(source, target, skips);
      else if (entry.isFile()) fs.copyFileSync(source, target);
    } catch (error) {
      // A container may have left a file that only root can read. That must not fail a job that passed.
      const { code } = /** @type {NodeJS.ErrnoException} */ (error);
      console.error(`not uploaded: ${encodeURIComponent(entry.name)} (${code})`);
    }
  }
}

/**
 * Recognises the files that may still have secrets, if the folder is a run's: those that it could neither filter nor
 * move away, and those of a cell during which it was killed. Only `test.log` is filtered as it is written.
 * @param {string} folder
 * @returns {(file: string) => boolean}
 */
function unfilteredIn(folder) {
  /** @type {import("../../../automation/report/run-report").RunReport["cells"]} */
  let cells = [];
  try {
    cells = [...JSON.parse(fs.readFileSync(path.join(folder, "report.json"), "utf8")).cells];
  } catch {
    // This is not a run's folder.
  }
  return (file) => {
    const [name, ...inner] = path.relative(folder, file).split(path.sep);
    const cell = cells.find((one) => one?.name === name);
    const own = inner.join("/");
    if (cell === undefined || own === "") return false;
    if (cell.verdict === "skipped" && cell.started === null) return own !== "test.log";
    return cell.warnings?.some((text) => text.startsWith(`${own} ${unfilteredLabel}`));
  };
}

module.exports = { describeRun, describeFailure, copyForUpload };
