import { same } from "../base/same";
import type { Deployed } from "../model/cluster-change";
import { LABEL } from "../model/labels";
import { asCreated, asRecreated } from "../plan/living-containers";
import { idOf, isComponent, kindOf, logicalName, typeAndName } from "../model/logical-names";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import type { StackState } from "../pulumi/state";

export type StateCheck = Pick<Deployed, "applied" | "unknown" | "doubts" | "interrupted">;

/**
 * Compares a stack's resources with its stored plan. The two can differ if an update failed halfway.
 * @param plan the stored plan, or `unreadable` if another release wrote it in an unknown format
 */
export function checkState(state: StackState, plan: ClusterPlan | "unreadable" | undefined): StateCheck {
  const resources = (state.resources ?? []).filter(({ type }) => !isComponent(type));
  const known = new Map(resources.map((found) => [idOf(...typeAndName(found.urn)), found]));
  const pending = (state.pending_operations ?? []).length;
  const interrupted = pending > 0;
  const cutOff = interrupted ? [`an update was interrupted in the middle of ${pending} operations`] : [];
  if (known.size + pending === 0) return { applied: undefined, unknown: [], doubts: [], interrupted };
  if (typeof plan !== "object") {
    const why =
      plan === undefined
        ? "the stack keeps no plan: its first `up` did not finish, or an older release created it"
        : "the stack's plan was written by another release";
    return { applied: undefined, unknown: [...known.keys()].sort(), doubts: [why, ...cutOff], interrupted };
  }
  const id = (kind: string, thing: { readonly key: string; readonly host: string }): string =>
    `${kind} ${logicalName(plan, thing)}`;
  const containers = plan.containers.filter((container) => known.has(id("container", container)));
  const volumes = plan.volumes.filter((volume) => known.has(id("volume", volume)));
  const planned = new Set([
    ...plan.containers.map((container) => id("container", container)),
    ...plan.volumes.map((volume) => id("volume", volume)),
  ]);
  const inputsOf = (of: string): Readonly<Record<string, unknown>> => known.get(of)?.inputs ?? {};
  // Collect the image ids printed by the commands that copy images to the hosts, because an image may have a
  // different id on a remote engine.
  const delivered = resources.map(({ outputs }) => outputs?.stdout);
  const differing = [
    // Compare the state with each container's original settings, because an in-place upgrade does not update
    // the Pulumi resource.
    ...containers
      .filter((container) => !agrees(asCreated(container), inputsOf(id("container", container)), delivered))
      .map((container) => id("container", container)),
    ...volumes
      .filter((volume) => inputsOf(id("volume", volume)).name !== volume.name)
      .map((volume) => id("volume", volume)),
  ];
  const unplanned = resources
    .map(({ urn }) => typeAndName(urn))
    .filter((found) => ["container", "volume"].includes(kindOf(...found) ?? ""))
    .map((found) => idOf(...found))
    .filter((id) => !planned.has(id));
  const absent = [...planned].filter((id) => !known.has(id));
  const unknown = [...differing, ...unplanned].sort();
  const odd = [...unknown, ...absent].sort();
  const notEnded = `the last update or removal did not finish: the state differs from its plan in ${odd.join(", ")}`;
  return {
    applied: { ...plan, containers, volumes },
    unknown,
    doubts: [...cutOff, ...(odd.length === 0 ? [] : [notEnded])],
    interrupted,
  };
}

/**
 * Corrects a plan for the containers that Pulumi has created anew since Mesos was changed in place, for example because
 * they had been removed by hand.
 */
export function withRecreated(plan: ClusterPlan, { resources = [] }: StackState): ClusterPlan {
  const inputs = new Map(resources.map(({ urn, inputs }) => [idOf(...typeAndName(urn)), inputs]));
  const containers = plan.containers.map((container) => {
    const { command, labels } = inputs.get(`container ${logicalName(plan, container)}`) ?? {};
    const anew = asCreated(asRecreated(container));
    const hasImage = (labels as readonly { readonly value: string }[] | undefined)?.some(
      ({ value }) => value === anew.labels[LABEL.image],
    );
    return hasImage === true && same(command, anew.argv) ? asRecreated(container) : container;
  });
  return { ...plan, containers };
}

/** Compares only the inputs that the state holds in clear text. */
function agrees(
  plan: ContainerPlan,
  inputs: Readonly<Record<string, unknown>>,
  deliveredImages: readonly unknown[],
): boolean {
  const env = Object.entries(plan.env).map(([name, value]) => `${name}=${value}`);
  // One secret variable makes the whole list secret.
  const envs = inputs.envs ?? [];
  const isEncrypted = plan.secretEnv !== undefined || !Array.isArray(envs);
  return (
    [plan.image, ...deliveredImages].includes(inputs.image) &&
    same(inputs.command ?? [], plan.argv) &&
    (isEncrypted || same([...(envs as string[])].sort(), env.sort()))
  );
}
