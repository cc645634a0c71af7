import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../known-value";
import { clusterType, typeAndName } from "../../core/model/logical-names";
import { dockerUrnsOf } from "../../core/inventory/resource-history";
import { isInState } from "../../core/inventory/deployed";
import { refusal } from "./refusal";
import { isMocked } from "./mocked-cluster";

/**
 * Refuses a cluster whose component has other types of parents than in the state, and no alias for the old ones. Pulumi
 * would create its resources anew before it deletes the old ones, and they have the same names in Docker. A new resource
 * name alone is harmless, because the children's names do not contain it (child-names.ts).
 *
 * The component's inputs must wait for this check: once the state has its new URN, Pulumi ignores an alias.
 * @param component is called only after the component's constructor has returned
 */
export async function refuseMove(
  component: () => pulumi.Resource,
  name: string,
  cluster: string,
): Promise<void> {
  if (isMocked()) return;
  const stored = (await dockerUrnsOf(cluster)).flatMap((urn) => parentsIn(typeIn(urn)) ?? []);
  if (stored.length === 0) return;
  const urn = await plain(pulumi.createUrn(name, clusterType, (component() as Internals).__parentResource));
  const known = (await typesOf(component(), urn))?.map(parentsIn);
  const old = stored.find((parents) => known?.includes(parents) === false);
  if (old === undefined) return;
  const parent = old === "" ? "pulumi.rootStackResource" : `pulumi.createUrn("old", ${JSON.stringify(old)})`;
  const first = (await isInState(urn ?? ""))
    ? ["An update has already failed after this move, so first undo the move and update the stack."]
    : [];
  throw refusal(
    [
      `the cluster ${cluster} has moved to another parent, and a second one of that name cannot be created`,
      ...first,
      `To keep it, add this to its resource options: aliases: [{ parent: ${parent} }]`,
      "To replace it, give it another name.",
    ].join("\n"),
  );
}

/** The SDK has no public way to read these. */
interface Internals {
  readonly __aliases?: readonly pulumi.Input<string>[];
  readonly __parentResource?: pulumi.Resource;
}

/**
 * Lists the qualified types under which Pulumi recognises a resource: its own, and those of its and its parents' aliases.
 * Undefined if the SDK or a preview does not tell.
 */
async function typesOf(resource: pulumi.Resource, urn: string | undefined): Promise<string[] | undefined> {
  const { __aliases: aliases, __parentResource: parent } = resource as Internals;
  const above = parent === undefined ? [] : await typesOf(parent, await plain(parent.urn));
  if (urn === undefined || aliases === undefined || above === undefined) return undefined;
  const types = [typeIn(urn), ...above.map((chain) => `${chain}$${typeAndName(urn)[0]}`)];
  for (const alias of await Promise.all(aliases.map(plain))) {
    if (alias === undefined) return undefined;
    // If the state has both URNs, a failed update has registered the new one without the alias, which then has no effect.
    if (!((await isInState(urn)) && (await isInState(alias)))) types.push(typeIn(alias));
  }
  return types;
}

const stackType = "pulumi:pulumi:Stack";

/** Resolves a URN as the state has it. The SDK writes the stack's type into some. */
async function plain(urn: pulumi.Input<string>): Promise<string | undefined> {
  return (await knownValue(pulumi.output(urn)))?.replace(`${stackType}$`, "");
}

/** Returns a URN's qualified type, such as `team:index:Environment$mesos:cluster:MesosCluster`. */
function typeIn(urn: string): string {
  return urn.split("::")[2] ?? "";
}

/** Returns the types above the cluster's component, or undefined if a program has declared the nodes without one. */
function parentsIn(type: string): string | undefined {
  const types = type.split("$").filter((one) => one !== stackType);
  return types.includes(clusterType) ? types.slice(0, types.lastIndexOf(clusterType)).join("$") : undefined;
}
