import { agentsMustAuthenticate, flagConflicts } from "../../mesos/flags/flag-needs";
import { variableMayNameFile } from "../../mesos/flags/flag-files";
import { flagBuildOption, flagsAt, flagStatus } from "../../mesos/flags/flag-history";
import { acceptsFlag, canonicalFlag, type MesosRole } from "../../mesos/flags/flags";
import { sourcesWithTokens, tlsMode } from "../../mesos/flags/ssl";
import { flagOfVariable, flagReadFrom, successorOf } from "../../mesos/flags/variables";
import { apacheBuiltWith } from "../../mesos/images/apache-limits";
import { defaultSource, isKnownImage, publishedSources } from "../../mesos/images/availability";
import { type Fault, type Finding, formatPath, type Path, show, type View } from "../../validation/fault";
import { RESERVED } from "../../model/reserved-flags";
import { flagNameFault, recipientName, type FlagRecipient } from "./flag-names";
import { flagText, flagValueFinding } from "./flag-values";
import { resourceRoleFinding } from "./role-names";
import { sourceName } from "../images/image-source";
import { writtenNodes, type WrittenNode } from "../fields/unlisted-versions";
import { isMapping, valueAt } from "../../base/json";
import { oneOf } from "../../base/text";

/** The maximum number of flags in a config. No Mesos version has this many master and agent flags combined. */
const MAX_FLAGS = 300;

interface Holder extends WrittenNode {
  readonly role: MesosRole;
}

export interface FlagCheckOptions {
  /** The nodes that run an unlisted build in another cell of the matrix. A flag that no table has may be meant for it. */
  readonly besideUnlisted?: readonly string[];
}

/** One `flags` mapping in the config, and the nodes that it applies to. */
interface Level {
  readonly path: Path;
  readonly flags: Readonly<Record<string, unknown>>;
  readonly holders: readonly Holder[];
}

/**
 * Checks the flags of a raw cluster config. First, each flag is checked against every role and version that it is
 * passed to. Then each process's flags and environment are checked together. Error paths are relative to the document.
 */
export function checkFlags(view: View, options: FlagCheckOptions = {}): Fault[] {
  if (!isMapping(view.value)) return [];
  const holders = holdersOf(view.value);
  const level = (path: Path, takers: readonly Holder[]): Level => {
    const flags = valueAt(view.value, path);
    return { path, flags: isMapping(flags) ? flags : {}, holders: takers };
  };
  const common = level(["flags"], holders);
  const own = holders.map((holder) => level([...holder.path, "flags"], [holder]));
  // Treat the `containerizers` config key as one more flag. An entry of the same name under `flags` overrides it.
  const keyed = (holder: Holder): Level => {
    const containerizers = valueAt(view.value, [...holder.path, "containerizers"]);
    return { ...holder, flags: containerizers === undefined ? {} : { containerizers }, holders: [holder] };
  };
  const faults = [
    ...[common, ...own].flatMap((one) => levelFaults(one, view, options)),
    ...holders.flatMap((holder, i) =>
      combinationFaults(holder, [common, keyed(holder), ...own.slice(i, i + 1)], view),
    ),
    ...credentialFaults(holders, common, own, view),
    ...holders.flatMap((holder) => resourceFaults(holder, view.value)),
  ];
  return faults.map((fault) => ({ ...fault, path: view.toDocument(fault.path) }));
}

/** Checks the role names in an agent group's `resources` setting, which becomes the agent's `--resources` flag. */
function resourceFaults({ path: group, version, unlisted }: Holder, cluster: unknown): Fault[] {
  const path = [...group, "resources"];
  const finding =
    version === undefined || unlisted ? undefined : resourceRoleFinding(valueAt(cluster, path), version);
  return finding === undefined ? [] : [{ path, at: "value", ...finding }];
}

function holdersOf(cluster: Readonly<Record<string, unknown>>): Holder[] {
  return writtenNodes(cluster).map((node) => ({
    ...node,
    role: node.path[0] === "masters" ? "master" : "agent",
    image: node.image ?? (node.version === undefined ? undefined : defaultSource(node.version)),
  }));
}

function levelFaults({ path, flags, holders }: Level, view: View, options: FlagCheckOptions): Fault[] {
  const takers = flagRecipientsOf(holders);
  const roles = [...new Set(holders.map(({ role }) => role))];
  const besideUnlisted = holders.some((holder) => options.besideUnlisted?.includes(formatPath(holder.path)));
  const count = Object.keys(flags).length;
  if (count > MAX_FLAGS) {
    const message = `${count} flags are more than any Mesos has`;
    return [{ path, at: "value", message, remedy: "write flags of Mesos only" }];
  }
  return Object.entries(flags).flatMap(([name, value]): Fault[] => {
    const place = [...path, name];
    if (takers.length > 0 && hasPartner(name, flags, takers)) {
      const partner = partnerOf(name, flags, takers);
      return partner === undefined ? [] : [{ path: place, at: "value", ...twoValues(name, partner) }];
    }
    const finding = flagNameFault(name, takers, roles, besideUnlisted);
    if (finding !== undefined) return [{ path: place, at: "key", ...finding }];
    const wrong = flagValueFinding(name, value, view.textAt(place), takers);
    if (wrong !== undefined) return [{ path: place, at: "value", ...wrong }];
    const build = buildFinding(name, holders);
    return build === undefined ? [] : [{ path: place, at: "key", ...build }];
  });
}

function twoValues(name: string, partner: string): Finding {
  const message = `${show(name)} and ${show(partner)} are two names of one flag, with two values`;
  return { message, remedy: "give both the same value, or keep one of them" };
}

function flagRecipientsOf(holders: readonly Holder[]): FlagRecipient[] {
  const takers = new Map<string, FlagRecipient>();
  for (const { role, version, unlisted } of holders) {
    if (version !== undefined) takers.set(`${role} ${version} ${unlisted}`, { role, version, unlisted });
  }
  return [...takers.values()];
}

/**
 * Whether the user set a renamed flag under both its old and its new name. If so, the name that the nodes do not accept
 * can be ignored instead of being reported as an error.
 */
function hasPartner(name: string, flags: Level["flags"], takers: readonly FlagRecipient[]): boolean {
  const standings = takers.map(({ role, version }) => flagStatus(role, version, name));
  const renamed = standings.filter((standing) => standing.kind === "renamed");
  return (
    renamed.length > 0 &&
    standings.every(({ kind }) => kind !== "known") &&
    renamed.every(({ to }) => Object.hasOwn(flags, to))
  );
}

function partnerOf(
  name: string,
  flags: Level["flags"],
  takers: readonly FlagRecipient[],
): string | undefined {
  const others = takers.flatMap(({ role, version }) => {
    const standing = flagStatus(role, version, name);
    return standing.kind === "renamed" ? [standing.to] : [];
  });
  return others.find((other) => JSON.stringify(flags[other]) !== JSON.stringify(flags[name]));
}

/** Reports a flag that the image of a master or agent may have been built without. */
export function buildFinding(
  name: string,
  holders: readonly Pick<Holder, "role" | "version" | "image">[],
): Finding | undefined {
  for (const { role, version, image: source } of holders) {
    const image = sourceName(source);
    if (version === undefined || image === undefined || !publishedSources.includes(image)) continue;
    if (flagStatus(role, version, name).kind !== "known") continue;
    const option = flagBuildOption(role, version, name);
    if (option === undefined || (image === "apache" && apacheBuiltWith(option, version))) continue;
    if (image === "clusterd" && option === "--enable-ssl") continue;
    return {
      message: `--${name} needs a Mesos configured with ${option}, and ${image}'s image may lack it`,
      remedy: "set image to a build that has it, or remove it",
    };
  }
  return undefined;
}

interface Given {
  /** Every flag's value, including those from the environment. A value is undefined if it is only known at run time. */
  readonly values: ReadonlyMap<string, string | undefined>;
  /** The places of the flags that go on the command line. */
  readonly places: ReadonlyMap<string, Path>;
  /** The places of the flags that are set through variables. */
  readonly variables: ReadonlyMap<string, Path>;
}

/** Collects all settings of one process: the cluster-wide flags, its own flags, and its environment. */
function givenTo(holder: Holder, levels: readonly Level[], cluster: unknown): Given {
  const { role, version, path } = holder;
  const values = new Map<string, string | undefined>(Object.entries(setByAuthentication(holder, cluster)));
  const places = new Map<string, Path>();
  const variables = new Map<string, Path>();
  if (version === undefined) return { values, places, variables };
  for (const [variable, value] of variablesOf(path, cluster)) {
    const flag = flagReadFrom(role, version, variable);
    if (flag === undefined) continue;
    values.set(flag, flagText(value));
    variables.set(flag, [...path, "env", variable]);
  }
  const placed = levels.map(({ path: home, flags }) =>
    Object.fromEntries(
      Object.entries(flags).map(([name, value]) => [name, { value, place: [...home, name] }]),
    ),
  );
  for (const [name, { value, place }] of Object.entries(flagsAt(role, version, ...placed))) {
    values.set(name, flagText(value));
    places.set(name, place);
  }
  return { values, places, variables };
}

/**
 * Returns the place of a flag that needs another flag from `provider`. A variable counts only if we know the provider's
 * image, because a user who configures Mesos through variables may have set the other one in their own image.
 */
function placeOfNeed({ places, variables }: Given, flag: string, provider: Holder): Path | undefined {
  return places.get(flag) ?? (isKnownImage(sourceName(provider.image)) ? variables.get(flag) : undefined);
}

/** The flags that `authentication: true` sets (core/plan/containers/security.ts), as far as other flags need them. */
function setByAuthentication(
  { role, path, image }: Holder,
  cluster: unknown,
): Record<string, string | undefined> {
  if (valueAt(cluster, ["authentication"]) !== true) return {};
  if (role === "master") return { credentials: undefined, http_framework_authenticators: "basic" };
  const tls = valueAt(cluster, ["tls"]) === true ? { LIBPROCESS_SSL_ENABLED: "true" } : {};
  const own = variablesOf(path, cluster).map(([name, value]) => [name, flagText(value)] as const);
  const hasTokens =
    sourcesWithTokens.includes(sourceName(image) ?? "") ||
    tlsMode({ ...tls, ...Object.fromEntries(own) }) === "only";
  return {
    credential: undefined,
    http_credentials: undefined,
    ...(hasTokens ? { jwt_secret_key: undefined } : {}),
  };
}

function combinationFaults(holder: Holder, levels: readonly Level[], view: View): Fault[] {
  const { role, version } = holder;
  if (version === undefined) return [];
  const given = givenTo(holder, levels, view.value);
  const { values, places, variables } = given;
  const faults = flagConflicts(role, values).flatMap(({ name, other, kind, why }): Fault[] => {
    const path =
      kind === "needs" ? placeOfNeed(given, name, holder) : (places.get(name) ?? variables.get(name));
    if (path === undefined) return [];
    const names = other.filter((one) => acceptsFlag(role, version, one)).slice(0, 1);
    if (names.length === 0) return [];
    const add = places.has(name) ? `${names.join()}:` : `${names.join()}: to the flags`;
    return [
      {
        path,
        at: "key",
        message: `--${name} ${kind === "needs" ? "needs" : "cannot be used with"} --${names.join()}: ${why}`,
        remedy: kind === "needs" ? `add ${add}, or remove ${String(path.at(-1))}` : "keep one of the two",
      },
    ];
  });
  return [
    ...faults,
    ...variableFaults(holder, version, places, view.value),
    ...secretFaults(holder, version, view.value),
  ];
}

/**
 * Reports secret environment variables that Mesos cannot read from a file. Secrets are always passed as files (see
 * core/plan/containers/environment.ts).
 */
function secretFaults({ role, path, unlisted }: Holder, version: string, cluster: unknown): Fault[] {
  return variablesOf(path, cluster).flatMap(([variable, value]): Fault[] => {
    const isSecret = valueAt(value, ["secret"]) !== undefined;
    const flag = flagOfVariable(variable);
    const mayBeNew = unlisted && flag !== undefined && !acceptsFlag(role, version, flag);
    if (!isSecret || mayBeNew || variableMayNameFile(role, version, flag ?? "")) return [];
    return [
      {
        path: [...path, "env", variable],
        at: "value",
        message: `${show(variable)} would hold the name of a file, not the secret: ${recipientName({ role, version })} do not read it from one`,
        remedy: "write the text itself, which docker inspect shows, or put the secret into the image",
      },
    ];
  });
}

/**
 * Reports flags that are set both in the environment and on the command line. Mesos up to 1.0.1 exits in that case, and
 * later versions ignore the variable. Also reports a renamed flag whose two variables disagree.
 */
function variableFaults(
  { role, path }: Holder,
  version: string,
  places: ReadonlyMap<string, Path>,
  cluster: unknown,
): Fault[] {
  const flags = new Map([...places].map(([name, place]) => [canonicalFlag(role, version, name), place]));
  const env = new Map(variablesOf(path, cluster));
  return [...env].flatMap(([variable, value]): Fault[] => {
    const flag = flagReadFrom(role, version, variable);
    if (flag === undefined) return [];
    const place = { path: [...path, "env", variable], at: "key" } as const;
    const reserved = Object.hasOwn(RESERVED[role], flag) ? RESERVED[role][flag] : undefined;
    if (reserved !== undefined) {
      return [
        {
          ...place,
          message: `${show(variable)} is the flag --${flag}, which mesos-matrix itself sets`,
          remedy: reserved,
        },
      ];
    }
    const successor = successorOf(role, version, variable, [...env.keys()]);
    if (successor !== undefined && JSON.stringify(env.get(successor)) !== JSON.stringify(value))
      return [{ ...place, at: "value", ...twoValues(variable, successor) }];
    const other = flags.get(canonicalFlag(role, version, flag));
    if (other === undefined) return [];
    const key = other.at(-2) === "flags" ? "flags" : String(other.at(-1));
    const message = `${show(variable)} is the flag --${flag}, which ${recipientName({ role, version })} are given by ${key}: too`;
    return [{ ...place, message, remedy: `keep the one under ${key}:` }];
  });
}

/**
 * Reports agents that have no credential although the masters require authentication. Such agents would start but never
 * register.
 */
function credentialFaults(
  holders: readonly Holder[],
  common: Level,
  own: readonly Level[],
  view: View,
): Fault[] {
  const given = holders.map((holder, i) => givenTo(holder, [common, ...own.slice(i, i + 1)], view.value));
  const masters = given[0];
  const demand = masters === undefined ? undefined : agentsMustAuthenticate(masters.values);
  if (masters === undefined || demand === undefined) return [];
  const lacking = holders.filter(
    (holder, at) =>
      holder.role === "agent" &&
      holder.version !== undefined &&
      given[at]?.values.has("credential") === false &&
      placeOfNeed(masters, demand, holder) !== undefined,
  );
  const path = lacking[0] && placeOfNeed(masters, demand, lacking[0]);
  if (path === undefined) return [];
  const without = lacking.map(({ path: [, i] }) => `agents[${i ?? 0}]`);
  const message = `--${demand} requires agents to have --credential, but ${oneOf(without.slice(0, 4))} has none`;
  return [{ path, at: "key", message, remedy: "add credential: to the flags of the agents" }];
}

function variablesOf(path: Path, cluster: unknown): [string, unknown][] {
  const env = valueAt(cluster, [...path, "env"]);
  return isMapping(env) ? Object.entries(env) : [];
}
