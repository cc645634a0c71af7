import { amountsOf, countsOf, sumAmounts, without, type Amounts } from "../../resources/amounts";
import { toldRole } from "../../resources/message";
import type { Resource, Resources } from "../../resources/resources";
import { isTerminal, type ExecutorInfo, type TaskInfo } from "../../wire/messages";
import { knownFramework, rolesOf, totalOf, type MasterState } from "../model";

/** What a framework has for a role on an agent. */
export interface Holding {
  readonly frameworkId: string;
  readonly role: string;
  readonly resources: Resources;
  /** In an offer: nothing runs on it yet. */
  readonly offered: boolean;
}

/** What tasks and executors use, and what is offered. */
export function holdings(state: MasterState): Holding[] {
  const used = [...state.agents.values()].flatMap((agent) => [
    ...[...agent.tasks.values()].filter((task) => !isTerminal(task.state)),
    ...agent.executors.values(),
  ]);
  return [
    ...used.map(({ frameworkId, info, resources }) => ({
      frameworkId,
      role: allocatedRole(state, frameworkId, info),
      resources,
      offered: false,
    })),
    ...[...state.offers.values()].map(({ frameworkId, role, resources }) => ({
      ...{ frameworkId, role, resources },
      offered: true,
    })),
  ];
}

/** The role that a task's or executor's resources are allocated to: told since 1.2, of the framework's only one before. */
export function allocatedRole(
  state: MasterState,
  frameworkId: string,
  { resources }: Pick<TaskInfo | ExecutorInfo, "resources">,
): string {
  const [first] = resources;
  const told = first && toldRole(first);
  if (told !== undefined) return told;
  const framework = knownFramework(state, frameworkId);
  return (framework === undefined ? undefined : rolesOf(framework)[0]) ?? "*";
}

/** What a role has with all roles below it. Source: Master::RoleResourceBreakdown in src/master/master.cpp. */
export interface RoleResources {
  readonly allocated: Amounts;
  readonly offered: Amounts;
  readonly reserved: Amounts;
  /** What counts against its quota: what is allocated, and reservations that nobody uses. */
  readonly consumed: Amounts;
  /** The same without ports and sets. */
  readonly consumedScalars: Amounts;
}

/** Sums up what a role has. */
export function roleResources(state: MasterState, held: readonly Holding[], role: string): RoleResources {
  const own = held.filter((one) => isWithin(one.role, role));
  const used = own.filter(({ offered }) => !offered);
  const reservedTo = (resources: Resources): Resource[] =>
    resources.filter((resource) => resource.role !== "*" && isWithin(resource.role, role));
  const reserved = [...state.agents.values()].flatMap((agent) => reservedTo(totalOf(agent)));
  const inUse = held.filter(({ offered }) => !offered).map(({ resources }) => reservedTo(resources));
  const consumed = (count: (resources: Resources) => Amounts): Amounts => {
    const idle = without(count(reserved), sumAmounts(inUse.map(count)));
    return sumAmounts([...used.map(({ resources }) => count(resources)), idle]);
  };
  return {
    allocated: sumAmounts(used.map(({ resources }) => countsOf(resources))),
    offered: sumAmounts(own.filter(({ offered }) => offered).map(({ resources }) => countsOf(resources))),
    reserved: countsOf(reserved),
    consumed: consumed(countsOf),
    consumedScalars: consumed(amountsOf),
  };
}

/** Whether a role is another one or stands below it. */
export function isWithin(role: string, above: string): boolean {
  return role === above || role.startsWith(`${above}/`);
}

/** The roles above a role, nearest first. */
export function rolesAbove(role: string): string[] {
  const above = role.slice(0, Math.max(role.lastIndexOf("/"), 0));
  return above === "" ? [] : [above, ...rolesAbove(above)];
}
