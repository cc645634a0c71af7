import type { Stack } from "@pulumi/pulumi/automation";
import { inspectRemoval } from "../../core/checks/holdings";
import { removalFromStack } from "../../core/update/changes/cluster-removal";
import type { Change } from "../../core/model/changes";
import { ownerOf } from "../../core/model/logical-names";
import { ConfigError } from "../../core/validation/problem";
import { engineScheme } from "../../core/hosts/provider-connections";
import { storedPlans } from "../../core/inventory/deployed";
import { guardedFolder } from "../../core/system/temp-folders";
import { agreementOf, type DeployedQuery } from "./against-deployed";
import { combine, type ProgramPreview, clusterSteps } from "./program-changes";
import { notesVariable, readNotes } from "../../components/program/preview-notes";
import { type PulumiStep, type PulumiSteps, pulumiSteps } from "./pulumi";
import { errorMessage } from "../../core/base/errors";
import { refreshVariable } from "../../core/model/update-variables";
import { projectStack } from "./project-stack";

/**
 * Previews a stack whose program declares its clusters itself. Only the program knows their settings, so it plans their
 * changes during Pulumi's preview.
 * @param project the folder of the stack's project
 * @returns undefined if there is no such stack
 * @throws ConfigError if a component's arguments are invalid
 */
export async function previewProgram(
  name: string,
  project: string,
  { signal, refresh, yes }: DeployedQuery & { readonly yes: boolean },
): Promise<ProgramPreview | undefined> {
  const stack = await projectStack(name, project);
  if (stack === undefined) return undefined;
  using folder = guardedFolder("preview");
  stack.workspace.envVars = {
    ...stack.workspace.envVars,
    [notesVariable]: folder.path,
    ...(refresh === true && { [refreshVariable]: "true" }),
  };
  const found = await stepsIn(stack, folder.path, signal).catch((error: unknown) => {
    signal.throwIfAborted();
    const { problems } = readNotes(folder.path);
    throw problems.length === 0 ? error : new ConfigError(problems);
  });
  // Pulumi reports its steps in no fixed order.
  const steps = found.steps.toSorted((a, b) => (a.urn < b.urn ? -1 : 1));
  const clusters = readNotes(folder.path).planned.map(async (note) => {
    const own = clusterSteps(note.plan.cluster, steps).map(({ operation }) => operation);
    return { ...note, ...(await agreementOf(note.diff, own, note.uncertain ?? [], note.plan)) };
  });
  const compared = await Promise.all(clusters);
  const names = compared.map(({ plan }) => plan.cluster);
  return combine(compared, { ...found, steps }, yes, await removedClusters(stack, steps, names));
}

/** A refresh comes before the program, and so fails on a host whose new address only the program knows. */
async function stepsIn(stack: Stack, notes: string, signal: AbortSignal): Promise<PulumiSteps> {
  try {
    return await pulumiSteps(stack, { refresh: true, signal });
  } catch (error) {
    if (!errorMessage(error).includes(engineScheme)) throw error;
    const found = await pulumiSteps(stack, { refresh: false, signal });
    if (!readNotes(notes).planned.some(({ hasNewAddresses }) => hasNewAddresses === true)) throw error;
    return found;
  }
}

/** Only the stack's state says what a cluster holds that the program no longer declares. */
async function removedClusters(
  stack: Stack,
  steps: readonly PulumiStep[],
  declared: readonly string[],
): Promise<Change[]> {
  const isRemoved = (cluster: string): boolean =>
    !declared.includes(cluster) && clusterSteps(cluster, steps).length > 0;
  if (!steps.some(({ urn }) => isRemoved(ownerOf(urn) ?? ""))) return [];
  const plans = (await storedPlans(stack)).filter(({ cluster }) => isRemoved(cluster));
  const distinct = plans.filter((plan) => plans.find(({ cluster }) => cluster === plan.cluster) === plan);
  return Promise.all(distinct.map((plan) => inspectRemoval(plan, removalFromStack(plan))));
}
