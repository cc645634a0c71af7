// Finds the addresses that work under `docker compose up` but not in a cluster, and works out what replaces each.
import { variablePrefix } from "../../model/spec/container-variables";
import { defaultZookeeperPath, zookeeperPathOf } from "../../model/spec/zookeeper-path";
import type { ClusterSpec, ReplacedSection } from "../../model/spec/spec";
import { usableName } from "../../validation/container-names";
import { isZookeeper, mesosUrls, type ServiceWithRole } from "./roles";
import { isIp, isMachine, serviceAt } from "./service-facts";

/** The container that uses an address, and what surrounds it. */
export interface AddressContext {
  readonly own: ServiceWithRole;
  readonly all: readonly ServiceWithRole[];
  readonly spec: ClusterSpec;
}

export interface StaleAddress {
  /** The offset in the text. */
  readonly at: number;
  readonly address: string;
  /** Undefined if we cannot tell. */
  readonly replacement: string | undefined;
}

const nodePorts: Readonly<Record<ReplacedSection, number>> = { masters: 5050, agents: 5051, zookeeper: 2181 };

const hostPattern = String.raw`(?:[\w.-]+|\[::1\])`;
const serverPattern = String.raw`${hostPattern}?:\d{2,5}`;
const addressPattern = new RegExp(
  [
    String.raw`(?<![\w.])zk://(?<login>[^@/\s]+@)?(?<ensemble>[\w.:,-]+)(?<path>/[\w./-]*)?(?![\w.:,$-])`,
    String.raw`(?<![\w.:})\]$-])(?<scheme>http://)?(?<servers>${serverPattern}(?:,${serverPattern})*)(?![\w:])(?<rest>/[\w./-]*)?`,
    String.raw`(?<![\w.-])(?<ip>\d+(?:\.\d+){3})(?![\w.-])`,
  ].join("|"),
  "g",
);

/** @param key the name of the variable or option that has the text */
export function staleAddresses(text: string, key: string, context: AddressContext): StaleAddress[] {
  const ours = zookeeperPathOf(context.spec);
  if (/path|node|root/i.test(key) && text !== ours && isMesosPath(text, context))
    return [{ at: 0, address: text, replacement: ours }];
  return [...text.matchAll(addressPattern)].flatMap(({ 0: address, index: at, groups = {} }) => {
    const hint = `${key} ${text.slice(Math.max(at - 24, 0), at)}`;
    const replacement =
      groups.ip === undefined ? corrected(groups, hint, context) : correctedIp(address, context);
    return replacement === address ? [] : { at, address, replacement };
  });
}

export function withAddressesReplaced(text: string, found: readonly StaleAddress[]): string {
  return found.reduceRight(
    (result, { at, address, replacement = address }) =>
      result.slice(0, at) + replacement + result.slice(at + address.length),
    text,
  );
}

/** Corrects a host and a port that are in two variables. Returns undefined if no fixed pair would work. */
export function correctedPair(
  [host, port]: readonly [string, string | undefined],
  key: string,
  context: AddressContext,
): readonly [string, string | undefined] | undefined {
  const usual = /ZK|ZOOKEEPER/.test(key) ? 2181 : /MESOS_(?:MASTER|HOST$)/.test(key) ? 5050 : 0;
  const target = targetOf(`${host}:${port ?? usual}`, key, context);
  if (target?.role === undefined)
    return target?.service === undefined
      ? [host, port]
      : [target.service.service, port && String(target.port)];
  const name = target.service !== undefined && leadsToNode(host, context) ? host : nodeName(target, context);
  return name === undefined ? undefined : [name, port && String(nodePorts[target.role])];
}

/** An address's destination under Compose. Role and service are both unset for the host machine. */
interface Target {
  readonly role?: ReplacedSection | undefined;
  readonly service?: ServiceWithRole | undefined;
  readonly port: number;
}

function corrected(
  {
    login = "",
    ensemble,
    servers = ensemble ?? "",
    scheme = "",
    rest = "",
    path = rest,
  }: Partial<Record<string, string>>,
  hint: string,
  context: AddressContext,
): string | undefined {
  const start = ensemble === undefined ? scheme : `zk://${login}`;
  const list = servers.split(",").map((one) => (one.includes(":") ? one : `${one}:2181`));
  const targets = list.map((one) => targetOf(one, hint + start, context));
  const replaced = list.map((one, i) =>
    targets[i] ? correctedServer(one, targets[i], list.length, context) : one,
  );
  if (replaced.includes(undefined)) return undefined;
  const now = replaced.join() === list.join() ? servers : [...new Set(replaced)].join();
  const role = targets[0]?.role;
  // The masters' own URL may be in their image.
  const seemsMesos = mesosUrls(context.all).length === 0 && path.startsWith("/mesos") && /master/i.test(hint);
  if ((role === "zookeeper" || ensemble !== undefined) && (seemsMesos || isMesosPath(path, context))) {
    const isOurs = role === "zookeeper" || /^zookeeper-\d/.test(servers);
    const ours = zookeeperPathOf(context.spec);
    if (isOurs && now === servers && path.replace(/\/$/, "") === ours) return start + servers + path;
    return ensemble === undefined ? now + ours : "${MESOS_MATRIX_ZK}";
  }
  const isMesos = role === "masters" || role === "agents";
  const needsScheme = isMesos && scheme !== "" && (context.spec.tls === true || now !== servers);
  return (needsScheme ? "${MESOS_MATRIX_SCHEME}://" : start) + now + path;
}

function correctedServer(
  server: string,
  target: Target,
  count: number,
  context: AddressContext,
): string | undefined {
  const { role, service, port } = target;
  if (role === undefined) return service && `${service.service}:${port}`;
  if (service?.role === role && leadsToNode(hostOf(server), context))
    return `${hostOf(server)}:${nodePorts[role]}`;
  if (role === "zookeeper") return "${MESOS_MATRIX_ZK_SERVERS}";
  if (role === "masters") return count > 1 ? "${MESOS_MATRIX_MASTERS}" : "${MESOS_MATRIX_MASTER}";
  const name = nodeName(target, context);
  return name && `${name}:${nodePorts.agents}`;
}

function correctedIp(ip: string, context: AddressContext): string | undefined {
  const service = serviceAt(ip, context.all);
  if (service === undefined) return ip;
  if (service.role !== undefined) return nodeName({ service, role: service.role }, context);
  if (!isStarted(service, context)) return undefined;
  const variable = `\${${variablePrefix(usableName(service.service))}_HOST}`;
  return context.spec.target.kind === "local" ? variable : service.service;
}

/** Returns undefined for an address that means the same in a cluster, or that has nothing to do with the file. */
function targetOf(server: string, hint: string, context: AddressContext): Target | undefined {
  const { own, all, spec } = context;
  const host = hostOf(server);
  const port = Number(server.split(":").at(-1));
  const to = (service: ServiceWithRole, at = port): Target => {
    if (service.role === "masters")
      return besideMaster(service, at, hint, all) ?? { service, role: "masters", port: at };
    return service.role !== undefined || isStarted(service, context)
      ? { service, role: service.role, port: at }
      : { port };
  };
  const named = serviceAt(host, all);
  const isContainer = spec.containers?.some(({ name, aliases = [] }) => [name, ...aliases].includes(host));
  if (isContainer === true || host === "0.0.0.0") return undefined;
  if (named !== undefined && (named.role !== undefined || isStarted(named, context))) return to(named);
  if (/^(?:(?:master|agent|zookeeper)-\d.*|.*\.mesos)$/.test(host) && named === undefined) return undefined;
  const isOwnPort = portsOf(own).includes(port) || /listen|bind|advertise/i.test(hint);
  // On the host's network, agents could fetch from the scheduler's localhost.
  const isForOthers =
    own.usesHostNetwork && /artifact|executor|advertise|callback|public|external/i.test(hint);
  if (isMachine(host) && isOwnPort && isForOthers && host !== "") return to(own);
  if (isMachine(host) && isOwnPort) return undefined;
  const published = all.flatMap((one) =>
    one.ports.flatMap((entry) => (entry.published === port ? to(one, entry.target) : [])),
  );
  const listening = all
    .filter((one) => (one.usesHostNetwork || one.role !== undefined) && portsOf(one).includes(port))
    .map((one) => to(one));
  const usual = (["masters", "zookeeper"] as const).find((role) => nodePorts[role] === port);
  const [found = { role: usual, port }] = [...published, ...listening];
  if (found.role !== undefined)
    return isMachine(host) || isIp(host) || /mesos|master|zk|zoo/i.test(hint + host) ? found : undefined;
  if (named !== undefined) return { port };
  const reachedMachine = host === "host.docker.internal" ? found.service !== undefined : own.usesHostNetwork;
  if (host === "" || port === 0 || !isMachine(host) || !reachedMachine) return undefined;
  // Services on the host network list no ports, so infer the service from a name such as MARATHON_URL.
  const hinted = all.find(
    (one) => one !== own && one.role === undefined && hint.toLowerCase().startsWith(`${one.service}_`),
  );
  return found.service === undefined && hinted !== undefined ? to(hinted) : found;
}

/** Finds what else listens in a master's container: the rest of Mesos, a service that shares its network, or a framework. */
function besideMaster(
  master: ServiceWithRole,
  port: number,
  hint: string,
  all: AddressContext["all"],
): Target | undefined {
  if (port === Number(master.flags.port ?? nodePorts.masters)) return undefined;
  if (port === nodePorts.zookeeper) return { role: "zookeeper", port };
  const joiner = all.find(({ keys }) => keys.network_mode === `service:${master.service}`);
  if (joiner !== undefined) return { service: joiner, role: joiner.role, port };
  if (all.some(({ role }) => role === "agents") || /master/i.test(hint + master.service)) return undefined;
  return port === nodePorts.agents ? { role: "agents", port } : { port };
}

/** Lists the ports that a service is known to listen on. */
function portsOf(one: ServiceWithRole): number[] {
  const role = one.role ?? (isZookeeper(one) ? "zookeeper" : undefined);
  const settings = JSON.stringify([one.keys.environment, one.keys.command]);
  // `DB_PORT` beside `DB_HOST` is another service's port.
  const written = [...settings.matchAll(/(?<!\w)(\w*?)port\d?(?:=|"[:,]")(\d+)/gi)]
    .filter(([, prefix = ""]) => !settings.includes(`"${prefix}HOST"`))
    .map(([, , port]) => Number(port))
    .filter((port) => role !== undefined || !Object.values(nodePorts).includes(port));
  const usual = role === undefined || written.length > 0 ? [] : [nodePorts[role]];
  return [...one.ports.map(({ target }) => target), ...written, ...usual];
}

function isMesosPath(path: string, { all, spec }: AddressContext): boolean {
  const paths = mesosUrls(all).map((url) => url.path);
  // Beside another path, /mesos may be a framework's own data, unless it is all that we know of the file's Mesos.
  const usual = paths.length === 0 ? [defaultZookeeperPath] : [];
  return path !== "" && [zookeeperPathOf(spec), ...usual, ...paths].includes(path.replace(/\/$/, ""));
}

function isStarted({ service }: ServiceWithRole, { spec }: AddressContext): boolean {
  return spec.containers?.some(({ name }) => name === usableName(service)) === true;
}

function leadsToNode(host: string, { spec }: AddressContext): boolean {
  return spec.nodeNames?.some(({ names }) => names.includes(host)) === true;
}

function nodeName({ service, role }: Omit<Target, "port">, context: AddressContext): string | undefined {
  if (context.spec.target.kind !== "local") return undefined;
  return service?.names.find((name) => leadsToNode(name, context)) ?? `${role?.replace(/s$/, "") ?? ""}-1`;
}

function hostOf(server: string): string {
  return server.slice(0, server.lastIndexOf(":"));
}
