import type * as pulumi from "@pulumi/pulumi";

/**
 * The options for a command whose deletion does nothing, such as a check. Ordinary updates replace or drop such commands,
 * so an inherited `protect` would forbid changes that delete nothing of the user's. Commands that undo something keep
 * inheriting both options: a retained cluster needs its firewall, tasks and apps.
 */
export const disposable = { protect: false, retainOnDelete: false } as const;

/** Whether a resource has `protect`, also through a parent. The SDK has no public way to read this. */
export function isProtected(resource: pulumi.Resource | undefined): boolean {
  return resource !== undefined && Reflect.get(resource, "__protect") === true;
}
