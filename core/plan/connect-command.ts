/** Returns the command to print beside a cluster's addresses, which this machine may be unable to open directly. */
export function connectCommandOf(cluster: string): string {
  return `mesos-matrix connect ${cluster} --open`;
}
