import { isMapping } from "../../base/json";
import type { Path } from "../../validation/fault";
import type { ClusterSpec, JsonObject } from "./spec";
import { absoluteId } from "./app-definition";

/** An app, possibly nested in a group, with its path in the spec. */
export interface PlacedApp {
  readonly path: Path;
  readonly id: string;
  readonly app: JsonObject;
  /** How many instances of the app should run at once. */
  readonly instances: number;
}

/** The apps that are defined inline, rather than in separate files. */
export function placedApps(spec: ClusterSpec): PlacedApp[] {
  return spec.apps.flatMap((app, i) =>
    "definition" in app ? appsBelow(app.definition, ["apps", i], "/") : [],
  );
}

/** The inline apps with at least one instance. */
export function runningApps(spec: ClusterSpec): PlacedApp[] {
  return placedApps(spec).filter(({ instances }) => instances !== 0);
}

function appsBelow(app: JsonObject, path: Path, parent: string): PlacedApp[] {
  const id = absoluteId(typeof app.id === "string" ? app.id : "/", parent);
  const below = ["apps", "groups"].flatMap((key) =>
    (Array.isArray(app[key]) ? app[key] : []).flatMap((child: unknown, i) =>
      isMapping(child) ? appsBelow(child as JsonObject, [...path, key, i], id) : [],
    ),
  );
  const instances = typeof app.instances === "number" ? app.instances : 1;
  return Array.isArray(app.apps) || Array.isArray(app.groups) ? below : [{ path, id, app, instances }];
}

/** A port in an app definition, with its path in the app. */
export interface NamedPort {
  readonly place: Path;
  readonly port: number;
}

/** Returns an app's host ports, which are listed under `portDefinitions` or the older `ports` key. */
export function ownPorts(app: JsonObject): NamedPort[] {
  return [...numbers(app.ports, ["ports"]), ...numbers(app.portDefinitions, ["portDefinitions"], "port")];
}

/**
 * Collects the host ports or service ports from an app's port mappings, which may be under `container.docker` (old) or
 * `container` (new).
 */
export function mappedPorts(app: JsonObject, key: "hostPort" | "servicePort"): NamedPort[] {
  const container = isMapping(app.container) ? app.container : {};
  const docker = isMapping(container.docker) ? container.docker : {};
  return [
    ...numbers(container.portMappings, ["container", "portMappings"], key),
    ...numbers(docker.portMappings, ["container", "docker", "portMappings"], key),
  ];
}

function numbers(list: unknown, place: Path, key?: string): NamedPort[] {
  return (Array.isArray(list) ? list : []).flatMap((one: unknown, i): NamedPort[] => {
    const port: unknown = key === undefined ? one : isMapping(one) ? one[key] : undefined;
    return typeof port === "number"
      ? [{ place: [...place, i, ...(key === undefined ? [] : [key])], port }]
      : [];
  });
}
