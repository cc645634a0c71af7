import * as pulumi from "@pulumi/pulumi";
import type { HostConnection } from "./connection";
import { engineAddress } from "../../core/engine/docker-address";
import { readLoginFiles, type LoginFiles } from "../../core/ssh/stored-login";
import { needsNoPassphrase } from "../../core/ssh/tools";
import { localHost } from "../../core/placement/host-choice";
import { portableLogin } from "../../core/model/logins";
import type { PreparedCluster } from "../../core/model/cluster-change";
import type { HostLogin, SshHostPlan } from "../../core/model/plan";
import { earlierFiles } from "../../core/inventory/resource-history";
import { engineUrl, openBridges, providerOptions } from "../../core/hosts/provider-connections";
import { readRecord } from "../../core/records/cluster-record";
import { linkedEngine } from "../../core/pulumi/stack-folder";

/** The full name of the running program's stack. */
export function ownStack(): string {
  return `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
}

/** Builds Pulumi's connection to each host's Docker engine, keyed by host. No connection names a file of this machine. */
export async function connections({
  plan,
  localEngine,
  hostEngines = {},
}: PreparedCluster): Promise<Record<string, HostConnection>> {
  const remote = plan.hosts.filter((host) => host.kind === "ssh");
  if (remote.length === 0) {
    // A user's own program has no link in its folder, even if it is a cell's test.
    const isOfRun = readRecord(plan.cluster)?.machine !== undefined;
    return { [localHost]: { engine: isOfRun ? linkedEngine : await engineAddress(), ...localEngine } };
  }
  const { cluster } = plan;
  if (!pulumi.runtime.isDryRun()) openBridges(cluster, remote);
  const entries = await Promise.all(
    remote.map(async (own): Promise<[string, HostConnection]> => {
      const host = { ...own, login: portableLogin(own.login, { stack: ownStack(), cluster }) };
      const { address, ...login } = host.login;
      const files = login.stored && JSON.stringify(await filesToStore(own, host.login));
      const shell = { ...login, host: address, privateKey: undefined, outputs: { host, files } };
      const provider = { engine: engineUrl(host), sshOptions: providerOptions(cluster, host) };
      return [host.key, { ...provider, login: host.login, shell, ...hostEngines[host.ip] }];
    }),
  );
  return Object.fromEntries(entries);
}

/**
 * Chooses the files that the stack keeps for a host. A key that needs a passphrase works only through this machine's ssh
 * agent, so it must not replace a stored key with which other machines can log in.
 */
export async function filesToStore(own: SshHostPlan, stored: HostLogin): Promise<LoginFiles> {
  const files = await readLoginFiles(own);
  const { identity } = own.login;
  if (identity === undefined || (await needsNoPassphrase(identity))) return files;
  const { privateKey, certificate } = (await earlierFiles(stored)) ?? {};
  if (privateKey === undefined) {
    await pulumi.log.warn(
      `the key of ${own.key} works only through an ssh agent, so it is not stored with the stack\nother machines need it in their agent, or set identity: to a key without a passphrase`,
    );
  }
  return { ...files, privateKey, certificate };
}
