// Inspects a running cluster for the things that an update would lose. It asks only about those, so most updates cost nothing.
import { advise } from "../base/advice";
import { errorMessage, PreconditionError } from "../base/errors";
import { linkOf, withHosts } from "../connection/host-links";
import { resourcesCheckpoint } from "../mesos/agent-recovery";
import { HostError } from "../ssh/link";
import { remainingPlan } from "../inventory/deployed";
import { offeredBy } from "../plan/agent-identity";
import { flagOf } from "../model/node-settings";
import { fitsIn, type Resource } from "../model/agent-resources";
import { type Findings, withFindings } from "../update/losses/findings";
import type { Holding, Loss } from "../model/losses";
import { type Change, changesMesos } from "../model/changes";
import { count, list, plural } from "../base/text";
import { runInWorkDir } from "../engine/work-dir";
import type { Deployed } from "../model/cluster-change";
import type { ClusterPlan } from "../model/plan";
import { shrinkingAgents } from "../update/work-dirs";
import { queryLeader } from "../observation/ask";
import { emptyAmong } from "./empty-volumes";
import { withImageVolumes } from "./image-volumes";
import { whyOf } from "../update/losses/nodes";
import { isPidOf } from "../observation/operator-state";
import { shareCgroupRoot } from "../plan/containers/agent-rights";

/** An agent in a master's `/slaves`. */
interface ListedAgent {
  readonly id: string;
  readonly pid?: string;
  readonly reserved_resources_full?: Readonly<Record<string, readonly Resource[]>>;
}

/** A framework in a master's `/frameworks`. */
interface ListedFramework {
  readonly name: string;
  readonly checkpoint?: boolean;
  readonly tasks?: readonly { readonly slave_id?: string }[];
}

const sharedRoot =
  "agents of an earlier release share a cgroup root: each kills the others' tasks when it starts";

/** The changes of an update, with what the running cluster showed. */
export interface Inspected {
  readonly changes: readonly Change[];
  /** One warning for each framework that will lose its tasks when agents restart in their containers. */
  readonly tasksAtRisk: readonly string[];
}

/** Drops the losses of what the cluster does not have, and names the persistent volumes that it has. */
export async function inspectLosses(
  deployed: Pick<Deployed, "plan" | "applied" | "hosts"> | undefined,
  after: ClusterPlan,
  changes: readonly Change[],
): Promise<Inspected> {
  const plan = deployed && remainingPlan(deployed);
  if (deployed === undefined || plan === undefined) return { changes, tasksAtRisk: [] };
  // The losses are those of what exists, whose nodes an unfinished update may have dropped from the newest plan.
  const old = remainingPlan({ ...deployed, plan: deployed.applied }) ?? plan;
  const losses = changes.flatMap((change) => change.losses);
  const loses = (what: Holding): boolean => losses.some((loss) => loss.what === what);
  const restarts = losses.some(({ why }) => why === whyOf.restart);
  const [agents, frameworks] = await Promise.all([
    restarts || loses("persistent-volumes") ? agentsOf(old, plan) : new Map<string, ListedAgent>(),
    restarts ? frameworksOf(plan) : undefined,
  ]);
  const reserved = reservedOn(agents, plan);
  const needsLook = ({ what, node = "", danger }: Loss): boolean => {
    if (what === "persistent-volumes") return !reserved.has(node);
    // An upgrade asks before it recreates any of the user's containers, as it always has.
    return what === "volume" || (danger === "container-data-loss" && !changesMesos(old, after));
  };
  const found: Findings = {
    reserved,
    ...tasksOn(agents, frameworks, after),
    empty: new Set(await emptyAmong(losses.filter(needsLook), old)),
  };
  const settled = withFindings(await withImageVolumes(changes, old, after), old, found);
  const endsTasks = settled.some((change) =>
    change.losses.some(
      ({ why, danger }) => danger === "tasks-lost" && [whyOf.restart, found.threat].includes(why),
    ),
  );
  return { changes: settled, tasksAtRisk: endsTasks ? tasksAtRisk(frameworks, after) : [] };
}

/** Does the same for a change that deletes a whole cluster. */
export async function inspectRemoval(plan: ClusterPlan, change: Change): Promise<Change> {
  const { changes } = await inspectLosses({ plan, applied: plan }, plan, [change]);
  return changes[0] ?? change;
}

/**
 * Lists the agents whose reservations and persistent volumes would not fit in the resources that `after` gives them.
 * @throws PreconditionError if that cannot be found out, because Mesos would not start on such a work_dir
 */
export async function outgrownAgents(deployed: Deployed, after: ClusterPlan): Promise<string[]> {
  const plan = remainingPlan(deployed);
  const shrinking = [plan, deployed.applied].flatMap((one) => (one ? shrinkingAgents(one, after) : []));
  if (plan === undefined || shrinking.length === 0) return [];
  const agents = await agentsOf(plan, plan);
  const unlisted = shrinking.flatMap(({ key }) => (reservedBy(agents.get(key)) === undefined ? key : []));
  await requireNoHiddenReservations(plan, unlisted);
  return shrinking.flatMap((agent) =>
    fitsIn(reservedBy(agents.get(agent.key)) ?? [], offeredBy(agent)) ? [] : agent.key,
  );
}

/** Returns the agents of a plan that the leading master of the running cluster lists, by key. */
async function agentsOf({ readiness }: ClusterPlan, running: ClusterPlan): Promise<Map<string, ListedAgent>> {
  // The caller treats an agent that is not listed as unknown, whatever the reason.
  const answer = await queryLeader(running.readiness, "/slaves").catch(() => undefined);
  const { slaves = [] } = (answer ?? {}) as { readonly slaves?: readonly ListedAgent[] };
  return new Map(
    readiness.nodes.flatMap((node) => {
      const listed = node.role === "agent" && slaves.findLast(({ pid }) => isPidOf(pid, node));
      return listed ? [[node.key, listed]] : [];
    }),
  );
}

function reservedBy(agent: ListedAgent | undefined): readonly Resource[] | undefined {
  return agent?.reserved_resources_full && Object.values(agent.reserved_resources_full).flat();
}

/** ACLs can hide a role's reservations from us, so with them a list without a persistent volume proves nothing. */
function reservedOn(
  agents: ReadonlyMap<string, ListedAgent>,
  { containers }: ClusterPlan,
): Findings["reserved"] {
  const hasAcls = containers.some((one) => one.role === "master" && flagOf(one, "acls") !== undefined);
  return new Map(
    [...agents].flatMap(([key, agent]) => {
      const reserved = reservedBy(agent);
      const mayHide = hasAcls && reserved?.every(({ disk }) => disk?.persistence === undefined) === true;
      return reserved === undefined || mayHide ? [] : [[key, reserved]];
    }),
  );
}

/** The frameworks that have tasks, or why the leader did not list them. Undefined if there is no leader to ask. */
type Frameworks = readonly ListedFramework[] | { readonly failure: string } | undefined;

async function frameworksOf({ readiness }: ClusterPlan): Promise<Frameworks> {
  try {
    const answer = (await queryLeader(readiness, "/frameworks")) as
      | { readonly frameworks?: readonly ListedFramework[] }
      | undefined;
    return answer?.frameworks?.filter(({ tasks = [] }) => tasks.length > 0);
  } catch (error) {
    // Ignore an unreachable host here, because the update reports it later and suggests a fix.
    return error instanceof HostError ? undefined : { failure: errorMessage(error) };
  }
}

function tasksOn(
  agents: ReadonlyMap<string, ListedAgent>,
  frameworks: Frameworks,
  after: ClusterPlan,
): Pick<Findings, "unprotected" | "hasUnplacedTasks" | "threat"> {
  if (frameworks === undefined || "failure" in frameworks)
    return { unprotected: new Map(), hasUnplacedTasks: frameworks !== undefined };
  const busy = frameworks
    .flatMap(({ checkpoint, tasks = [] }) => (checkpoint === true ? [] : tasks))
    .map(({ slave_id: agent }) => agent);
  const listed = [...agents.values()].map(({ id }) => id);
  return {
    unprotected: new Map([...agents].map(([key, { id }]) => [key, busy.includes(id)])),
    hasUnplacedTasks: busy.some((id) => !listed.includes(id ?? "")),
    threat: frameworks.length > 0 && shareCgroupRoot(after) ? sharedRoot : undefined,
  };
}

/**
 * Even if an agent's container is kept, the agent recovers only the tasks of frameworks that use checkpointing
 * (apache/mesos docs/agent-recovery.md).
 */
function tasksAtRisk(frameworks: Frameworks, after: ClusterPlan): string[] {
  if (frameworks === undefined) return [];
  if ("failure" in frameworks)
    return [
      `the leading master did not list its frameworks (${frameworks.failure}), so tasks without checkpointing may be lost`,
    ];
  const unprotected = frameworks.flatMap(({ name, checkpoint, tasks = [] }) =>
    checkpoint === true
      ? []
      : `the framework ${name} did not enable checkpointing (checkpoint: true), so it loses ${count(tasks.length, "task")}`,
  );
  return shareCgroupRoot(after) ? [...unprotected, sharedRoot] : unprotected;
}

/**
 * Checks the agents that are to lose resources although no master lists their reservations. If those did not fit, the
 * agent could not start again, and emptying its work_dir on a guess would delete data.
 * @throws PreconditionError if the work_dir of one shows that it has any
 */
async function requireNoHiddenReservations(running: ClusterPlan, keys: readonly string[]): Promise<void> {
  const { cluster, readiness } = running;
  const script = `[ ! -s ${resourcesCheckpoint.path} ] || echo reserved`;
  const reserved: string[] = [];
  for (const { key, container, host } of readiness.nodes.filter((node) => keys.includes(node.key))) {
    const output = await withHosts(
      running.hosts.filter((one) => one.key === host),
      (links) => runInWorkDir(cluster, container, script, linkOf(links, host).engine),
    );
    if (output?.includes("reserved") === true) reserved.push(key);
  }
  if (reserved.length === 0) return;
  throw new PreconditionError(
    [
      `nothing changed: no master lists the reservations of ${list(reserved)}, so they may not fit in ${plural(reserved.length, "its", "their")} new resources`,
      `first repair ${cluster} with the old resources (see ${advise("status", cluster)}), then try again`,
    ].join("\n"),
  );
}
