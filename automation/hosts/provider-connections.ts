import { createHash } from "node:crypto";
import { mkdirSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { HostConnection } from "../../components/hosts/connection";
import { localHost } from "../../plan/host-choice";
import type { PreparedCluster } from "../../plan/prepared-cluster";
import type { SshHostPlan } from "../../plan/types";
import { helperCommand, helperVariables } from "../../engine/helper-command";
import { bridgeOptions } from "../../engine/ssh/helpers";
import { pathOption, type Reachable, sshDestination, sshOptions } from "../../engine/ssh/login";
import { sshSettings } from "../../engine/ssh/settings";
import { engineAddress } from "../../engine/docker-address";
import { collect, startProgram } from "../../engine/program";

/** How long an idle connection stays open, in seconds. */
const idleSeconds = 60;

/** Builds Pulumi's connection to each host's Docker engine, keyed by host. */
export async function connections({
  plan,
  localEngine,
}: PreparedCluster): Promise<Record<string, HostConnection>> {
  const remote = plan.hosts.filter((host): host is SshHostPlan => host.kind === "ssh");
  if (remote.length === 0) return { [localHost]: { engine: await engineAddress(), ...localEngine } };
  const prepared = new Set(plan.setups.filter(({ prepare }) => prepare).map(({ host }) => host));
  const entries = await Promise.all(
    remote.map(async (host): Promise<[string, HostConnection]> => {
      const { address, ...login } = host.login;
      const options = await workingOptions(host, plan.cluster);
      // Stop new sessions from using the shared connection. Preparing a host may add its user to the docker group, but
      // an existing connection keeps the old groups. The provider opens a new one after the preparation.
      if (prepared.has(host.key)) await ssh(["-Ostop", ...options], host);
      const shell = { ...login, host: address, privateKey: undefined };
      return [host.key, { engine: engineUrl(host), sshOptions: options, login: host.login, shell }];
    }),
  );
  return Object.fromEntries(entries);
}

/** The address of a host's engine for Pulumi's Docker provider. */
export function engineUrl({ login: { user, address, port } }: Reachable): string {
  // An unusual name, such as a domain account, can only have come from the ssh configuration, which supplies it again.
  return `ssh://${/^[\w.-]+$/.test(user) ? `${user}@` : ""}${address}:${port}`;
}

/** The options with which the Docker provider's ssh logs in to the host. */
export async function directOptions(host: Reachable, cluster: string): Promise<string[]> {
  const { login } = host;
  return [...sshOptions(login, await sshSettings(sshDestination(login))), ...sharing([cluster, login])];
}

/**
 * Chooses the provider's ssh options by trying them. The bridge is needed if the login shell prints anything, or if only
 * the user's own connection gets in. Trying also opens the shared connection, without which the provider would open many
 * at once and exceed sshd's default MaxStartups limit.
 */
async function workingOptions(host: Reachable, cluster: string): Promise<string[]> {
  const direct = await directOptions(host, cluster);
  if ((await ssh(direct, host, "echo ok")) === "ok\n") return direct;
  await ssh(["-Ostop", ...direct], host);
  const order = Buffer.from(JSON.stringify({ key: host.key, login: host.login })).toString("base64url");
  const bridged = [
    ...bridgeOptions([...helperCommand("engine/ssh/bridge-main"), order]),
    ...sharing([cluster, order]),
  ];
  // A failure is ignored here, because the provider reports it.
  await ssh(bridged, host, "true");
  return bridged;
}

/** Runs ssh and returns its stdout. */
async function ssh(options: readonly string[], { login }: Reachable, ...command: string[]): Promise<string> {
  // Do not pipe stderr, because ssh's background control master may keep it open. Detach ssh, so that Ctrl-C does not
  // cut the connection while Pulumi finishes its operations.
  const { child, ended } = startProgram("ssh", [...options, ...sshDestination(login), ...command], {
    stdio: ["ignore", "pipe", "ignore"],
    env: helperVariables(),
    timeout: 30,
    detached: true,
  });
  const stdout = collect(child.stdout);
  await ended;
  return stdout();
}

/** The options with which all of a provider's ssh processes share one connection, which closes when idle. */
function sharing(identity: unknown): string[] {
  const socket = controlPath(identity);
  // Create the folder for the control socket, because ssh does not create it.
  mkdirSync(path.dirname(socket), { recursive: true, mode: 0o700 });
  return ["-oControlMaster=auto", pathOption("ControlPath", socket), `-oControlPersist=${idleSeconds}`];
}

/**
 * Returns the path of ssh's control socket. The path must be short, because socket paths are limited in length.
 * It must also be stable, because it is stored in Pulumi's state with the provider's settings.
 */
function controlPath(identity: unknown): string {
  const name = createHash("sha256").update(JSON.stringify(identity)).digest("hex").slice(0, 10);
  return path.join(os.homedir(), ".ssh", `mm-${name}`);
}
