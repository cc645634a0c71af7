/**
 * Matrices and clusters for scripts and tests. Start with {@link runMatrix}, {@link startCluster} or {@link upCluster}.
 * @packageDocumentation
 */
// Our declarations use ErrorOptions, which the ES2020 target of `pulumi new typescript` lacks.
/// <reference lib="es2022.error" preserve="true" />
import "../../core/launch/require-node";

export { matrixSpec, readMatrixFile, runMatrix } from "./matrix";
export type * from "./matrix-settings.generated";
export type * from "./matrix-settings";
export type { RunMatrixOptions } from "./run-options";
export { formatReport, readReport } from "./report";
export type * from "../report/report-types.generated";
export type { ReportFormat } from "../report/renderers";
export type { Selection } from "../runs/selection/selection";
export type { Timings } from "../runs/scheduling/order";
export type { LookAhead } from "../runs/run-options";
export type { LineBatch, Phase } from "../worker/protocol";
export type { RunEvent } from "../runs/events";
export type { Shard } from "../runs/selection/selection";

export { startCluster, withCluster, type StartClusterOptions, type WithClusterOptions } from "./cluster";
export type { KillOptions, KillResult, LogOptions, RunningCluster, StartedCluster } from "./started-cluster";
export { DrillError, type DrillConfig, type DrillOptions } from "./drill";
export type {
  ClaimId,
  DifferenceKind,
  DrillMoment,
  DrillName,
  DrillSpec,
  Guarantee,
} from "../../core/model/spec/drill-spec";
export type { Endpoints, NodeEndpoint, ServiceEndpoint } from "../clusters/access/endpoints";

export {
  DangerError,
  destroyCluster,
  previewCluster,
  upCluster,
  type DestroyOptions,
  type PreviewResult,
  type UpOptions,
  type UpResult,
} from "./lasting-cluster";
export { connectCluster, type ClusterConnection } from "./connection";
export type { Danger, DangerId } from "../../core/mesos/dangers";
export type { Change } from "../../core/model/changes";

export { ConfigError, type Problem } from "../../core/validation/problem";
export { PreconditionError } from "../../core/base/errors";
export { ClusterError } from "../../core/model/cluster-error";

export type { ProgressOptions } from "./progress";
export type * from "../../components/settings/args";
export type * from "../../components/settings/cluster.generated";
export type * from "../../components/settings/inputs";
export type * from "../../components/settings/open-keys";
export type { ClusterSource, MatrixSource } from "./spec-from-argument";
export type { CellSpec, ClusterSpec, MatrixSpec, TestSpec } from "../../core/model/spec/spec";
export { clusterSpec, readClusterFile } from "../../components/program/cluster-spec";
