import * as pulumi from "@pulumi/pulumi";
import type { HostConnection } from "../../../components/hosts/connection";
import { engineAddress } from "../../../engine/docker-address";
import { filesOf } from "../../../engine/ssh/stored-login";
import { localHost } from "../../../plan/host-choice";
import { portableLogin } from "../../../plan/hosts/logins";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import type { SshHostPlan } from "../../../plan/types";
import { engineUrl, openBridges, providerOptions } from "./provider-connections";

/** The full name of the running program's stack. */
export function ownStack(): string {
  return `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
}

/** Builds Pulumi's connection to each host's Docker engine, keyed by host. No connection names a file of this machine. */
export async function connections({
  plan,
  localEngine,
}: PreparedCluster): Promise<Record<string, HostConnection>> {
  const remote = plan.hosts.filter((host): host is SshHostPlan => host.kind === "ssh");
  if (remote.length === 0) return { [localHost]: { engine: await engineAddress(), ...localEngine } };
  const { cluster } = plan;
  if (!pulumi.runtime.isDryRun()) openBridges(cluster, remote);
  const entries = await Promise.all(
    remote.map(async (own): Promise<[string, HostConnection]> => {
      const host = { ...own, login: portableLogin(own.login, { stack: ownStack(), cluster }) };
      const { address, ...login } = host.login;
      const files = login.stored && JSON.stringify(await filesOf(own));
      const shell = { ...login, host: address, privateKey: undefined, outputs: { host, files } };
      return [
        host.key,
        { engine: engineUrl(host), sshOptions: providerOptions(cluster, host), login: host.login, shell },
      ];
    }),
  );
  return Object.fromEntries(entries);
}
