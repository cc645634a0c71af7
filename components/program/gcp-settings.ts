import * as pulumi from "@pulumi/pulumi";
import type { GcpHostsArgs, GcpValue } from "../hosts/gcp-value";
import { knownValue } from "../known-value";
import { isMapping } from "../../core/base/json";
import { ConfigError } from "../../core/validation/problem";
import { parseSettings } from "../../core/config/cluster/settings";
import type { GcpTargetSpec } from "../../core/model/spec/spec";
import { isPrecondition } from "../../core/connection/failure";
import { newestRelease } from "../../core/mesos/versions";
import { type GcpPlan, planGcp } from "../../core/placement/gcp";
import { sshRanges } from "../../core/gcp/ports";
import { checkProject } from "../../core/gcp/project-check";
import { refusal } from "../../core/pulumi/program-refusal";
import { checkShape, configRefusal, physicalName, shownName } from "./constructor-checks";
import { type Resolved, resolveInputs } from "./resolve-inputs";
import { isMocked } from "./mocked-cluster";
import { inJavaScript } from "../../core/validation/script-hints";
import type { GcpMachinesArgs } from "../settings/inputs";

function isPlanned(args: unknown): args is GcpHostsArgs {
  return isMapping(args) && "plan" in args;
}

/** Plans the machines of a `GcpHosts`, unless they are planned already. @throws ConfigError */
export function plannedHosts(name: string, given: object): GcpHostsArgs {
  if (isPlanned(given)) return given;
  const args = given as GcpMachinesArgs;
  if (checkShape({ kind: "GcpHosts", name }, args).hasInputs) return withInputs(name, args);
  const target = targetOf(name, { value: args, secrets: [] });
  return {
    plan: planOf(name, target),
    sshFrom: rangesOf(target),
    adoptUnprefixed: false,
    check: (hosts) => check(name, target, hosts),
  };
}

/**
 * Plans the resources from `count` alone, and each of their values from only the settings that it needs. A setting that a
 * preview does not know then leaves the other values known, so the machines do not appear to be replaced.
 */
function withInputs(name: string, args: GcpMachinesArgs): GcpHostsArgs {
  const { count } = args;
  if (typeof count === "object") {
    const place = { file: shownName({ kind: "GcpHosts", name }), line: 0, column: 0 };
    const message = "it cannot be an output or a promise, because a preview must list the machines";
    throw configRefusal(new ConfigError([{ place, path: "count", message, cure: "pass a plain number" }]));
  }
  const shape = { region: "europe-west1", count };
  const plan = planOf(name, targetOf(name, { value: shape, secrets: [] }));
  const resolve = (settings: object): pulumi.Output<GcpTargetSpec> =>
    pulumi.output(settings).apply(async () => targetOf(name, await resolveInputs(settings)));
  const whole = knownValue(resolve(args));
  // Wait for the whole, so that all problems are reported once, together.
  const part = (keys: readonly (keyof GcpMachinesArgs)[]): pulumi.Output<GcpTargetSpec> =>
    pulumi
      .output(whole)
      .apply(() => resolve({ ...shape, ...Object.fromEntries(keys.map((key) => [key, args[key]])) }));
  const value: GcpValue = (keys, pick) =>
    keys.every((key) => args[key] === undefined)
      ? pick(plan)
      : part(keys).apply((target) => pick(planOf(name, target)));
  return {
    plan,
    value,
    sshFrom: part(["sshFrom"]).apply(rangesOf),
    adoptUnprefixed: false,
    check: (hosts) => whole.then((target) => target && check(name, target, hosts)),
  };
}

function planOf(resource: string, target: GcpTargetSpec): GcpPlan {
  const name = physicalName(resource);
  return planGcp(name, target, [], { run: `stack-${name}`, cell: name, expires: undefined });
}

async function rangesOf(target: GcpTargetSpec): Promise<string[]> {
  // A unit test must not ask the service that reports this machine's address.
  return [...(isMocked() ? (target.sshFrom ?? ["192.0.2.1/32"]) : await sshRanges(target))];
}

async function check(name: string, target: GcpTargetSpec, hosts: pulumi.Resource): Promise<void> {
  if (isMocked()) return;
  await checkProject(planOf(name, target), target, hosts).catch(async (error: unknown) => {
    if (!isPrecondition(error)) throw error;
    // Log the error separately, because the SDK buries the message of a rejected input in its own stack trace.
    await pulumi.log.error(error.message, hosts);
    throw refusal("the project refuses these machines", hosts);
  });
}

/** Validates the settings as the target of a minimal cluster, because they have the keys of `target: gcp`. */
function targetOf(name: string, { value, secrets }: Resolved): GcpTargetSpec {
  try {
    return parseSettings({
      value: { mesos: newestRelease(), target: { ...(value as object), kind: "gcp" } },
      secrets: secrets.map((path) => ["target", ...path]),
      shown: shownName({ kind: "GcpHosts", name }),
      defaultName: physicalName(name),
    }).target as GcpTargetSpec;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const problems = error.problems.map((one) =>
      inJavaScript({ ...one, path: one.path.replace(/^target\.?/, "") }),
    );
    throw configRefusal(new ConfigError(problems));
  }
}
