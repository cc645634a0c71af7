import * as pulumi from "@pulumi/pulumi";

/**
 * The options for a command whose deletion does nothing, such as a check. Ordinary updates replace or drop such commands,
 * so an inherited `protect` would forbid changes that delete nothing of the user's. Commands that undo something keep
 * inheriting both options: a retained cluster needs its firewall, tasks and apps.
 */
export const disposable = { protect: false, retainOnDelete: false } as const;

/**
 * The arguments and options that make a disposable command run again when one of the triggers changes. Below a protected
 * parent it is updated rather than replaced, because an older language host, such as that of our own build of Pulumi,
 * drops `protect: false` on its way to the engine.
 */
export function rerunOn(
  triggers: pulumi.Input<string>[],
  parent: pulumi.Resource | undefined,
): {
  readonly args: { triggers: pulumi.Input<string>[]; environment?: Record<string, pulumi.Input<string>> };
  readonly options: pulumi.CustomResourceOptions;
} {
  if (!isProtected(parent)) return { args: { triggers }, options: disposable };
  const environment = { MESOS_MATRIX_TRIGGERS: pulumi.all(triggers).apply((values) => values.join(" ")) };
  return { args: { triggers, environment }, options: { ...disposable, ignoreChanges: ["triggers"] } };
}

/** Whether a resource has `protect`, also through a parent. The SDK has no public way to read this. */
export function isProtected(resource: pulumi.Resource | undefined): boolean {
  return resource !== undefined && Reflect.get(resource, "__protect") === true;
}
