import type { HostConnection } from "../../../components/hosts/connection";
import { hasRemoteCommands } from "../inventory/resource-history";

/** Tells each connection whether an earlier release has set up the cluster's hosts, with remote commands. */
export async function withRemoteCommands(
  cluster: string,
  hosts: Readonly<Record<string, HostConnection>>,
): Promise<Record<string, HostConnection>> {
  const adoptRemoteCommands = await hasRemoteCommands(cluster);
  return Object.fromEntries(
    Object.entries(hosts).map(([key, host]) => [key, { ...host, adoptRemoteCommands }]),
  );
}
