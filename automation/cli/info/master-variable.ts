import { printable } from "../../../core/base/text";
import { Project } from "./build-tools/project";

/** An environment variable from which a project reads the master's address. */
export interface MasterVariable {
  readonly name: string;
  /** The source file that reads the variable, relative to the project folder. */
  readonly file: string;
  /** Whether the project expects a URL rather than `host:port`. */
  readonly url: boolean;
}

const source = /\.(?:py|go|[cm]?[jt]s|java|kt|scala|rs|rb|cc?|cpp|cxx|h|hpp)$/;

/** Matches MESOS_MASTER, TASKER_MASTER_URL and MESOS_URL, but not MASTER_KEY or MESOS_NATIVE_JAVA_LIBRARY. */
const masterVariableName =
  /(?:^|_)MASTER(?:_(?:URL|URI|ADDR|ADDRESS|ENDPOINT))?$|(?:^|_)MESOS_(?:URL|URI|ADDR|ADDRESS|ENDPOINT)$|_MESOS$/;

/**
 * Matches code that reads an environment variable in Python, Go, Node.js, JVM languages, Rust, Ruby or C. `env
 * = "NAME"` is the syntax of Rust's clap library.
 */
const reads =
  /(?:getenv(?:\(\)(?:\.get(?:OrDefault)?)?)?|environ(?:\.get)?|env::var(?:_os)?|LookupEnv|process\.env|ENV(?:\.fetch)?|sys\.env(?:\.get(?:OrElse)?)?|env\.get)\s*(?:(?:[([]|= )\s*["']([A-Z][A-Z0-9_]*)["']|\.([A-Z][A-Z0-9_]*))(.*)/gi;

/** Whether the project's code mentions MESOS_MATRIX_MASTER. */
export function readsOurVariable(folder: string): boolean {
  return sourcesMention(folder, /MESOS_MATRIX_MASTER/);
}

/** Whether any of the project's own source files matches the pattern. */
export function sourcesMention(folder: string, pattern: RegExp): boolean {
  return new Project(folder).find(source, pattern) !== undefined;
}

/**
 * Finds the environment variable from which the project reads the master's address. Returns undefined if there
 * is no such variable, or more than one.
 */
export function masterVariable(folder: string): MasterVariable | undefined {
  const found = new Map<string, MasterVariable>();
  const project = new Project(folder);
  for (const file of project.files(source)) {
    const text = project.text(file);
    for (const [, quoted, bare = "", after = ""] of text.matchAll(reads)) {
      const name = quoted ?? bare;
      if (!masterVariableName.test(name) || name.startsWith("MESOS_MATRIX_")) continue;
      const before = found.get(name);
      found.set(name, {
        name,
        file: before?.file ?? file,
        url: before?.url === true || isUrl(name, after),
      });
    }
  }
  const [first, second] = found.values();
  return second === undefined ? first : undefined;
}

/**
 * Guesses whether a variable holds a URL, from its default value or else from its name.
 * @param after the rest of the source line that reads the variable
 */
function isUrl(name: string, after: string): boolean {
  return /["'`]https?:/.test(after) || (/_UR[LI]$/.test(name) && !/["'`](?:[\w.-]+:\d|zk:)/.test(after));
}

/**
 * Returns advice for a test that missed its cluster, if the project reads the address from a variable that is not set.
 * @param env the test's environment
 */
export function unsetVariableAdvice(folder: string, env: object): string[] {
  const variable = masterVariable(folder);
  if (variable === undefined || variable.name in env) return [];
  const { name, file, url } = variable;
  const value = `${url ? "http://" : ""}\${MESOS_MATRIX_MASTER}`;
  return [
    `${printable(file)} reads ${name}, which the test does not get\n  write env: { ${name}: "${value}" } under test:`,
  ];
}
