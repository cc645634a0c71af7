import { PreconditionError } from "../../base/errors";
import type { BuildFailure } from "./build-log";

const longestLine = 400;

/** Thrown if an image cannot be built. The message shows the failing step and the end of its output. */
export class BuildError extends PreconditionError {
  readonly failure: BuildFailure;
  /** The error message without its headline, for callers that write their own headline. Starts with a line break. */
  readonly details: string;

  constructor(headline: string, failure: BuildFailure, remedy?: string) {
    const details = describe(failure, remedy);
    super(`${headline}${details}`);
    this.failure = failure;
    this.details = details;
  }
}

function describe({ step, exitCode, output }: BuildFailure, remedy: string | undefined): string {
  const code = exitCode === undefined ? "" : ` with exit code ${exitCode}`;
  const lines =
    step === undefined
      ? output
      : [`step ${step.position} failed${code}: ${step.instruction}`, ...output.map((line) => `  ${line}`)];
  const indented = lines.map((line) => `\n  ${withEllipsis(line, longestLine)}`).join("");
  return remedy === undefined ? indented : `${indented}\n${remedy}`;
}

export function withEllipsis(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length - 3)}...` : text;
}
