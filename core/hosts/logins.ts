import { createHash } from "node:crypto";
import * as os from "node:os";
import * as path from "node:path";
import type { SshHostSpec, SshLogin } from "../model/spec/spec";
import { pinnedLine } from "../ssh/login";
import { writeLoginFile } from "../records/login-files";

/**
 * Makes an ssh login usable from any process on this machine, by making its paths absolute and writing its
 * pinned host key to a file.
 */
export function usableLogin({ login }: Pick<SshHostSpec, "login"> & Partial<SshHostSpec>): SshLogin {
  const { hostKey, identity, knownHosts } = login;
  return {
    ...login,
    identity: identity && absolute(identity),
    knownHosts: hostKey === undefined ? knownHosts && absolute(knownHosts) : pinned(login, hostKey),
  };
}

function absolute(file: string): string {
  return path.resolve(file.replace(/^~(?=\/)/, os.homedir()));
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
