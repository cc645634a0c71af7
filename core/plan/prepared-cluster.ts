import type { ClusterSpec } from "../config/spec";
import type { Ownership } from "./inputs";
import type { ClusterPlan } from "./types";

/**
 * A cluster that is ready to be created. Creation, readiness checks, tests and status all use this value instead of
 * planning again, so they all work from the same plan.
 */
export interface PreparedCluster {
  /**
   * The cluster's spec, which is used to read secrets and files when the cluster is created. It is never saved, because
   * it may contain secrets.
   */
  readonly spec: ClusterSpec;
  readonly ownership: Ownership;
  readonly plan: ClusterPlan;
  /** The keys of the existing cluster's nodes whose data is gone, with their host or its disk. Absent if there are none. */
  readonly lost?: readonly string[];
  /** Kept out of the plan, because these traits change no existing container. */
  readonly localEngine?: EngineTraits;
  /** The same for ssh hosts, by their IP address. */
  readonly hostEngines?: Readonly<Record<string, EngineTraits>>;
}

/** The properties of an engine that affect how containers are declared. */
export interface EngineTraits {
  /** The most files that the engine can let a container open, if known. */
  readonly openFiles?: number | undefined;
  /** Whether the engine is Podman. */
  readonly onPodman?: boolean | undefined;
  /** The engine's default log driver. Default: json-file, as on a new installation. */
  readonly logDriver?: string | undefined;
}
