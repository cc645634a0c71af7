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

/** The full name of the running program's stack. */
export function ownStack(): string {
  return `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
}

/** Builds Pulumi's connection to each host's Docker engine, keyed by host. */
export async function connections({
  plan,
  localEngine,
  hostEngines = {},
}: PreparedCluster): Promise<Record<string, HostConnection>> {
  const remote = plan.hosts.filter((host) => host.kind === "ssh");
  if (remote.length === 0) {
    // A user's own program has no link in its folder, even if it is a cell's test.
    const isOfRun = readRecord(plan.cluster)?.machine !== undefined;
    return {
      [localHost]: { ...(isOfRun ? { engine: linkedEngine } : await clientEngine()), ...localEngine },
    };
  }
  const { cluster } = plan;
  if (!pulumi.runtime.isDryRun()) openBridges(cluster, remote);
  const entries = await Promise.all(
    remote.map(async (own): Promise<[string, HostConnection]> => {
      const host = { ...own, login: portableLogin(own.login, { stack: ownStack(), cluster }) };
      const { address, ...login } = host.login;
      const files = login.stored && JSON.stringify(await filesToStore(own));
      const shell = { ...login, host: address, privateKey: undefined, outputs: { host, files } };
      const provider = { engine: engineUrl(host), sshOptions: providerOptions(cluster, host) };
      return [host.key, { ...provider, login: host.login, shell, ...hostEngines[host.ip] }];
    }),
  );
  return Object.fromEntries(entries);
}
