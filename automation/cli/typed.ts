import { advise } from "../../core/base/advice";
import { withoutPassword } from "../../core/pulumi/backend-choice";

/** Returns this process's command line with extra options added, ready to paste into a shell. */
export function currentCommandLine(
  verb: "up" | "run",
  options: readonly string[],
  given = process.argv.slice(2),
): string {
  const end = given.includes("--") ? given.indexOf("--") : given.length;
  const own = given.slice(0, end).map(withoutPassword);
  own.splice(own.indexOf(verb), 1);
  return advise(verb, ...own, ...options, ...given.slice(end));
}
