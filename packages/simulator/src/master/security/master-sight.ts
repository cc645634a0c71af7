import { aclsHave } from "../../../../../core/mesos/changes/acls";
import { SEES_ALL, seesResource, sightOf, type Sight } from "../../security/sight";
import type { Allocation } from "../allocation/allocations";
import { knownFramework, type Framework, type MasterState, type Task } from "../model";
import type { Changes } from "../operator/operator-changes";

/** What a principal may see of a master. */
export function masterSight({ config }: Pick<MasterState, "config">, principal: string | undefined): Sight {
  return sightOf(config.acls, { principal }, aclsHave("hidesReservations", config.tag));
}

/** The tasks of a framework that may be seen. */
export function seenTasks(sight: Sight, { info }: Framework, tasks: Iterable<Task>): Task[] {
  return [...tasks].filter((task) => sight.task(task.info, info));
}

/** Allocations without what is of a role that may not be seen. */
export function seenAllocations(sight: Sight, allocations: readonly Allocation[]): readonly Allocation[] {
  if (sight === SEES_ALL) return allocations;
  return allocations.map(({ role, resources }) => ({
    role,
    resources: resources.filter((resource) => seesResource(sight, resource, role)),
  }));
}

/** Changes without what a subscriber may not see. Source: Master::Subscribers::Subscriber::send in src/master/master.cpp. */
export function seenChanges(state: MasterState, sight: Sight, changes: Changes): Changes {
  if (sight === SEES_ALL) return changes;
  const framework = ({ info }: Framework): boolean => sight.framework(info);
  const task = ({ info, frameworkId }: Task): boolean => {
    const owner = knownFramework(state, frameworkId);
    return owner !== undefined && framework(owner) && sight.task(info, owner.info);
  };
  return {
    ...changes,
    newTasks: changes.newTasks.filter(task),
    updatedTasks: changes.updatedTasks.filter(([one]) => task(one)),
    newFrameworks: changes.newFrameworks.filter(framework),
    updatedFrameworks: changes.updatedFrameworks.filter(framework),
    removedFrameworks: changes.removedFrameworks.filter(framework),
  };
}
