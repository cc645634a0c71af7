/** The exports of `mesos-matrix/automation`: matrices and clusters for scripts and tests. */
import "./node-check";

export { loadClusterFile as readClusterFile } from "../../config/load";
export { ConfigError, type Problem } from "../../config/problems/problem";
export type { ClusterSpec, TestSpec } from "../../config/spec";
export type { Endpoints, NodeEndpoint } from "../clusters/access/endpoints";
export { readMatrixFile, runMatrix, type RunOptions } from "./matrix";
export { PreconditionError } from "../../engine/precondition";
export type { CellResult, DrillResult, RunReport, Verdict } from "../report/run-report";
export type { Selection } from "../runs/selection";
export type { Shard } from "../runs/shard";
export type {
  ReleasedCell as CellSpec,
  ReleasedEvent as RunEvent,
  ReleasedMatrix as MatrixSpec,
} from "../runs/released";
export { ClusterError, withCluster, type RunningCluster, type WithClusterOptions } from "./cluster";
export { DrillError, type DrillConfig, type DrillOptions } from "./drill";
export { clusterSpec, matrixSpec, type ClusterConfig, type MatrixConfig } from "./specs";
// eslint-disable-next-line @typescript-eslint/no-deprecated -- released programs import these names
export type { ClusterWords, MatrixWords } from "./specs";
