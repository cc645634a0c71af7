import { advise } from "../../core/base/advice";
import { composeSays } from "../../core/config/compose/run";
import { ConfigError, type Problem } from "../../core/validation/problem";

/** The key paths that lead to the value of a variable, a label or a Docker parameter. */
const hiddenPath = /(?:^|\.)(?:env|environment|labels|parameters|executor_environment_variables)\b/;

/** Removes the hidden values that a config's problems quote. The position in the file still shows which is meant. */
export function withoutHiddenValues({ problems }: ConfigError): ConfigError {
  return new ConfigError(problems.map(withoutValue));
}

function withoutValue(problem: Problem): Problem {
  if (problem.kind === "compose")
    return { ...problem, message: composeSays, cure: `${advise("check", problem.place.file)} says why` };
  if (!hiddenPath.test(problem.path)) return problem;
  const keys = problem.path.split(/[.[\]"]+/);
  const quotes = [...problem.message.matchAll(/"((?:[^"\\]|\\.)+)"/g)].filter(
    ([, text = ""]) => !keys.includes(text),
  );
  const hide = (text: string): string =>
    quotes.reduce((rest, [quote]) => rest.replaceAll(quote, "[secret]"), text);
  return { ...problem, message: hide(problem.message), cure: hide(problem.cure) };
}
