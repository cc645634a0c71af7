import { aclsHave, type AclAction } from "../../../../../core/mesos/changes/acls";
import type { Identity } from "../../http/message";
import { isAllowed, type Acls } from "../../security/acls";
import type { Executor } from "../model";
import { rootOf, type ContainerId } from "./container-id";

/** What is asked of a container. */
export interface ContainerUse {
  /** Type of the call. */
  readonly type: string;
  readonly id: ContainerId;
  /** The executor that the container is of, or below; undefined where there is none. */
  readonly executor: Executor | undefined;
  /** The user that a command is to run as, where the call names one. */
  readonly user?: string | undefined;
}

/** An action, and the user that it is about. */
type Asked = readonly [action: AclAction, user: string | undefined];

/** What executors do to containers below their own. */
const OWN = /^(LAUNCH|WAIT|KILL|REMOVE)_(?:NESTED_)?CONTAINER(_SESSION)?$/;

const STANDALONE: Readonly<Record<string, AclAction>> = {
  LAUNCH: "launch_standalone_containers",
  WAIT: "wait_standalone_containers",
  KILL: "kill_standalone_containers",
  REMOVE: "remove_standalone_containers",
};

const NESTED: Readonly<Record<string, AclAction>> = {
  WAIT: "wait_nested_containers",
  KILL: "kill_nested_containers",
  REMOVE: "remove_nested_containers",
};

/**
 * Whether who asks may do something to a container. Where there are ACLs, who holds the token of an executor may launch, wait
 * for, end and remove what is below that executor's container, see its output, and nothing else. Source:
 * getImplicitExecutorObjectApprover in src/authorizer/local/authorizer.cpp.
 */
export function mayUseContainer(
  tag: string,
  acls: Acls | undefined,
  { principal, claims }: Identity,
  use: ContainerUse,
): boolean {
  if (acls === undefined) return true;
  const { type, id } = use;
  if (claims === undefined) {
    return asked(tag, use).every(([action, object]) => isAllowed(acls, action, principal, object));
  }
  const known = type === "ATTACH_CONTAINER_OUTPUT" || (OWN.test(type) && id.parent !== undefined);
  return known && rootOf(id).value === claims.get("cid");
}

/** The actions that a call takes, and the user that each is about. Source: _launchContainer and below in src/slave/http.cpp. */
function asked(tag: string, { type, id, executor, user }: ContainerUse): readonly Asked[] {
  const owner = executor?.info.command?.user ?? executor?.framework.user;
  // What is below no executor has no input and output: that is said to everybody.
  if (type.startsWith("ATTACH_") && executor === undefined) return [];
  if (type === "ATTACH_CONTAINER_INPUT") return [["attach_containers_input", owner]];
  if (type === "ATTACH_CONTAINER_OUTPUT") return [["attach_containers_output", owner]];
  const [, verb = "", session] = OWN.exec(type) ?? [];
  const alone = STANDALONE[verb];
  if (id.parent === undefined) return alone === undefined ? [] : [[alone, undefined]];
  if (executor === undefined && !aclsHave("guardsUnknownContainers", tag)) return [];
  const action = NESTED[verb];
  if (action !== undefined) return [[action, owner ?? id.value]];
  const launches = session === undefined ? "launch_nested_containers" : "launch_nested_container_sessions";
  const below: Asked = [`${launches}_under_parent_with_user`, owner];
  if (executor === undefined) return [below];
  const launched: readonly Asked[] = [below, [`${launches}_as_user`, user]];
  // Who launches a session is attached to it.
  return session === undefined ? launched : [...launched, ["attach_containers_output", owner]];
}
