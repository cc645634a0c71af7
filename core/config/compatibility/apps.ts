import { show } from "../../validation/fault";
import { isMapping } from "../../base/json";
import type { ClusterSpec, JsonObject } from "../../model/spec/spec";
import { offeredResources } from "../../model/spec/resource-list";
import { mappedPorts, ownPorts, placedApps, runningApps, type PlacedApp } from "../../model/spec/placed-apps";
import { scalar } from "../../model/spec/port-ranges";
import type { ClusterRule, Hit } from "../../model/spec/rule";
import { resourcesOf, usesDocker } from "../../model/spec/nodes";
import { sum } from "../../base/collections";
import { nearest } from "../../base/nearest";

/** Describes what each of the load balancers' reserved ports is used for (see core/plan/containers/load-balancer.ts). */
const BALANCER_PORTS: Readonly<Record<number, string>> = {
  80: "apps with a virtual host",
  443: "apps with a virtual host and TLS",
  9090: "its own statistics",
};

const SIZES: Readonly<Record<string, string>> = {
  cpus: "processors",
  mem: "MB of memory",
  disk: "MB of disk",
  gpus: "GPUs",
};

/** Marathon's default resources for an app. Source: mesosphere/marathon AppDefinition.scala. */
const DEFAULTS: Readonly<Record<string, number>> = { cpus: 1, mem: 128 };

/** The fields of an app that users often misspell. */
const COMMON_FIELDS = [
  "instances",
  "cpus",
  "mem",
  "env",
  "labels",
  "constraints",
  "healthChecks",
  "portDefinitions",
];

/** Other tools' names for these fields. Marathon ignores such a name, so the app would silently get a default. */
const OTHER_NAMES = new Map([
  ...["replicas", "count", "scale"].map((name) => [name, "instances"] as const),
  ...["environment", "variables", "vars"].map((name) => [name, "env"] as const),
  ["memory", "mem"],
]);

/** Rules that detect apps that Marathon would accept, but that could never run or be reached on this cluster. */
export const appRules: readonly ClusterRule[] = [
  {
    id: "app-without-docker",
    title: "an app of type DOCKER waits forever if no agent runs Docker tasks",
    verdict: "refuse",
    fact: "an agent launches a task with Docker's container information only if its --containerizers names docker",
    source: "apache/mesos docs/containerizers.md",
    check: (spec) =>
      spec.agents.some((group) => usesDocker(spec, group))
        ? []
        : placedApps(spec).flatMap(({ path, id, app }): Hit[] =>
            isMapping(app.container) && app.container.type === "DOCKER"
              ? [
                  {
                    path: [...path, "container"],
                    why: `the app ${id} is of type DOCKER, but no agent runs Docker tasks`,
                    remedy: 'write containerizers: "docker,mesos" in a group of agents',
                  },
                ]
              : [],
          ),
  },
  {
    id: "app-field-misspelt",
    title: "a misspelt field of an app has no effect",
    verdict: "warn",
    fact: "an app's definition has a fixed set of fields, and one that is left out gets its default",
    source: "mesosphere/marathon src/main/scala/mesosphere/marathon/state/AppDefinition.scala",
    check: (spec) =>
      placedApps(spec).flatMap(({ path, id, app }) =>
        Object.keys(app).flatMap((key): Hit[] => {
          const meant = OTHER_NAMES.get(key) ?? nearest(key, COMMON_FIELDS);
          if (meant === undefined || meant in app || key === "gpus") return [];
          const why = `the app ${id} has ${show(key)}, which is not a field of Marathon`;
          return [{ path: [...path, key], why, remedy: `rename it to ${meant}` }];
        }),
      ),
  },
  {
    id: "app-never-fits",
    title: "an app that asks for more than any agent has waits forever",
    verdict: "refuse",
    fact: "a task runs on one agent, so all of its resources must come from that agent's offers",
    source: "mesosphere/marathon docs/docs/waiting.md",
    check: (spec) => runningApps(spec).flatMap((placed) => shortage(placed, spec)),
  },
  {
    id: "app-on-balancer-port",
    title: "a service port that the load balancer uses itself",
    verdict: "refuse",
    fact: "the load balancer listens on 80 and 443 for apps with a virtual host, and on 9090 for its statistics, so these cannot be service ports",
    source: "mesosphere/marathon-lb README.md",
    check: (spec) =>
      spec.loadBalancer === undefined || spec.loadBalancer.command !== undefined
        ? []
        : placedApps(spec).flatMap(({ path, id, app }) =>
            [...ownPorts(app), ...mappedPorts(app, "servicePort")].flatMap(({ place, port }): Hit[] => {
              const use = BALANCER_PORTS[port];
              if (use === undefined || !isServed(app, spec.loadBalancer?.groups ?? [])) return [];
              return [
                {
                  path: [...path, ...place],
                  why: `the app ${id} asks for service port ${port}, which the load balancer uses for ${use}`,
                  remedy:
                    "write another port such as 10080, or 0 and the label HAPROXY_0_VHOST with the app's host name",
                },
              ];
            }),
          ),
  },
];

/**
 * Reports an app that is too large for any agent, or has more instances than the agents can hold. Agents that do not
 * set `resources` are not checked, because they offer their whole machine.
 */
function shortage({ path, id, app, instances }: PlacedApp, spec: ClusterSpec): Hit[] {
  const offers = spec.agents.map((group) => resourcesOf(spec, group));
  const wants = Object.entries(SIZES).flatMap(([name, unit]) => {
    const asked = app[name] ?? DEFAULTS[name] ?? 0;
    const isNamed = offers.every((text) => offeredResources(text).some((one) => one.name === name));
    return isNamed && typeof asked === "number" && asked > 0 ? [{ name, unit, asked }] : [];
  });
  const tooLarge = wants.flatMap(({ name, unit, asked }): Hit[] => {
    const largest = Math.max(...offers.map((text) => scalar(text, name)));
    const why = `the app ${id} asks for ${asked} ${unit}, but no agent offers more than ${largest}`;
    const remedy = `write ${name}: ${largest} or less, or give the agents more resources`;
    return asked > largest ? [{ path: [...path, ...(name in app ? [name] : [])], why, remedy }] : [];
  });
  if (tooLarge.length > 0 || wants.length === 0) return tooLarge;
  // Add a small epsilon for floating-point error, so that three tasks of 0.1 CPUs fit into 0.3 CPUs.
  const on = (text: string | undefined): number =>
    Math.min(...wants.map(({ name, asked }) => Math.floor(scalar(text, name) / asked + 1e-6)));
  const room = sum(spec.agents.map(({ count }, i) => count * on(offers[i])));
  if (room >= instances) return [];
  const each = wants.map(({ asked, unit }) => `${asked} ${unit}`).join(" and ");
  return [
    {
      path: [...path, "instances"],
      why: `the app ${id} has ${instances} instances of ${each} each, but the agents have room for only ${room}`,
      remedy: `write instances: ${room} or less, or give the agents more resources`,
    },
  ];
}

/** Whether the load balancer serves an app. The app's HAPROXY_GROUP label must match one of the given `groups`. */
function isServed(app: JsonObject, groups: readonly string[]): boolean {
  const labels = isMapping(app.labels) ? app.labels : {};
  return groups.includes("*") || groups.some((group) => labels.HAPROXY_GROUP === group);
}
