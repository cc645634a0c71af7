import { aclsHave, type AclAction } from "../../../../core/mesos/changes/acls";
import type { Identity } from "../http/message";
import type { HeldOperation } from "../protocol";
import { conversionsOf } from "../resources/conversions";
import { reservationsOf, type Resource } from "../resources/resources";
import { isObject } from "../wire/json";
import { operation, type ExecutorInfo, type FrameworkInfo, type TaskInfo } from "../wire/messages";
import { mayRefuse, mayDo, type Acls } from "./acls";

/** What somebody may see. Source: ObjectApprovers in src/common/http.hpp, LocalAuthorizerObjectApprover in src/authorizer/local/authorizer.cpp. */
export interface Sight {
  readonly flags: boolean;
  readonly framework: (framework: FrameworkInfo) => boolean;
  readonly task: (task: TaskInfo, framework: FrameworkInfo) => boolean;
  readonly executor: (executor: Pick<ExecutorInfo, "command">, framework: FrameworkInfo) => boolean;
  /** Whether the container of an executor is shown, and what is below it. */
  readonly container: (executor: Pick<ExecutorInfo, "command">, framework: FrameworkInfo) => boolean;
  /** Whether containers of no executor are shown. */
  readonly standalone: boolean;
  readonly role: (role: string) => boolean;
  /** Whether resources are shown as reserved for a role, or allocated to it. */
  readonly reservation: (role: string) => boolean;
}

const always = (): boolean => true;

/** Of everybody where there are no ACLs about viewing: nothing is looked up. */
export const SEES_ALL: Sight = {
  flags: true,
  framework: always,
  task: always,
  executor: always,
  container: always,
  standalone: true,
  role: always,
  reservation: always,
};

const VIEWS: readonly AclAction[] = [
  "view_flags",
  "view_frameworks",
  "view_tasks",
  "view_executors",
  "view_roles",
  "view_containers",
  "view_standalone_containers",
];

/** What ACLs let somebody see; `hidesReservations` where view_roles is also about resources. */
export function sightOf(acls: Acls | undefined, who: Identity, hidesReservations: boolean): Sight {
  if (acls === undefined) return SEES_ALL;
  if (who.claims === undefined && !VIEWS.some((action) => mayRefuse(acls, action))) return SEES_ALL;
  const may = (action: AclAction): ((object: string) => boolean) => remembered(acls, action, who);
  const framework = may("view_frameworks");
  const task = may("view_tasks");
  const executor = may("view_executors");
  const container = may("view_containers");
  const role = may("view_roles");
  return {
    flags: mayDo(acls, "view_flags", who),
    framework: ({ user }) => framework(user),
    task: (info, owner) => task(taskUser(info, owner)),
    executor: ({ command }, { user }) => executor(command?.user ?? user),
    container: ({ command }, { user }) => container(command?.user ?? user),
    standalone: mayDo(acls, "view_standalone_containers", who),
    role,
    reservation: hidesReservations ? role : always,
  };
}

/** The user that a task runs as. */
export function taskUser(
  { command, executor }: Pick<TaskInfo, "command" | "executor">,
  { user }: FrameworkInfo,
): string {
  return command?.user ?? executor?.command?.user ?? user;
}

/** Whether a resource is shown: every role that it is reserved for, and the one that has it, must be seen. */
export function seesResource({ reservation }: Sight, resource: Resource, allocatedTo?: string): boolean {
  return (
    reservationsOf(resource).every(({ role }) => reservation(role)) &&
    (allocatedTo === undefined || reservation(allocatedTo))
  );
}

/** The operations that are shown; before 1.7 all of them. */
export function seenOperations(
  tag: string,
  sight: Sight,
  operations: Iterable<HeldOperation>,
): readonly HeldOperation[] {
  const hides = aclsHave("hidesOperations", tag);
  return [...operations].filter((one) => !hides || seesOperation(sight, one));
}

/** Whether an operation is shown: all that it takes must be seen. Source: Master::ReadOnlyHandler::getOperations in src/master/readonly_handler.cpp. */
function seesOperation(sight: Sight, { info }: HeldOperation): boolean {
  if (sight === SEES_ALL) return true;
  const read = operation(info, "info");
  const { reserve, unreserve, create, destroy, grow_volume: grow, shrink_volume: shrink } = read;
  const sent = [reserve?.resources, unreserve?.resources, create?.volumes, destroy?.volumes].flat();
  const allocations = [...sent, grow?.volume, shrink?.volume].map((one) => one?.allocation_info);
  const role = allocations.find(isObject)?.role;
  const allocatedTo = typeof role === "string" ? role : undefined;
  const consumed = conversionsOf(read).flatMap((conversion) => conversion.consumed);
  return consumed.every((resource) => seesResource(sight, resource, allocatedTo));
}

/** Thousands of tasks have few users: each is judged once. */
function remembered(acls: Acls, action: AclAction, who: Identity): (object: string) => boolean {
  const known = new Map<string, boolean>();
  return (object) => {
    const before = known.get(object);
    if (before !== undefined) return before;
    const allowed = mayDo(acls, action, who, object);
    known.set(object, allowed);
    return allowed;
  };
}
