// The environment variables that steer a Pulumi update: its program, and the commands that its resources run.

/** If this environment variable is set, the readiness resource also writes its failure as JSON to the named file. */
export const reportVariable = "MESOS_MATRIX_READINESS_REPORT";

/** An environment variable that is set if this update creates all of a cluster's containers, so that no rollout is needed. */
export const newClusterVariable = "MESOS_MATRIX_NEW_CLUSTER";

/** An environment variable that is set if a cell starts the user's containers itself, once it records them. */
export const cellStartsVariable = "MESOS_MATRIX_CELL_STARTS_CONTAINERS";

/** The variable in which the command that deploys the apps gets the ids that it may delete, as JSON. */
export const deletableVariable = "MESOS_MATRIX_DELETABLE_APPS";

/**
 * If this environment variable is set and not empty, the Pulumi program resolves its images again. A variable
 * is needed because `pulumi up` does not accept our command-line flags.
 */
export const refreshVariable = "MESOS_MATRIX_REFRESH_IMAGES";
