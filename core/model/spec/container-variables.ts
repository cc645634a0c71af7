import { valueAt } from "../../base/json";
import { asBoolean } from "../../validation/scalars";
import type { ContainerSpec } from "./spec";

// The only list of the variables that describe a cluster. Each name is in one group.
const named = <Name extends string>(...names: Name[]) => names.map((name) => `MESOS_MATRIX_${name}` as const);
const addresses = named("MASTERS", "ZK");
/** How to reach a secured cluster. */
const access = named("SCHEME", "CA_FILE", "PRINCIPAL", "SECRET");

/** The variables that every container gets. */
export const givenVariables = [...named("MASTER"), ...addresses, ...access];

/** The variables that a container gets only if it refers to them, so that a change in one replaces no other container. */
export const optionalVariables = named(
  "LEADER",
  "ZK_SERVERS",
  "MESOS_VERSION",
  "MARATHON",
  "DNS",
  "LB",
  "HOST_IP",
  "CLUSTER",
);

/** The variables of a test. Some are set only for a remote cluster or for a particular service. */
export const testVariables: readonly string[] = [
  ...givenVariables,
  ...optionalVariables,
  ...named("CELL", "CLUSTER_FILE", "OUT", "DRILL", "PROXY"),
];

/** The placeholders that we replace in an app's strings. Any other `${...}` is passed to Marathon unchanged. */
export const appTokenNames = [...addresses, ...optionalVariables, ...access];

/** The placeholders whose values follow from the cluster's addresses. */
export type AppToken = (typeof addresses | typeof optionalVariables)[number];

/** Lists the variables that are empty because a cluster, as the user wrote it, lacks their feature. */
export function emptyVariables(cluster: unknown): string[] {
  const features = { PRINCIPAL: "authentication", SECRET: "authentication", CA_FILE: "tls" };
  return Object.entries({ ...features, MARATHON: "marathon", DNS: "mesosDns", LB: "loadBalancer" })
    .filter(([, key]) => {
      const value = valueAt(cluster, [key]) ?? false;
      return (typeof value === "string" ? asBoolean(value) : value) === false;
    })
    .map(([name]) => `MESOS_MATRIX_${name}`);
}

/** The start of the names of a container's variables: `MESOS_MATRIX_MY_DB` for `my-db`. */
export function variablePrefix(container: string): string {
  return `MESOS_MATRIX_${container.toUpperCase().replaceAll("-", "_")}`;
}

/** Whether a name has the form of a container's address variable. None of the cluster's own variables has. */
export function isAddressVariable(name: string): boolean {
  return /^MESOS_MATRIX_\w+_(?:HOST|PORT|PORT_\d+)$/.test(name);
}

/** Whether a variable is one that we give a test: about the cluster, about one of the user's containers, or for libmesos. */
export function isTestVariable(name: string): boolean {
  const forLibmesos = /^(?:MESOS_NATIVE_JAVA_LIBRARY$|LIBPROCESS_IP$|LIBPROCESS_SSL_|SSL_ENABLED$)/;
  return testVariables.includes(name) || isAddressVariable(name) || forLibmesos.test(name);
}

/**
 * Builds the variables that say where a container is.
 * @param ports each port in the container, with the port at which `host` offers it
 */
export function addressVariables(
  container: string,
  host: string,
  ports: readonly (readonly [own: number, at: number])[],
): Record<string, string> {
  const prefix = variablePrefix(container);
  return {
    [`${prefix}_HOST`]: host,
    ...(ports[0] === undefined ? {} : { [`${prefix}_PORT`]: String(ports[0][1]) }),
    ...Object.fromEntries(ports.map(([own, at]) => [`${prefix}_PORT_${own}`, String(at)])),
  };
}

/** Lists the names of the address variables of some containers. */
export function addressVariableNames(containers: readonly Pick<ContainerSpec, "name" | "ports">[]): string[] {
  return containers.flatMap(({ name, ports }) => {
    const pairs = ports.map((port) => [port, port] as const);
    return Object.keys(addressVariables(name, "", pairs));
  });
}

/** Compose's syntax: `$NAME` or `${NAME}`, and `$$` for a dollar sign. */
const reference = /\$(?:\$|\{([^}]*)\}|([A-Za-z_]\w*))/g;

/** Lists the variables that a text refers to. A default, as in `${NAME:-x}`, is part of the name. */
export function variablesIn(text: string): string[] {
  return [...text.matchAll(reference)].flatMap(([, braced, bare]) => braced ?? bare ?? []);
}

/** Replaces the variables in a text. Those without a value are left as they are. */
export function interpolated(text: string, values: Readonly<Record<string, string>>): string {
  return text.replaceAll(reference, (written, braced?: string, bare?: string) => {
    const name = braced ?? bare;
    if (name === undefined) return "$";
    return Object.hasOwn(values, name) ? (values[name] ?? "") : written;
  });
}

/** Replaces `$$` with a dollar sign, and leaves the variables as they are. */
export function unescaped(text: string): string {
  return interpolated(text, {});
}
