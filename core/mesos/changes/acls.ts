import { change, changeTable } from "./change";
import { inRange } from "../versions";
import type { Fact } from "../fact";

/** Actions that ACLs can grant to principals. */
export type AclAction =
  | "register_frameworks"
  | "run_tasks"
  | "teardown_frameworks"
  | "reserve_resources"
  | "unreserve_resources"
  | "create_volumes"
  | "destroy_volumes"
  | "update_quotas"
  | "update_weights"
  | "get_endpoints"
  | "register_agents"
  | "view_frameworks"
  | "view_tasks"
  | "view_executors"
  | "view_roles"
  | "view_flags"
  | "resize_volumes"
  | "access_sandboxes"
  | "access_mesos_logs"
  | "set_log_level"
  | "set_quotas"
  | "remove_quotas"
  | "get_quotas"
  | "get_maintenance_schedules"
  | "update_maintenance_schedules"
  | "start_maintenances"
  | "stop_maintenances"
  | "get_maintenance_statuses"
  | "drain_agents"
  | "deactivate_agents"
  | "reactivate_agents"
  | "mark_agents_gone"
  | "launch_nested_containers_as_user"
  | "launch_nested_containers_under_parent_with_user"
  | "launch_nested_container_sessions_as_user"
  | "launch_nested_container_sessions_under_parent_with_user"
  | "kill_nested_containers"
  | "wait_nested_containers"
  | "remove_nested_containers"
  | "attach_containers_input"
  | "attach_containers_output"
  | "view_containers"
  | "view_standalone_containers"
  | "modify_resource_provider_configs"
  | "mark_resource_providers_gone"
  | "prune_images"
  | `${"launch" | "kill" | "wait" | "remove"}_standalone_containers`;

/** A field of the `ACLs` protobuf message, and the Mesos versions in which the local authorizer reads that field. */
export interface AclRow extends Fact {
  readonly name: string;
  readonly action: AclAction;
  /** The ACL entry's field that lists the objects of the action, such as `roles` or `users`. */
  readonly objects: string;
  readonly range: readonly [first: string, last: string];
}

const OLDEST = "0.20.0-rc1";
const NEWEST = "master";
const MASTER = "apache/mesos src/master/master.cpp";
const AGENT = "apache/mesos src/slave/http.cpp";
const LOCAL = "apache/mesos src/authorizer/local/authorizer.cpp";

/** The ACLs that the simulator enforces, taken from the protobuf definition (`message ACL`) of every minor release. */
export const enforcedAcls: readonly AclRow[] = [
  row("register_frameworks", "roles", [OLDEST, NEWEST], "which roles frameworks may have"),
  row("run_tasks", "users", [OLDEST, NEWEST], "as which users frameworks may run tasks"),
  {
    ...row("teardown_frameworks", "framework_principals", [OLDEST, "1.2.3"], "whose frameworks may be ended"),
    name: "shutdown_frameworks",
  },
  row("teardown_frameworks", "framework_principals", ["0.27.0-rc1", NEWEST], "whose frameworks may be ended"),
  row("reserve_resources", "resources", ["0.27.0-rc1", "0.27.3"], "who may reserve resources"),
  row("reserve_resources", "roles", ["0.28.0-rc1", NEWEST], "for which roles resources may be reserved"),
  row("unreserve_resources", "reserver_principals", ["0.27.0-rc1", NEWEST], "whose reservations may go"),
  row("create_volumes", "volume_types", ["0.27.0-rc1", "0.27.3"], "who may create persistent volumes"),
  row("create_volumes", "roles", ["0.28.0-rc1", NEWEST], "for which roles volumes may be created"),
  row("destroy_volumes", "creator_principals", ["0.27.0-rc1", NEWEST], "whose volumes may be destroyed"),
  row("set_quotas", "roles", ["0.27.0-rc1", "1.2.3"], "for which roles quotas may be set"),
  row("remove_quotas", "quota_principals", ["0.27.0-rc1", "1.2.3"], "whose quotas may be removed"),
  row("get_quotas", "roles", ["1.0.0-rc1", NEWEST], "of which roles quotas are shown"),
  row("update_quotas", "roles", ["1.0.0-rc1", NEWEST], "for which roles quotas may be set and removed"),
  row("resize_volumes", "roles", ["1.6.0-rc1", NEWEST], "for which roles volumes may grow and shrink"),
  row("update_weights", "roles", ["1.0.0-rc1", NEWEST], "which roles may be weighed"),
  row("get_endpoints", "paths", ["1.0.0-rc1", NEWEST], "which endpoints may be read"),
  row("register_agents", "agents", ["1.3.0-rc1", NEWEST], "who may register agents"),
  row("view_frameworks", "users", ["1.0.0-rc1", NEWEST], "frameworks of which users are shown"),
  row("view_tasks", "users", ["1.0.0-rc1", NEWEST], "tasks of which users are shown"),
  row("view_executors", "users", ["1.0.0-rc1", NEWEST], "executors of which users are shown"),
  row("view_roles", "roles", ["1.0.0-rc2", NEWEST], "which roles are shown"),
  row("view_flags", "flags", ["1.0.0-rc2", NEWEST], "who may see flags"),
  row("access_sandboxes", "users", ["1.0.0-rc1", NEWEST], "sandboxes of which users may be read"),
  row("access_mesos_logs", "logs", ["1.0.0-rc1", NEWEST], "who may read the log"),
  row("set_log_level", "level", ["1.2.0-rc1", NEWEST], "who may set the level of the log"),
  ...(
    [
      ["get_maintenance_schedules", "who is shown the schedule of maintenance"],
      ["update_maintenance_schedules", "who may schedule maintenance"],
      ["start_maintenances", "who may take machines down"],
      ["stop_maintenances", "who may bring machines up"],
      ["get_maintenance_statuses", "who is shown which machines are in maintenance"],
    ] as const
  ).map(([action, fact]) => row(action, "machines", ["1.4.0-rc1", NEWEST], fact)),
  row(
    "modify_resource_provider_configs",
    "resource_providers",
    ["1.5.0-rc1", NEWEST],
    "who may configure these",
  ),
  row("mark_resource_providers_gone", "resource_providers", ["1.8.0-rc1", NEWEST], "who may mark these gone"),
  row("prune_images", "images", ["1.5.0-rc1", NEWEST], "who may remove images that nobody uses"),
  row("mark_agents_gone", "agents", ["1.5.0-rc1", NEWEST], "who may mark agents gone"),
  row("drain_agents", "agents", ["1.9.0-rc1", NEWEST], "who may drain agents"),
  row("deactivate_agents", "agents", ["1.9.0-rc1", NEWEST], "who may deactivate agents"),
  row("reactivate_agents", "agents", ["1.9.0-rc1", NEWEST], "who may reactivate agents"),
  row("view_containers", "users", ["1.2.0-rc1", NEWEST], "containers of executors of which users are shown"),
  row("view_standalone_containers", "users", ["1.5.0-rc1", NEWEST], "who is shown containers of no executor"),
  ...(
    [
      ["launch_nested_containers_as_user", "as which users commands may run below executors"],
      ["launch_nested_containers_under_parent_with_user", "below executors of which users"],
      ["launch_nested_container_sessions_as_user", "as which users sessions may run below executors"],
      ["launch_nested_container_sessions_under_parent_with_user", "below executors of which users"],
      ["kill_nested_containers", "below executors of which users containers may be killed"],
      ["wait_nested_containers", "below executors of which users containers may be waited for"],
      ["attach_containers_input", "containers of which users may be given input"],
      ["attach_containers_output", "containers of which users may be listened to"],
    ] as const
  ).map(([action, fact]) => row(action, "users", ["1.2.0-rc1", NEWEST], fact)),
  row(
    "remove_nested_containers",
    "users",
    ["1.3.0-rc1", NEWEST],
    "below executors of which users containers may go",
  ),
  ...(["launch", "kill", "wait", "remove"] as const).map((verb) =>
    row(
      `${verb}_standalone_containers`,
      "users",
      ["1.5.0-rc1", NEWEST],
      `who may ${verb} containers of no executor`,
    ),
  ),
];

/** Changes in authorization behaviour between versions. */
export const { has: aclsHave, all: aclChanges } = changeTable({
  endsInError: change(
    "0.22.0-rc1",
    "a task that may not run ends in TASK_ERROR; before, in TASK_LOST",
    MASTER,
  ),
  prefersTeardown: change(
    "1.0.0-rc1",
    "shutdown_frameworks counts only where there is no teardown_frameworks; before, it comes first",
    LOCAL,
  ),
  reachesBelow: change("1.3.0-rc1", "a/% among roles means every role below a", LOCAL),
  namesRoles: change("1.3.0-rc1", "a framework is refused all its roles; before, its one role", MASTER),
  hidesReservations: change(
    "1.4.0-rc1",
    "view_roles hides what resources of agents are reserved for and allocated to, too",
    "apache/mesos src/master/http.cpp, src/common/protobuf_utils.cpp",
  ),
  agentsHideReservations: change("1.5.0-rc1", "agents do so, too", AGENT),
  agentsGuardFlags: change("1.2.0-rc1", "view_flags is also about an agent's GET_FLAGS", AGENT),
  mastersGuardLogLevel: change(
    "1.4.0-rc1",
    "set_log_level is also about masters; before, only about agents",
    "apache/mesos src/master/http.cpp",
  ),
  guardsUnknownContainers: change(
    "1.5.0-rc1",
    "ACLs also judge who asks for a container below no executor; before, it is not found",
    AGENT,
  ),
  misjudgesEnded: change(
    "1.10.0-rc1",
    "GET_TASKS and GET_STATE in protobuf hold tasks of ended frameworks only for who may not see the framework",
    "apache/mesos src/master/readonly_handler.cpp",
  ),
  hidesOperations: change(
    "1.7.0-rc1",
    "view_roles hides operations on what may not be seen",
    "apache/mesos src/master/http.cpp, src/slave/http.cpp",
  ),
  namesMessages: change(
    "1.5.0-rc1",
    "ACLs that cannot be are refused by the names of their messages: ACL.ViewFlags, not acls.view_flags",
    LOCAL,
  ),
  filtersEvents: change(
    "1.5.0-rc1",
    "subscribers of the operator API hear only of what they may see",
    MASTER,
  ),
  namesAction: change("1.10.0-rc1", "a refusal names the action and what it was to be done to", MASTER),
});

/** Looks up an ACL by name. Returns undefined unless this Mesos version supports it and the simulator enforces it. */
export function aclRow(name: string, version: string): AclRow | undefined {
  return enforcedAcls.find((one) => one.name === name && inRange(version, one.range));
}

function row(action: AclAction, objects: string, range: AclRow["range"], fact: string): AclRow {
  const source = range[0] === OLDEST ? MASTER : LOCAL;
  return { name: action, action, objects, range, fact, source };
}
