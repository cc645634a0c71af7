import { leaderAddressUse, leaderName } from "../../config/leader-address";
import type { ClusterSpec } from "../../config/spec";
import { requiresClientCertificates, tlsMode } from "../../mesos/flags/ssl";
import { nodeKey } from "../addresses-and-ports";
import { imageOf } from "../inputs";
import { ownServerName, ownUserAgent } from "../own-requests";
import type { ClusterPlan, ContainerPlan } from "../types";
import { common, type Planned, published, type ServiceContext } from "./container";
import { leaderStatusPath } from "./leader-status";
import { withCertificate } from "./security";
import { certificateFile, keyFile } from "./tls-settings";

const settingsFile = "/etc/mesos-matrix/leader-proxy.json";

/** Plans the proxy that passes each connection to the leading master. Its key is its name on the network. */
export function planLeaderProxy(spec: ClusterSpec, around: ServiceContext): Planned {
  const place = around.places.leaderProxy();
  const { env, image } = spec.masters;
  const hasTls = spec.tls === true || (image.kind !== "simulator" && tlsMode(env) === "only");
  const needsCertificate = spec.tls === true && requiresClientCertificates(env);
  // The proxy reads these settings in `images/leader/proxy/settings.ts`.
  const settings = {
    ...{ address: place.address, port: place.ports[0], zookeeper: around.zookeeper.split("/")[2] },
    tls: hasTls ? (needsCertificate ? { certificate: certificateFile, key: keyFile } : {}) : undefined,
    ...{ userAgent: ownUserAgent, serverName: ownServerName, statusPath: leaderStatusPath },
  };
  const container: ContainerPlan = {
    ...common(
      spec,
      nodeKey.leaderProxy,
      "leader-proxy",
      imageOf(around.images, "leaderAddress"),
      place,
      around.labels,
    ),
    entrypoint: [],
    argv: [settingsFile],
    env: {},
    publish: published(place),
    mounts: [],
    uploads: [{ path: settingsFile, content: `${JSON.stringify(settings, null, 2)}\n` }],
  };
  return {
    volume: undefined,
    version: undefined,
    container: needsCertificate ? withCertificate(container) : container,
  };
}

/** Adds the proxy's name to /etc/hosts on an ssh host, where no network's DNS knows it. */
export function knowingLeader(container: ContainerPlan, proxy: ContainerPlan | undefined): ContainerPlan {
  if (proxy?.network !== "host" || (container.role !== "agent" && container.role !== "user"))
    return container;
  return { ...container, extraHosts: { ...container.extraHosts, [leaderName]: proxy.address } };
}

export function leaderProxyOf({ containers }: Pick<ClusterPlan, "containers">): ContainerPlan | undefined {
  return containers.find(({ role }) => role === "leader-proxy");
}

/**
 * An earlier release ignored the name in a container or an app. Such a cluster stays without the proxy until the user
 * asks for it, because masters with TLS would be replaced for the sake of their certificates.
 */
export function keepingWithoutLeader(spec: ClusterSpec, deployed: ClusterPlan | undefined): ClusterSpec {
  if (deployed === undefined || leaderProxyOf(deployed) || leaderAddressUse(spec) !== "implied") return spec;
  const hadName = JSON.stringify([deployed.containers, deployed.apps]).includes(leaderName);
  return hadName ? { ...spec, leaderAddress: false } : spec;
}
