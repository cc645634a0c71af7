import { Cluster } from "./components/cluster";
import { readStackSettings } from "./components/program/stack-config";
import { withoutEmpty } from "./components/program/resolve-inputs";

/** The Pulumi program: one cluster, as `mesos-matrix:cluster` in the stack's config describes it. */
export = (): Promise<object> => {
  const settings = readStackSettings();
  const cluster = new Cluster(settings.name, settings);

  return withoutEmpty({
    mesos: cluster.mesosVersion,
    leader: cluster.leader,
    zookeeper: cluster.zookeeper,
    masters: cluster.masterUrls,
    agents: cluster.agentUrls,
    marathons: cluster.marathonUrls,
    mesosDns: cluster.mesosDns,
    loadBalancer: cluster.loadBalancer,
    connect: cluster.connectCommand,
    hosts: cluster.hosts,
    scheme: cluster.scheme,
    caCertificate: cluster.caCertificate,
    clientCertificate: cluster.clientCertificate,
    login: cluster.login,
    containerAddresses: cluster.containerAddresses,
  });
};
