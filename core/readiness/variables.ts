/** If this environment variable is set, the readiness resource also writes its failure as JSON to the named file. */
export const reportVariable = "MESOS_MATRIX_READINESS_REPORT";

/** An environment variable that is set if this update creates all of a cluster's containers, so that no rollout is needed. */
export const newClusterVariable = "MESOS_MATRIX_NEW_CLUSTER";

/** An environment variable that is set if a cell starts the user's containers itself, once it records them. */
export const cellStartsVariable = "MESOS_MATRIX_CELL_STARTS_CONTAINERS";
