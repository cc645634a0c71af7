/**
 * Matrices and clusters for scripts and tests. Start with {@link runMatrix}, {@link startCluster} or {@link upCluster}.
 * @packageDocumentation
 */
import "./node-check";

export { readMatrixFile, runMatrix } from "./matrix";
export type * from "./matrix-settings";
export type { RunMatrixOptions } from "./run-options";
export { formatReport, readReport } from "./report";
export type * from "../report/report-types";
export type { ReportFormat } from "../runs/results/renderers";
export type { Selection } from "../runs/selection";
export type { Timings } from "../runs/scheduling/order";
export type { LookAhead } from "../runs/scheduling/overlap";
export type { LineBatch, Phase } from "../worker/protocol";
export type { ReleasedEvent as RunEvent } from "../runs/events";
export type { Shard } from "../runs/shard";
export type {
  ReleasedCell as CellSpec,
  ReleasedDrill as DrillSpec,
  ReleasedMatrix as MatrixSpec,
} from "../../legacy/api/matrix-types";

export { startCluster, withCluster, type StartClusterOptions, type WithClusterOptions } from "./cluster";
export type { KillOptions, KillResult, LogOptions, RunningCluster, StartedCluster } from "./started-cluster";
export { DrillError, type DrillConfig, type DrillOptions, type DrillSettings } from "./drill";
export type {
  ClaimId,
  DifferenceKind,
  DrillMoment,
  DrillName,
  Guarantee,
} from "../../config/drills/drill-spec";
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
export type { Danger, DangerId } from "../../mesos/dangers";
export type { Change } from "../../plan/changes/types";

export { ConfigError, type Problem } from "../../config/problems/problem";
export { PreconditionError } from "../../engine/precondition";
export { ClusterError } from "./lending/cluster-error";

export type { ProgressOptions } from "./progress";
export type * from "./settings/args";
export type * from "./settings/cluster";
export type * from "./settings/containers";
export type * from "./settings/images";
export type * from "./settings/inputs";
export type * from "./settings/messages";
export type * from "./settings/rule-ids";
export type * from "./settings/services";
export type * from "./settings/targets";
export type * from "./settings/values";
export type { ClusterSource, MatrixSource } from "./sources";
export type { ClusterSpec, TestSpec } from "../../config/spec";
export { clusterSpec, readClusterFile } from "./cluster-spec";
export { matrixSpec } from "./specs";
export type * from "../../legacy/api/config-types";
// eslint-disable-next-line @typescript-eslint/no-deprecated -- released programs import this name
export type { RunOptions } from "./run-options";
