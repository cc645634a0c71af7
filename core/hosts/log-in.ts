import * as os from "node:os";
import type { ClusterSpec, SshHostSpec, SshLogin } from "../model/spec/spec";
import type { WorkOptions } from "../engine/docker";
import { isDenial, type LoginError, SshLink } from "../ssh/link";
import { type Reachable, type SshSettings, sshSettings } from "../ssh/login";
import { hasLoginFiles, isSameLogin } from "../ssh/stored-login";
import { ownFiles, portableLogin } from "../model/logins";
import type { HostLogin } from "../model/plan";
import { recordedHosts } from "../records/host-record";
import { checkHost } from "./check";
import { usableLogin } from "./logins";

/**
 * Logs in to a host of the cluster's file. A port or user that the file omits comes from the user's ssh configuration.
 * The link's login has both, so that the plan and all later connections agree on them.
 * @throws HostError
 */
export async function logIn(
  host: SshHostSpec,
  spec: ClusterSpec,
  { onProgress, signal }: WorkOptions,
): Promise<SshLink> {
  const { port, users } = await choices(host, spec.name);
  const open = (user: string): Promise<SshLink> =>
    withOwnOrStoredKey(
      { key: host.name, login: usableLogin({ ...host, login: { ...host.login, port, user } }) },
      spec.name,
      signal,
    );
  const denials: LoginError[] = [];
  let unfit: string | undefined;
  for (const user of users) {
    const link = await open(user).catch((error: unknown) => {
      if (!isDenial(error)) throw error;
      denials.push(error);
    });
    if (link === undefined) continue;
    if (users.length === 1 || user === "root" || (await isFit(link, spec))) {
      if (user !== users[0])
        onProgress(`${host.name}: using the user ${user}; set user: to skip trying ${users[0] ?? ""}`);
      return link;
    }
    unfit ??= user;
    await link.close();
  }
  // Prefer a user who can log in, so that the host's check says what that user lacks.
  if (unfit !== undefined) return open(unfit);
  throw denials[0] ?? new Error(`there is no user to try on ${host.name}`);
}

/** Logs in with the files that the cluster's file names. If they are missing here or refused, the stack's login is used. */
async function withOwnOrStoredKey(
  host: Reachable,
  cluster: string,
  signal: AbortSignal | undefined,
): Promise<SshLink> {
  const { key, login } = host;
  const stored = ownFiles(login).length === 0 ? undefined : storedLogin(cluster, login);
  try {
    if (stored === undefined || hasLoginFiles(login)) return await SshLink.open(host, signal);
  } catch (error) {
    if (stored === undefined || !isDenial(error)) throw error;
  }
  return SshLink.open({ key, login: stored }, signal);
}

function storedLogin(cluster: string, login: SshLogin): HostLogin | undefined {
  // The cluster's file may name a new host key for the same machine.
  const { hostKey } = login;
  const { stored } =
    recordedHosts(cluster).find((one) => isSameLogin({ ...one.login, hostKey }, login))?.login ?? {};
  return stored && portableLogin(login, stored);
}

/**
 * Lists the users to try if the file names none. A running cluster keeps its user. Root, the documented default, comes
 * after a `User` in the ssh configuration, but before ssh's own default, the name of the local user.
 */
function usersToTry(names: { recorded: string | undefined; ssh: string; local: string }): string[] {
  const { recorded, ssh, local } = names;
  const usual = ssh === local ? ["root", ssh] : [ssh, "root"];
  return [...new Set(recorded === undefined ? usual : [recorded, ...usual])];
}

/** The user's ssh configuration for each host of a cluster's file, because planning logs in twice. */
const configured = new WeakMap<SshHostSpec, SshSettings>();

async function choices(host: SshHostSpec, cluster: string): Promise<{ port: number; users: string[] }> {
  const { login, omitted = [] } = host;
  if (omitted.length === 0) return { port: login.port, users: [login.user] };
  const settings =
    configured.get(host) ??
    (await sshSettings([
      ...(omitted.includes("port") ? [] : ["-p", String(login.port)]),
      ...(omitted.includes("user") ? [] : ["-l", login.user]),
      "--",
      login.address,
    ]));
  configured.set(host, settings);
  const port = Number(settings.get("port") ?? login.port);
  const ssh = settings.get("user");
  if (ssh === undefined || !omitted.includes("user")) return { port, users: [login.user] };
  const recorded = recordedHosts(cluster).find(
    (one) => one.login.address === login.address && one.login.port === port,
  );
  return { port, users: usersToTry({ recorded: recorded?.login.user, ssh, local: os.userInfo().username }) };
}

/** Whether the host passes its check with this login. A check that cannot run is repeated and reported later. */
function isFit(link: SshLink, spec: ClusterSpec): Promise<boolean> {
  return checkHost(link, spec).then(
    ({ problems }) => problems.length === 0,
    () => false,
  );
}
