/** The exports of `mesos-matrix`: components for your own Pulumi program (docs/library.md). */
// Our declarations use ErrorOptions, which the ES2020 target of `pulumi new typescript` lacks.
/// <reference lib="es2022.error" preserve="true" />
import "../core/launch/require-node";
import "./program/link-installation";

export { Cluster } from "./cluster";
export { GcpHosts } from "./hosts/gcp-hosts";
export { readStackSettings, type StackSettings } from "./program/stack-config";
export type * from "./settings/args";
export type * from "./settings/cluster.generated";
export type * from "./settings/inputs";
export type * from "./settings/open-keys";
export type { DangerId } from "../core/mesos/dangers";
export type { ClientCertificate, Login } from "./client-access";
export type { ClusterInputs } from "./cluster-inputs";
export type { GcpHostsArgs } from "./hosts/gcp-value";
export type { MadeHost, PoolHost } from "./hosts/gcp-hosts";
export { ConfigError, type Problem } from "../core/validation/problem";
export { PreconditionError } from "../core/base/errors";

// The building blocks of `Cluster`. They are exported for programs that need to read a cluster file,
// inspect the plan or declare nodes themselves. test/unit/resources/library.test.ts shows how to declare each part.
export { clusterSpec, readClusterFile } from "./program/cluster-spec";
export type { ClusterSpec } from "../core/model/spec/spec";
export { prepareCluster, type ProgramOwnership } from "./program/prepare-cluster";
export { type MesosClusterArgs } from "./cluster-args";
export { planCluster } from "../core/plan/cluster";
export type { PlanInputs, ResolvedImage } from "../core/model/inputs";
export type * from "../core/model/plan";
export { ClusterInfrastructure, type ClusterInfrastructureArgs } from "./infrastructure";
export { MesosAgent, MesosMaster, type MesosAgentArgs, type MesosMasterArgs } from "./nodes/mesos-node";
export { ZookeeperEnsemble, type ZookeeperEnsembleArgs } from "./nodes/zookeeper-ensemble";
export { SshHost, type SshHostArgs } from "./hosts/ssh-host";
export type { HostConnection, RemoteShell } from "./hosts/connection";
