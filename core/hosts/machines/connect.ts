// Logging in to the machines of `runOn`, and to the machine of a cluster that a run has left there.
import { existsSync } from "node:fs";
import { shellQuoted } from "../../base/shell";
import type { ClusterSpec, SshHostSpec, SshTarget } from "../../model/spec/spec";
import type { WorkOptions } from "../../engine/docker";
import type { RemoteMachine } from "../../system/machine-selection";
import { HostError, SshLink } from "../../ssh/link";
import { where } from "../../ssh/login";
import { poolHosts } from "../hosts-of-stack";
import { logIn } from "../log-in";
import { usableLogin } from "../logins";
import { asRoot, prepareVariables, script } from "../script";
import { MachineConnection } from "./connection";

/** A machine of `runOn`, before its login. */
export interface ListedMachine extends Pick<RemoteMachine, "name" | "pool"> {
  readonly host: SshHostSpec;
}

/**
 * Lists a target's hosts, under the names by which their user knows them.
 * @throws PreconditionError if its pool does not exist
 */
export async function listMachines({
  hosts,
  hostsFrom: pool,
}: Pick<SshTarget, "hosts" | "hostsFrom">): Promise<ListedMachine[]> {
  const all = pool === undefined ? hosts : await poolHosts(pool);
  const byAddress = Map.groupBy(all, ({ login }) => login.address);
  return all.map((host) => {
    const { address, port } = host.login;
    const isAmbiguous = byAddress.get(address)?.length !== 1;
    return { name: host.writtenName ?? (isAmbiguous ? `${address}:${port}` : address), host, pool };
  });
}

/**
 * @param cluster one of the clusters that the machine will run, which decides between the users that could log in
 * @throws HostError
 */
export async function connectMachine(
  listed: ListedMachine,
  cluster: ClusterSpec,
  options: WorkOptions & { readonly prepare: boolean },
): Promise<MachineConnection> {
  return connectOver(await logIn({ ...listed.host, name: listed.name }, cluster, options), listed, options);
}

/** Like `connectMachine`, with a login that it takes over. */
export async function connectOver(
  link: SshLink,
  { name, pool }: ListedMachine,
  options: WorkOptions & { readonly prepare: boolean },
): Promise<MachineConnection> {
  if (!options.prepare || (await link.isUsable(options.signal)))
    return MachineConnection.over(link, { name, pool });
  await installDocker(link, options).finally(() => link.close());
  // Only a new login is in Docker's group.
  return MachineConnection.over(await SshLink.open(link.host, options.signal), { name, pool });
}

/** Logs in to a machine that a record names. @throws HostError */
export async function reconnect({ name, login, pool }: RemoteMachine): Promise<MachineConnection> {
  // The files with a pool's key and with a pinned host key last only as long as the process that wrote them.
  const needsKey = pool !== undefined && login.identity !== undefined && !existsSync(login.identity);
  const listed = needsKey ? await poolHosts(pool) : [];
  const { identity } = listed.find((host) => host.login.address === login.address)?.login ?? login;
  const link = await SshLink.open({ key: name, login: usableLogin({ login: { ...login, identity } }) });
  return MachineConnection.over(link, { name, pool });
}

async function installDocker(link: SshLink, { onProgress, signal }: WorkOptions): Promise<void> {
  const { key, login } = link.host;
  onProgress(`${key}: installing Docker`);
  const host = {
    name: where(link.host),
    user: login.user,
    needs: { cgroupV1: false, engineBelow: undefined },
  };
  const text = shellQuoted(script(["prepare"], prepareVariables(host, "run")));
  // The second step restores sshd's limits, which one login does not reach.
  const steps = ["prepare", "undo"].map((step) => `printf %s "$text" | { ${asRoot(step)}; }`);
  const { code, stderr } = await link.shell(`text=${text}; ${steps.join(" && ")}`, { timeout: 1800, signal });
  if (code !== 0)
    throw new HostError(`${key}: Docker could not be installed: ${stderr.trim().split("\n").at(-1) ?? ""}`);
}
