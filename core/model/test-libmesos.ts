import type { MountSpec } from "./spec/spec";

/** The environment and mount that a test gets if the cluster sets `libmesos`. */
export interface TestLibmesos {
  /** The value of MESOS_NATIVE_JAVA_LIBRARY; absent if the user has set it. */
  readonly library?: string;
  /** The mount that makes the library available in the test's container. */
  readonly mount?: MountSpec;
  /** Whether to set LIBPROCESS_IP for the test. False if the user has already set it. */
  readonly setsAddress: boolean;
}
