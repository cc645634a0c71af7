// Opens a stack of a user's Pulumi project by its name, for a preview.
import type { Stack } from "@pulumi/pulumi/automation";
import { PreconditionError } from "../../core/base/errors";
import { unseenText } from "../../core/inventory/unseen-stack";
import { backendText, givenFullName, namesOrganization, shortName } from "../../core/pulumi/backend-choice";
import { locateStack, projectAround } from "../../core/pulumi/locate-stack";
import { openProjectStack } from "../../core/pulumi/stack";
import { findCluster } from "../../core/inventory/find-cluster";
import { programClusterNames, programPlace } from "../../core/records/program-record";
import { requireKnown, warnOf } from "../../core/pulumi/failure";

/**
 * Returns undefined if the project has no such stack. The stack runs that project's program rather than an inline one.
 * @throws PreconditionError if that cannot be found out
 */
export async function projectStack(name: string, folder = process.cwd()): Promise<Stack | undefined> {
  const answer = requireKnown(await locateStack(name, { folder }));
  if (answer.kind === "absent") return requireNoneRunning(name, folder).then(() => undefined);
  const { url, isAlsoLocal } = answer.stack;
  if (isAlsoLocal === true)
    warnOf(
      { why: `the local backend has a stack ${name} too` },
      `using ${backendText(url)}, as Pulumi would`,
    );
  return openProjectStack(answer.stack, folder);
}

/** @throws PreconditionError if this machine knows a cluster of that stack in Pulumi Cloud, and it may still run */
async function requireNoneRunning(name: string, folder: string): Promise<void> {
  const project = projectAround(folder)?.name ?? "";
  const given = givenFullName(name, project, process.env.PULUMI_STACK);
  for (const one of programClusterNames()) {
    const { stack = "" } = programPlace(one) ?? {};
    const isSame = namesOrganization(stack) && stack.endsWith(`/${project}/${shortName(name)}`);
    if (!isSame || (given ?? stack) !== stack) continue;
    const cluster = requireKnown(await findCluster(one));
    if (cluster.kind === "found" && cluster.unseen !== undefined)
      throw new PreconditionError(unseenText(cluster.name, cluster.unseen));
  }
}
