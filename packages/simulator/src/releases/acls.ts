import { type AclAction, aclsHave } from "../../../../core/mesos/changes/acls";

/**
 * ACLs that apply to all objects or none, with their message names. Source: LocalAuthorizer::validate in
 * src/authorizer/local/authorizer.cpp.
 */
const IMPLICIT: Readonly<Partial<Record<AclAction, string>>> = {
  access_mesos_logs: "AccessMesosLog",
  view_flags: "ViewFlags",
  set_log_level: "SetLogLevel",
  register_agents: "RegisterAgent",
  update_maintenance_schedules: "UpdateMaintenanceSchedule",
  get_maintenance_schedules: "GetMaintenanceSchedule",
  start_maintenances: "StartMaintenance",
  stop_maintenances: "StopMaintenance",
  get_maintenance_statuses: "GetMaintenanceStatus",
  drain_agents: "DrainAgent",
  deactivate_agents: "DeactivateAgent",
  reactivate_agents: "ReactivateAgent",
  launch_standalone_containers: "LaunchStandaloneContainer",
  kill_standalone_containers: "KillStandaloneContainer",
  wait_standalone_containers: "WaitStandaloneContainer",
  remove_standalone_containers: "RemoveStandaloneContainer",
  view_standalone_containers: "ViewStandaloneContainer",
  mark_resource_providers_gone: "MarkResourceProvidersGone",
  modify_resource_provider_configs: "ModifyResourceProviderConfig",
  prune_images: "PruneImages",
};

/**
 * The name that this version uses for an all-or-nothing ACL when it rejects one that lists objects. Undefined
 * for other ACLs.
 */
export function implicitAcl(action: AclAction, version: string): string | undefined {
  const message = IMPLICIT[action];
  if (message === undefined) return undefined;
  if (aclsHave("namesMessages", version)) return `ACL.${message}`;
  // Maintenance ACLs are named in the singular.
  const words = message.replace(/\B[A-Z]/g, (letter) => `_${letter}`).toLowerCase();
  return `acls.${action.includes("maintenance") ? words : action}`;
}

/**
 * Endpoints that the `get_endpoints` ACL covers. Source: AUTHORIZABLE_ENDPOINTS in src/common/http.cpp at
 * 1.0.0, src/common/authorization.cpp at 1.11.0.
 */
const AUTHORIZABLE = [
  ..."/containers /containerizer/debug /files/debug /files/debug.json".split(" "),
  ..."/logging/toggle /metrics/snapshot /monitor/statistics /monitor/statistics.json".split(" "),
];

/** Whether the `get_endpoints` ACL covers an endpoint. */
export function isAuthorizable(endpoint: string): boolean {
  return AUTHORIZABLE.includes(endpoint);
}
