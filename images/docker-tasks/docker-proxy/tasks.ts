import { getServers } from "node:dns";
import type {
  Container,
  CreateRequest,
  HostConfig,
  PortBinding,
  PortBindings,
  PortName,
} from "./engine-types";
import type { ProxySettings } from "./settings";

/** The label that records which agent a task's container belongs to. Each agent sees only its own containers. */
export const agentLabel = "mesos-matrix.task-of";
/** The label that records a task's requested network mode, if the proxy replaced that mode. */
const networkLabel = "mesos-matrix.task-network";
/** The label that records a task's requested ports, as JSON-encoded `PortBindings`. */
const portsLabel = "mesos-matrix.task-ports";

/** A file that is mounted into a task's container to replace the file that the engine would generate. */
export interface TaskFile {
  readonly path: string;
  readonly content: string;
}

/** An agent port that forwards to a task's port. */
export interface TaskPort {
  readonly protocol: "tcp" | "udp";
  readonly address: string;
  readonly port: number;
  /** The port inside the task's container. */
  readonly containerPort: PortName;
}

/** Settings that Docker rejects when a container shares another container's network. */
const ownNetworkKeys = ["Hostname", "Domainname", "MacAddress", "ExposedPorts", "NetworkingConfig"];
const ownNetworkSettings = [
  "PortBindings",
  "PublishAllPorts",
  "Dns",
  "DnsSearch",
  "DnsOptions",
  "ExtraHosts",
];

/**
 * Rewrites the request that creates a task's container, so that the agent acts as the task's host. A task with `host`
 * networking joins the agent's network. Ports are published only to the proxy, which forwards traffic to them from the
 * agent's address.
 * @param exposed the ports that the image exposes, used if the task publishes all ports
 */
export function taskRequest(
  requested: CreateRequest,
  proxySettings: ProxySettings,
  exposed: readonly PortName[] = [],
): { readonly request: CreateRequest; readonly files: readonly TaskFile[] } {
  const labels = { ...requested.Labels, [agentLabel]: proxySettings.agent };
  const settings = requested.HostConfig ?? {};
  const hostConfig = {
    ...settings,
    ...(settings.Binds == null
      ? {}
      : { Binds: settings.Binds.map((bind) => translateBind(bind, proxySettings)) }),
  };
  if (settings.NetworkMode === "host") {
    return {
      request: {
        ...without(requested, ownNetworkKeys),
        Labels: { ...labels, [networkLabel]: "host" },
        HostConfig: {
          ...without(hostConfig, ownNetworkSettings),
          NetworkMode: `container:${proxySettings.proxy}`,
        },
      },
      files: filesOf(settings, proxySettings),
    };
  }
  const bindings: PortBindings = {
    ...(settings.PublishAllPorts === true
      ? Object.fromEntries(exposed.map((name) => [name, [{ HostPort: "" }]]))
      : {}),
    ...settings.PortBindings,
  };
  if (Object.keys(bindings).length === 0)
    return { request: { ...requested, Labels: labels, HostConfig: hostConfig }, files: [] };
  const fixedPorts = Object.entries(bindings).flatMap(([name, hostPorts]): [string, PortBinding[]][] => {
    const numbered = (hostPorts ?? []).filter(hasFixedPort);
    return numbered.length === 0 ? [] : [[name, numbered]];
  });
  return {
    request: {
      ...requested,
      Labels: { ...labels, [portsLabel]: JSON.stringify(Object.fromEntries(fixedPorts)) },
      HostConfig: {
        ...hostConfig,
        PublishAllPorts: false,
        PortBindings: published(bindings, proxySettings.gateway),
      },
    },
    files: [],
  };
}

/** Whether a request is for Docker's default bridge, from which a container cannot reach the cluster's network. */
export function wantsBridge({ HostConfig }: CreateRequest): boolean {
  return ["", "default", "bridge"].includes(HostConfig?.NetworkMode ?? "");
}

/**
 * Moves a BRIDGE task to the cluster's network. It gets the agent's nameservers, unless it names its own.
 * @param proxy the proxy's own container
 */
export function onClusterNetwork(
  request: CreateRequest,
  proxy: Pick<Container, "HostConfig" | "NetworkSettings">,
  address: string,
): CreateRequest {
  const { Labels, HostConfig, NetworkingConfig } = request;
  const [network = ""] = Object.keys(proxy.NetworkSettings.Networks ?? {});
  const [endpoint] = Object.values(NetworkingConfig?.EndpointsConfig ?? {});
  const Dns = HostConfig?.Dns?.length ? HostConfig.Dns : (proxy.HostConfig.Dns ?? []);
  return {
    ...request,
    Labels: { ...Labels, [networkLabel]: "bridge" },
    HostConfig: { ...HostConfig, NetworkMode: network, Dns },
    NetworkingConfig: {
      EndpointsConfig: { [network]: { ...endpoint, IPAMConfig: { IPv4Address: address } } },
    },
  };
}

/** Whether a task requested host networking. */
export function usesHostNetwork({ Config }: Pick<Container, "Config">): boolean {
  return Config.Labels?.[networkLabel] === "host";
}

/** The agent's ports that forward to a task. */
export function portsOf({ Config }: Pick<Container, "Config">): TaskPort[] {
  return Object.entries(requestedPorts(Config.Labels)).flatMap(([name, bindings]) =>
    (bindings ?? []).map((binding) => ({
      protocol: name.endsWith("/udp") ? ("udp" as const) : ("tcp" as const),
      address: isLoopback(binding) ? "127.0.0.1" : "0.0.0.0",
      port: Number(binding.HostPort),
      containerPort: name as PortName,
    })),
  );
}

/**
 * Returns the containers that lose their executor when the agent's container stops. An executor that runs in its own
 * container is not affected.
 * The container and variable names come from apache/mesos src/slave/containerizer/docker.cpp.
 */
export function orphansOf<T extends Pick<Container, "Name" | "Config">>(containers: readonly T[]): T[] {
  const names = new Set(containers.map(({ Name }) => Name));
  return containers.filter(
    ({ Name, Config }) =>
      !Name.endsWith(".executor") &&
      !names.has(`${Name}.executor`) &&
      !(Config.Env ?? []).some((variable) => variable.startsWith("MESOS_EXECUTOR_ID=")),
  );
}

/** Hides the proxy's changes in an inspect response, so that the agent and executor see the settings they requested. */
export function asRequested<T extends Container>(
  inspected: T,
  { address }: Pick<ProxySettings, "address">,
): T {
  const container = inspected.Config.Labels?.[networkLabel] === "bridge" ? asOnBridge(inspected) : inspected;
  const { Config, HostConfig, NetworkSettings } = container;
  if (usesHostNetwork(container)) {
    return {
      ...container,
      HostConfig: { ...HostConfig, NetworkMode: "host" },
      NetworkSettings: { ...NetworkSettings, Networks: { host: { IPAddress: "", GlobalIPv6Address: "" } } },
    };
  }
  const requested = requestedPorts(Config.Labels);
  if (Object.keys(requested).length === 0) return container;
  const open = NetworkSettings.Ports ?? {};
  const agentPorts = Object.entries(requested)
    .filter(([name]) => open[name as PortName] != null)
    .map(([name, bindings]): [string, PortBinding[]] => [
      name,
      (bindings ?? []).map((binding) => ({
        ...binding,
        HostIp: isLoopback(binding) ? "127.0.0.1" : address,
      })),
    ]);
  return {
    ...container,
    HostConfig: { ...HostConfig, PortBindings: { ...HostConfig.PortBindings, ...requested } },
    NetworkSettings: { ...NetworkSettings, Ports: { ...open, ...Object.fromEntries(agentPorts) } },
  };
}

function asOnBridge<T extends Container>(container: T): T {
  const { HostConfig, NetworkSettings } = container;
  const { [HostConfig.NetworkMode ?? ""]: bridge = {}, ...others } = NetworkSettings.Networks ?? {};
  return {
    ...container,
    HostConfig: { ...HostConfig, NetworkMode: "bridge" },
    NetworkSettings: {
      ...NetworkSettings,
      IPAddress: bridge.IPAddress ?? "",
      Networks: { ...others, bridge },
    },
  };
}

function requestedPorts(labels: Container["Config"]["Labels"]): PortBindings {
  return JSON.parse(labels?.[portsLabel] ?? "{}") as PortBindings;
}

function isLoopback({ HostIp = "" }: PortBinding): boolean {
  return HostIp.startsWith("127.");
}

function hasFixedPort({ HostPort }: PortBinding): boolean {
  return /^\d+$/.test(HostPort ?? "") && HostPort !== "0";
}

/**
 * Rewrites port bindings for the engine. A port with a fixed host port is published on a free port at the gateway
 * address. Any other port is published on loopback.
 */
function published(bindings: PortBindings, gateway: string): PortBindings {
  return Object.fromEntries(
    Object.entries(bindings).map(([name, hostPorts]) => [
      name,
      [
        (hostPorts ?? []).some(hasFixedPort)
          ? { HostIp: gateway, HostPort: "" }
          : { HostIp: "127.0.0.1", HostPort: hostPorts?.[0]?.HostPort ?? "" },
      ],
    ]),
  );
}

/**
 * Translates a bind mount's source from the agent's socket folder to the same folder on the host. This is needed
 * because the agent mounts its Docker socket into executors that run in containers.
 */
function translateBind(bind: string, { folder, folderOnHost }: ProxySettings): string {
  return bind.startsWith(`${folder}/`) ? `${folderOnHost}${bind.slice(folder.length)}` : bind;
}

/** Generates /etc/resolv.conf and /etc/hosts, which the engine does not do for containers that share a network. */
function filesOf(
  { Dns, DnsSearch, DnsOptions, ExtraHosts }: HostConfig,
  { agent, address, gateway }: ProxySettings,
): TaskFile[] {
  const settings = [
    ...(DnsSearch?.length ? [`search ${DnsSearch.join(" ")}`] : []),
    ...(DnsOptions?.length ? [`options ${DnsOptions.join(" ")}`] : []),
  ];
  const servers = Dns?.length ? Dns : settings.length > 0 ? getServers() : [];
  const resolver = [...servers.map((server) => `nameserver ${server}`), ...settings];
  const names = (ExtraHosts ?? []).map((entry) => {
    const [, name = "", ip = ""] = /^([^:=]*)[:=](.*)$/.exec(entry) ?? [];
    return `${ip === "host-gateway" ? gateway : ip} ${name}`;
  });
  return [
    ...(resolver.length === 0 ? [] : [{ path: "/etc/resolv.conf", content: lines(resolver) }]),
    ...(names.length === 0
      ? []
      : [
          {
            path: "/etc/hosts",
            content: lines(["127.0.0.1 localhost", "::1 localhost", `${address} ${agent}`, ...names]),
          },
        ]),
  ];
}

function lines(all: readonly string[]): string {
  return `${all.join("\n")}\n`;
}

function without<T extends object>(all: T, keys: readonly string[]): Partial<T> {
  return Object.fromEntries(Object.entries(all).filter(([key]) => !keys.includes(key))) as Partial<T>;
}
