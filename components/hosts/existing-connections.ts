// Connects to hosts that exist before the update. gcp-connections.ts connects to the machines that the stack creates.
import * as pulumi from "@pulumi/pulumi";
import type { HostConnection } from "./connection";
import { clientEngine } from "../../core/engine/provider-settings";
import { filesToStore } from "../../core/hosts/logins";
import { localHost } from "../../core/model/logical-names";
import { portableLogin } from "../../core/model/logins";
import type { PreparedCluster } from "../../core/model/cluster-change";
import { engineUrl, openBridges, providerOptions } from "../../core/hosts/provider-connections";
import { readRecord } from "../../core/records/cluster-record";
import { linkedEngine } from "../../core/pulumi/stack-folder";
import { ownStack } from "../../core/pulumi/program-state";
import { sshHostsOf } from "../../core/model/host-moves";
import type { SshHostPlan } from "../../core/model/plan";

/** Builds Pulumi's connection to the Docker engine of each host, by the host's key. */
export async function existingConnections(
  prepared: PreparedCluster,
): Promise<Record<string, HostConnection>> {
  const { plan, localEngine, hostEngines = {} } = prepared;
  const hosts = sshHostsOf(plan);
  if (hosts.length === 0)
    return { [localHost]: { ...(await localConnection(plan.cluster)), ...localEngine } };
  if (!pulumi.runtime.isDryRun()) openBridges(plan.cluster, hosts);
  const entries = hosts.map(async (host): Promise<[string, HostConnection]> => [
    host.key,
    { ...(await sshConnection(plan.cluster, host)), ...hostEngines[host.ip] },
  ]);
  return Object.fromEntries(await Promise.all(entries));
}

/** A cell of `runOn` is a local cluster on another machine's engine, to which a link in its stack's folder leads. */
async function localConnection(cluster: string): Promise<HostConnection> {
  // The record decides, because a user's own program has no such link, even if it is a cell's test.
  const isOnOtherMachine = readRecord(cluster)?.machine !== undefined;
  return isOnOtherMachine ? { engine: linkedEngine } : clientEngine();
}

/** The state stores this connection, so its login must work on a colleague's machine too. */
async function sshConnection(cluster: string, planned: SshHostPlan): Promise<HostConnection> {
  const host = { ...planned, login: portableLogin(planned.login, { stack: ownStack(), cluster }) };
  const { address, ...login } = host.login;
  const files = login.stored && JSON.stringify(await filesToStore(planned));
  return {
    engine: engineUrl(host),
    sshOptions: providerOptions(cluster, host),
    login: host.login,
    shell: { ...login, host: address, privateKey: undefined, outputs: { host, files } },
  };
}
