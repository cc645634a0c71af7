import * as pulumi from "@pulumi/pulumi";
import { type GcpHostsArgs, type GcpValue, settingKeys } from "../hosts/gcp-value";
import { knownValue } from "../known-value";
import { isMapping } from "../../core/base/json";
import { ConfigError, problemAt } from "../../core/validation/problem";
import { parseSettings } from "../../core/config/cluster/settings";
import type { GcpTargetSpec } from "../../core/model/spec/spec";
import { readMachines } from "../../core/inventory/deployed";
import { list } from "../../core/base/text";
import { lostMachines } from "../../core/inventory/stored-machines";
import { oldMachines, withOldLimits } from "../../legacy/data/old-machines";
import { isPrecondition } from "../../core/connection/failure";
import { newestRelease } from "../../core/mesos/versions";
import { billingNote, type GcpPlan, planGcp } from "../../core/placement/gcp";
import { sshRanges } from "../../core/gcp/ssh-rule";
import { checkProject } from "../hosts/project/check";
import { refusal } from "./refusal";
import { checkShape, configRefusal, physicalName, shownName } from "./constructor-checks";
import { type Resolved, resolveInputs } from "./resolve-inputs";
import { requireCode } from "./consent";
import { isMocked } from "./mocked-cluster";
import type { GcpMachinesArgs } from "../settings/inputs";

function isPlanned(args: unknown): args is GcpHostsArgs {
  return isMapping(args) && "plan" in args;
}

/** Plans the machines of a `GcpHosts`, unless they are planned already. @throws ConfigError */
export function plannedHosts(name: string, given: object): GcpHostsArgs {
  if (isPlanned(given)) return given;
  const args = given as GcpMachinesArgs;
  const { hasInputs } = checkShape({ kind: "GcpHosts", name }, args);
  return keepingOldLimit(name, hasInputs ? withInputs(name, args) : withoutInputs(name, args));
}

/** Lifting the default time limit of an earlier release would replace the machines. */
function keepingOldLimit(name: string, planned: GcpHostsArgs): GcpHostsArgs {
  if (isMocked()) return planned;
  const { plan, value = (_, pick) => pick(plan) } = planned;
  const pool = physicalName(name);
  const state = readMachines(pool);
  const keeping: GcpValue = <Value>(keys: Parameters<GcpValue>[0], pick: (plan: GcpPlan) => Value) =>
    keys.includes("ttl")
      ? (state.then((machines) =>
          "oldMachines" in oldMachines(pool, machines)
            ? value(settingKeys, (known) => pick(withOldLimits(pool, machines, known)))
            : value(keys, pick),
        ) as pulumi.Input<Value>)
      : value(keys, pick);
  return { ...planned, value: keeping };
}

function withoutInputs(name: string, args: GcpMachinesArgs): GcpHostsArgs {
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
    throw configRefusal(
      new ConfigError([problemAt(place, "count", { message, remedy: "pass a plain number" })]),
    );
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
  await requireConsent(name, planOf(name, target), hosts);
  await pulumi.log.info(billingNote(target, true), hosts);
  await checkProject(planOf(name, target), target, hosts).catch(async (error: unknown) => {
    if (!isPrecondition(error)) throw error;
    // Log the error separately, because the SDK buries the message of a rejected input in its own stack trace.
    await pulumi.log.error(error.message, hosts);
    throw refusal("the project refuses these machines", hosts);
  });
}

/** Pulumi replaces the machines before a cluster on them is planned, so that cluster could not refuse in time. */
async function requireConsent(name: string, plan: GcpPlan, hosts: pulumi.Resource): Promise<void> {
  const pool = physicalName(name);
  const state = await readMachines(pool);
  const lost = lostMachines(pool, state, withOldLimits(pool, state, plan));
  if (lost.length === 0) return;
  const loss = `this change deletes or replaces ${list(lost.map(({ key }) => key))} of ${name}, with all data there`;
  await requireCode(pool, lost, loss, hosts);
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
    const problems = error.problems.map((one) => ({ ...one, path: one.path.replace(/^target\.?/, "") }));
    throw configRefusal(new ConfigError(problems));
  }
}
