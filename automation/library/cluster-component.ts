import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import type { ClientCertificate, Login } from "../../components/client-access";
import type { PoolHost } from "../../components/hosts/gcp-hosts";
import type { ClusterSpec } from "../../config/spec";
import { checkClusterArguments } from "./arguments";
import { ClusterResource, fromSettings } from "./cluster-resource";
import type { ClusterArgs } from "./settings/args";

/**
 * An Apache Mesos cluster in Docker containers. A resource that depends on it is created once the cluster is ready.
 * @example
 * const cluster = new Cluster("ci", { mesos: "1.11.0", agents: [{ count: 2 }] });
 * export const master = cluster.masterUrls["master-1"];
 */
export class Cluster extends ClusterResource {
  /** The cluster's name in Docker, and for `mesos-matrix logs` and other commands. */
  declare readonly clusterName: pulumi.Output<string>;
  /** The masters' Mesos version. */
  declare readonly mesosVersion: pulumi.Output<string>;
  /** The masters' URLs by node (`master-1`), at this machine's loopback address or at each master's host. */
  declare readonly masterUrls: pulumi.Output<Record<string, string>>;
  /** The agents' URLs by node (`agent-1`). */
  declare readonly agentUrls: pulumi.Output<Record<string, string>>;
  /** Marathon's URLs by node (`marathon-1`). Empty without Marathon. */
  declare readonly marathonUrls: pulumi.Output<Record<string, string>>;
  /** The HTTP API of Mesos-DNS, if the cluster has it. */
  declare readonly mesosDns: pulumi.Output<string | undefined>;
  /** The health page of the load balancer, if the cluster has one. */
  declare readonly loadBalancer: pulumi.Output<string | undefined>;
  /** The masters' ZooKeeper URL: `zk://host:port,.../mesos`. */
  declare readonly zookeeper: pulumi.Output<string>;
  /** The master that was leading when the cluster became ready, such as `master-1`. */
  declare readonly leader: pulumi.Output<string>;
  /** The URL of the master that was leading when the cluster became ready. */
  declare readonly leaderUrl: pulumi.Output<string>;
  /** The command that opens the cluster in a browser. Export it beside the URLs, which a host's firewall blocks. */
  declare readonly connectCommand: pulumi.Output<string>;
  /** Every container by node: `zookeeper-1`, `master-1`, `agent-1`, ... */
  declare readonly containers: pulumi.Output<Readonly<Record<string, docker.Container>>>;
  /** The cluster's Docker network. Undefined on other machines, where containers use the host's network. */
  declare readonly network: pulumi.Output<docker.Network | undefined>;
  /** The scheme of the masters' URLs. */
  declare readonly scheme: pulumi.Output<"http" | "https">;
  /** The certificate to verify the nodes with, as PEM. Undefined without TLS. */
  declare readonly caCertificate: pulumi.Output<string | undefined>;
  /** A certificate and key that the masters accept, if they require one from their clients. Secret. */
  declare readonly clientCertificate: pulumi.Output<ClientCertificate | undefined>;
  /** The credential of the principal `test`, if the cluster has `authentication: true`. Secret. */
  declare readonly login: pulumi.Output<Login | undefined>;
  /** The `host:port` of your own containers inside the cluster, by name and port: `containerAddresses.db["5432"]`. */
  declare readonly containerAddresses: pulumi.Output<
    Readonly<Record<string, Readonly<Record<string, string>>>>
  >;
  /** The machines of a `gcp` target. Export them as `hosts` for another stack's `hostsFrom`. Secret. */
  declare readonly hosts: pulumi.Output<PoolHost[] | undefined>;

  /**
   * Accepts a spec. This form keeps the compiler's messages about wrong settings precise (types.test.ts).
   * @hidden
   */
  constructor(
    name: string,
    args: ClusterArgs | Omit<ClusterSpec, "confirm">,
    opts?: pulumi.ComponentResourceOptions,
  );
  /**
   * @param name the resource's name, from which the cluster's default name is derived
   * @param args the cluster's settings, of which only `mesos` is required. The result of `readClusterFile` works too.
   * @throws ConfigError with every problem. Arguments with an output or a Compose file are checked later, and then fail
   * the preview or update.
   */
  // eslint-disable-next-line @typescript-eslint/unified-signatures -- see above
  constructor(name: string, args: ClusterArgs, opts?: pulumi.ComponentResourceOptions);
  constructor(name: string, args: object, opts?: pulumi.ComponentResourceOptions) {
    checkClusterArguments(name, args);
    super(name, fromSettings({ kind: "Cluster", name }, args, opts));
  }
}
