import { kindOf } from "../model/logical-names";

/** Whether a resource type is a component, which has no provider and creates nothing itself. */
export function isComponent(type: string): boolean {
  return type.startsWith("mesos:") || type === "pulumi:pulumi:Stack";
}

/** An id that is unique within a cluster, such as `container agent-1`. */
export function idOf(type: string, name: string): string {
  return `${kindOf(type, name) ?? type} ${name}`;
}
