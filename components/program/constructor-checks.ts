// The checks in a component's constructor, for the mistakes that JavaScript lets a program make.
import * as pulumi from "@pulumi/pulumi";
import { isMapping } from "../../core/base/json";
import { formatPath, type Path } from "../../core/validation/fault";
import { ConfigError, problemAt } from "../../core/validation/problem";
import { isClusterSpec } from "../../core/config/cluster/settings";
import { refusal } from "./refusal";
import { noteProblems } from "./preview-notes";
import { createHash } from "node:crypto";
import { nearestName } from "../../core/validation/name";

/**
 * Refuses what is neither data nor a Pulumi input. The schema sees the arguments as JSON, which would drop such a value.
 * @throws ConfigError
 */
export function checkShape(component: Component, args: unknown): { readonly hasInputs: boolean } {
  const { kind, name } = component;
  const isNamed = typeof name === "string" && name !== "";
  const problem = (path: Path, message: string, remedy: string): ConfigError => {
    const place = { file: isNamed ? shownName(component) : kind, line: 0, column: 0 };
    return configRefusal(new ConfigError([problemAt(place, formatPath(path), { message, remedy })]));
  };
  const usage = `write new ${kind}("ci", { ${kind === "GcpHosts" ? 'region: "europe-west1"' : 'mesos: "1.11.0"'} })`;
  if (!isNamed) throw problem([], "the first argument must be the resource's name", usage);
  if (!isMapping(args)) throw problem([], "the second argument must be an object with the settings", usage);

  const visit = (value: unknown, path: Path, above: readonly unknown[]): boolean => {
    if (value instanceof Promise || pulumi.Output.isInstance(value)) {
      if (!isClusterSpec(args)) return true;
      const message = "the result of readClusterFile is already validated, so it takes no Pulumi input";
      throw problem(path, message, "pass a plain value");
    }
    if (isGcpHosts(value) && formatPath(path) === "target.hosts") return true;
    if (pulumi.Resource.isInstance(value))
      throw problem(path, "a resource is not a value", "pass one of its outputs");
    if (above.includes(value)) throw problem(path, "this object contains itself", "pass plain data");
    const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
    if (!dataTypes.includes(type))
      throw problem(
        path,
        `a value of type ${type} is not a setting`,
        "pass a string, number, boolean, array or plain object",
      );
    if (typeof value !== "object" || value === null) return false;
    const parts = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
    return parts.map(([key, part]) => visit(part, [...path, key], [...above, value])).includes(true);
  };
  return { hasInputs: visit(args, [], []) };
}

const dataTypes = ["String", "Number", "Boolean", "Array", "Object", "Null", "Undefined"];

/** Recognises a `GcpHosts` without importing it, because that would load Google's SDK for every cluster. */
export function isGcpHosts(value: unknown): boolean {
  return pulumi.ComponentResource.isInstance(value) && "pool" in value && "hosts" in value;
}

/** Returns a ConfigError that Pulumi reports without a stack trace. Its SDK recognises errors by their fields. */
export function configRefusal(
  { name, message, problems }: ConfigError,
  resource?: pulumi.Resource,
): ConfigError {
  noteProblems(problems);
  const error = Object.assign(refusal(message, resource), { name, problems });
  return Object.setPrototypeOf(error, ConfigError.prototype) as ConfigError;
}

/** A component as the user's program has written it. */
export interface Component {
  readonly kind: "Cluster" | "GcpHosts";
  readonly name: string;
}

/** How an error names a component, instead of a file. */
export function shownName({ kind, name }: Component): string {
  return `${kind} ${JSON.stringify(name)}`;
}

/**
 * Builds the default name of a cluster or host pool, such as `ci-3f9a2c1`. As with Pulumi's auto-naming, the suffix
 * lets two stacks of one program share a Docker engine. The suffix is a hash rather than a random value, because no
 * resource exists yet in which a random value could be stored.
 */
export function physicalName(resource: string): string {
  const hash = createHash("sha256").update(
    JSON.stringify([pulumi.getProject(), pulumi.getStack(), resource]),
  );
  return `${nearestName(nearestName(resource).slice(0, 32))}-${hash.digest("hex").slice(0, 7)}`;
}
