import { InvalidArgumentError } from "commander";
import { annotationLines } from "../../preview/formats/github-annotations";
import { markdownPreview } from "../../preview/formats/markdown";
import { preview } from "../../preview/preview";
import { previewExitCode, type PreviewReport } from "../../preview/report";
import { stackFile } from "../../preview/stack-source";
import { textPreview } from "../../preview/formats/text";
import type { Interruption } from "../../terminal/interruption";
import { print, info } from "../messages";
import type { previewFormats } from "../options";

export interface PreviewCommandOptions {
  readonly stack?: string;
  readonly against?: string;
  readonly format: (typeof previewFormats)[number];
  readonly json?: boolean;
  readonly yes?: boolean;
  readonly verbose?: boolean | undefined;
  readonly detailedExitcode?: boolean;
  readonly refreshImages?: boolean;
}

const formats: Readonly<
  Record<Exclude<PreviewCommandOptions["format"], "text">, (report: PreviewReport) => string>
> = {
  // These two fields only arrange the rows, and no reader should come to rely on them.
  json: (report) =>
    `${JSON.stringify(report, (key, value: unknown) => (key === "edit" || key === "brief" ? undefined : value), 2)}\n`,
  markdown: (report) => markdownPreview(report),
  annotations: annotationLines,
};

/**
 * `mesos-matrix preview [FILE | --stack S]`: shows what a config change would do to a cluster. See
 * `previewExitCode` for the exit codes.
 */
export async function previewCommand(
  file: string | undefined,
  options: PreviewCommandOptions,
  { signal }: Interruption,
): Promise<number> {
  const report = await preview({
    file: subject(file, options.stack),
    stack: options.stack,
    against: options.against,
    yes: options.yes ?? false,
    refresh: options.refreshImages ?? false,
    signal,
    onProgress: info,
  });
  const format = options.json === true ? "json" : options.format;
  if (format === "text") print(textPreview(report, { verbose: options.verbose ?? false }));
  else process.stdout.write(formats[format](report));
  return previewExitCode(report, options.detailedExitcode ?? false);
}

function subject(file: string | undefined, stack: string | undefined): string {
  if (file !== undefined && stack !== undefined) {
    throw new InvalidArgumentError(`write FILE or --stack, not both (${file} and ${stack})`);
  }
  if (stack !== undefined && !/^(?:[^/]+\/){0,2}[^/]+$/.test(stack))
    throw new InvalidArgumentError(
      `${JSON.stringify(stack)} is not a stack's name\nwrite STACK, ORG/STACK or ORG/PROJECT/STACK`,
    );
  if (stack !== undefined) return stackFile(stack);
  if (file !== undefined) return file;
  throw new InvalidArgumentError(
    "write the FILE to preview, or --stack with the name of a stack of this folder",
  );
}
