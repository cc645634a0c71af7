import { subnetBits } from "../../../core/model/subnet";

interface Node {
  /** `host:port` */
  readonly address: string;
}

/** The endpoint fields that are needed to exempt a cluster from the user's HTTP proxy. */
interface Endpoints {
  readonly leader: Node;
  readonly leaderAddress?: Node;
  readonly masters: readonly Node[];
  readonly agents: readonly Node[];
  readonly marathon: { readonly all: readonly Node[] } | undefined;
  readonly dns: (Node & { readonly domain: string }) | undefined;
  readonly loadBalancer: Node | undefined;
  readonly containers?: readonly { readonly host: string }[];
  readonly hostIp: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

const proxyVariables = ["http_proxy", "https_proxy", "all_proxy"].flatMap((name) => [
  name,
  name.toUpperCase(),
]);

/**
 * The environment variables that hold JVM options. They are checked because the JVM ignores the usual proxy
 * variables.
 */
const jvmVariables = [
  ...["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"],
  ...["JAVA_OPTS", "MAVEN_OPTS", "GRADLE_OPTS", "SBT_OPTS"],
];

const loopback = ["localhost", "127.0.0.1"];

/**
 * Adds proxy exemptions for the cluster to a test's variables. Adds nothing if no proxy is configured.
 * @param inherited the rest of the test's environment
 */
export function withProxyBypass(
  variables: Readonly<Record<string, string>>,
  endpoints: Endpoints,
  inherited: Environment,
): Record<string, string> {
  const env = { ...inherited, ...variables };
  // If tunnels are in use, leave the cluster's internal addresses out of no_proxy. Otherwise curl could not reach
  // them through MESOS_MATRIX_PROXY, because no_proxy overrides curl's --proxy option.
  const direct = variables.MESOS_MATRIX_MASTER === endpoints.leader.address;
  const hosts = direct
    ? [...addressesOf(endpoints), endpoints.hostIp, variables.MESOS_MATRIX_HOST_IP ?? ""]
    : [];
  const domains = [endpoints.dns?.domain, endpoints.leaderAddress && "mesos"];
  const domain = domains.flatMap((name) => (name === undefined || !direct ? [] : `.${name}`));
  // Exempt the whole subnet, to cover nodes that are added later. `hostIp` is the gateway, which is the
  // subnet's first address.
  const subnet = direct ? [endpoints.hostIp.replace(/\.1$/, `.0/${subnetBits}`)] : [];
  return {
    ...variables,
    ...noProxy(env, [...loopback, ...hosts, ...domain, ...subnet]),
    ...nonProxyHosts(env, [...loopback, ...hosts.map(blockOf), ...domain.map((name) => `*${name}`)]),
  };
}

function addressesOf(endpoints: Endpoints): string[] {
  const { leaderAddress, masters, agents, marathon, dns, loadBalancer, containers = [] } = endpoints;
  const own = containers.map(({ host }) => ({ address: host }));
  return [leaderAddress, ...masters, ...agents, ...(marathon?.all ?? []), dns, loadBalancer, ...own].flatMap(
    (node) => (node === undefined ? [] : [node.address.replace(/:\d+$/, "")]),
  );
}

/**
 * Builds the no_proxy variables. Every address is listed individually, because wget, Python's urllib, Node
 * and curl before 7.86 do not understand a CIDR range.
 */
function noProxy(env: Environment, hosts: readonly string[]): Record<string, string> {
  if (proxyVariables.every((name) => (env[name] ?? "") === "")) return {};
  const own = [env.no_proxy, env.NO_PROXY].flatMap((list) => list?.split(/[\s,]+/) ?? []);
  // If the user's list contains `*`, add nothing, because `*` matches all hosts only as the sole entry.
  const list = own.includes("*") ? "*" : distinct([...own, ...hosts]).join(",");
  // Set both spellings, because clients disagree on which one takes precedence.
  return { no_proxy: list, NO_PROXY: list };
}

const nonProxyOption = /["']?-Dhttp\.nonProxyHosts=["']?([^\s"']*)["']?/g;

/** Sets the JVM's proxy exemptions in `_JAVA_OPTIONS`, which overrides the other JVM variables and the command line. */
function nonProxyHosts(env: Environment, patterns: readonly string[]): Record<string, string> {
  const options = jvmVariables.map((name) => env[name] ?? "").join(" ");
  if (!/-Dhttps?\.proxyHost=/.test(options)) return {};
  const own = [...options.matchAll(nonProxyOption)].flatMap(([, list = ""]) => list.split(/\\?\|/));
  const others = (env._JAVA_OPTIONS ?? "").replaceAll(nonProxyOption, "").trim();
  return {
    _JAVA_OPTIONS: `${others} -Dhttp.nonProxyHosts=${distinct([...own, ...patterns]).join("|")}`.trim(),
  };
}

/** Converts an address to a wildcard pattern such as `10.0.0.*`, which keeps the JVM option short. */
function blockOf(address: string): string {
  return address.replace(/\.\d+$/, ".*");
}

function distinct(items: readonly string[]): string[] {
  return [...new Set(items)].filter((item) => item !== "");
}
