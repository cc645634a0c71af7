import { shellWord } from "../../core/base/shell";
import { withoutPassword } from "../../core/pulumi/backend-url";

/**
 * How this program was invoked: `mesos-matrix` if that is on the PATH, otherwise a path or `npx
 * mesos-matrix`. Set by bin/mesos-matrix.
 */
const typed =
  process.env.MESOS_MATRIX_TYPED ??
  (process.env.npm_command === "exec" ? "npx mesos-matrix" : "mesos-matrix");

const commands =
  "up|upgrade|down|run|env|logs|status|wait|kill|start|ls|extend|gc|connect|preview|check|plan|explain|init|bisect|compare|doctor";
const command = new RegExp(`(?<![\\w/.-])mesos-matrix (?=(?:${commands})\\b)`, "g");

/** Returns this process's command line with extra options added, ready to paste into a shell. */
export function currentCommandLine(
  verb: string,
  options: readonly string[],
  given = process.argv.slice(2),
): string {
  const end = given.includes("--") ? given.indexOf("--") : given.length;
  const own = given.slice(0, end).map(withoutPassword);
  own.splice(own.indexOf(verb), 1);
  return ["mesos-matrix", verb, ...[...own, ...options, ...given.slice(end)].map(shellWord)].join(" ");
}

/** Rewrites the commands in a message so that they can be pasted into the calling shell. */
export function withInvokedName(message: string, name = typed): string {
  const word = name.startsWith("npx ") ? name : shellWord(name);
  return message.replaceAll(command, () => `${word} `);
}
