// Turns a container's stale addresses into warnings, and into the keys that correct them.
import { type Mapping, nonEmpty, stringsOf } from "../../base/json";
import { hostEntries } from "../../model/spec/compose-syntax";
import { zookeeperPathOf } from "../../model/spec/zookeeper-path";
import type { ClusterSpec, ContainerSpec } from "../../model/spec/spec";
import {
  correctedPair,
  staleAddresses,
  withAddressesReplaced,
  type AddressContext,
  type StaleAddress,
} from "./addresses";
import { isIp, isMachine, serviceAt } from "./service-facts";

/** Whether the Compose files spell out a text. Anything else may come from the shell or an env file. */
type IsWritten = (text: string) => boolean;

export interface AddressAdvice {
  readonly warnings: readonly string[];
  /** The keys to write under the service's name. */
  readonly keys: Mapping;
}

/** A setting with stale addresses. */
interface Setting {
  readonly key: string;
  readonly found: readonly Omit<StaleAddress, "at">[];
  /** The corrected value, or null to unset it. Undefined if it is unknown, or must not be shown. */
  readonly value?: unknown;
}

/** @param mounted the texts of the config files that the container mounts, by their paths in it */
export function addressAdvice(
  container: ContainerSpec,
  mounted: Readonly<Record<string, string>>,
  context: AddressContext,
  isWritten: IsWritten,
): AddressAdvice {
  const inWords = (key: string, words: readonly string[] = []): Setting => {
    const parts = words.map((word, i) => setting(words[i - 1] ?? key, word, context, isWritten));
    const values = parts.map((part) => part.value);
    const isKnown = !values.includes(undefined);
    return { key, found: parts.flatMap(({ found }) => found), value: isKnown ? values : undefined };
  };
  // A health check that asks localhost asks its own container.
  const check = inWords("healthcheck", asksItself(container) ? [] : container.healthcheck?.test);
  const texts = [
    ...Object.entries(mounted),
    ...(container.files ?? []).flatMap(({ target, text }) =>
      typeof text === "string" ? [[target, text] as const] : [],
    ),
  ];
  const variables = staleVariables(container, context, isWritten).filter(({ found }) => found.length > 0);
  const others: Setting[] = [
    inWords(container.extendsEntrypoint ? "command" : "entrypoint", container.entrypoint),
    inWords("command", container.command),
    { ...check, value: check.value === undefined ? undefined : { test: check.value } },
    staleHosts(container, context, isWritten),
    ...texts.map(([key, text]) => ({
      key,
      found: staleAddresses(text.replaceAll(/^\s*#.*/gm, ""), "", context),
    })),
  ].filter(({ found }) => found.length > 0);
  const keysOf = (settings: readonly Setting[]): Mapping =>
    Object.fromEntries(settings.filter(isCorrected).map(({ key, value }) => [key, value]));
  const keys = { ...nonEmpty({ environment: keysOf(variables) }), ...keysOf(others) };
  // The spec's entrypoint may include the command, which must not then run twice.
  const hasCommand =
    "entrypoint" in keys && container.command.length === 0 && stringsOf(context.own.keys.command).length > 0;
  return {
    warnings: [...variables, ...others].flatMap((one) => warningsOf(one, context, isWritten)),
    keys: { ...keys, ...(hasCommand && { command: null }) },
  };
}

function setting(key: string, text: string, context: AddressContext, isWritten: IsWritten): Setting {
  const found = staleAddresses(text, key, context);
  const value = withAddressesReplaced(text, found);
  const ours = zookeeperPathOf(context.spec);
  const withoutOurPath = (address: string): string =>
    address.endsWith(ours) ? address.slice(0, -ours.length) : address;
  // Only the login and the path are copied from the original address, so only they can leak a secret.
  const kept = found.map((one) => ({
    ...one,
    replacement:
      one.replacement &&
      ` ${withoutOurPath(one.replacement)
        .replace(/^\S*?:\/\//, "")
        .replace(/^([^@/]*@)?[^/]*/, "$1 ")} `,
  }));
  const parts = withAddressesReplaced(text, kept).split(/[\s"'\\]+|\$\{MESOS_MATRIX_\w+\}|\$\$/);
  const isPublic = parts.every((part) => part === "" || isWritten(part));
  return { key, found, value: isPublic ? value : undefined };
}

function staleVariables(container: ContainerSpec, context: AddressContext, isWritten: IsWritten): Setting[] {
  const escaped = Object.entries(container.privateEnv ?? {}).map(([key, text]) => [
    key,
    text.replaceAll("$", () => "$$"),
  ]);
  const variables = new Map(
    [...Object.entries(container.env), ...escaped].filter(
      (entry): entry is [string, string] => typeof entry[1] === "string",
    ),
  );
  const isRemote = context.spec.target.kind !== "local";
  return [...variables].flatMap(([key, text]): Setting | Setting[] => {
    const whole = (name: string, value: string | null | undefined): Setting => {
      const address = variables.get(name) ?? "";
      const replacement = value === null ? "" : value;
      return { key: name, value, found: value === address ? [] : [{ address, replacement }] };
    };
    // We set these to the address at which the masters reach the container.
    if (/^LIBPROCESS_(?:ADVERTISE_)?IP$/.test(key))
      return (isIp(text) || isMachine(text)) && text !== "0.0.0.0" ? whole(key, null) : [];
    if (key === "LIBPROCESS_PORT" && isRemote) return whole(key, null);
    if (key === "LIBPROCESS_ADVERTISE_PORT" && (isRemote || text !== variables.get("LIBPROCESS_PORT")))
      return whole(key, null);
    const isHost =
      /^[\w.-]+$/.test(text) && /(?:HOSTS?|IP|ADDR|ADDRESS|SERVERS?|MASTER|ZK|ZOOKEEPER)$/.test(key);
    const isKnown = isMachine(text) || isIp(text) || serviceAt(text, context.all)?.role !== undefined;
    if (!isHost || !isKnown || context.own.fixedIps.includes(text))
      return setting(key, text, context, isWritten);
    const portKey = `${key.replace(/_(?:HOSTS?|IP|ADDR|ADDRESS|SERVERS?)$/, "")}_PORT`;
    const [host, port] = correctedPair([text, variables.get(portKey)], key, context) ?? [];
    return [whole(key, host), ...(port === undefined ? [] : [whole(portKey, port)])];
  });
}

/** An entry in /etc/hosts hides the name that the network gives a node or a container. */
function staleHosts({ settings }: ContainerSpec, { all }: AddressContext, isWritten: IsWritten): Setting {
  const entries = hostEntries(settings?.extra_hosts).map(({ host, ip }) => [host, ip]);
  const isStale = ([name = "", ip = ""]: string[]): boolean =>
    serviceAt(ip, all) !== undefined || serviceAt(name, all)?.role !== undefined;
  const isResolved = (name: string): boolean =>
    all.some((one) => (one.role === undefined ? one.service === name : one.names.includes(name)));
  const rest = entries.filter((entry) => !isStale(entry));
  return {
    key: "extra_hosts",
    found: entries
      .filter(isStale)
      .map(([name = "", address = ""]) => ({ address, replacement: isResolved(name) ? "" : undefined })),
    value: rest.flat().every(isWritten) ? rest.map((entry) => entry.join("=")) : undefined,
  };
}

function asksItself({ healthcheck }: ContainerSpec): boolean {
  return /(?:localhost|127\.0\.0\.1):(?!5050|2181)/.test(healthcheck?.test.join(" ") ?? "");
}

function isCorrected({ found, value }: Setting): boolean {
  return value !== undefined && found.some(({ replacement }) => replacement !== undefined);
}

function warningsOf(one: Setting, { own, spec }: AddressContext, isWritten: IsWritten): string[] {
  const isLocal = spec.target.kind === "local";
  const isFile = one.key.startsWith("/");
  const lines = one.found.map(({ address, replacement }) => {
    const isShown = address !== "" && (isFile || isWritten(address)) && !address.includes("@");
    const problem = `${own.service}: ${isShown ? address : "the address"} in ${one.key} will lead nowhere`;
    if (replacement === undefined && one.key === "extra_hosts")
      return `${problem}; unset it, and write that name under links, as SERVICE:NAME`;
    if (replacement === undefined)
      return `${problem}; use ${isLocal ? "the name of a service that is started" : "a container's name, or a variable such as ${MESOS_MATRIX_MASTER}"}`;
    if (isCorrected(one)) return problem;
    const part = isShown ? replacement : /\$\{MESOS_MATRIX_(?!SCHEME)\w+\}/.exec(replacement)?.[0];
    const better = part === undefined || part === "" ? "a service's name" : part;
    if (!isFile)
      return `${problem}; override ${one.key} in a second Compose file, listed under file, with ${better} for ${isShown || better.endsWith("_ZK}") ? "that address" : "its host and port"}`;
    return `${problem}; ${isLocal ? `under its volumes, mount a copy that has ${literal(better, spec)}` : `pass ${better} in a variable`}`;
  });
  return [...new Set(lines)];
}

/** Our variables are not filled in within a mounted file. */
function literal(address: string, spec: ClusterSpec): string {
  return address
    .replace("${MESOS_MATRIX_ZK}", `zk://zookeeper-1:2181${zookeeperPathOf(spec)}`)
    .replace("${MESOS_MATRIX_ZK_SERVERS}", "zookeeper-1:2181")
    .replace("${MESOS_MATRIX_SCHEME}", spec.tls === true ? "https" : "http")
    .replace(/\$\{MESOS_MATRIX_MASTERS?\}/, "master-1:5050")
    .replace(/\$\{\w+_HOST\}/, "the service's name");
}
