import type * as pulumi from "@pulumi/pulumi";
import { scopedName } from "../core/model/logical-names";

/**
 * Names the resources of one cluster or host pool. A URN contains the parent's type but not its name, so each resource
 * name is prefixed with the cluster or pool name: `ci/master-1`. The prefix is the name used in Docker or Google Cloud
 * rather than the component's name, so the component can be renamed without replacing anything.
 */
export class ChildNames {
  /** @param adoptUnprefixed whether to adopt resources that release 0.2.0 created without a name prefix */
  constructor(
    private readonly owner: string,
    private readonly adoptUnprefixed = true,
  ) {}

  name(key: string): string {
    return scopedName(this.owner, key);
  }

  options<Options extends pulumi.ResourceOptions>(key: string, options: Options): Options {
    if (!this.adoptUnprefixed) return options;
    return { ...options, aliases: [...(options.aliases ?? []), { name: key }] };
  }
}

/**
 * Builds the aliases for a child resource whose name is derived from its parent's name. Pulumi infers these aliases
 * only during the update that renames the parent. If that update failed before reaching the child, the next update
 * would replace the child unless the aliases are explicit.
 */
export function aliasesFromParent(
  parent: pulumi.ResourceOptions | undefined,
  childName: (parentName: string) => string,
): pulumi.Alias[] {
  return (parent?.aliases ?? []).flatMap((alias) =>
    typeof alias === "object" && "name" in alias && typeof alias.name === "string"
      ? [{ name: childName(alias.name) }]
      : [],
  );
}
