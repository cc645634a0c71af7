import { runProgram } from "../system/program";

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
