// Mesos refuses to start an agent whose settings contradict those that it stored with its id. Such an agent keeps its
// work_dir, and its new container is created with a file in place of the link to the old id. That happens in one step of
// Pulumi, so no interruption can leave the new settings with the old id.
//
// On real 1.4.3 and 1.11.0, an agent with other attributes or resources exits under its old id. Without the link, it gets
// a new id and keeps its volumes, unless its reservations no longer fit: then it still exits. If it only gains attributes
// or resources, 1.11.0 with the policy `additive` keeps its id, tasks and volumes. 1.4.3 has no such policy.
import { shortDigest } from "../base/short-digest";
import { type IdentityFlag, identityFlags, latestAgent } from "../mesos/agent-recovery";
import { acceptsFlag } from "../mesos/flags/flags";
import { hasAllOf, includesRanges, type Offered } from "../model/agent-resources";
import type { ClusterPlan, ContainerPlan, UploadPlan } from "../model/plan";
import { flagOf } from "../model/node-settings";

type Identity = Readonly<Record<IdentityFlag["flag"], string | undefined>>;

/**
 * Whether Mesos would refuse to start an agent with its new settings under its old id.
 * @param plan the plan that has `now`
 */
export function refusesId(old: ContainerPlan, now: ContainerPlan, plan: ClusterPlan): boolean {
  if (now.role !== "agent") return false;
  const was = identityOf(old);
  const is = identityOf(now);
  if (identityFlags.every(({ flag }) => was[flag] === is[flag])) return false;
  return !includes(is, was) || (!isAdditive(now, plan) && !includes(was, is));
}

export function isAdditive(agent: ContainerPlan, plan: ClusterPlan): boolean {
  return flagOf(agent, "reconfiguration_policy") === "additive" && hasPolicies(agent, plan);
}

/** Whether an agent has anything that it did not have. */
export function grows(old: ContainerPlan, now: ContainerPlan): boolean {
  return !includes(identityOf(old), identityOf(now));
}

/** Whether `reconfiguration_policy=additive` would let an agent keep its id. */
export function couldKeepId(old: ContainerPlan, now: ContainerPlan, plan: ClusterPlan): boolean {
  return hasPolicies(now, plan) && includes(identityOf(now), identityOf(old));
}

/** An agent that lacks the flag ignores its variable. */
function hasPolicies({ key }: ContainerPlan, { readiness }: ClusterPlan): boolean {
  const version = readiness.nodes.find((node) => node.key === key)?.version ?? "master";
  return acceptsFlag("agent", version, "reconfiguration_policy");
}

export function offeredBy(agent: ContainerPlan): Offered {
  return offered(identityOf(agent));
}

/** Returns the file that makes a container's agent forget its id. Its content differs from one reset to the next. */
export function idResetOf({ role, uploads }: Pick<ContainerPlan, "role" | "uploads">): string | undefined {
  const file = role === "agent" ? uploads.find(isIdReset) : undefined;
  return file !== undefined && "content" in file ? file.content : undefined;
}

export function isIdReset({ path }: Pick<UploadPlan, "path">): boolean {
  return path.endsWith(`/${latestAgent.path}`);
}

/** Returns an agent's container with that file, or without it if `reset` is undefined. */
export function withIdReset(agent: ContainerPlan, reset: string | undefined): ContainerPlan {
  const others = agent.uploads.filter((upload) => !isIdReset(upload));
  const path = `${agent.mounts[0]?.path ?? ""}/${latestAgent.path}`;
  return { ...agent, uploads: reset === undefined ? others : [...others, { path, content: reset }] };
}

/** Returns the content of that file for an agent that cannot keep the id it had in `old`. */
export function newIdReset(old: ContainerPlan, now: ContainerPlan): string {
  return shortDigest(JSON.stringify([idResetOf(old), identityOf(now)]));
}

/** Returns a plan as `planCluster` would give it, so that the two can be compared. */
export function withoutIdResets(plan: ClusterPlan): ClusterPlan {
  const containers = plan.containers.map((one) =>
    idResetOf(one) === undefined ? one : withIdReset(one, undefined),
  );
  return { ...plan, containers };
}

function identityOf(agent: ContainerPlan): Identity {
  return Object.fromEntries(identityFlags.map(({ flag }) => [flag, flagOf(agent, flag)])) as Identity;
}

function offered({ resources, default_role: defaultRole }: Identity): Offered {
  return { resources, defaultRole };
}

function includes(now: Identity, old: Identity): boolean {
  return (
    now.hostname === old.hostname &&
    now.port === old.port &&
    now.work_dir === old.work_dir &&
    (old.domain === undefined || now.domain === old.domain) &&
    hasAttributes(now.attributes, old.attributes) &&
    hasAllOf(offered(now), offered(old))
  );
}

function hasAttributes(now = "", old = ""): boolean {
  const values = new Map(attributesIn(now));
  return attributesIn(old).every(([name, was]) => {
    const is = values.get(name);
    return is === was || (is?.startsWith("[") === true && was.startsWith("[") && includesRanges(is, was));
  });
}

function attributesIn(text: string): [name: string, value: string][] {
  return [...text.matchAll(/([^:;]+):([^;]*)/g)].map(([, name = "", value = ""]) => [name, value]);
}
