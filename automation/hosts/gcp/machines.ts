import { Config, type Output } from "@pulumi/pulumi";
import type { GcpHosts, PoolHost } from "../../../components/hosts/gcp-hosts";
import { PreconditionError } from "../../../engine/precondition";
import { planGcp } from "../../../plan/hosts/gcp";
import { sshRanges } from "./ports";
import type { HostsOrder } from "../../worker/protocol";

/** Declares the resources of a stack of hosts; answers with its outputs. Called by a Pulumi program. */
export type MakeHosts = (order: HostsOrder) => Promise<{ readonly hosts: Output<PoolHost[]> }>;

export const makeHosts: MakeHosts = async (order) => ({
  hosts: (await declareMachines(order.name, order)).pool,
});

/**
 * Declares machines of Google Cloud.
 * @param resource name of their component
 */
export async function declareMachines(
  resource: string,
  { name, target, ownership }: HostsOrder,
): Promise<GcpHosts> {
  if (target.project === undefined) requireProject();
  // Only who wants Google's machines pays for loading what makes them.
  const { GcpHosts: Hosts } = await import("../../../components/hosts/gcp-hosts.js");
  return new Hosts(resource, { plan: planGcp(name, target, await sshRanges(target), ownership) });
}

/** Where Pulumi's provider looks for the project (@pulumi/gcp provider.js); gcloud's own setting is not among them. */
const projectVariables = [
  "GOOGLE_PROJECT",
  "GOOGLE_CLOUD_PROJECT",
  "GCLOUD_PROJECT",
  "CLOUDSDK_CORE_PROJECT",
];

/** @throws PreconditionError where nothing names a project */
function requireProject(): void {
  const named = [new Config("gcp").get("project"), ...projectVariables.map((name) => process.env[name])];
  if (named.some((project) => (project ?? "") !== "")) return;
  throw new PreconditionError(
    "target gcp: no Google Cloud project is given, and gcloud's setting is not used; write project: in the target, or export GOOGLE_PROJECT=ID",
  );
}
