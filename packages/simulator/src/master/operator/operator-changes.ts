import { isDeepStrictEqual } from "node:util";
import type { Agent, Framework, FrameworkAsTold, MasterState, Task, Told, ToldTask } from "../model";

/** What became of a master since they were told. */
export interface Changes {
  readonly newTasks: readonly Task[];
  readonly updatedTasks: readonly (readonly [task: Task, before: ToldTask])[];
  readonly newAgents: readonly Agent[];
  readonly removedAgents: readonly Agent[];
  readonly newFrameworks: readonly Framework[];
  /** Those that subscribed under an id they had, and those with another FrameworkInfo. */
  readonly updatedFrameworks: readonly Framework[];
  readonly removedFrameworks: readonly Framework[];
}

export function toldNothing(): Told {
  return { tasks: new Map(), agents: new Set(), frameworks: new Map() };
}

/** Looks what is new, and takes it as told. */
export function takeChanges(state: MasterState, told: Told): Changes {
  return {
    ...taskChanges(state, told.tasks),
    ...agentChanges(state, told.agents),
    ...frameworkChanges(state, told.frameworks),
  };
}

/** Runs at every step over all tasks, so it makes nothing for those that are as they were. */
function taskChanges(state: MasterState, told: Told["tasks"]): Pick<Changes, "newTasks" | "updatedTasks"> {
  const newTasks: Task[] = [];
  const updatedTasks: [Task, ToldTask][] = [];
  let held = 0;
  for (const tasks of taskLists(state)) {
    for (const task of tasks) {
      held += 1;
      const before = told.get(task);
      if (before !== undefined && !isChanged(task, before)) continue;
      if (before === undefined) newTasks.push(task);
      else updatedTasks.push([task, before]);
      told.set(task, { state: task.state, last: task.statuses.at(-1), count: task.statuses.length });
    }
  }
  if (told.size === held) return { newTasks, updatedTasks };
  const all = new Set([...taskLists(state)].flatMap((tasks) => [...tasks]));
  for (const [task, before] of told) {
    if (all.has(task)) continue;
    if (isChanged(task, before)) updatedTasks.push([task, before]);
    told.delete(task);
  }
  return { newTasks, updatedTasks };
}

/** Tasks that have not ended, where the master keeps them. */
function* taskLists({ agents, frameworks }: MasterState): Iterable<Iterable<Task>> {
  for (const { tasks } of agents.values()) yield tasks.values();
  for (const { unreachableTasks } of frameworks.values()) yield unreachableTasks;
}

function isChanged(task: Task, { state, last }: ToldTask): boolean {
  return task.state !== state || task.statuses.at(-1) !== last;
}

function agentChanges(
  { agents }: MasterState,
  told: Told["agents"],
): Pick<Changes, "newAgents" | "removedAgents"> {
  const newAgents = [...agents.values()].filter((agent) => !told.has(agent));
  const removedAgents = [...told].filter((agent) => agents.get(agent.id) !== agent);
  for (const agent of newAgents) told.add(agent);
  for (const agent of removedAgents) told.delete(agent);
  return { newAgents, removedAgents };
}

function frameworkChanges(
  { frameworks }: MasterState,
  told: Told["frameworks"],
): Pick<Changes, "newFrameworks" | "updatedFrameworks" | "removedFrameworks"> {
  const all = [...frameworks.values()];
  const newFrameworks = all.filter((framework) => !told.has(framework));
  const updatedFrameworks = all.filter((framework) => isUpdated(framework, told.get(framework)));
  const removedFrameworks = [...told.keys()].filter(
    (framework) => frameworks.get(framework.id) !== framework,
  );
  for (const framework of all) told.set(framework, { ...framework });
  for (const framework of removedFrameworks) told.delete(framework);
  return { newFrameworks, updatedFrameworks, removedFrameworks };
}

function isUpdated(framework: Framework, before: FrameworkAsTold | undefined): boolean {
  const { connection, reregisteredAt, info } = framework;
  if (connection !== undefined && reregisteredAt !== undefined) {
    if (connection !== before?.connection || reregisteredAt !== before.reregisteredAt) return true;
  }
  return before !== undefined && !isDeepStrictEqual(info, before.info);
}
