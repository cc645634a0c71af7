import { createHash } from "node:crypto";
import { shellQuoted } from "../base/shell";
import { helperCommand, helperVariables } from "../system/helper-command";
import { startProgram } from "../system/program";
import { type Reachable, sshDestination } from "../ssh/login";
import { isSameLogin } from "../ssh/stored-login";
import type { HostPlan, SshHostPlan } from "../model/plan";
import { workerVariable } from "../system/leftover-processes";
import { isSameHost } from "../model/logical-names";

type Bridged = Reachable & Partial<Pick<SshHostPlan, "id" | "ip">>;

/** How long an idle connection stays open, in seconds. */
const idleSeconds = 60;

/** Starts each {@link engineUrl}. In Pulumi's output, it marks an error about a host's engine. */
export const engineScheme = "ssh://";

/** The address of a host's engine for Pulumi's Docker provider. */
export function engineUrl({ login: { user, address, port } }: Reachable): string {
  // The bridge has the real login, so a name that a URL cannot hold, such as a domain account, is left out.
  return `${engineScheme}${/^[\w.-]+$/.test(user) ? `${user}@` : ""}${address}:${port}`;
}

/**
 * The options for the Docker provider's ssh, which talks to our bridge (core/ssh/bridge-main.ts). They depend neither
 * on this machine nor on its ssh. All of a provider's ssh processes share one bridge, which ends when it is idle.
 * @param socketOf the host that the shared connection is named after
 */
export function providerOptions(cluster: string, host: Bridged, socketOf = host): string[] {
  const { key, login } = host;
  const order = Buffer.from(JSON.stringify({ key, login })).toString("base64url");
  const { address, port, user, hostKey } = socketOf.login;
  // A login may lead to another machine after the hosts' addresses have changed.
  const machine = socketOf.id === undefined ? [] : [socketOf.id, socketOf.ip];
  const name = createHash("sha256")
    .update(JSON.stringify([cluster, address, port, user, hostKey, ...machine]))
    .digest("hex");
  return [
    ...bridgeOptions([...helperCommand("engine/ssh/bridge-main"), order]),
    // ssh expands the tilde. The name is short, because socket paths are limited in length.
    "-oControlMaster=auto",
    `-oControlPath=~/.ssh/mm-${name.slice(0, 10)}`,
    `-oControlPersist=${idleSeconds}`,
  ];
}

/**
 * Starts each host's bridge while Pulumi is still busy with other things. The provider would otherwise start one for each
 * of its first requests. A failure is ignored, because the provider reports it.
 */
export function openBridges(cluster: string, hosts: readonly Bridged[]): void {
  for (const host of hosts) void ssh(providerOptions(cluster, host), host, "true");
}

/**
 * Opens the bridges for a refresh, which comes before the program and so uses the logins in the state. If a host's login
 * or address has changed, the bridge that those settings lead to uses the new one.
 */
export async function openBridgesForRefresh(
  cluster: string,
  deployed: readonly SshHostPlan[],
  planned: readonly HostPlan[],
): Promise<void> {
  for (const old of deployed) {
    const now = planned.find(
      (host) => host.kind === "ssh" && isSameHost(host, old) && host.login.address !== "",
    );
    if (now?.kind !== "ssh" || (old.ip === now.ip && isSameLogin(old.login, now.login)))
      openBridges(cluster, [old]);
    else {
      await closeBridges(cluster, [old]);
      await ssh(providerOptions(cluster, now, old), now, "true");
    }
  }
}

export async function closeBridges(cluster: string, hosts: readonly Bridged[]): Promise<void> {
  await Promise.all(hosts.map((host) => ssh(["-Oexit", ...providerOptions(cluster, host)], host)));
}

function ssh(options: readonly string[], { login }: Reachable, ...command: string[]): Promise<unknown> {
  // Pipe nothing, because ssh's background control master may keep a pipe open. Detach ssh, so that Ctrl-C does not cut
  // the connection while Pulumi finishes its operations. A removal uses the bridge too, so it is not a leftover process.
  const env = { ...helperVariables(), [workerVariable]: undefined };
  const args = [...options, ...sshDestination(login), ...command];
  return startProgram("ssh", args, { stdio: "ignore", env, timeout: 30, detached: true }).ended;
}

/**
 * The options for an ssh that talks only to a bridge (bridge.ts), over a pipe, and so needs no configuration and no host
 * key.
 * @param bridge the command that starts the bridge
 */
function bridgeOptions(bridge: readonly string[]): string[] {
  return [
    ...["-F", "/dev/null", "-oBatchMode=yes", "-oLogLevel=ERROR"],
    `-oProxyCommand=${bridge.map(shellQuoted).join(" ").replaceAll("%", "%%")}`,
    ...["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oGlobalKnownHostsFile=/dev/null"],
    // A control master ends a killed client's session only when it next wakes up, and the provider waits for that.
    ...["-oServerAliveInterval=1", "-oServerAliveCountMax=600"],
  ];
}
