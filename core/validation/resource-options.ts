/** The options of every Pulumi component, which a program may put among a cluster's settings by mistake. */
export const resourceOptions = [
  "aliases",
  "customTimeouts",
  "deletedWith",
  "dependsOn",
  "ignoreChanges",
  "parent",
  "protect",
  "provider",
  "providers",
  "replaceOnChanges",
  "retainOnDelete",
  "transformations",
  "transforms",
] as const;
