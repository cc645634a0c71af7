import { basename } from "node:path";
import { InvalidArgumentError } from "commander";
import { advise } from "../../../core/base/advice";
import { releaseBetween } from "../../../core/mesos/upgrades";
import { isVersion } from "../../../core/mesos/versions";
import { PreconditionError } from "../../../core/base/errors";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { shellWord } from "../../../core/base/shell";
import type { ClusterPlan } from "../../../core/model/plan";
import { planChange } from "../../../core/change/change";
import { readRecord } from "../../../core/records/cluster-record";
import { deployedPlan, readDeployed } from "../../../core/inventory/deployed";
import { requireHoldable } from "../../../core/records/holds/hold";
import { requireNeverWarm } from "../../clusters/warm/blueprint";
import type { Interruption } from "../../terminal/interruption";
import { print, info, warn } from "../messages";
import { clusterOf } from "./cluster-options";
import { upCommand } from "./up";
import * as path from "node:path";
import { parseDocument } from "yaml";
import { upgradeBuildSchema } from "../../../core/config/cluster/cluster-schema";
import type { UpgradeBuildInput } from "../../../core/config/inferred.generated";
import { nodesLeft, targetName } from "../../../core/config/matrix/upgrade";
import { ConfigError } from "../../../core/validation/problem";
import { checkSchema } from "../../../core/validation/schema-check";
import { readSource } from "../../../core/config/yaml/source";
import { upgradeSteps } from "./upgrade-steps";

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
  const recorded = readRecord(name)?.given;
  const given = file === undefined ? recorded : { file, image: undefined };
  if (given === undefined) {
    throw new PreconditionError(
      `cannot find the file from which ${name} was created\npass it: ${advise("upgrade", { name, kind: "lasting" }, "--to", typed, "--file", "FILE")}`,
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
    ...(recorded?.ttl === undefined ? {} : { ttl: recorded.ttl }),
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
  info(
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
      `Mesos ${from} cannot change to ${to} in one step: ${rule.fact}\nrun ${advise("upgrade", { name: cluster, kind: "lasting" }, "--to", release)}, then again with --to ${typed}`,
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
    onProgress: info,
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

/** The keys of an image source whose text is a path, unless it is a URL. */
const pathKeys = new Set(["deb", "installTree", "archive", "file", "folder", "context", "key"]);

/**
 * Reads the value of `upgrade --to`: a version, or a mapping as on the `mesos` axis. Its paths are made absolute, because
 * they are relative to the working directory rather than to the cluster's file.
 * @throws ConfigError or InvalidArgumentError
 */
function readTarget(text: string): string | UpgradeBuildInput {
  if (!/^\s*\{/.test(text)) return text;
  // Every value of a source is text, so a commit of digits needs no quotes.
  const document = parseDocument(text, { schema: "failsafe" });
  if (document.errors.length > 0) {
    throw new InvalidArgumentError(
      `--to is neither a version nor a YAML mapping\nwrite it like --to '{ version: 1.12.0-rc1, image: { deb: mesos.deb } }'`,
    );
  }
  const source = readSource(JSON.stringify(document.toJS()), "--to");
  const { output, faults } = checkSchema(upgradeBuildSchema, source, upgradeBuildSchema);
  if (output === undefined || faults.length > 0) {
    const place = { file: "--to", line: 0, column: 0 };
    throw new ConfigError(source.problems(faults).map((problem) => ({ ...problem, place })));
  }
  return withAbsolutePaths(output) as UpgradeBuildInput;
}

function withAbsolutePaths(value: unknown, key = ""): unknown {
  if (typeof value === "string")
    return pathKeys.has(key) && !value.includes("://") ? path.resolve(value) : value;
  if (typeof value !== "object" || value === null || key === "args") return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, withAbsolutePaths(inner, name)]),
  );
}
