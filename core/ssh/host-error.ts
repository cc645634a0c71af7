/** Thrown if one of a cluster's hosts is unusable. The message names the host, the cause and the remedy. */
export class HostError extends Error {
  override readonly name = "HostError";
}
