/** The name of a cluster's Docker network. It must never change, because running clusters are looked up by it. */
export function networkName(cluster: string): string {
  return `${cluster}-net`;
}
