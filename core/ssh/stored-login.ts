// A login in a stack's state names no file (core/model/logins.ts). This module finds its key and known hosts: among this
// machine's files if it has run the stack's program, and otherwise in a secret output of the host's `SshHost`.
import { existsSync, readFileSync } from "node:fs";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import * as os from "node:os";
import * as path from "node:path";
import { advise } from "../base/advice";
import type { SshLogin } from "../model/spec/spec";
import { ownFiles } from "../model/logins";
import { ownerOf } from "../model/logical-names";
import type { HostLogin, SshHostPlan, StoredIn } from "../model/plan";
import { backendVariables, pulumiProgram } from "../system/pulumi-program";
import { hostRecordFile } from "../system/state-folder";
import { loginFilePath, pinnedLine, type Reachable, where } from "./login";
import { parseJson } from "../base/json";
import { HostError, orUndefined } from "../base/errors";
import { runProgram } from "../system/program";

/** A login's files. Stacks store this as JSON. */
export interface LoginFiles {
  /** The path of the user's own key. If a machine lacks this file, ssh falls back to its default keys. */
  readonly identity?: string | undefined;
  /** The text of a key. Up to 0.10.0, that of `identity` was stored too. */
  readonly privateKey?: string | undefined;
  /** That key's certificate, which ssh looks for next to the key. */
  readonly certificate?: string | undefined;
  readonly knownHosts?: string | undefined;
}

/** The outputs of an `SshHost`. */
export interface StoredHost {
  /** `until` is the ISO time at which Google deletes a machine that the stack created. */
  readonly host: SshHostPlan & { readonly until?: string };
  /** `LoginFiles` as JSON. A program gets the text, and an export wraps it as a secret. */
  readonly files?: string | { readonly plaintext?: string };
}

interface Resource {
  readonly type: string;
  readonly urn: string;
  readonly outputs?: Readonly<Record<string, unknown>>;
}

export const sshHostType = "mesos:cluster:SshHost";

/** The files that this process has read from a state, because each export takes about a second. */
const known = new Map<string, LoginFiles>();

/** Lists a cluster's hosts in a stack's state, and remembers their files if the secrets are decrypted. */
export function hostsInState(resources: readonly Resource[], cluster: string): StoredHost["host"][] {
  return resources
    .filter(
      ({ type, urn, outputs }) =>
        type === sshHostType && ownerOf(urn) === cluster && outputs?.host !== undefined,
    )
    .map(({ outputs }) => {
      const { host, files } = outputs as unknown as StoredHost;
      const text =
        typeof files === "object" ? (JSON.parse(files.plaintext ?? "null") as string | null) : files;
      if (typeof text === "string") known.set(keyOf(host.login), JSON.parse(text) as LoginFiles);
      return host;
    });
}

/** Returns a stored login with the paths that this machine has recorded for it, if those files exist. */
export function withRecordedFiles(login: HostLogin, { cluster }: StoredIn): SshLogin | undefined {
  const own = readHostRecord(cluster).find((one) => isSameLogin(one.login, login))?.login;
  return own !== undefined && own.stored === undefined && hasLoginFiles(own) ? own : undefined;
}

export function readHostRecord(cluster: string): SshHostPlan[] {
  const text = orUndefined(() => readFileSync(hostRecordFile(cluster), "utf8"));
  return (parseJson(text ?? "") ?? []) as SshHostPlan[];
}

/** Whether two logins lead to the same account on the same machine. */
export function isSameLogin(one: SshLogin, other: SshLogin): boolean {
  return (["address", "port", "user", "hostKey"] as const).every((key) => one[key] === other[key]);
}

export function hasLoginFiles(login: SshLogin): boolean {
  return ownFiles(login).every((file) => existsSync(file));
}

/**
 * Reads a login's files from the stack that it names.
 * @throws HostError if the stack's state cannot be read, or lacks them
 */
export async function storedFiles(host: Reachable, stored: StoredIn): Promise<LoginFiles> {
  const { login } = host;
  if (!known.has(keyOf(login))) hostsInState(await exported(host, stored), stored.cluster);
  const files = known.get(keyOf(login));
  if (files !== undefined) return files;
  throw new HostError(
    `${where(host)}: neither this machine nor the stack ${stored.stack} has its ssh key\n  run an update on a machine that has the key`,
  );
}

/** Makes the next `storedFiles` read the state again, because another machine may have stored a new key. */
export function invalidateFiles(login: HostLogin): void {
  known.delete(keyOf(login));
}

/** The file that a stack names as a host's `identity`, if this machine has it. */
export function identityHere({ identity }: LoginFiles): string | undefined {
  return identity !== undefined && existsSync(loginFilePath(identity)) ? loginFilePath(identity) : undefined;
}

/** ssh reads keys only from files, so those that came as text are written to a private folder while `work` logs in. */
export async function withLoginFiles<T>(
  given: SshLogin,
  files: LoginFiles,
  work: (login: SshLogin) => Promise<T>,
): Promise<T> {
  const { privateKey, certificate } = files;
  const login = { ...given, identity: identityHere(files) ?? given.identity };
  const pinned = login.hostKey === undefined ? files.knownHosts : pinnedLine(login, login.hostKey);
  if (privateKey === undefined && pinned === undefined) return work(login);
  await using folder = await mkdtempDisposable(path.join(os.tmpdir(), "mm-"));
  const file = async (name: string, content: string | undefined): Promise<string | undefined> => {
    if (content === undefined) return undefined;
    await writeFile(path.join(folder.path, name), `${content.trim()}\n`, { mode: 0o600 });
    return path.join(folder.path, name);
  };
  await file("key-of-the-stack-cert.pub", certificate);
  const identity = (await file("key-of-the-stack", privateKey)) ?? login.identity;
  return await work({
    ...login,
    identity,
    knownHosts: (await file("known_hosts", pinned)) ?? login.knownHosts,
  });
}

/** The standard input of script-main.ts. Stacks store it, so later releases must still understand it. */
export interface ScriptOrder extends Reachable {
  /** The text of a private key, to use instead of the login's `identity`. */
  readonly privateKey: string | undefined;
  readonly script: string;
  /** Whether the host is rebooting. */
  readonly booting: boolean;
}

/**
 * Asks Pulumi for the decrypted state. The Docker provider could hand us a key only in the arguments of ssh, which every
 * user can read. A helper inherits the backend and the passphrase from Pulumi, and an export needs no lock.
 */
async function exported(host: Reachable, { stack, cluster }: StoredIn): Promise<readonly Resource[]> {
  const args = ["stack", "export", "--show-secrets", "--stack", stack, "--non-interactive"];
  const options = { env: backendVariables.get(cluster), timeout: 120 };
  const { code, stdout, stderr, startError } = await runProgram(pulumiProgram(), args, options);
  if (code === 0)
    return (JSON.parse(stdout) as { deployment: { resources?: Resource[] } }).deployment.resources ?? [];
  const why = startError?.message ?? /^error: (.*)/m.exec(stderr)?.[1] ?? "pulumi stack export failed";
  const remedy = /passphrase/i.test(why)
    ? "set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE to the stack's passphrase"
    : `check that this works here: ${advise("pulumi", "stack", "export", "--stack", stack)}`;
  throw new HostError(`${where(host)}: its ssh key cannot be read from the stack (${why})\n  ${remedy}`);
}

function keyOf({ stored, user, address, port }: HostLogin): string {
  return JSON.stringify([stored?.cluster, user, address, port]);
}
