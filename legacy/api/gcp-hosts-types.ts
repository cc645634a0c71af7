/* eslint-disable @typescript-eslint/no-deprecated -- the deprecated forms refer to each other */
import type { ClusterConfig } from "./config-types";

type Target = Exclude<NonNullable<ClusterConfig["target"]>, string>;

/** @deprecated Use `GcpMachinesArgs`. */
export interface GcpHostsSettings {
  readonly region: string;
  readonly project?: string;
  readonly zones?: readonly string[];
  readonly count?: number;
  readonly machineType?: string;
  readonly machineImage?: string;
  readonly disk?: NonNullable<Target["disk"]>;
  readonly spot?: boolean;
  readonly labels?: Readonly<Record<string, string>>;
  readonly sshFrom?: readonly string[];
  readonly ttl?: string;
}
