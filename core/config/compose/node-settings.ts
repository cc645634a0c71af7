// Translates the settings of a Compose file's Mesos into the keys of a cluster, for `init`.
import { posix } from "node:path";
import { flagFileIsSecret } from "../../mesos/flags/flag-files";
import { flagStatus } from "../../mesos/flags/flag-history";
import { type Mapping, nonEmpty } from "../../base/json";
import { defaultZookeeperPath } from "../../model/spec/zookeeper-path";
import { mesosPath, type ServiceWithRole } from "./roles";
import { droppedSettings, mountOf, type Dropped } from "./dropped-settings";
import { sum } from "../../base/collections";

export interface NodeSettings {
  /** The cluster's `zookeeper`, `masters` and `agents`, as far as the file has them. */
  readonly keys: Mapping;
  /** The settings of each service that are not among them. */
  readonly dropped: ReadonlyMap<string, Dropped>;
}

/** The flags of each service, as a config file would have them. */
type Flags = ReadonlyMap<ServiceWithRole, Map<string, unknown>>;

export interface SettingsContext {
  /** The versions of Mesos that the settings are for. */
  readonly versions: readonly string[];
  /** Returns a file's path as the config file should have it, or undefined if there is no such file. */
  readonly pathOf: (file: string) => string | undefined;
  /** Whether a cluster may have these keys. */
  readonly accepts: (keys: Mapping) => boolean;
  /** Whether the Compose file spells out a value, which is then no secret from the shell. */
  readonly isWritten: (value: string) => boolean;
}

const logins =
  /^(?:authenticate(?:_\w+)?|(?:http_)?credentials?|http_(?:framework_)?authenticators|\w+_secret_key|acls)$/;

/** The flags that frameworks notice, and that do not depend on the image, the network or the machine. */
const portable =
  /^(?:roles|weights|default_role|rate_limits|domain|root_submissions|switch_user|executor_environment_variables|max_\w+|\w+_(?:timeout|period|interval|delay|sorter))$/;

const groupKeys = ["resources", "attributes", "containerizers"];

export function nodeSettings(all: readonly ServiceWithRole[], context: SettingsContext): NodeSettings {
  const having = (role: string): ServiceWithRole[] => all.filter((one) => one.role === role);
  const nodes = [...having("masters").slice(0, 1), ...having("agents")];
  const carried = carriedFlags(nodes, context);
  // With a part of its credentials missing, nothing could log in to the cluster.
  const lacksFile = [...carried].some(([one, flags]) =>
    Object.keys(one.flags).some((name) => name.includes("credential") && !flags.has(name)),
  );
  if (lacksFile)
    for (const flags of carried.values())
      for (const name of flags.keys()) if (logins.test(name)) flags.delete(name);
  const path = mesosPath(all) ?? defaultZookeeperPath;
  const [master] = having("masters");
  const carriedOf = (one: ServiceWithRole): string[] => {
    const own = carried.get(one);
    if (own !== undefined) return [...own.keys()];
    // All masters get the first one's flags.
    const common = one.role === "masters" && master !== undefined ? carriedOf(master) : [];
    return common.filter((name) => master?.flags[name] === one.flags[name]);
  };
  const dropped = new Map(
    all
      .filter(({ role }) => role !== undefined)
      .map((one) => [one.service, droppedSettings(one, carriedOf(one), path)]),
  );
  const ensemble = (role: string): Mapping | undefined => {
    const [first] = having(role);
    if (first === undefined) return undefined;
    const wanted = sum(having(role).map(({ replicas }) => replicas));
    const count = [wanted, 3].find((n) => context.accepts({ [role]: { count: n } })) ?? 1;
    if (count !== wanted) dropped.get(first.service)?.leftOut.unshift(`the count of ${wanted}`);
    return { count, ...nodeKeys(first, carried, context) };
  };
  const zookeeper = { ...ensemble("zookeeper"), ...(path === defaultZookeeperPath ? {} : { path }) };
  return {
    keys: nonEmpty({
      zookeeper,
      masters: ensemble("masters"),
      agents: agentGroups(carried, context),
    }),
    dropped,
  };
}

/** Only neighbours share a group, because the agents take the services' names in order. */
function agentGroups(flags: Flags, context: SettingsContext): Mapping[] {
  const groups: { count: number; keys: Mapping }[] = [];
  for (const one of [...flags.keys()].filter(({ role }) => role === "agents")) {
    const last = groups.at(-1);
    const keys = nodeKeys(one, flags, context);
    if (last && JSON.stringify(last.keys) === JSON.stringify(keys)) last.count += one.replicas;
    else groups.push({ count: one.replicas, keys });
  }
  return groups.map(({ count, keys }) => ({ count, ...keys }));
}

/** Takes as many flags as the cluster's own rules accept. */
function carriedFlags(nodes: readonly ServiceWithRole[], context: SettingsContext): Flags {
  const wanted = nodes.flatMap((node) =>
    Object.entries(node.flags)
      .filter(([name]) => portable.test(name) || logins.test(name) || groupKeys.includes(name))
      .map(([name, text]) => ({ node, name, value: valueOf(name, text, node, context) }))
      .filter(({ value }) => value !== undefined),
  );
  const byNode = (some: typeof wanted): Flags =>
    new Map(
      nodes.map((node) => [
        node,
        new Map(some.flatMap((one) => (one.node === node ? [[one.name, one.value]] : []))),
      ]),
    );
  const master = nodes.find(({ role }) => role === "masters");
  const accepts = (flags: Flags): boolean =>
    context.accepts(
      nonEmpty({
        masters: master && nodeKeys(master, flags, context),
        agents: agentGroups(flags, context),
      }),
    );
  if (accepts(byNode(wanted))) return byNode(wanted);
  const carried: typeof wanted = [];
  // Twice, because a flag may be valid only beside a later one.
  for (const flag of [...wanted, ...wanted])
    if (!carried.includes(flag) && accepts(byNode([...carried, flag]))) carried.push(flag);
  return byNode(wanted.filter((flag) => carried.includes(flag)));
}

function valueOf(name: string, written: string, one: ServiceWithRole, context: SettingsContext): unknown {
  const text = written.trim().replace(/^(["'])(.*)\1$/s, "$2");
  const [, path] = /^(?:file:\/\/)?(\/.*)$/.exec(text) ?? [];
  if (path === undefined) {
    const mayBeSecret = name === "executor_environment_variables" && !context.isWritten(text);
    // A dollar sign is left for the container's shell.
    if (text === "" || text.includes("$") || flagFileIsSecret(name) || mayBeSecret) return undefined;
    return name === "containerizers" && text === "docker" ? "docker,mesos" : text;
  }
  // A file that is not mounted is in the image, and usually comes from the folder that this is built from.
  const mount = mountOf(one, path);
  const source =
    mount === undefined
      ? one.buildFolder && posix.join(one.buildFolder, posix.basename(path))
      : posix.join(mount.source, posix.relative(mount.target, path));
  const file = source && context.pathOf(source);
  if (file === undefined) return undefined;
  return name === "resources" ? `file://${file}` : { file };
}

function nodeKeys(node: ServiceWithRole, all: Flags, { versions }: SettingsContext): Mapping {
  const { role } = node;
  const flags = [...(all.get(node) ?? [])].flatMap(([name, value]) =>
    versions.map((version): [string, unknown] => {
      const status = flagStatus(role === "masters" ? "master" : "agent", version, name);
      return [status.kind === "renamed" ? status.to : name, value];
    }),
  );
  const isKey = ([name]: [string, unknown]): boolean => role === "agents" && groupKeys.includes(name);
  return {
    ...Object.fromEntries(flags.filter(isKey)),
    ...nonEmpty({ flags: Object.fromEntries(flags.filter((flag) => !isKey(flag))) }),
  };
}
