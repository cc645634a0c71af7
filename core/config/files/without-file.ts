import { advise } from "../../base/advice";
import { commandLine, type Problem } from "../../validation/problem";

/** The options that set these keys of a cluster that has no file. */
const options: readonly (readonly [key: RegExp, option: string])[] = [
  [/\.version$|^cluster\.mesos$/, "--mesos"],
  [/\.image$/, "--image"],
  [/^cluster\.masters/, "--masters"],
  [/^cluster\.agents/, "--agents"],
  [/^cluster\.name$/, "--name"],
];

/** Rewords a problem of a cluster that was described by options alone, so that the user has no keys to edit. */
export function withoutFile(problem: Problem, isUpgrade = false): Problem {
  const option = options.find(([key]) => key.test(problem.path))?.[1];
  const path = isUpgrade && option === "--mesos" ? "--to" : (option ?? problem.path);
  // Only a file can allow what a compatibility rule refuses.
  const forFile =
    problem.kind === "incompatible"
      ? `\n  keys need a cluster file; to write one: ${advise("init", "cluster.yaml")}`
      : "";
  return {
    ...problem,
    place: commandLine,
    path,
    cure: problem.cure + forFile,
  };
}
