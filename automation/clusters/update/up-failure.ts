import { existsSync, readFileSync } from "node:fs";
import { advise } from "../../../core/base/advice";
import { errorMessage } from "../../../core/base/errors";
import type { ClusterSpec, GcpTargetSpec } from "../../../core/model/spec/spec";
import { engineVersion } from "../../../core/engine/docker-queries";
import { isPrecondition } from "../../../core/connection/failure";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import type { NotReady } from "../../../core/readiness/prove";
import { advisedCluster } from "../../../core/inventory/advised-cluster";
import { onHosts } from "../../../core/inventory/all-engines";
import { UncaughtError } from "./lost-program";
import { StackLockedError } from "../../../core/pulumi/stack-lock";
import type { UpOutcome } from "../../../core/model/cluster-change";
import { notReady } from "./prove-again";

/**
 * Checks for unreachable hosts after a failure. If there are any, they are reported as the cause instead of
 * the original error.
 */
export async function unreachableHostsOutcome(
  { name, target }: ClusterSpec,
  plan: ClusterPlan,
  error: unknown,
): Promise<UpOutcome | undefined> {
  if (isPrecondition(error)) return undefined;
  const reasons = await unreachableHostLines(plan);
  if (reasons.length === 0) return undefined;
  const remedy = target.kind === "gcp" ? [unreachableMachinesRemedy(name, target)] : [];
  const rest = "the other hosts are unchanged; update the cluster again when the host is back";
  return { kind: "precondition", message: [...reasons, ...remedy, rest].join("\n") };
}

/** A line for each unreachable host, with the reason. */
export async function unreachableHostLines({ hosts }: ClusterPlan): Promise<string[]> {
  // Skip machines that were never created.
  const remote = hosts.filter(
    (host): host is SshHostPlan => host.kind === "ssh" && host.login.address !== "",
  );
  const { unreachable } = await onHosts(remote, ({ engine }) => engineVersion({ engine }), false);
  return unreachable.map(({ why }) => why);
}

/**
 * Converts an error from `pulumi up` to an outcome.
 * @param report the path of the readiness check's report; if that file exists, it gives the most precise reason
 */
export function failure(error: unknown, name: string, errors: readonly string[], report: string): UpOutcome {
  if (existsSync(report)) {
    return notReady(JSON.parse(readFileSync(report, "utf8")) as NotReady, name);
  }
  if (error instanceof StackLockedError) return { kind: "locked", message: error.message };
  if (isPrecondition(error)) {
    return { kind: "precondition", message: error.message };
  }
  const own = errors.length === 0 || error instanceof UncaughtError ? [errorMessage(error)] : [];
  return { kind: "error", message: [...new Set([...own, ...errors])].join("\n") };
}

/** Builds a hint with the likely cause and the fix for unreachable Google Cloud machines. */
function unreachableMachinesRemedy(cluster: string, { sshFrom }: GcpTargetSpec): string {
  const from = sshFrom === undefined ? "this machine's address" : `${sshFrom.join(", ")} (sshFrom)`;
  return `the machines of ${cluster} accept ssh only from ${from}\nset sshFrom to your public address, or remove them with ${advise("down", advisedCluster(cluster))}`;
}
