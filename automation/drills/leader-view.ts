import type { HostLinks } from "../../core/connection/host-links";
import type { Earlier, TaskId } from "../../core/drills/earlier";
import type { ReadinessNode, ReadinessPlan } from "../../core/model/plan";
import { findLeader } from "../../core/observation/ask";
import { queryState } from "./claims/visibility";
import { isPidOf } from "../../core/observation/operator-state";

/** What the leading master reports about agents, frameworks and tasks. */
export interface LeaderView {
  readonly leader: ReadinessNode;
  /** The registered agents. */
  readonly agents: readonly { readonly id: string; readonly node: ReadinessNode }[];
  /** The ids of the connected frameworks. */
  readonly frameworks: readonly string[];
  /** The running tasks. */
  readonly tasks: readonly (TaskId & { readonly agent: string })[];
  /** All frameworks and tasks, including disconnected frameworks and tasks that are not running yet. */
  readonly present: Earlier;
  /** The name of each of those frameworks, by its id. */
  readonly names: ReadonlyMap<string, string | undefined>;
}

/** The part of the master's `/state` that we read. */
interface MasterState {
  readonly slaves?: readonly { readonly id: string; readonly pid: string }[];
  readonly frameworks?: readonly {
    readonly id: string;
    readonly name?: string;
    readonly active: boolean;
    readonly tasks?: readonly { readonly id: string; readonly state: string; readonly slave_id: string }[];
  }[];
}

/**
 * Queries the leading master. Returns undefined if there is no leader or it does not respond.
 * @param onHidden called with the reason and the remedy if ACLs or authentication hide frameworks or tasks
 */
export async function leaderView(
  plan: ReadinessPlan,
  links: HostLinks,
  onHidden?: (problem: string) => void,
): Promise<LeaderView | undefined> {
  const leading = await findLeader(plan, links);
  if (leading === undefined) return undefined;
  const { state, hidden } = await queryState(leading, "/state", links);
  if (hidden !== undefined) onHidden?.(hidden);
  return state === undefined ? undefined : viewOf(plan, leading.node, state as MasterState);
}

function viewOf(
  plan: Pick<ReadinessPlan, "nodes">,
  leader: ReadinessNode,
  { slaves = [], frameworks = [] }: MasterState,
): LeaderView {
  const tasks = frameworks.flatMap(({ id: framework, tasks = [] }) =>
    tasks.map((task) => ({ ...task, framework })),
  );
  return {
    leader,
    agents: plan.nodes
      .flatMap((node) => slaves.filter(({ pid }) => isPidOf(pid, node)).map(({ id }) => ({ id, node })))
      .filter(({ node }) => node.role === "agent"),
    frameworks: frameworks.filter(({ active }) => active).map(({ id }) => id),
    tasks: tasks
      .filter(({ state }) => state === "TASK_RUNNING")
      .map(({ framework, id, slave_id }) => ({ framework, id, agent: slave_id })),
    names: new Map(frameworks.map(({ id, name }) => [id, name])),
    present: {
      frameworks: frameworks.map(({ id }) => id),
      tasks: tasks.map(({ framework, id }) => ({ framework, id })),
    },
  };
}
