// Error messages for requests that Google Cloud refuses. Each message is one sentence, followed by a command
// that fixes the problem.
import { list } from "../base/text";
import type { GcpTargetSpec, TargetSpec } from "../model/spec/spec";

const noCredentials =
  "Google Cloud has no valid credentials for you.\n  gcloud auth application-default login";

/**
 * The permissions needed to create and delete the machines, grouped by the predefined role that grants them.
 */
export const roles: Readonly<Record<string, readonly string[]>> = {
  "roles/compute.admin": [
    ...["instances", "networks", "subnetworks", "firewalls"].flatMap((kind) => [
      `compute.${kind}.create`,
      `compute.${kind}.delete`,
    ]),
    "compute.disks.create",
  ],
  "roles/iam.serviceAccountAdmin": ["iam.serviceAccounts.create", "iam.serviceAccounts.delete"],
  "roles/iam.serviceAccountUser": ["iam.serviceAccounts.actAs"],
};

/**
 * The organisation policy constraints that our machines would violate, each with a description of what it forbids. A
 * `managed` constraint replaces the legacy one of the same name, but a project may have either.
 * Source: https://docs.cloud.google.com/compute/docs/access/managed-constraints
 */
export const constraints: Readonly<Record<string, string>> = {
  "compute.requireOsLogin": "ssh keys in a machine's metadata",
  "compute.managed.requireOsLogin": "ssh keys in a machine's metadata",
  "compute.vmExternalIpAccess": "external addresses for machines",
  "compute.managed.vmExternalIpAccess": "external addresses for machines",
  "compute.requireShieldedVm": "machines without Secure Boot, which we turn on only for debian-cloud images,",
  "iam.disableServiceAccountCreation": "new service accounts",
  "iam.managed.disableServiceAccountCreation": "new service accounts",
};

export function missingRole(project: string, permission: string): string {
  const role =
    Object.keys(roles).find((name) => roles[name]?.includes(permission)) ??
    (permission.startsWith("iam.") ? "roles/iam.serviceAccountAdmin" : "roles/compute.admin");
  return (
    `You lack the role ${role} in project ${project}, which its owner can grant.\n` +
    `  gcloud projects add-iam-policy-binding ${project} --member=user:YOUR_EMAIL --role=${role}`
  );
}

export function forbiddenByPolicy(project: string, constraint: string): string {
  return (
    `The organisation policy ${constraint} forbids ${constraints[constraint] ?? "these machines"} in project ${project}; a policy administrator can lift it.\n` +
    `  gcloud org-policies reset ${constraint} --project=${project}`
  );
}

/** Joins refusals into one message. Few users may lift a policy, so it also shows them the other way. */
export function googleRefusalText(refusals: readonly string[]): string {
  const otherWay = refusals.some((text) => text.startsWith("The organisation policy"))
    ? [
        "If the policy must stay, create your own machines and pass them as ssh hosts: see examples/own-machines.",
      ]
    : [];
  return [...new Set(refusals), ...otherWay].join("\n");
}

/** Returns the zone that an error of Google's reports as out of machines. */
export function exhaustedZone(error: string): string | undefined {
  const [, usual, detailed] =
    /The zone '(?:[^']*\/)?([\w-]+)' does\s+not have enough resources|is\s+currently unavailable in the ([\w-]+) zone/.exec(
      error,
    ) ?? [];
  return usual ?? detailed;
}

/** Builds the message for zones that are out of machines. */
export function noMachinesIn({ machineType, spot }: GcpTargetSpec, zones: readonly string[]): string {
  return `Google has no ${machineType}${spot ? " spot" : ""} machines left in ${list(zones)}.\n  try again later, or change zones:, region: or machineType:`;
}

/**
 * Builds the message for an exceeded quota.
 * @param region undefined for a project-wide quota
 * @param wanted the limit that would be sufficient, or undefined if Google did not report the current usage
 */
export function overQuota(
  project: string,
  { metric, limit, region }: { metric: string; limit: number; region: string | undefined },
  wanted?: number,
): string {
  const id = `${metric.replaceAll("_", "-")}-per-project${region === undefined ? "" : "-region"}`;
  const request = [
    `gcloud beta quotas preferences create --project=${project} --service=compute.googleapis.com --quota-id=${id}`,
    ...(region === undefined ? [] : [`--dimensions=region=${region}`]),
    `--preferred-value=${wanted ?? "NUMBER"} --email=YOUR_EMAIL`,
  ];
  const place = region === undefined ? "" : ` in ${region}`;
  return `Project ${project} has a ${metric} quota of ${limit}${place}, and would need ${wanted ?? "more"}.\n  ${request.join(" ")}`;
}

/**
 * Finds known problems in an error from Google's API or provider, and returns our own message for each. Returns
 * an empty list if none is recognised.
 */
export function googleRefusalsIn(text: string, project: string): string[] {
  const all = (pattern: RegExp): RegExpExecArray[] => [...text.matchAll(pattern)];
  const found = [
    ...all(
      /failed to load application credentials|could not find default credentials|invalid authentication credentials|invalid_grant/g,
    ).map(() => noCredentials),
    // Take the project from the link in the error message. The API may need to be enabled in the project that
    // owns the credentials, which can differ from the cluster's project.
    ...all(
      /it is disabled\. Enable it by visiting \S+\/apis\/api\/([\w.-]+)\/overview\?project=([\w-]+)/g,
    ).map(
      ([, api = "", where = ""]) =>
        `The API ${api} is not enabled in project ${where}.\n  gcloud services enable ${api} --project=${where}`,
    ),
    ...all(/requires billing to be enabled/g).map(
      () =>
        `Project ${project} has no billing account.\n  gcloud billing projects link ${project} --billing-account=ACCOUNT_ID`,
    ),
    ...all(/(?:Required|Permission) '?((?:compute|iam)\.\w+\.\w+)'? (?:permission|denied|is required)/g).map(
      ([, permission = ""]) => missingRole(project, permission),
    ),
    ...all(/does not have access to service account/g).map(() =>
      missingRole(project, "iam.serviceAccounts.actAs"),
    ),
    ...all(/Quota '(\w+)' exceeded\. +Limit: (\d+)\S* (?:in region ([\w-]+)|globally)/g).map(
      ([, metric = "", limit, region]) => overQuota(project, { metric, limit: Number(limit), region }),
    ),
    ...all(/Constraint constraints\/([\w.]+) violated/g).map(([, name = ""]) =>
      forbiddenByPolicy(project, name),
    ),
    // Managed and custom constraints, of which one error may name several.
    ...all(/Operation denied by org policy[^]*/g).flatMap(([denial]) =>
      [...denial.matchAll(/[cC]onstraints\/(\w+(?:\.\w+)+)/g)].map(([, name = ""]) =>
        forbiddenByPolicy(project, name),
      ),
    ),
    // If Pulumi was killed while Google was creating a machine, that machine may still be using the network
    // even though it is missing from Pulumi's state.
    ...all(/already being used by '[^']*?(projects\/[\w-]+\/zones\/[\w-]+\/instances\/([\w-]+))'/g).map(
      ([, link = "", machine = ""]) =>
        `The machine ${machine} still uses the cluster's network.\n  gcloud compute instances delete ${link}`,
    ),
    ...all(/Service account creation is not allowed/g).map(() =>
      forbiddenByPolicy(project, "iam.disableServiceAccountCreation"),
    ),
  ];
  return [...new Set(found)];
}

/**
 * Rewrites the errors of an update that Google refused, leaving unrecognised errors unchanged. Returns
 * undefined if the update did not fail because of a refusal.
 */
export function refusalOfUpdate(target: TargetSpec, errors: readonly string[]): string | undefined {
  if (target.kind !== "gcp") return undefined;
  const project = target.project ?? projectOfEnvironment() ?? "PROJECT";
  const refusals = errors.map((error) => {
    const zone = exhaustedZone(error);
    return zone === undefined ? googleRefusalsIn(error, project) : [noMachinesIn(target, [zone])];
  });
  const others = errors.filter((_, i) => refusals[i]?.length === 0);
  return others.length === errors.length ? undefined : googleRefusalText([...refusals.flat(), ...others]);
}

/**
 * Reads the project from the environment variables that Pulumi's provider uses (@pulumi/gcp provider.js). The
 * provider ignores gcloud's own setting.
 */
export function projectOfEnvironment(): string | undefined {
  return ["GOOGLE_PROJECT", "GOOGLE_CLOUD_PROJECT", "GCLOUD_PROJECT", "CLOUDSDK_CORE_PROJECT"]
    .map((name) => process.env[name])
    .find((project) => project !== undefined && project !== "");
}
