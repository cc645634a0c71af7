import { randomBytes } from "node:crypto";
import { fileText } from "../engine/container-log";
import { linkOf, withHosts } from "../connection/host-links";
import { parseCredentials } from "../mesos/flags/credentials";
import { principals } from "../plan/generated";
import type { PreparedCluster } from "../model/cluster-change";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { located } from "../records/host-record";
import { flagFilePath } from "../model/node-paths";

type Passwords = Readonly<Record<string, string>>;

export function newPassword(): string {
  return randomBytes(16).toString("hex");
}

/**
 * Puts the passwords of `authentication: true` into a cluster's spec, so that a run can redact them from the start.
 * They are those of the running masters, or else new ones. If the stack's state has passwords, an update keeps those.
 * A warm cluster is planned like a new one, maybe while a reset has removed its masters, so only `secretsToHide` can
 * tell its passwords.
 * @param isKnown whether the cluster is deployed
 */
export async function withClusterPasswords(
  prepared: PreparedCluster,
  isKnown: boolean,
): Promise<PreparedCluster> {
  const { spec, plan } = prepared;
  if (spec.authentication !== true || spec.passwords !== undefined) return prepared;
  let running = "";
  // A master that moves to another host is not there yet.
  for (const master of plan.containers.filter(({ role }) => isKnown && role === "master"))
    running ||= await fileOfNode(plan, master, flagFilePath("credentials")).catch(() => "");
  // The file may be the user's own, from before they turned on `authentication`.
  const found = isGenerated(passwordsIn(running)) ? passwordsIn(running) : {};
  const passwords = Object.fromEntries(principals.map((name) => [name, found[name] ?? newPassword()]));
  return { ...prepared, spec: { ...spec, passwords } };
}

export function passwordsIn(credentials: string): Passwords {
  return Object.fromEntries(
    parseCredentials(credentials).map(({ principal, secret }) => [principal, secret]),
  );
}

function isGenerated(passwords: Passwords): boolean {
  return Object.keys(passwords).join() === principals.join();
}

/** Whether a container's credentials file is the one that `authentication: true` generates. */
export function hasGeneratedLogins({ uploads }: ContainerPlan): boolean {
  return uploads.some((one) => one.path === flagFilePath("credentials") && "generated" in one);
}

/** Reads a file from one of a cluster's containers, even if it is stopped. Returns "" if either is undefined. */
export async function fileOfNode(
  plan: ClusterPlan,
  from: ContainerPlan | undefined,
  file: string | undefined,
): Promise<string> {
  if (from === undefined || file === undefined) return "";
  const hosts = located(plan).hosts.filter(({ key }) => key === from.host);
  return withHosts(hosts, (links) => fileText(from.name, file, linkOf(links, from.host).engine));
}
