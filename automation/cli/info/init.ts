import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { advise } from "../../../core/base/advice";
import { printable } from "../../../core/base/text";
import { packageRoot } from "../../../core/system/paths";
import { PreconditionError } from "../../../core/base/errors";
import { shellQuoted } from "../../../core/base/shell";
import { withComposeKeys } from "../../../core/config/compose/into-config";
import { info } from "../messages";
import { Project, type FoundTests, type ProjectScript } from "./build-tools/project";
import { findComposeFile, givenComposeFiles } from "./compose-project";
import { jvmNeeds, jvmNotes, withJvmKeys } from "./jvm-project";
import { masterVariable, readsOurVariable, type MasterVariable } from "./master-variable";
import { schemaLine } from "./schema-line";
import { testCommand } from "./test-command";

type Kind = "cluster" | "matrix";

export interface InitCommandOptions {
  readonly kind?: Kind;
  readonly compose?: readonly string[];
  readonly json?: boolean;
}

/** `mesos-matrix init [FILE]`: writes a commented config file. It never overwrites an existing file. */
export function initCommand(file: string | undefined, options: InitCommandOptions): number {
  const {
    kind = /matrix/i.test(path.basename(file ?? "")) ? "matrix" : "cluster",
    compose = [],
    json,
  } = options;
  const target = file ?? `${kind}.yaml`;
  const jvm = jvmNeeds(process.cwd());
  const { found, notes: composeNotes } =
    compose.length > 0
      ? givenComposeFiles(process.cwd(), compose, kind === "matrix")
      : findComposeFile(process.cwd(), target, kind === "matrix");
  const service = found?.request.test;
  const hasCommand = kind === "matrix" && service === undefined;
  const variable = hasCommand ? masterVariable(process.cwd()) : undefined;
  const needs = { jar: jvm?.executor, variable: variable?.name };
  const test = hasCommand ? testCommand(process.cwd(), needs) : undefined;
  const template = withJvmKeys(startingFile(kind, target, test ?? { command: [] }, variable), jvm);
  const start =
    service === undefined ? template : template.replace(/^ {2}command: .*$/m, `  service: ${service}`);
  const { text, notes } =
    found === undefined ? { text: start, notes: [] } : withComposeKeys(start, target, found);
  create(target, text);
  const scriptNotes = test?.script === undefined ? [] : [provideScript(test.script, target)];
  process.stdout.write(
    json === true ? `${JSON.stringify({ file: target, kind }, null, 2)}\n` : `${printable(target)}\n`,
  );
  const name = printable(target);
  const chosen = options.kind !== undefined || /cluster/i.test(file ?? "");
  const hints =
    service !== undefined
      ? [`the test is the service ${service}`, `next: ${advise("run", name)}`]
      : hasCommand
        ? matrixHints(name, test, variable)
        : clusterHints(name, chosen);
  for (const line of [...jvmNotes(jvm), ...scriptNotes, ...notes, ...composeNotes, ...hints]) info(line);
  return 0;
}

function create(file: string, text: string): void {
  try {
    writeFileSync(file, text, { flag: "wx" });
  } catch (error) {
    throw refusal(file, error);
  }
}

/**
 * Copies a script that the test's commands need into the project. Returns a note for the user.
 * @param matrixFile the new matrix file, which is removed if it would not work
 */
function provideScript({ file: script, purpose }: ProjectScript, matrixFile: string): string {
  const text = example(script);
  if (existsSync(script))
    return new Project(".").text(script) === text
      ? `the test uses ${script}, which already exists`
      : `the test uses your ${script}, which differs from the one that init writes\n  to get that one, remove yours and run init again`;
  try {
    create(script, text);
  } catch (error) {
    rmSync(matrixFile);
    throw error;
  }
  return `wrote ${script}, which ${purpose}; commit it too`;
}

function example(name: string): string {
  return readFileSync(path.join(packageRoot, "examples", name), "utf8");
}

/** Returns the lines that tell the user what `init` detected for a matrix file, and what to do next. */
function matrixHints(
  file: string,
  test: FoundTests | undefined,
  variable: MasterVariable | undefined,
): string[] {
  const master =
    variable !== undefined
      ? `the test gets the master's address in ${variable.name}, which ${printable(variable.file)} reads: see "env:" in ${file}`
      : readsOurVariable(process.cwd())
        ? "the test gets the master's address in MESOS_MATRIX_MASTER"
        : `the test gets the master's address in MESOS_MATRIX_MASTER\n  if your code reads another variable, name it after "env:" in ${file}\n  if it takes an argument, write "\${MESOS_MATRIX_MASTER}" into the command`;
  return [
    test === undefined
      ? `no test command was recognised here: write your command into ${file}, after "command:"`
      : `the test is: ${commandLine(test)} (because of ${printable(test.file)})`,
    ...(test?.turns === undefined ? [] : [`the cells take turns, because ${printable(test.turns)}`]),
    ...(test?.note === undefined ? [] : [test.note]),
    master,
    `next: ${test === undefined ? "write the command, then " : ""}${advise("run", file)}`,
  ];
}

/**
 * Returns the lines that tell the user what to do next with a new cluster file.
 * @param chosen whether the user explicitly asked for a cluster file; if not, they may have wanted a matrix
 */
function clusterHints(file: string, chosen: boolean): string[] {
  const next = `next: ${advise("up", file)}`;
  if (chosen) return [next];
  const test = testCommand(process.cwd());
  const matrix =
    test === undefined ? "for a matrix of versions" : `to run "${commandLine(test)}" against many versions`;
  return [`${file} describes one cluster`, next, `${matrix}: ${advise("init", "matrix.yaml")}`];
}

/**
 * Builds the text of a new cluster or matrix file from the matching example. Fills in the project's test command,
 * and the path of the JSON Schema for editors.
 * @param test.command the detected test command, or an empty list if none was detected; `run` then asks for a
 * command instead of passing without running a test
 */
function startingFile(
  kind: Kind,
  target: string,
  { command, build, env, junit, turns, note }: Omit<FoundTests, "file">,
  variable?: MasterVariable,
): string {
  const text = example(`${kind}.yaml`);
  const hint = command.length === 0 ? " # write your test here: [make, test]" : "";
  const list = (words: readonly string[]): string => `[${words.map(yamlScalar).join(", ")}]`;
  const address = `${variable?.url === true ? "http://" : ""}\${MESOS_MATRIX_MASTER}`;
  const variables = Object.entries({
    ...(variable === undefined ? {} : { [variable.name]: address }),
    ...env,
  })
    .map(([name, value]) => `\n    ${name}: ${JSON.stringify(value)}`)
    .join("");
  // Keep the example in sight if the user may still have to name the master's variable.
  const more = variable === undefined ? '\n    # MESOS_MASTER: "${MESOS_MATRIX_MASTER}"' : "";
  const keys: Readonly<Record<string, string | undefined>> = {
    build: build && `build: ${list(build)}`,
    parallel: turns && `parallel: false # ${printable(turns)}`,
    env:
      variables === "" ? undefined : `env:${more}${note === undefined ? "" : `\n    # ${note}`}${variables}`,
    junit: junit && `junit: ${JSON.stringify(junit)}`,
  };
  return text
    .replace(/^# yaml-language-server: .*$/m, () => schemaLine(kind, target))
    .replace(/^( {2}command: ).*$/m, (_, before: string) => `${before}${list(command)}${hint}`)
    .replaceAll(/^ {2}# (\w+): .*$/gm, (comment, key: string) =>
      keys[key] === undefined ? comment : `  ${keys[key]}`,
    );
}

function commandLine({ command }: FoundTests): string {
  return printable(command.map((word) => (/\s/.test(word) ? shellQuoted(word) : word)).join(" "));
}

const yamlScalar = (word: string): string => (/^[\w./-][\w./=-]*$/.test(word) ? word : JSON.stringify(word));

function refusal(file: string, cause: unknown): PreconditionError {
  const { code } = cause as NodeJS.ErrnoException;
  const why =
    code === "EEXIST"
      ? "already exists, and init never overwrites a file\ndelete it first, or choose another name; for a matrix, add --kind matrix"
      : code === "ENOENT"
        ? "cannot be written: there is no such folder\ncreate it, or choose another path"
        : `cannot be written (${code ?? String(cause)})\nchoose another path`;
  return new PreconditionError(`${file} ${why}`, { cause });
}
