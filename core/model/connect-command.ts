import { advise } from "../base/advice";

/** Returns the command to print beside a cluster's addresses, which this machine may be unable to open directly. */
export function connectCommandOf(cluster: string): string {
  return advise("connect", cluster, "--open");
}
