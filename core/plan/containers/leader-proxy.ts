import { hasLeaderAddress, leaderName } from "../../model/spec/leader-address";
import type { ClusterSpec } from "../../model/spec/spec";
import { requiresClientCertificates } from "../../mesos/flags/ssl";
import { nodeKey } from "../../placement/addresses-and-ports";
import { imageOf } from "../../model/inputs";
import { ownServerName, ownUserAgent } from "../../model/own-requests";
import type { ContainerPlan } from "../../model/plan";
import { common, type Planned, published, type ServiceContext } from "./container";
import { withCertificate } from "./security";
import { certificateFile, keyFile } from "../../model/tls-settings";
import { leaderStatusPath } from "../../model/node-paths";
import { hasOnlyTls } from "../../model/scheme";

const settingsFile = "/etc/mesos-matrix/leader-proxy.json";

/**
 * Plans the proxy that passes each connection to the leading master. Its key is its name on the network. Mesos, the
 * recorder and a drill's gate see the proxy's address instead of the client's. On an ssh host that is a node's address, so
 * a container's requests through the proxy count as the test's contact.
 */
export function planLeaderProxy(spec: ClusterSpec, around: ServiceContext): Planned {
  const place = around.places.leaderProxy();
  const needsCertificate = spec.tls === true && requiresClientCertificates(spec.masters.env);
  // The proxy reads these settings in `images/leader/proxy/settings.ts`.
  const settings = {
    ...{ address: place.address, port: place.ports[0], zookeeper: around.zookeeper.split("/")[2] },
    zookeeperPath: spec.zookeeper.path,
    tls: hasOnlyTls(spec)
      ? needsCertificate
        ? { certificate: certificateFile, key: keyFile }
        : {}
      : undefined,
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
    // Mesos-DNS or one of the user's containers may answer for that name.
    ...(!hasLeaderAddress(spec) && { hostname: "leader.proxy" }),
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
