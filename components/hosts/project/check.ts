import type { Resource } from "@pulumi/pulumi";
import type { GcpTargetSpec } from "../../../core/model/spec/spec";
import { failureMessage } from "../../../core/connection/failure";
import { PreconditionError } from "../../../core/base/errors";
import { type GcpPlan, namePrefix } from "../../../core/placement/gcp";
import { violates, type Policy } from "./policies";
import { exceededQuotas, type Quota } from "./quotas";
import { readMachines } from "../../../core/inventory/deployed";
import { existingCount } from "../../../core/inventory/resource-history";
import { providerCredentials } from "./credentials";
import { googleApis, type GoogleApis } from "../../../core/gcp/google-apis";
import {
  constraints,
  forbiddenByPolicy,
  missingRole,
  overQuota,
  googleRefusalsIn,
  googleRefusalText,
  roles,
} from "../../../core/gcp/refusals";

/**
 * The environment variable that disables the Google Cloud project check when set to `off`. This is useful if
 * the check gives a wrong result, as it can with conditional role grants.
 */
const checkVariable = "MESOS_MATRIX_GCP_CHECK";

/**
 * Asks Google whether the project can accept the machines that the program is about to add. Only a definite
 * refusal is treated as an error. If a check cannot be completed, the provider reports any problem later.
 * @param parent a resource whose provider has the credentials, or undefined for the default provider
 * @throws PreconditionError listing every refusal
 */
export async function checkProject(plan: GcpPlan, target: GcpTargetSpec, parent?: Resource): Promise<void> {
  if (process.env[checkVariable] === "off") return;
  const client = await providerCredentials(parent).catch((error: unknown) => {
    refuse(googleRefusalsIn(failureMessage(error), target.project ?? ""));
    return { accessToken: "", project: "" };
  });
  const { accessToken } = client;
  const project = target.project ?? client.project;
  if (accessToken === "" || project === "") return;
  if (target.project === undefined) await requireSameProject(plan.network, project);

  const machines = target.count - (await existingCount(plan.network, "gcp:compute/instance:Instance"));
  if (machines <= 0) return;
  const network = (await existingCount(plan.network, "gcp:compute/network:Network")) === 0;

  const google = googleApis(project, accessToken);
  const answers = await Promise.allSettled([
    quotaRefusals(google, target, { machines, network }),
    google.iam("/serviceAccounts?pageSize=1").then(() => []),
    // Ignore errors from the next two checks, because they use the Resource Manager API. A project may have that
    // API disabled, since creating the machines does not require it.
    roleRefusals(google).catch(() => []),
    policyRefusals(google, plan, network),
  ]);
  refuse(
    answers.flatMap((answer) =>
      answer.status === "fulfilled" ? answer.value : googleRefusalsIn(failureMessage(answer.reason), project),
    ),
  );
}

/** No setting shows that the provider has another project, as it may in another shell, so no plan would list the loss. */
async function requireSameProject(network: string, project: string): Promise<void> {
  const name = network.slice(namePrefix.length);
  const present = (await readMachines(name))[0]?.outputs?.project;
  if (typeof present !== "string" || present === project) return;
  throw new PreconditionError(
    `the machines of ${name} are in the project ${present}, but gcp:project or GOOGLE_PROJECT selects ${project}, which would replace them\nselect ${present} again, or move them by writing project: ${project} in their settings`,
  );
}

function refuse(refusals: readonly string[]): void {
  if (refusals.length > 0) throw new PreconditionError(googleRefusalText(refusals));
}

async function quotaRefusals(
  { project, compute }: GoogleApis,
  target: GcpTargetSpec,
  addition: { readonly machines: number; readonly network: boolean },
): Promise<string[]> {
  const [regional, global, { guestCpus: cpus = 0 }] = await Promise.all([
    compute<{ quotas?: Quota[] }>(`/regions/${target.region}`),
    compute<{ quotas?: Quota[] }>(""),
    compute<{ guestCpus?: number }>(`/zones/${target.zones[0] ?? ""}/machineTypes/${target.machineType}`),
  ]);
  const over = (quotas: readonly Quota[], region: string | undefined): string[] =>
    exceededQuotas(target, { ...addition, cpus }, quotas).map((quota) =>
      overQuota(project, { ...quota, region }, quota.usage + quota.needed),
    );
  // Ignore the project-level IN_USE_ADDRESSES quota, because it counts only global addresses and our machines do
  // not use any.
  const ofProject = (global.quotas ?? []).filter(({ metric }) => metric !== "IN_USE_ADDRESSES");
  return [...over(regional.quotas ?? [], target.region), ...over(ofProject, undefined)];
}

async function roleRefusals({ project, resourceManager }: GoogleApis): Promise<string[]> {
  const wanted = Object.values(roles).flat();
  const { permissions = [] } = await resourceManager<{ permissions?: string[] }>(":testIamPermissions", {
    permissions: wanted,
  });
  return wanted.filter((name) => !permissions.includes(name)).map((name) => missingRole(project, name));
}

/** @param isNew whether the service account is still to be created */
async function policyRefusals(
  { project, resourceManager }: GoogleApis,
  plan: GcpPlan,
  isNew: boolean,
): Promise<string[]> {
  const names = Object.keys(constraints).filter((name) => isNew || !name.startsWith("iam."));
  const refusals = names.map(async (name) => {
    // Google may refuse to report one constraint, which says nothing about the others.
    const policy = await resourceManager<Policy>(":getEffectiveOrgPolicy", {
      constraint: `constraints/${name}`,
    }).catch(() => ({}));
    return violates(plan, name, policy) ? [forbiddenByPolicy(project, name)] : [];
  });
  return (await Promise.all(refusals)).flat();
}
