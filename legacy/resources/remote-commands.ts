import type { HostConnection } from "../../components/hosts/connection";
import { ownerOf } from "../../core/plan/logical-names";
import { ownState } from "../../core/pulumi/program-state";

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

/** Whether an earlier release has set up the cluster's hosts, with remote commands. */
async function hasRemoteCommands(cluster: string): Promise<boolean> {
  return (await ownState()).some(
    ({ urn }) => urn.includes(":SshHost$command:remote:Command::") && (ownerOf(urn) ?? cluster) === cluster,
  );
}
