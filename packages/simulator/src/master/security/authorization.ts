import { aclRow, aclsHave, type AclAction } from "../../../../../core/mesos/changes/acls";
import { authenticationHas, httpRealm } from "../../releases/authentication";
import { empty, type HttpReply } from "../../http/message";
import type { AgentInfo } from "../../protocol";
import type { ResourceMessage } from "../../resources/message";
import { isAllowed, names } from "../../security/acls";
import { taskUser } from "../../security/sight";
import { isObject } from "../../wire/json";
import type { FrameworkInfo, Operation, TaskInfo, TaskState } from "../../wire/messages";
import { agentPid } from "../../libprocess/pid";
import type { Quota } from "../operator/operator-state";
import { rolesOf, type Framework, type MasterState } from "../model";
import type { Step } from "../step";

/** Why a framework may not register with its roles. Source: Master::authorizeFramework, Master::_subscribe in src/master/master.cpp. */
export function registrationRefusal({ config }: MasterState, info: FrameworkInfo): string | undefined {
  const roles = [...new Set(rolesOf({ info }))].sort();
  const allowed = (role: string): boolean =>
    isAllowed(config.acls, "register_frameworks", info.principal, role);
  if (roles.every(allowed)) return undefined;
  const set = `{ ${roles.join(", ")} }`;
  if (aclsHave("namesAction", config.tag)) {
    return `Not authorized to register framework ${info.id?.value ?? ""} with roles ${set}`;
  }
  return aclsHave("namesRoles", config.tag)
    ? `Not authorized to use roles '${set}'`
    : `Not authorized to use role '${roles.join()}'`;
}

/** Why a framework may not run a task, alone or in a group. Source: Master::_accept in src/master/master.cpp. */
export function taskRefusal(
  { config }: MasterState,
  { id, info }: Framework,
  task: TaskInfo,
  grouped = false,
): string | undefined {
  const user = taskUser(task, info);
  if (isAllowed(config.acls, "run_tasks", info.principal, user)) return undefined;
  const taskId = task.task_id.value;
  if (aclsHave("namesAction", config.tag)) {
    const what = `launch task ${taskId} of framework ${id} under user '${user}'`;
    // The missing letters are the real one's.
    return grouped
      ? `Task '${taskId}' is not authorized to${what}`
      : `Principal '${info.principal ?? ""}' no authorized to ${what}`;
  }
  return grouped
    ? `Task '${taskId}' is not authorized to launch as user '${user}'`
    : `Not authorized to launch as user '${user}'`;
}

/** How a task ends that may not run. */
export function refusedTaskState(tag: string): TaskState {
  return aclsHave("endsInError", tag) ? "TASK_ERROR" : "TASK_LOST";
}

/** Whether a principal may end a framework; true where there is none of this id. */
export function mayTearDown(
  { config, frameworks }: MasterState,
  principal: string | undefined,
  frameworkId: string,
): boolean {
  const framework = frameworks.get(frameworkId);
  return (
    framework === undefined ||
    isAllowed(config.acls, "teardown_frameworks", principal, framework.info.principal)
  );
}

/** What somebody is answered who may not do what he asks for by HTTP. */
export function forbidden(tag: string): HttpReply {
  if (authenticationHas("forbids", tag)) return empty(403);
  return empty(401, { "WWW-authenticate": `Basic realm="${httpRealm("master", tag, "credentials")}"` });
}

/** Whether an agent may register. */
export function mayRegisterAgent(step: Step, info: AgentInfo): boolean {
  const { config, authentications } = step.state;
  const principal = authentications.proven.get(agentPid(info));
  if (isAllowed(config.acls, "register_agents", principal, undefined)) return true;
  const who = principal === undefined ? "without a principal" : `with principal '${principal}'`;
  step.log(`Refusing registration of agent at ${agentPid(info)}: Not authorized to register as agent ${who}`);
  return false;
}

/** Whether a principal may update the quotas, or weigh, each of these roles. */
export function mayChangeRoles(
  { config }: MasterState,
  principal: string | undefined,
  action: "update_quotas" | "update_weights",
  roles: readonly string[],
): boolean {
  return roles.every((role) => isAllowed(config.acls, action, principal, role));
}

/**
 * Whether a principal may set the first quota of a role, or remove the one that is given. Before 1.3 these are ACLs of their
 * own, which count in place of update_quotas where there are any; removing is about who set the quota.
 */
export function mayChangeQuota(
  { config }: MasterState,
  principal: string | undefined,
  role: string,
  removed?: Quota,
): boolean {
  const { acls, tag } = config;
  const old = (["set_quotas", "remove_quotas"] as const).some((action) => names(acls, action));
  if (!old && aclRow("update_quotas", tag) !== undefined) {
    return isAllowed(acls, "update_quotas", principal, role);
  }
  return removed === undefined
    ? isAllowed(acls, "set_quotas", principal, role)
    : isAllowed(acls, "remove_quotas", principal, removed.principal);
}

/** Whether a principal may do something about maintenance or agents; ACLs about these name no machines. */
export function mayMaintain(
  { config }: MasterState,
  principal: string | undefined,
  action: AclAction,
): boolean {
  return isAllowed(config.acls, action, principal, undefined);
}

/** Why a principal may not do an operation on resources. Those that no ACL is about are allowed. */
export function operationRefusal(
  { config }: MasterState,
  principal: string | undefined,
  operation: Operation,
): string | undefined {
  const rule = OPERATIONS[operation.type ?? ""];
  if (rule === undefined) return undefined;
  const { action, verb, object, resources } = rule;
  const refused = resources(operation).find((one) => !isAllowed(config.acls, action, principal, object(one)));
  if (refused === undefined) return undefined;
  if (!aclsHave("namesAction", config.tag)) return `Not authorized to ${verb} as '${principal ?? "ANY"}'`;
  const what = JSON.stringify({ value: object(refused), resource: refused });
  const name = action.toUpperCase().replace(/_VOLUMES$/, "_VOLUME");
  return `Principal '${principal ?? ""}' no authorized to perform action ${name} on object ${what}`;
}

interface OperationRule {
  readonly action: AclAction;
  readonly verb: string;
  readonly resources: (operation: Operation) => readonly ResourceMessage[];
  /** Of a resource: what the ACL is about. */
  readonly object: (resource: ResourceMessage) => string | undefined;
}

const OPERATIONS: Readonly<Record<string, OperationRule>> = {
  RESERVE: {
    action: "reserve_resources",
    verb: "reserve resources",
    resources: ({ reserve }) => reserve?.resources ?? [],
    object: roleOf,
  },
  UNRESERVE: {
    action: "unreserve_resources",
    verb: "unreserve resources",
    resources: ({ unreserve }) => unreserve?.resources ?? [],
    object: ({ reservations, reservation }) => (reservations.at(-1) ?? reservation)?.principal,
  },
  CREATE: {
    action: "create_volumes",
    verb: "create persistent volumes",
    resources: ({ create }) => create?.volumes ?? [],
    object: roleOf,
  },
  GROW_VOLUME: {
    action: "resize_volumes",
    verb: "grow a volume",
    resources: ({ grow_volume: grow }) => (grow === undefined ? [] : [grow.volume]),
    object: roleOf,
  },
  SHRINK_VOLUME: {
    action: "resize_volumes",
    verb: "shrink a volume",
    resources: ({ shrink_volume: shrink }) => (shrink === undefined ? [] : [shrink.volume]),
    object: roleOf,
  },
  DESTROY: {
    action: "destroy_volumes",
    verb: "destroy persistent volumes",
    resources: ({ destroy }) => destroy?.volumes ?? [],
    object: ({ disk }) => {
      const owner = isObject(disk?.persistence) ? disk.persistence.principal : undefined;
      return typeof owner === "string" ? owner : undefined;
    },
  },
};

function roleOf({ reservations, role = "*" }: ResourceMessage): string {
  return reservations.at(-1)?.role ?? role;
}
