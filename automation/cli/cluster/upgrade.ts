import { basename } from "node:path";
import { InvalidArgumentError } from "commander";
import { releaseBetween } from "../../../core/mesos/upgrades";
import { isVersion } from "../../../core/mesos/versions";
import { PreconditionError } from "../../../core/base/errors";
import type { ClusterSpec } from "../../../core/config/spec";
import { nodesLeft, targetName } from "../../../core/config/upgrade-target";
import { shellWord } from "../../../core/base/shell";
import type { ClusterPlan } from "../../../core/plan/types";
import { planChange } from "../../../core/change/change";
import { upgradeSteps } from "../../clusters/update/upgrade-steps";
import { readRecord } from "../../../core/inventory/cluster-record";
import { deployedPlan, readDeployed } from "../../../core/inventory/deployed";
import { requireHoldable } from "../../../core/inventory/holds/hold";
import { requireNeverWarm } from "../../clusters/warm/blueprint";
import type { Interruption } from "../../terminal/interruption";
import { print, say, warn } from "../messages";
import { clusterOf } from "./cluster-options";
import { upCommand } from "./up";
import { readTarget } from "./upgrade-to";

export interface UpgradeCommandOptions {
  readonly to: string;
  readonly file?: string;
  readonly plan?: boolean;
  readonly yes?: boolean;
}

/**
 * `mesos-matrix upgrade NAME --to VERSION`: changes a running cluster to another Mesos version, keeping its
 * other settings. With `--plan`, it only prints the steps.
 */
export async function upgradeCommand(
  name: string,
  { to: written, file, plan = false, yes = false }: UpgradeCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const target = readTarget(written);
  const to = targetName(target);
  const version = typeof target === "string" ? target : (target.version ?? target.base ?? "");
  const typed = shellWord(written);
  requireNeverWarm(name);
  if (!plan) requireHoldable(name, "update");
  const before = await deployedPlan(name, { toUpgrade: true });
  const given = file === undefined ? readRecord(name)?.given : { file, image: undefined };
  if (given === undefined) {
    throw new PreconditionError(
      `cannot find the file from which ${name} was created\npass it: mesos-matrix upgrade ${name} --to ${typed} --file FILE`,
    );
  }
  requireDirectUpgrade(before, version, typed);
  const options = {
    mesos: version,
    isUpgrade: true,
    ...(typeof target === "string" ? {} : { build: target }),
    name,
    ...(given.image === undefined ? {} : { image: given.image }),
    ...(given.masters === undefined ? {} : { masters: given.masters }),
    ...(given.agents === undefined ? {} : { agents: given.agents }),
  };
  const spec = clusterOf(given.file, options);
  const left = nodesLeft(spec, version);
  if (plan) {
    print(await stepsText(spec, { to, left }, interruption.signal));
    return 0;
  }
  const code = await upCommand({ file: given.file, command: [] }, { ...options, yes }, interruption);
  if (code !== 0 || given.file === undefined) return code;
  left.forEach(warn);
  say(
    `${basename(given.file)} may still name another version, also for the masters or a group of agents\nset it to ${typeof target === "string" ? to : `${to} with this image`}, or the next up will undo the upgrade`,
  );
  return 0;
}

/**
 * Rejects an upgrade that Mesos cannot make in one step.
 * @throws InvalidArgumentError
 */
function requireDirectUpgrade({ cluster, readiness }: ClusterPlan, to: string, typed: string): void {
  for (const from of new Set(readiness.nodes.map(versionOf))) {
    const between = !isVersion(from) || !isVersion(to) ? undefined : releaseBetween(from, to);
    if (between === undefined) continue;
    const { release, rule } = between;
    throw new InvalidArgumentError(
      `Mesos ${from} cannot change to ${to} in one step: ${rule.fact}\nrun mesos-matrix upgrade ${cluster} --to ${release}, then again with --to ${typed}`,
    );
  }
}

function versionOf({ role, version = "" }: ClusterPlan["readiness"]["nodes"][number]): string {
  return role === "master" || role === "agent" ? version : "";
}

/** Formats the upgrade's numbered steps, followed by its warnings. */
async function stepsText(
  spec: ClusterSpec,
  { to, left }: { readonly to: string; readonly left: readonly string[] },
  signal: AbortSignal,
): Promise<string> {
  const deployed = await readDeployed(spec.name);
  const ownership = deployed?.ownership;
  if (ownership === undefined) throw new PreconditionError(`${spec.name} has no containers any more`);
  const change = await planChange(spec, {
    deployed,
    ownership,
    reportOnly: true,
    inStages: true,
    say,
    signal,
  });
  const { steps, warnings } = await upgradeSteps(change, signal);
  const lines = [
    steps.length === 0 ? `${spec.name} needs no change` : `${spec.name} becomes Mesos ${to}:`,
    ...steps.map((step, i) => `  ${i + 1}.  ${step}`),
    ...[...left, ...warnings].map((warning) => `  !   ${warning.replaceAll("\n", "\n      ")}`),
  ];
  return `${lines.join("\n")}\n`;
}
