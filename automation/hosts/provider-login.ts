import { existsSync, readFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { RemoteShell } from "../../components/hosts/connection";
import { HostError } from "../../engine/ssh/link";
import { type Reachable, where } from "../../engine/ssh/login";
import { fingerprint, needsNoPassphrase, output } from "../../engine/ssh/tools";
import { sshAgent } from "../pulumi/ssh-agent";

/**
 * Builds the SSH login for Pulumi's command provider. The provider does not read the ssh config, so it gets
 * the private key and host key explicitly.
 */
export async function remoteShell(host: Reachable): Promise<RemoteShell> {
  const { address, port, user, hostKey } = host.login;
  return {
    host: address,
    port,
    user,
    privateKey: await privateKey(host),
    hostKey: hostKey ?? (await knownKey(host)),
  };
}

/**
 * Returns a private key that needs no passphrase, or undefined if the ssh agent's keys should be used.
 * @throws HostError if neither is available
 */
async function privateKey(host: Reachable): Promise<string | undefined> {
  const { identity } = host.login;
  const { keys } = await sshAgent();
  if (identity === undefined) {
    if (keys.length > 0) return undefined;
    for (const file of defaultKeyFiles())
      if (await needsNoPassphrase(file)) return readFileSync(file, "utf8");
    throw new HostError(
      `${where(host)}: Pulumi has no key for it: the ssh agent has none, and no default key in ~/.ssh works without a passphrase\n  set identity: to the key's file, or add the key to the agent (ssh-add)`,
    );
  }
  if (await needsNoPassphrase(identity)) return readFileSync(identity, "utf8");
  if (keys.includes(await fingerprint(identity))) return undefined;
  throw new HostError(
    `${where(host)}: Pulumi cannot use the private key ${identity}, which needs a passphrase and is not in the ssh agent\n  add it to the agent (ssh-add), or use another key`,
  );
}

/** Lists ssh's default private key files. Keys in the ssh agent take precedence over them. */
function defaultKeyFiles(): string[] {
  const names = ["id_ed25519", "id_ecdsa", "id_rsa"];
  return names.map((name) => path.join(os.homedir(), ".ssh", name)).filter((file) => existsSync(file));
}

/**
 * Looks up the host's key in known_hosts, even if the host names there are hashed. An ssh-rsa key is used only as a
 * last resort, because it makes the provider request an algorithm that OpenSSH 8.8 and later reject
 * (pulumi/pulumi-command provider/pkg/provider/remote/connection.go).
 */
async function knownKey(host: Reachable): Promise<string> {
  const { address, port, knownHosts } = host.login;
  const name = port === 22 ? address : `[${address}]:${port}`;
  const file = knownHosts ?? path.join(os.homedir(), ".ssh", "known_hosts");
  const lines = (await output("ssh-keygen", ["-F", name, "-f", file])).split("\n");
  const keys = lines.filter((line) => line !== "" && !line.startsWith("#") && !line.startsWith("@"));
  const key = [" ssh-ed25519 ", " ecdsa-", ""]
    .map((type) => keys.find((line) => line.includes(type)))
    .find((line) => line !== undefined);
  if (key === undefined)
    throw new HostError(`${where(host)}: ${file} has no key for ${name}\n  write the host's key as hostKey:`);
  return key.split(" ").slice(1, 3).join(" ");
}
