import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import * as os from "node:os";
import type { SshHostSpec, SshLogin } from "../model/spec/spec";
import { loginFilePath, pinnedLine, type Reachable } from "../ssh/login";
import { type LoginFiles, storedFiles } from "../ssh/stored-login";
import { tryReadText } from "../system/try-read";
import { usesCopiedKey, writeLoginFile } from "../records/login-files";

/**
 * Makes an ssh login usable from any process on this machine, by making its paths absolute and writing its
 * pinned host key to a file.
 */
export function usableLogin({ login }: Pick<SshHostSpec, "login"> & Partial<SshHostSpec>): SshLogin {
  const { hostKey, identity, knownHosts } = login;
  return {
    ...login,
    identity: identity && loginFilePath(identity),
    knownHosts: hostKey === undefined ? knownHosts && loginFilePath(knownHosts) : pinned(login, hostKey),
  };
}

/**
 * Chooses what a stack stores of a host's login. A key that came as `privateKey` is stored itself. Of `identity`, which
 * may be a personal key, only the path is.
 */
export async function filesToStore(host: Reachable): Promise<LoginFiles> {
  const { identity, hostKey, knownHosts, stored } = host.login;
  // This machine lacks the files that the settings name, so it has nothing newer than the stack.
  if (stored !== undefined) return storedFiles(host, stored);
  const trusted = hostKey === undefined &&
    knownHosts !== undefined && { knownHosts: tryReadText(knownHosts) };
  if (identity === undefined) return { ...trusted };
  const key = usesCopiedKey(host.login)
    ? { privateKey: tryReadText(identity) }
    : { identity: portablePath(identity) };
  return { ...key, ...trusted };
}

/** Pulumi runs our helpers in the project's folder, so a key in there is found in every checkout. */
function portablePath(file: string): string {
  const below = (folder: string): string | undefined =>
    file.startsWith(`${folder}/`) ? file.slice(folder.length + 1) : undefined;
  const inProject = existsSync("Pulumi.yaml") ? below(process.cwd()) : undefined;
  const inHome = below(os.homedir());
  return inProject ?? (inHome === undefined ? file : `~/${inHome}`);
}

/**
 * Writes a known_hosts file with only the pinned key. The file must persist, because the providers in a stack of an
 * earlier release read it on every connection.
 */
function pinned(login: SshLogin, hostKey: string): string {
  const line = pinnedLine(login, hostKey);
  const name = createHash("sha256").update(line).digest("hex").slice(0, 16);
  return writeLoginFile("known_hosts", name, line);
}
