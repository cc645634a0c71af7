import type { SshLogin } from "../../config/spec";

/** An ssh host: its name in messages (`key`, such as `h1`) and its login settings. */
export interface Reachable {
  readonly key: string;
  readonly login: SshLogin;
}

/** The timeout for both the TCP connection and the ssh handshake. */
const connectSeconds = 10;

/** The options for every ssh process that we start. They disable prompts and reject unknown host keys. */
export function sshOptions(login: SshLogin): string[] {
  const { identity, knownHosts } = login;
  return [
    "-oBatchMode=yes",
    "-oStrictHostKeyChecking=yes",
    `-oConnectTimeout=${connectSeconds}`,
    // Send keepalives, so that a dead host is detected within half a minute.
    "-oServerAliveInterval=10",
    "-oServerAliveCountMax=3",
    ...(identity === undefined ? [] : ["-oIdentitiesOnly=yes", ...identityOption(identity)]),
    ...(knownHosts === undefined
      ? []
      : [pathOption("UserKnownHostsFile", knownHosts), "-oGlobalKnownHostsFile=none"]),
  ];
}

/**
 * Formats an ssh option whose value is a path. Spaces and `%` are escaped, because ssh treats them specially. Paths
 * without these characters are left unquoted, so that they still match the values stored in existing stacks.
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
