// Sorts a Compose file's services into those that become containers and those that nodes replace.
import { advise } from "../../base/advice";
import { type Mapping, nonEmpty, valueAt } from "../../base/json";
import { usableName } from "../../validation/container-names";
import { type Fault, type Finding, type Path, show, type View } from "../../validation/fault";
import type { ComposeProject, ComposeRequest } from "./request";
import { nodeRoles, withRoles, type ServiceWithRole, type WrittenRoles } from "./roles";
import { serviceFacts } from "./service-facts";
import { oneOfRule } from "../../validation/mistake";

export interface ServiceSelection {
  /** The services that `docker compose up` would start. */
  readonly all: readonly ServiceWithRole[];
  /** The services that become containers. */
  readonly chosen: readonly string[];
  readonly replaced: readonly string[];
  /** The roles that the user has not written, of services that would otherwise be containers. */
  readonly recognised: WrittenRoles;
  /** The roles if Dockerfiles count too. They only serve as advice, because a preview has no Dockerfile to read. */
  readonly likely: readonly ServiceWithRole[];
  /** Whether the user has listed `services` without giving any a role, as was usual before there were roles. */
  readonly isListOnly: boolean;
  /** The entries beside the file's name, as the user wrote them. */
  readonly inline: Mapping;
}

export function selectServices(
  { model, configsIn }: ComposeProject,
  { services, test }: ComposeRequest,
  { roles, inline }: { readonly roles: WrittenRoles; readonly inline: Mapping },
): ServiceSelection {
  const started = serviceFacts(model).filter(({ replicas }) => replicas !== 0);
  const isTest = (name: string): boolean => name === test || usableName(name) === test;
  const hasOwnProgram = (name: string): boolean =>
    ["command", "entrypoint"].some((key) => valueAt(inline, [entryKey(name, { inline }), key]) !== undefined);
  const names = started.map(({ service }) => service);
  const kept = [...(services ?? names.filter(hasOwnProgram)), ...names.filter(isTest)];
  const built = serviceFacts(model, (path) => configsIn(path)[0]?.[1] ?? "");
  const all = withRoles(started, roles, kept);
  const others = all.flatMap(({ service, role }) => (role === undefined ? service : []));
  return {
    ...{ all, inline },
    likely: withRoles(
      built.filter(({ replicas }) => replicas !== 0),
      roles,
      kept,
    ),
    chosen: others.filter((service) => services === undefined || kept.includes(service)),
    replaced: all.flatMap(({ service, role }) => (role === undefined ? [] : service)),
    recognised:
      services === undefined
        ? rolesOf(all.filter(({ role }) => role !== undefined && roles[role] === undefined))
        : {},
    isListOnly: services !== undefined && nodeRoles.every((role) => roles[role] === undefined),
  };
}

/** Lists the services of each role that has any, as the keys beside a file's name do. */
export function rolesOf(all: readonly ServiceWithRole[]): WrittenRoles {
  const having = (role: string): string[] => all.flatMap((one) => (one.role === role ? one.service : []));
  return nonEmpty(Object.fromEntries(nodeRoles.map((role) => [role, having(role)])));
}

/** Returns the roles to write if a Dockerfile shows that one of the containers is part of Mesos. */
export function missingRoles({ likely, chosen }: ServiceSelection): WrittenRoles | undefined {
  return likely.some(({ service, role }) => role !== undefined && chosen.includes(service))
    ? rolesOf(likely)
    : undefined;
}

/** Returns the key of a service's entry, which may be the name of its container. */
export function entryKey(service: string, { inline }: Pick<ServiceSelection, "inline">): string {
  return Object.hasOwn(inline, usableName(service)) ? usableName(service) : service;
}

/** Lists the entries that are containers of their own, rather than changes to a service. */
export function addedContainers(selection: ServiceSelection): [string, unknown][] {
  const { inline, chosen, replaced, isListOnly } = selection;
  const services = [...chosen, ...(isListOnly ? [] : replaced)].map((one) => entryKey(one, selection));
  return Object.entries(inline).filter(([name]) => !services.includes(name));
}

export function selectionFaults(
  selection: ServiceSelection,
  { services, files }: ComposeRequest,
  roles: WrittenRoles,
  cluster: View,
): Fault[] {
  const available = selection.all.map(({ service }) => service);
  const file = show(files[0]);
  const fault = (path: Path, finding: Finding): Fault => ({
    ...finding,
    path: cluster.toDocument(["containers", ...path]),
    at: "value",
  });
  const lists = Object.entries({ services, ...roles });
  const inLists = lists.flatMap(([key, names = []]) =>
    names.flatMap((name, i) => {
      const path = Array.isArray(valueAt(cluster.value, ["containers", key])) ? [key, i] : [key];
      const unknown = oneOfRule(available, `a service of ${file}`)(name);
      if (unknown !== undefined) return fault(path, unknown);
      const [first = key] = lists.find(([, others]) => others?.includes(name)) ?? [];
      if (first === key) return [];
      return fault(path, {
        message: `${show(name)} is also listed under ${first}`,
        remedy: "keep one of the two",
      });
    }),
  );
  const hasContainers = selection.chosen.length + addedContainers(selection).length > 0;
  if (inLists.length > 0 || hasContainers || selection.replaced.length === 0) return inLists;
  return [
    fault([], {
      message: `${file} has nothing but Mesos (${selection.replaced.join(", ")}), which the cluster's nodes replace`,
      remedy: `remove containers; ${advise("init", "--compose", file)} carries that Mesos' settings over`,
    }),
  ];
}
