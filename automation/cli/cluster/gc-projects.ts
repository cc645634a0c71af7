import { PreconditionError } from "../../../core/base/errors";
import { projectOfEnvironment } from "../../../core/gcp/refusals";
import { readRecord } from "../../../core/records/cluster-record";
import type { CloudGroup } from "../../../core/gcp/stamp";
import { installPlugins, isInstalled } from "../../../core/pulumi/plugins";
import { stackNames } from "../../../core/pulumi/stack-folder";
import { googleFailure } from "../../../core/gcp/google-apis";
import { type CloudOutcome, collectProject } from "../../runs/machines/cloud-garbage";
import type { Interruption } from "../../terminal/interruption";
import { rest, info, warn, working } from "../messages";

interface Request {
  /** The project that the user has named. */
  readonly project?: string | undefined;
  readonly dryRun: boolean;
  readonly isEverything: boolean;
  readonly includes: (cluster: { readonly name: string; readonly run: string }) => boolean;
}

/**
 * The part of `gc` that works on Google Cloud projects.
 * @throws PreconditionError if the named project cannot be listed
 */
export async function collectProjects(
  request: Request,
  { signal, giveUp }: Interruption,
): Promise<CloudOutcome[]> {
  const { project: named, dryRun } = request;
  if (named !== undefined) await installPlugins(["gcp"], { onProgress: info, signal });
  const includes = ({ name, stamp }: CloudGroup): boolean => request.includes({ name, run: stamp.run });
  const outcomes: CloudOutcome[] = [];
  for (const project of named === undefined ? knownProjects(request) : [named]) {
    working(`looking into the Google Cloud project ${project}`);
    try {
      outcomes.push(
        ...(await collectProject(project, { includes, dryRun, onProgress: working, signal, giveUp })),
      );
    } catch (error) {
      if (signal.aborted) break;
      const text = `the Google Cloud project ${project} could not be listed: ${googleFailure(error, project)}`;
      if (named !== undefined) throw new PreconditionError(text, { cause: error });
      warn(text);
    } finally {
      rest();
    }
  }
  return outcomes;
}

function knownProjects({ isEverything, includes }: Request): string[] {
  const recorded = stackNames().flatMap((name) => {
    const record = readRecord(name);
    return record !== undefined && includes({ name, run: record.ownership.run }) ? [record.project] : [];
  });
  // Other tools read the same variables, so they alone are no reason to download Google's plugin.
  const selected = isEverything && isInstalled("gcp") ? projectOfEnvironment() : undefined;
  return [...new Set([...recorded, selected])].filter((project) => project !== undefined);
}
