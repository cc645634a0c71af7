// Removes what killed runs and expired clusters have left in a Google Cloud project, for `gc` and for the next run.
import { readRecord } from "../../../core/records/cluster-record";
import { holderReason, judgeStamped } from "../../../core/lifetime/garbage";
import { ClusterHeldError, holdCluster } from "../../../core/records/holds/hold";
import { newIdentity } from "../../../core/lifetime/ownership";
import type { GoogleApis } from "../../../core/gcp/google-apis";
import { deleteGroup, listGroups } from "../../../core/gcp/stamped-resources";
import { type CloudGroup, contentsOfGroup } from "../../../core/gcp/stamp";
import { googleFailure } from "../../../core/gcp/google-apis";
import { openProject } from "../../clusters/machines/project";
import { delegateRemoval } from "../../worker/delegate-removal";

export interface CloudOutcome {
  readonly name: string;
  readonly outcome: "removed" | "would be removed" | "could not be removed" | "stays";
  readonly why: string;
  /** Set if it stays only because this machine cannot see whether its runner is alive. */
  readonly mayBeAbandoned?: true | undefined;
}

export interface CollectOptions {
  readonly dryRun?: boolean;
  readonly includes: (group: CloudGroup) => boolean;
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
  readonly giveUp: AbortSignal;
}

/** Judges each of our groups of resources in a project, and removes the garbage. Throws if the project cannot be listed. */
export async function collectProject(project: string, options: CollectOptions): Promise<CloudOutcome[]> {
  const google = await openProject(project);
  const groups = (await listGroups(google)).filter(options.includes);
  return Promise.all(
    groups.map(async (group) => {
      const result = await collect(google, group, options);
      return {
        ...result,
        name: group.name,
        why: `${result.why} (${contentsOfGroup(group)} in project ${project})`,
      };
    }),
  );
}

/** Removes what earlier runs have left in a project, and names what it cannot remove. A failure does not stop the run. */
export async function tidyProject(project: string, options: Omit<CollectOptions, "includes">): Promise<void> {
  const includes = ({ stamp }: CloudGroup): boolean => stamp.owner !== undefined;
  const outcomes = await collectProject(project, { ...options, includes }).catch((error: unknown) => {
    if (!options.signal.aborted)
      options.onProgress(
        `the project ${project} could not be listed, so machines of earlier runs may still bill: ${googleFailure(error, project)}`,
      );
    return [];
  });
  for (const { name, outcome, why, mayBeAbandoned } of outcomes)
    if (outcome !== "stays" || mayBeAbandoned)
      options.onProgress(`${name}, of another run: ${outcome}: ${why}`);
}

async function collect(
  google: GoogleApis,
  group: CloudGroup,
  { dryRun = false, onProgress, signal, giveUp }: CollectOptions,
): Promise<Omit<CloudOutcome, "name">> {
  const { name, stamp } = group;
  const named = readRecord(name);
  const record = named?.target === "gcp" && named.ownership.run === stamp.run ? named : undefined;
  const { remove, why, mayBeAbandoned } = judgeStamped(
    group,
    { record, creator: newIdentity().creator },
    new Date(),
  );
  if (!remove || dryRun) return { outcome: remove ? "would be removed" : "stays", why, mayBeAbandoned };
  try {
    using _hold = record && holdCluster(name, "removal", { work: "gc" });
    onProgress(`removing ${name} from project ${google.project}: ${why}`);
    // The stack goes second, because it lacks whatever Google was still creating when the run was killed.
    await deleteGroup(google, group, signal);
    const left = record && (await delegateRemoval(name, {}, { signal, giveUp, working: onProgress })).left;
    if (left === undefined || left.length === 0) return { outcome: "removed", why };
    return { outcome: "could not be removed", why: `${why}, but this is left: ${left.join(", ")}` };
  } catch (error) {
    if (error instanceof ClusterHeldError) return { outcome: "stays", why: holderReason(error.holder) };
    const reason = signal.aborted ? "the removal was interrupted" : googleFailure(error, google.project);
    return { outcome: "could not be removed", why: `${why}, but the removal failed: ${reason}` };
  }
}
