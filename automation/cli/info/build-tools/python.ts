import * as path from "node:path";
import { out, type Detector, type Project } from "./project";

const settings =
  /^(?:pyproject\.toml|setup\.(?:py|cfg)|pytest\.(?:ini|toml)|tox\.ini|requirements[^/]*\.txt)$/;
const tests = /(?:^|\/)(?:test_[^/]*|[^/]*_test|conftest)\.py$/;

/**
 * The commands that run Python with a project's dependencies. Each command is paired with a file whose presence
 * shows that the project uses that package manager.
 */
const pythons: readonly (readonly [file: string, command: readonly string[]])[] = [
  [".venv/bin/python", [".venv/bin/python"]],
  ["venv/bin/python", ["venv/bin/python"]],
  ["uv.lock", ["uv", "run", "python"]],
  ["poetry.lock", ["poetry", "run", "python"]],
  ["Pipfile", ["pipenv", "run", "python"]],
];

/** The pytest plugins that keep a file in the project, and the variables that move it. */
const pluginFiles = [
  [/--cov\b/, "COVERAGE_FILE", ".coverage"],
  [/--testmon\b/, "TESTMON_DATAFILE", ".testmondata"],
] as const;

/** Detects a Python project's test command: pytest if one of its files needs pytest, otherwise unittest. */
export const python: Detector = (project) => {
  const [, run] = pythons.find(([file]) => project.has(file)) ?? ["", ["python3"]];
  const configs = project.files(settings);
  const files = project.files(tests);
  // unittest ignores test functions outside a class, and passes.
  const pytest = [...configs, ...files].find((file) =>
    /pytest|conftest|^(?:async )?def test/m.test(`${file}\n${project.text(file)}`),
  );
  if (pytest === undefined) {
    const [own] = files;
    const where = discoveryOptions(project, files);
    if (own === undefined || where === undefined) return undefined;
    return {
      file: own,
      command: [...run, "-m", "unittest", ...(where.length === 0 ? [] : ["discover", ...where])],
    };
  }
  const options = configs.map((file) => project.text(file)).join("\n");
  // With a shared cache, `--last-failed` and `--stepwise` would skip the tests that passed in another cell.
  const cache = options.includes("no:cacheprovider") ? [] : ["-o", `cache_dir=${out}/.pytest_cache`];
  return {
    file: pytest,
    command: [...run, "-m", "pytest", `--junitxml=${out}/junit.xml`, ...cache],
    env: Object.fromEntries(
      pluginFiles.flatMap(([option, name, file]) => (option.test(options) ? [[name, `${out}/${file}`]] : [])),
    ),
    junit: "junit.xml",
  };
};

/** Returns the options with which unittest finds all these files, or undefined if one command cannot find them all. */
function discoveryOptions(project: Project, files: readonly string[]): string[] | undefined {
  const chains = files.map(foldersOf);
  const start = chains[0]?.find((folder) => chains.every((chain) => chain.includes(folder))) ?? ".";
  const isPackage = (folder: string): boolean => project.has(path.join(folder, "__init__.py"));
  // unittest silently skips a subfolder that is not a package.
  const subfolders = chains.flatMap((chain) => chain.slice(0, chain.indexOf(start)));
  if (!subfolders.every(isPackage)) return undefined;
  // Import subfolders by their full names. Otherwise, tests/mesos would hide the package mesos.
  const top =
    subfolders.length === 0 ? start : (foldersOf(`${start}/_`).find((one) => !isPackage(one)) ?? ".");
  const names = files.map((file) => path.basename(file));
  const pattern = names.every((name) => name.endsWith("_test.py")) ? "*_test.py" : "*test*.py";
  return [
    ...(start === "." ? [] : ["-s", start]),
    ...(top === start ? [] : ["-t", top]),
    ...(names.every((name) => name.startsWith("test")) ? [] : ["-p", pattern]),
  ];
}

/** Lists the folders that contain a file, from the nearest to the project's own. */
function foldersOf(file: string): string[] {
  const folder = path.dirname(file);
  return folder === "." ? [folder] : [folder, ...foldersOf(folder)];
}
