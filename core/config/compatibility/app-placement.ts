import { offeredResources } from "../../model/spec/resource-list";
import type { AgentGroupSpec, ClusterSpec } from "../../model/spec/spec";
import { mappedPorts, ownPorts, runningApps, type PlacedApp } from "../../model/spec/placed-apps";
import { namesPorts, portRanges, type Range } from "../../model/spec/port-ranges";
import type { ClusterRule, Hit } from "../../model/spec/rule";
import { agentSetting, resourcesOf } from "../../model/spec/nodes";
import { orUndefined } from "../../base/errors";
import { sum } from "../../base/collections";

/** Rules that detect Marathon apps that cannot run on any of the cluster's agents. */
export const appPlacementRules: readonly ClusterRule[] = [
  {
    id: "app-constraint-unmet",
    title: "an app waits forever if too few agents meet its constraints",
    verdict: "refuse",
    fact: "Marathon starts a task only on an agent that meets every constraint, and UNIQUE allows one task for each value",
    source: "mesosphere/marathon docs/docs/constraints.md",
    check: (spec) => runningApps(spec).flatMap((placed) => unmetConstraints(placed, spec)),
  },
  {
    id: "app-port-not-offered",
    title: "an app waits forever if no agent offers the host port that it needs",
    verdict: "refuse",
    fact: "a hostPort, and every port of an app with requirePorts, must be among the ports that an agent offers",
    source: "mesosphere/marathon docs/docs/ports.md",
    check: (spec) => runningApps(spec).flatMap((placed) => missingPorts(placed, spec)),
  },
  {
    id: "app-role-not-offered",
    title: "an app waits forever if no agent has resources of a role that it accepts",
    verdict: "refuse",
    fact: "acceptedResourceRoles names the roles whose resources an app takes; * means unreserved resources",
    source: "mesosphere/marathon docs/docs/recipes.md",
    check: (spec) => runningApps(spec).flatMap((placed) => missingRole(placed, spec)),
  },
];

function unmetConstraints({ path, id, app, instances }: PlacedApp, spec: ClusterSpec): Hit[] {
  // Skip the constraint check if an agent's attributes are set by a flag, because the spec does not list those
  // attributes.
  const known = spec.agents.every((group) => agentSetting(spec, group, "attributes") === undefined);
  if (!known || !Array.isArray(app.constraints)) return [];
  return app.constraints.flatMap((constraint: unknown, i): Hit[] => {
    if (!Array.isArray(constraint)) return [];
    const [field = "", operator = "", value = ""] = constraint.map(String);
    const room = maxTasksFor(field, operator, value, spec.agents);
    if (room >= instances) return [];
    const words = constraint.join(" ");
    const remedy = namesHost(field) ? "add agents" : `add agents with the attribute ${field}`;
    return [
      {
        path: [...path, "constraints", i],
        why: `the constraint ${words} lets only ${room} of ${instances} instances of the app ${id} run on these agents`,
        remedy: room === 0 ? `${remedy}, or remove the constraint` : `write instances: ${room}, or ${remedy}`,
      },
    ];
  });
}

function namesHost(field: string): boolean {
  return field === "hostname" || field === "@hostname";
}

/**
 * Returns the maximum number of tasks that a Marathon constraint allows. Returns Infinity if that number cannot be
 * known before the cluster starts.
 */
function maxTasksFor(field: string, operator: string, value: string, agents: ClusterSpec["agents"]): number {
  const isHost = namesHost(field);
  if (field.startsWith("@") && !isHost) return Infinity;
  const values = agents.flatMap(({ attributes }) => attributes[field] ?? []);
  const groups = isHost ? sum(agents.map(({ count }) => count)) : new Set(values).size;
  if (operator === "UNIQUE") return groups;
  if (operator === "MAX_PER") return groups * (Number(value) || Infinity);
  // Assume no limit, because host names are not known until the cluster starts.
  if (isHost) return Infinity;
  const meets: Readonly<Record<string, (own: string) => boolean>> = {
    CLUSTER: (own) => value === "" || own === value,
    IS: (own) => own === value,
    LIKE: (own) => matches(own, value) ?? true,
    GROUP_BY: () => true,
  };
  const test = meets[operator];
  return test === undefined || values.some(test) ? Infinity : 0;
}

/**
 * Tests whether a regular expression matches the whole text, like Java's `String.matches`. Returns undefined if
 * JavaScript cannot parse the expression.
 */
function matches(text: string, expression: string): boolean | undefined {
  return orUndefined(() => new RegExp(`^(?:${expression})$`, "s").test(text));
}

function missingPorts({ path, id, app }: PlacedApp, spec: ClusterSpec): Hit[] {
  const offered = spec.agents.flatMap((group) => portsOf(group, spec));
  const wanted = [...mappedPorts(app, "hostPort"), ...(app.requirePorts === true ? ownPorts(app) : [])];
  return wanted
    .filter(({ port }) => port !== 0 && !offered.some(([first, last]) => first <= port && port <= last))
    .map(({ place, port }) => ({
      path: [...path, ...place],
      why: `the app ${id} needs host port ${port}, but the agents offer only ${offered.map((range) => range.join("-")).join(", ")}`,
      remedy: `give agents this port with resources: "ports:[${port}-${port},31000-32000]", or write 0 for any port`,
    }));
}

/**
 * Returns the ports that an agent offers. Without a `ports` resource, an agent offers Mesos' default range
 * (apache/mesos src/slave/constants.hpp). On a shared host, it offers part of the range in core/placement/ports.ts instead.
 */
function portsOf(group: AgentGroupSpec, spec: ClusterSpec): readonly Range[] {
  const resources = resourcesOf(spec, group);
  if (namesPorts(resources)) return portRanges(resources);
  return [spec.target.kind === "local" ? [31_000, 32_000] : [21_000, 32_700]];
}

function missingRole({ path, id, app }: PlacedApp, spec: ClusterSpec): Hit[] {
  const accepted = Array.isArray(app.acceptedResourceRoles) ? app.acceptedResourceRoles.map(String) : [];
  if (accepted.length === 0) return [];
  const offered = new Set(spec.agents.flatMap((group) => rolesOf(group, spec)));
  if (accepted.some((role) => offered.has(role))) return [];
  return [
    {
      path: [...path, "acceptedResourceRoles"],
      why: `the app ${id} accepts only resources of the role ${accepted.join(" or ")}, but the agents have only ${[...offered].join(", ")}`,
      remedy: `write acceptedResourceRoles: ["*"], or give agents resources of that role: "cpus(${accepted[0] ?? ""}):1"`,
    },
  ];
}

/** The roles that a group's CPUs and memory are reserved for. */
function rolesOf(group: AgentGroupSpec, spec: ClusterSpec): string[] {
  const usual = agentSetting(spec, group, "default_role") ?? "*";
  const offered = offeredResources(resourcesOf(spec, group));
  return ["cpus", "mem"].flatMap((name) => {
    const own = offered.filter((resource) => resource.name === name);
    return own.length === 0 ? [usual] : own.map(({ role }) => role ?? usual);
  });
}
