import { plansInOutputs } from "../../legacy/data/plan-outputs";
import { hasDigest } from "../model/short-diff";
import { noteVariable } from "../engine/orphans";
import type { AppInput } from "../model/app-input";
import { type AppliedPlan, type StoredForComponent, storedPlanType } from "./applied-plan";
import type { Deployed } from "../model/cluster-change";
import type { Lifetime } from "../model/inputs";
import { COMMAND, kindOf, ownerOf, scopedName, typeAndName } from "../model/logical-names";
import type { AppPlan } from "../model/plan";
import type { StateResource } from "../pulumi/state";

type Resource = Pick<StateResource, "type" | "urn" | "outputs">;

/** How far the updates of a program's cluster got. Both numbers are 0 before the first. */
export interface Updates {
  /** The number of the last update that began. */
  readonly begun: number;
  /** The number of the last update that applied its whole plan. */
  readonly finished: number;
  /** The ids of all the Docker objects that the stack has recorded. */
  readonly dockerIds: ReadonlySet<string>;
  /** The name of the note that its updates leave on a host (see core/engine/orphans.ts). Undefined before the first. */
  readonly note: string | undefined;
}

/**
 * Lists the plans in a stack's resources, the most reliable first. They are in the command of `StoredPlan`. The cluster's
 * outputs have a copy, which is all that an earlier release or a failed destroy may have left.
 */
export function plansIn(resources: readonly Resource[]): AppliedPlan[] {
  return [...inCommands(resources), ...plansInOutputs(resources)];
}

/** Finds the plan of the cluster component with this URN and name, for a caller that does not know the cluster's name. */
export function storedFor(resources: readonly Resource[], urn: string, name: string): StoredForComponent {
  const child = `${urn.slice(0, -`::${name}`.length)}$${storedPlanType}`;
  const urns = [
    urn,
    `${child}::${scopedName(name, "plan")}`,
    `${child}$command:local:Command::${scopedName(name, COMMAND.appliedPlan)}`,
  ];
  const own = resources.filter((resource) => urns.includes(resource.urn));
  const [applied] = plansIn(own);
  return {
    applied,
    inherited: inCommands(own).length === 0 ? applied?.plan : undefined,
    hasDigest: own.some(hasDigest),
  };
}

export function updatesIn(resources: readonly Resource[], cluster: string): Updates {
  const counter = `:MesosCluster$command:local:Command::${scopedName(cluster, COMMAND.update)}`;
  const objects = resources.filter(({ type }) => type.startsWith("docker:"));
  return {
    begun: Number(resources.find(({ urn }) => urn.endsWith(counter))?.outputs?.stdin ?? 0),
    finished: inCommands(resources).find(({ plan }) => plan.cluster === cluster)?.update ?? 0,
    dockerIds: new Set(objects.map(({ outputs }) => String(outputs?.id))),
    note: resources
      .filter(({ urn }) => ownerOf(urn) === cluster)
      .map(({ outputs }) => (outputs?.environment as Record<string, string> | undefined)?.[noteVariable])
      .find((name) => name !== undefined),
  };
}

/** Returns the lifetime that a cluster's last update has set, even if that update did not finish. */
export function lifetimeIn(resources: readonly Resource[], cluster: string): Lifetime | undefined {
  const found = resources.find(({ urn }) =>
    urn.endsWith(`:Command::${scopedName(cluster, COMMAND.lifetime)}`),
  );
  return found && inputOf<Lifetime>(found);
}

/** Returns a cluster's apps as Pulumi last deployed them. The plan is stored before its apps are deployed or removed. */
export function deployedApps(resources: readonly Resource[], cluster: string): AppPlan[] {
  return resources
    .filter(({ urn }) => (ownerOf(urn) ?? cluster) === cluster && urn.includes(":MarathonApp$"))
    .filter(({ urn }) => kindOf(...typeAndName(urn)) === "app")
    .flatMap((resource) => inputOf<AppInput>(resource).app ?? []);
}

/** Up to 0.8, each app had a command of its own, which Pulumi deletes only at the end of an update. */
export function inheritedApps(
  resources: readonly Resource[],
  cluster: string | undefined,
): Pick<Deployed, "inheritedApps"> {
  if (cluster === undefined) return {};
  const hasRecord = resources.some(
    ({ urn, outputs }) =>
      urn.endsWith(`::${scopedName(cluster, COMMAND.allApps)}`) && (outputs?.stdout ?? "") !== "",
  );
  const apps = hasRecord ? [] : deployedApps(resources, cluster);
  return apps.length === 0 ? {} : { inheritedApps: apps };
}

function inCommands(resources: readonly Resource[]): AppliedPlan[] {
  return resources
    .filter(({ urn }) => urn.includes(`${storedPlanType}$`))
    .map((resource) => inputOf<AppliedPlan>(resource))
    .filter((applied): applied is AppliedPlan => applied.plan !== undefined);
}

function inputOf<Input>({ outputs }: Resource): Partial<Input> {
  return typeof outputs?.stdin === "string" ? (JSON.parse(outputs.stdin) as Partial<Input>) : {};
}
