import * as os from "node:os";
import * as path from "node:path";
import type { SshLogin } from "../model/spec/spec";
import type { HostLogin } from "../model/plan";
import { runProgram } from "../system/program";

/** An ssh host: its name in messages (`key`, such as `h1`) and its login settings. */
export interface Reachable {
  readonly key: string;
  readonly login: HostLogin;
}

/** The timeout for both the TCP connection and the ssh handshake, unless the user's configuration sets one. */
const connectSeconds = 7;

/** Settings that suit an interactive login but would break ours, with the values that turn them off. */
const interactive = {
  ClearAllForwardings: "yes",
  ForkAfterAuthentication: "no",
  ForwardX11: "no",
  PermitLocalCommand: "no",
  SessionType: "default",
  StdinNull: "no",
};

/** Other ways in which ssh may come to trust a host key. They are off if the cluster's file says which keys to trust. */
const otherTrust = {
  GlobalKnownHostsFile: "none",
  KnownHostsCommand: "none",
  NoHostAuthenticationForLocalhost: "no",
  UpdateHostKeys: "no",
  VerifyHostKeyDNS: "no",
};

/**
 * The options for every login. They leave the route, the keys and the trusted hosts to the user's configuration, unless
 * the cluster's file sets them. There are no prompts, so an unknown host key is rejected by default.
 */
export function sshOptions(login: SshLogin, settings: SshSettings): string[] {
  const { identity, knownHosts, hostKey } = login;
  // Set only what this ssh has listed, because an older one fails on an option that it does not know.
  const known = (options: Readonly<Record<string, string>>): string[] =>
    Object.entries(options).flatMap(([name, value]) =>
      settings.has(name.toLowerCase()) ? [`-o${name}=${value}`] : [],
    );
  return [
    "-T",
    "-oBatchMode=yes",
    // At this level ssh says why a login or a forward failed, and little else.
    "-oLogLevel=INFO",
    "-oRemoteCommand=none",
    ...known(interactive),
    ...(Number(settings.get("connecttimeout")) > 0 ? [] : [`-oConnectTimeout=${connectSeconds}`]),
    // Send keepalives, so that a dead host is detected within half a minute.
    "-oServerAliveInterval=10",
    "-oServerAliveCountMax=3",
    ...(identity === undefined ? [] : ["-oIdentitiesOnly=yes", ...identityOption(identity)]),
    ...(knownHosts === undefined
      ? []
      : ["-oStrictHostKeyChecking=yes", pathOption("UserKnownHostsFile", knownHosts), ...known(otherTrust)]),
    // Without this, ssh would look the pinned key up under the HostName of an alias.
    ...(hostKey === undefined ? [] : [`-oHostKeyAlias=${pinnedName(login)}`, "-oCheckHostIP=no"]),
  ];
}

/** Resolves the path of a login's file, which may begin with `~/`. */
export function loginFilePath(file: string): string {
  return path.resolve(file.replace(/^~(?=\/)/, os.homedir()));
}

/** The content of a known_hosts file that accepts only this key for the host. */
export function pinnedLine(login: SshLogin, hostKey: string): string {
  return `${pinnedName(login)} ${hostKey}\n`;
}

function pinnedName({ address, port }: SshLogin): string {
  return port === 22 ? address : `[${address}]:${port}`;
}

/**
 * Formats an ssh option whose value is a path. Spaces and `%` are escaped, because ssh treats them specially.
 */
export function pathOption(name: string, file: string): string {
  const escaped = file.replaceAll("%", "%%");
  return `-o${name}=${/[\s"'\\]/.test(file) ? `"${escaped.replaceAll(/["\\]/g, "\\$&")}"` : escaped}`;
}

/**
 * Returns the ssh arguments for a private key. `-i` cannot be used if the path contains `%`, because ssh checks
 * that the file exists before it expands the `%` escapes.
 */
function identityOption(file: string): string[] {
  return file.includes("%") ? [pathOption("IdentityFile", file)] : ["-i", file];
}

/** The ssh arguments that name the destination. */
export function sshDestination({ address, port, user }: SshLogin): string[] {
  return ["-p", String(port), "-l", user, "--", address];
}

/** Formats a login as `root@192.0.2.10`, plus the port if it is not 22. */
export function loginText({ address, port, user }: SshLogin): string {
  return `${user}@${address}${port === 22 ? "" : `:${port}`}`;
}

/** Formats a host for messages: `host h1 (root@192.0.2.10)`. */
export function where({ key, login }: Reachable): string {
  return `host ${key} (${loginText(login)})`;
}

/** The user's ssh configuration for one destination, by lower-case keyword, including ssh's defaults. */
export type SshSettings = ReadonlyMap<string, string>;

/**
 * Asks ssh which settings it would use. Empty if ssh is missing or rejects its configuration; the login that follows
 * reports that.
 * @param destination the arguments that name the host
 */
export async function sshSettings(destination: readonly string[]): Promise<SshSettings> {
  const { stdout } = await runProgram("ssh", ["-G", ...destination], { timeout: 20 });
  return new Map([...stdout.matchAll(/^(\S+) (.*)$/gm)].map(([, name = "", value = ""]) => [name, value]));
}

/** Names what the connection passes through, for messages. Undefined if it is direct. */
export function detour(settings: SshSettings): string | undefined {
  const jump = settings.get("proxyjump");
  if (jump !== undefined) return `the jump host ${jump}`;
  return settings.has("proxycommand") ? "its ProxyCommand" : undefined;
}
