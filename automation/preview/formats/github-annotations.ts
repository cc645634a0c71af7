import type { PreviewReport } from "../report";

/** GitHub shows at most ten annotations of each severity per step. The full list is in the job summary. */
const maxPerLevel = 10;

/**
 * Formats annotations as GitHub workflow commands. User input is escaped so that it cannot inject a command.
 */
export function annotationLines({ annotations }: PreviewReport): string {
  const lines = (["error", "warning", "notice"] as const).flatMap((level) =>
    annotations
      .filter((annotation) => annotation.level === level)
      .slice(0, maxPerLevel)
      .map(({ file, line, message }) => `::${level} file=${property(file)},line=${line}::${data(message)}\n`),
  );
  return lines.join("");
}

/** Escapes a workflow command's message. Source: actions/toolkit packages/core/src/command.ts. */
function data(text: string): string {
  return text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
}

function property(text: string): string {
  return data(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}
