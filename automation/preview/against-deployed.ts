import { Stack } from "@pulumi/pulumi/automation";
import { stackOfFile } from "../../core/config/files/load";
import type { ClusterSpec } from "../../core/model/spec/spec";
import type { Change, PlanChanges } from "../../core/model/changes";
import { type Deployed, readdressedIn } from "../../core/model/cluster-change";
import type { Ownership } from "../../core/model/inputs";
import { logicalName } from "../../core/model/logical-names";
import type { ClusterPlan, ContainerPlan, HostPlan } from "../../core/model/plan";
import { containerStates } from "../../core/engine/container-state";
import { linkOf, withHosts } from "../../core/connection/host-links";
import { clusterProgram } from "../clusters/update/program";
import { reviewForLocalEngine } from "../../core/checks/engine-review";
import { inspectRemoval } from "../../core/checks/holdings";
import { renamingInStack } from "../../core/update/changes/cluster-removal";
import { ttlNotes } from "../../core/change/notes";
import { planChange } from "../../core/change/change";
import { readDeployed, readSnapshotIn } from "../../core/inventory/deployed";
import { newOwnership } from "../../core/lifetime/ownership";
import { ownershipInStack, updatedOwnership } from "../../core/lifetime/planned-expiry";
import { located } from "../../core/records/host-record";
import { catchRefusal, findStack } from "../../core/pulumi/stack";
import { requireOwnProject } from "../../core/inventory/origin";
import { type Agreement, compareWithPulumi } from "./agreement";
import { type PulumiOperation, pulumiPreview } from "./pulumi";
import { crowdingNotes } from "../../core/placement/crowding";
import type { Review } from "../../core/model/spec/rule";
import { refreshVariable } from "../../core/model/update-variables";
import { project } from "../../core/pulumi/state";
import { projectStack } from "./project-stack";

/** A proposed cluster compared with an earlier one. */
export interface ClusterComparison {
  readonly against: string;
  readonly doubts: readonly string[];
  readonly changes: readonly Change[];
  readonly steps: readonly string[];
  readonly review: Review;
  readonly remarks: readonly string[];
  readonly tasksAtRisk?: readonly string[];
  readonly cautions?: readonly string[];
  readonly missingBase?: "stack";
  readonly pulumi: readonly PulumiOperation[] | undefined;
}

/** The name that a preview shows for its default base, the deployed cluster. */
export const deployedLabel = "what is deployed";

export interface DeployedQuery {
  readonly file: string;
  /** The full name of the stack whose config `file` is. Default: the name in the file's name. */
  readonly stack?: string | undefined;
  readonly onProgress: (line: string) => void;
  readonly signal: AbortSignal;
  /** Whether to query the registries again, so that a tag that now points to a different image counts as a change. */
  readonly refresh?: boolean;
}

/**
 * Compares a config with the plan stored in the cluster's stack, and checks the result against Pulumi's own
 * preview.
 * @throws PreconditionError if Docker, Pulumi or an image is missing
 * @throws Error if Pulumi's preview disagrees with our comparison
 */
export async function againstDeployed(spec: ClusterSpec, asked: DeployedQuery): Promise<ClusterComparison> {
  const named = asked.stack ?? stackOfFile(asked.file);
  const own = named === undefined;
  const source = own ? "cli" : await projectStack(named);
  const deployed =
    source === undefined ? undefined : await readDeployed(spec.name, source, { toCreate: false });
  if (own && deployed?.ownership !== undefined) await requireOwnProject(spec, deployed.ownership.origin);
  // Open the CLI's stack only now that its backend is known.
  const stack = source === "cli" ? await findStack(spec.name) : source;
  const renamed = own || deployed?.plan?.cluster === spec.name ? undefined : deployed?.plan;
  if (renamed !== undefined) {
    const changes = [await inspectRemoval(renamed, renamingInStack(renamed, spec.name))];
    const review = await reviewForLocalEngine(spec);
    return { against: deployedLabel, doubts: [], changes, steps: [], review, remarks: [], pulumi: undefined };
  }
  const ownership = own
    ? ((deployed?.ownership && (await updatedOwnership(spec, deployed.ownership))) ?? newOwnership(spec))
    : await ownershipInProject(spec, stack, deployed);
  // Without a stack, no program runs that would notice a namesake.
  const inProject =
    source === undefined ? { stored: { identity: undefined, ownIds: { identities: [] } } } : {};
  const snapshot = own || stack === undefined ? undefined : await readSnapshotIn(stack, spec.name);
  const change = await planChange(spec, {
    ...asked,
    ...inProject,
    deployed,
    snapshot,
    ownership,
    isOfProgram: !own,
    reportOnly: true,
  });
  const { changes, steps } = change.diff;
  const compared = { against: deployedLabel, steps, review: change.review };
  if (stack === undefined) {
    const remarks = [`there is no stack ${named ?? spec.name} yet: everything will be created`];
    const cautions = [`if ${named ?? spec.name} exists already, check its name, the backend and your login`];
    return {
      ...compared,
      doubts: [],
      changes,
      remarks: [...remarks, ...cautions],
      cautions,
      missingBase: "stack",
      pulumi: undefined,
    };
  }
  const { keepsRetirement } = deployed ?? {};
  if (own)
    stack.workspace.program = catchRefusal(async () => ({
      ...(await clusterProgram(change.after, { keepsRetirement })),
    }));
  if (asked.refresh === true)
    stack.workspace.envVars = { ...stack.workspace.envVars, [refreshVariable]: "true" };
  // A refresh would log in to a host at the address that the stack has.
  const refresh = (!own || change.needsRefresh) && readdressedIn(change).length === 0;
  const pulumi = await pulumiPreview(stack, { refresh, signal: asked.signal });
  const { more, disagreements } = await agreementOf(change.diff, pulumi, change.uncertain, change.after.plan);
  if (disagreements.length > 0) {
    throw new Error(
      `this preview and Pulumi's own disagree, which is a bug in mesos-matrix:\n${disagreements.map((line) => `  - ${line}`).join("\n")}`,
    );
  }
  return {
    ...compared,
    doubts: deployed?.doubts ?? [],
    changes: [...changes, ...more],
    remarks: [...change.tasksAtRisk, ...ttlNotes(change), ...crowdingNotes(change.after.plan)],
    tasksAtRisk: change.tasksAtRisk,
    pulumi,
  };
}

/** Returns the ownership labels for a cluster that is deployed with `pulumi up`, using the same logic as index.ts. */
async function ownershipInProject(
  spec: ClusterSpec,
  stack: Stack | undefined,
  deployed: Deployed | undefined,
): Promise<Ownership> {
  const usual = { run: `stack-${spec.name}`, cell: spec.name, expires: undefined };
  const configured = stack === undefined ? usual : await configuredOwnership(stack, usual);
  return ownershipInStack(spec, deployed?.ownership, configured);
}

/** Compares the predicted operations with Pulumi's, given the containers' present states. */
export async function agreementOf(
  { changes, operations, vacatedHosts }: PlanChanges,
  pulumi: readonly PulumiOperation[],
  unknown: readonly string[],
  plan: ClusterPlan,
): Promise<Agreement> {
  const after = plan.containers.map((container) => ({ ...container, key: logicalName(plan, container) }));
  // Skip machines that have not been created yet, because they have no address.
  const hosts = located(plan).hosts.filter((host) => host.kind === "local" || host.login.address !== "");
  const running = await statesOf(hosts, after);
  const hasPlannedChanges = changes.length > 0;
  return compareWithPulumi([...operations, ...changes.flatMap(({ touched }) => touched)], pulumi, {
    after,
    unknown,
    running,
    hasPlannedChanges,
    vacatedHosts,
  });
}

/** Returns the Docker state of every existing container, keyed by node. */
async function statesOf(
  hosts: readonly HostPlan[],
  containers: readonly ContainerPlan[],
): Promise<ReadonlyMap<string, string>> {
  const found = await withHosts(hosts, (links) =>
    Promise.all(
      hosts.map(async (host) => {
        const own = containers.filter((container) => container.host === host.key);
        const { engine } = linkOf(links, host.key);
        const states = await containerStates(
          own.map(({ name }) => name),
          { engine },
        );
        return own.flatMap(({ key, name }): [string, string][] => {
          const status = states.get(name)?.status;
          return status === undefined ? [] : [[key, status]];
        });
      }),
    ),
  );
  return new Map(found.flat());
}

/** Reads the ownership labels, if any, from the config of a `pulumi up` stack. */
async function configuredOwnership(stack: Stack, otherwise: Ownership): Promise<Ownership> {
  const { config = {} } = await stack.workspace.stackSettings(stack.name);
  const kept = (key: keyof Ownership): string | undefined => {
    const value: unknown = config[`${project}:${key}`];
    return typeof value === "string" ? value : undefined;
  };
  return {
    run: kept("run") ?? otherwise.run,
    cell: kept("cell") ?? otherwise.cell,
    expires: kept("expires") ?? otherwise.expires,
  };
}
