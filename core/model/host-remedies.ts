import { advise } from "../base/advice";
import { hostName, isMade } from "./host-moves";
import type { SshHostPlan } from "./plan";

/** Lists the ways past a host that does not answer. The one that keeps its data comes first. */
export function silentHostRemedies(cluster: string, host: SshHostPlan): string[] {
  const moved = "if that machine has a new address, write it in target.hosts, and update the cluster";
  return [...(isMade(host) ? [] : [moved]), forgetHostRemedy(cluster, host)];
}

export function forgetHostRemedy(cluster: string, host: SshHostPlan): string {
  return `if that machine is gone for good: ${advise("forget-host", cluster, hostName(host))}`;
}

/** The stack keeps neither the name nor the login of a former host, so the command that cleans it spells the login out. */
export function cleanHostCommand(cluster: string, { login }: Pick<SshHostPlan, "login">): string {
  const destination = `${login.user}@${login.address}:${login.port}`;
  return advise("forget-host", cluster, destination);
}
