import { ConfigError } from "../../core/config/problems/problem";
import { refreshVariable } from "../../components/program/plan-in-program";
import { projectStack } from "../../core/pulumi/stack";
import { guardedFolder } from "../../core/system/temp-folders";
import { agreementOf, type Asked } from "./against-deployed";
import { combine, type ProgramPreview, stepsOf } from "./program-changes";
import { notesVariable, readNotes } from "../../components/program/preview-notes";
import { pulumiSteps } from "./pulumi";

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
  { signal, refresh, yes }: Asked & { readonly yes: boolean },
): Promise<ProgramPreview | undefined> {
  const stack = await projectStack(name, project);
  if (stack === undefined) return undefined;
  using folder = guardedFolder("preview");
  stack.workspace.envVars = {
    ...stack.workspace.envVars,
    [notesVariable]: folder.path,
    ...(refresh === true && { [refreshVariable]: "true" }),
  };
  const found = await pulumiSteps(stack, { refresh: true, signal }).catch((error: unknown) => {
    signal.throwIfAborted();
    const { problems } = readNotes(folder.path);
    throw problems.length === 0 ? error : new ConfigError(problems);
  });
  // Pulumi reports its steps in no fixed order.
  const steps = found.steps.toSorted((a, b) => (a.urn < b.urn ? -1 : 1));
  const clusters = readNotes(folder.path).planned.map(async (note) => {
    const own = stepsOf(note.plan.cluster, steps).map(({ operation }) => operation);
    return { ...note, ...(await agreementOf(note.diff, own, [], note.plan)) };
  });
  return combine(await Promise.all(clusters), { ...found, steps }, yes);
}
