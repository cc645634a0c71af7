/** The exports of `mesos-matrix`: components for your own Pulumi program (docs/library.md). */
import "./node-check";
import "./link-on-import";

export { Cluster } from "../../components/cluster";
export { GcpHosts } from "../../components/hosts/gcp-hosts";
export { readStackSettings, type StackSettings } from "./stack-config";
export type * from "./settings/args";
export type * from "./settings/cluster";
export type * from "./settings/containers";
export type * from "./settings/images";
export type * from "./settings/inputs";
export type * from "./settings/rule-ids";
export type * from "./settings/services";
export type * from "./settings/targets";
export type * from "./settings/values";
export type { DangerId } from "../../mesos/dangers";
export type { ClientCertificate, Login } from "../../components/client-access";
export type { ClusterInputs } from "../../plan/cluster-inputs";
export type { GcpHostsArgs } from "../../components/hosts/gcp-value";
export type { MadeHost, PoolHost } from "../../components/hosts/gcp-hosts";
export { ConfigError, type Problem } from "../../config/problems/problem";
export { PreconditionError } from "../../engine/precondition";

// The building blocks of `Cluster`. They are exported for programs that need to read a cluster file,
// inspect the plan or declare nodes themselves.
export { clusterSpec, readClusterFile } from "./cluster-spec";
// eslint-disable-next-line @typescript-eslint/no-deprecated -- released programs import these names
export type { ClusterConfig, ClusterWords } from "../../legacy/api/config-types";
export type { ClusterSpec } from "../../config/spec";
export { prepareCluster, type MesosClusterArgs, type ProgramOwnership } from "./prepare-cluster";
export { planCluster } from "../../plan/cluster";
export type { PlanInputs, ResolvedImage } from "../../plan/inputs";
export type * from "../../plan/types";
export { ClusterInfrastructure, type ClusterInfrastructureArgs } from "../../components/infrastructure";
export {
  MesosAgent,
  MesosMaster,
  type MesosAgentArgs,
  type MesosMasterArgs,
} from "../../components/nodes/mesos-node";
export { ZookeeperEnsemble, type ZookeeperEnsembleArgs } from "../../components/nodes/zookeeper-ensemble";
export { SshHost, type SshHostArgs } from "../../components/hosts/ssh-host";
export type { HostConnection, RemoteShell } from "../../components/hosts/connection";

export * from "../../legacy/api/mesos-cluster";
export type * from "../../legacy/api/settings-types";
export type * from "../../legacy/api/gcp-hosts-types";
