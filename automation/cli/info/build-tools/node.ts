import { out, type Detector, type FoundTests, type Project } from "./project";
import { parseJson } from "../../../../core/base/json";

interface Manifest {
  readonly scripts?: Readonly<Record<string, unknown>>;
  readonly dependencies?: object;
  readonly devDependencies?: object;
  readonly workspaces?: unknown;
}

/** What a test runner needs in order to run in a cell. */
interface Runner extends Pick<FoundTests, "env" | "junit" | "script"> {
  readonly args?: readonly string[];
}

const junit = "junit.xml";
const junitFile = `${out}/${junit}`;

const mochaReporter = {
  file: "mesos-matrix-mocha.cjs",
  purpose: "makes Mocha write a JUnit file as well as its usual output",
};

/** Variables that make the tools for monorepos run a task again, instead of replaying its result. */
const uncached = [
  [/\bturbo\b/, { TURBO_FORCE: "true", TURBO_ENV_MODE: "loose" }],
  [/\b(?:nx|lerna)\b/, { NX_SKIP_NX_CACHE: "true" }],
] as const;

export const node: Detector = (project) => {
  const file = "package.json";
  const manifest = manifestOf(project, file);
  const program = project.has("pnpm-lock.yaml") ? "pnpm" : project.has("yarn.lock") ? "yarn" : "npm";
  const script = testScript(manifest);
  if (script === undefined) return program === "npm" ? workspaceTests(project, manifest) : undefined;
  // Extra arguments go to the last command in the script.
  const last = /(?:^|&&)\s*(?:(?:cross-env|npx|\w+=\S*)\s+)*([^&|;]*)$/.exec(script);
  const runner = runnerOf(last?.[1] ?? "", manifest, /(?:^|[\s&;(])cd\s/.test(script));
  const args = runner?.args ?? [];
  const hooks = ["pretest", "posttest"].some((name) => manifest.scripts?.[name] !== undefined);
  const onlyTests =
    runner !== undefined && last?.index === 0 && !hooks && !/\b(?:c8|nyc)\b|coverage/.test(script);
  // pnpm 7 to 9 take the flags after `pnpm test` for their own, but pass on those after `pnpm run test`.
  const test = program === "pnpm" ? ["run", "test"] : ["test"];
  return {
    file,
    command: [program, ...test, ...(program === "npm" && args.length > 0 ? ["--"] : []), ...args],
    env: { ...runner?.env, ...uncached.find(([tool]) => tool.test(script))?.[1] },
    ...(runner?.junit === undefined ? {} : { junit: runner.junit }),
    ...(runner?.script === undefined ? {} : { script: runner.script }),
    ...(onlyTests ? {} : { turns: "the test script may compile or write files in this folder" }),
  };
};

/**
 * Recognises the test runner that a command starts.
 * @param elsewhere whether the command runs in another folder, where it would not find a file that `init` writes
 */
function runnerOf(
  command: string,
  { dependencies, devDependencies }: Manifest,
  elsewhere: boolean,
): Runner | undefined {
  const [, name] = /^(?:(?:c8|nyc)\s+(?:-\S+\s+)*)?(\S+)/.exec(command) ?? [];
  const unlessGiven = (flag: string): string[] => (command.includes(flag) ? [] : [flag]);
  const ownReporter = /\s(?:-R\b|--(?:test-)?reporter)/.test(command);
  // A failed test usually leaves its Mesos subscription open, which would keep Jest or Mocha alive forever.
  if (name === "mocha") {
    const args = unlessGiven("--exit");
    if (ownReporter || elsewhere) return { args };
    // Mocha 6 renamed the second option to --reporter-option, and still accepts the old name.
    const report = [`--reporter=./${mochaReporter.file}`, `--reporter-options=output=${junitFile}`];
    return { args: [...args, ...report], junit, script: mochaReporter };
  }
  if (name === "jest") {
    const args = unlessGiven("--forceExit");
    if (!("jest-junit" in { ...dependencies, ...devDependencies })) return { args };
    const reporters = ["--reporters=default", "--reporters=jest-junit"];
    return { args: [...args, ...reporters], env: { JEST_JUNIT_OUTPUT_FILE: junitFile }, junit };
  }
  if (name === "vitest") {
    // Without `--run`, Vitest 2 waits for changed files after the last test, even without a terminal.
    const report = ["--reporter=default", "--reporter=junit", `--outputFile.junit=${junitFile}`];
    return { args: [...unlessGiven("--run"), ...report], junit };
  }
  if ((name !== "node" && name !== "tsx") || !/\s--test(?:\s|$)/.test(command)) return undefined;
  // Node takes arguments after the script's file names as more file names, so the options go into a variable.
  const options = `--test-reporter=spec --test-reporter-destination=stdout --test-reporter=junit --test-reporter-destination="${junitFile}"`;
  return ownReporter ? {} : { env: { NODE_OPTIONS: options }, junit };
}

function workspaceTests(project: Project, { workspaces }: Manifest): FoundTests | undefined {
  if (workspaces === undefined) return undefined;
  const file = project
    .files(/\/package\.json$/)
    .find((one) => testScript(manifestOf(project, one)) !== undefined);
  if (file === undefined) return undefined;
  const turns = "the test scripts may compile or write files in this folder";
  return { file, command: ["npm", "test", "--workspaces", "--if-present"], turns };
}

/** Returns the test script, unless it is a placeholder that only prints a message, like the one from `npm init`. */
function testScript({ scripts }: Manifest): string | undefined {
  const script = scripts?.test;
  return typeof script !== "string" || /^(?:echo [^&;]*(?:(?:&&|;) *exit \d+)?)?$/.test(script.trim())
    ? undefined
    : script;
}

function manifestOf(project: Project, file: string): Manifest {
  return { ...(parseJson(project.text(file)) as Manifest | undefined) };
}
