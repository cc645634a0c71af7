// @ts-check
// Runs the linter, type checker and tests of the Python programs that run tasks on a real Mesos.
"use strict";
const path = require("node:path");
const { root, cacheDir } = require("../../../core/launch/layout");
const { pythonPath, pythonPresent, makePython } = require("../set-up/python");

const folder = path.join(root, "images", "mesos", "tasks");
// Keep Python caches out of the source folder, because the folder's content determines the image tag.
const env = {
  PYTHONDONTWRITEBYTECODE: "1",
  RUFF_NO_CACHE: "true",
  MYPY_CACHE_DIR: path.join(cacheDir, "python", "mypy"),
};
const requirements = path.join(folder, "requirements-dev.txt");

const checkersPresent = () => pythonPresent(pythonPath("checkers", requirements));
const provideCheckers = () => makePython(pythonPath("checkers", requirements), requirements, "mypy");

/**
 * @param {import("./jobs").Context["run"]} run
 * @returns {Promise<{passed: number, failed: number, reasons: string[], output: string}>}
 */
async function checkTaskPrograms(run) {
  const python = path.join(pythonPath("checkers", requirements), "bin", "python3");
  const checks = [
    ["-m", "ruff", "format", "--check", "."],
    ["-m", "ruff", "check", "."],
    ["-m", "mypy", "mesos_tasks", "tests"],
  ];
  const reasons = [];
  for (const argv of checks) {
    const { code, stdout, stderr } = await run([python, ...argv], { cwd: folder, env, timeout: 300 });
    if (code !== 0) reasons.push(`${argv.slice(1).join(" ")}\n${stdout}${stderr}`);
  }
  // Run the unit tests with the system's Python and no extra packages, as in the image. The one on PATH is newer.
  const tests = ["/usr/bin/python3", "-m", "unittest", "discover", "tests"];
  const { code, stdout, stderr } = await run(tests, { cwd: folder, env, timeout: 600 });
  const ran = Number(stderr.match(/^Ran (\d+) tests?/m)?.[1] ?? 0);
  const failed = [...stderr.matchAll(/^(?:FAIL|ERROR): .*(?:\n(?!=====).*)*/gm)].map(([text]) => text);
  if (code !== 0 && failed.length === 0)
    failed.push(`the tests ended with exit code ${code}\n${stdout}${stderr}`);
  const output = [...reasons, ...failed].map((reason) => `✗ ${reason}`).join("\n");
  const passed = checks.length - reasons.length + Math.max(0, ran - failed.length);
  return { passed, failed: reasons.length + failed.length, reasons: [...reasons, ...failed], output };
}

module.exports = { checkersPresent, provideCheckers, checkTaskPrograms };
