import { createHash } from "node:crypto";
import { mkdirSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { HostConnection } from "../../components/hosts/connection";
import type { SshLogin } from "../../config/spec";
import { localHost } from "../../plan/host-choice";
import type { ClusterPlan, SshHostPlan } from "../../plan/types";
import { pathOption, sshDestination, sshOptions } from "../../engine/ssh/login";
import { remoteShell } from "./provider-login";
import { engineAddress } from "../../engine/docker-address";
import { startProgram } from "../../engine/program";

/** How long an idle connection stays open, in seconds. */
const idleSeconds = 60;

/** Builds Pulumi's connection to each host's Docker engine, keyed by host. */
export async function connections(plan: ClusterPlan): Promise<Record<string, HostConnection>> {
  const remote = plan.hosts.filter((host): host is SshHostPlan => host.kind === "ssh");
  if (remote.length === 0) return { [localHost]: { engine: await engineAddress() } };
  const entries = await Promise.all(
    remote.map(async (host): Promise<[string, HostConnection]> => {
      return [host.key, { ...sshConnection(host.login, plan.cluster), shell: await remoteShell(host) }];
    }),
  );
  const prepared = new Set(plan.setups.filter(({ prepare }) => prepare).map(({ host }) => host));
  await Promise.all(
    remote.map(({ key, login }) =>
      (prepared.has(key) ? stopSharingConnection : openMaster)(login, plan.cluster),
    ),
  );
  return Object.fromEntries(entries);
}

/**
 * Builds the connection settings for Pulumi's Docker provider. All of its ssh processes share one connection,
 * which closes when idle.
 */
export function sshConnection(login: SshLogin, cluster: string): HostConnection {
  const { user, address, port } = login;
  // Create the folder for the control socket, because ssh does not create it.
  mkdirSync(path.dirname(controlPath(login, cluster)), { recursive: true, mode: 0o700 });
  return { engine: `ssh://${user}@${address}:${port}`, sshOptions: providerOptions(login, cluster), login };
}

/**
 * Opens the shared ssh connection in advance. Otherwise the provider would open many connections at once and
 * exceed sshd's default MaxStartups limit. A failure is ignored here, because the provider reports it.
 */
function openMaster(login: SshLogin, cluster: string): Promise<void> {
  return ssh([...providerOptions(login, cluster), ...sshDestination(login), "true"]);
}

/**
 * Stops new sessions from using the shared ssh connection that the preview opened. Preparing a host may add
 * its user to the docker group, but an existing connection keeps the old groups. The provider opens a new
 * connection after the preparation, when sshd's limits have been raised.
 */
function stopSharingConnection(login: SshLogin, cluster: string): Promise<void> {
  return ssh(["-Ostop", ...providerOptions(login, cluster), ...sshDestination(login)]);
}

async function ssh(args: readonly string[]): Promise<void> {
  // Do not use pipes, because ssh's background control master would keep them open.
  await startProgram("ssh", args, { stdio: "ignore", timeout: 30 }).ended;
}

function providerOptions(login: SshLogin, cluster: string): string[] {
  return [
    ...sshOptions(login),
    "-oControlMaster=auto",
    pathOption("ControlPath", controlPath(login, cluster)),
    `-oControlPersist=${idleSeconds}`,
  ];
}

/**
 * Returns the path of ssh's control socket. The path must be short, because socket paths are limited in length.
 * It must also be stable, because it is stored in Pulumi's state with the provider's settings.
 */
function controlPath(login: SshLogin, cluster: string): string {
  const name = createHash("sha256")
    .update(JSON.stringify([cluster, login]))
    .digest("hex")
    .slice(0, 10);
  return path.join(os.homedir(), ".ssh", `mm-${name}`);
}
