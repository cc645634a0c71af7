// The format of a stack's state, and the functions that read it. Pure.
import { hostOfResource, kindOf, ownerOf, typeAndName } from "../model/logical-names";
import type { Deployed } from "../model/cluster-change";
import { listFirst } from "../base/text";

/** The project name in Pulumi.yaml, shared by the stacks of `pulumi up` and of the CLI. */
export const project = "mesos-matrix";

/** The parts of a stack's state that we use, in the format that `pulumi stack export` prints. */
export interface StackState {
  readonly manifest?: { readonly time?: string };
  readonly secrets_providers?: {
    readonly state?: { readonly salt?: string; readonly url?: string; readonly encryptedkey?: string };
  } | null;
  readonly resources?: readonly StateResource[];
  readonly pending_operations?: readonly { readonly resource?: StateResource }[] | null;
}

export interface StateResource {
  readonly type: string;
  readonly urn: string;
  readonly parent?: string;
  readonly protect?: boolean;
  readonly retainOnDelete?: boolean;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>>;
  readonly replaceWith?: readonly string[];
  readonly dependencies?: readonly string[];
  readonly propertyDependencies?: Readonly<Record<string, readonly string[]>>;
}

/** A resource that Pulumi must not delete. */
interface Guard {
  readonly name: string;
  readonly option: "protect" | "retainOnDelete";
}

/** Lists what Pulumi must not delete. Whatever holds data comes first. */
export function guardsIn(resources: readonly StateResource[] = []): Guard[] {
  const rank = ({ type }: StateResource): number => Number(!/:(?:Volume|Instance)$/.test(type));
  return resources
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap((one) =>
      (["protect", "retainOnDelete"] as const)
        .filter((option) => one[option] === true)
        .map((option) => ({
          name: `${one.type.replace(/^.*:/, "").toLowerCase()} ${typeAndName(one.urn)[1]}`,
          option,
        })),
    );
}

/** @param pulumi gives the command line that runs Pulumi on the stack */
export function guardText(guards: readonly Guard[], pulumi: (args: string) => string): string {
  const those = (option: Guard["option"]): string[] =>
    guards.filter((one) => one.option === option).map(({ name }) => name);
  const protect = those("protect");
  const retain = those("retainOnDelete");
  return [
    ...(protect.length === 0
      ? []
      : [
          `Pulumi protects ${listFirst(protect, 3)}`,
          "to allow their deletion, run:",
          `  ${pulumi("state unprotect --all")}`,
        ]),
    ...(retain.length === 0
      ? []
      : [
          `retainOnDelete is set for ${listFirst(retain, 3)}`,
          "to remove the rest of the cluster, run this; a later `down` would delete them too:",
          `  ${pulumi("destroy")}`,
        ]),
  ].join("\n");
}

/** Drops the `replaceWith` entries that name no resource. Returns undefined if there are none. */
export function withoutDanglingReferences(state: StackState): StackState | undefined {
  const { resources = [] } = state;
  const urns = new Set(resources.map(({ urn }) => urn));
  const exists = (urn: string): boolean => urns.has(urn);
  if (resources.every(({ replaceWith = [] }) => replaceWith.every(exists))) return undefined;
  return {
    ...state,
    resources: resources.map((one) => ({
      ...one,
      ...(one.replaceWith && { replaceWith: one.replaceWith.filter(exists) }),
    })),
  };
}

/** The ids of the Docker objects in a state. A volume's id is its name. */
export function dockerIdsIn(state?: StackState): string[] {
  return [...dockerUrnsIn(state).keys()];
}

/** The URNs of the Docker objects in a state, by their ids. */
export function dockerUrnsIn({ resources = [] }: StackState = {}): Map<string, string> {
  const objects = resources.filter(({ type }) => type.startsWith("docker:"));
  return new Map(objects.map(({ outputs, urn }) => [String(outputs?.id), urn]));
}

export function hostsWithResources(
  cluster: string | undefined,
  resources: readonly Pick<StateResource, "urn" | "outputs">[] = [],
): Pick<Deployed, "hosts" | "containerHosts"> {
  const own = resources.filter(({ urn }) => (ownerOf(urn) ?? cluster) === cluster);
  const hosts = [...new Set(own.flatMap(({ urn }) => hostOfResource(urn) ?? []))];
  const containers = own
    .filter(({ urn }) => kindOf(...typeAndName(urn)) === "container")
    .map(({ urn, outputs }): [string, string] => [String(outputs?.id), hostOfResource(urn) ?? ""]);
  return hosts.length === 0 ? {} : { hosts, containerHosts: Object.fromEntries(containers) };
}

/** Whether a stack has anything besides what `pulumi destroy` or a refused update leaves. */
export function hasCluster({
  state,
  copy,
}: {
  readonly state?: StackState | undefined;
  readonly copy?: object | undefined;
}): boolean {
  // A stack for `hostsFrom` may consist of nothing but its output.
  const counts = ({ type, outputs }: StateResource): boolean =>
    !/^(?:pulumi|mesos):/.test(type) || (outputs?.plan ?? outputs?.hosts) !== undefined;
  return copy !== undefined || (state?.resources ?? []).some(counts);
}
