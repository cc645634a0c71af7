import { existsSync } from "node:fs";
import { printable } from "../../config/problems/wording";
import { type Reachable, where } from "./login";
import { needsNoPassphrase, output } from "./tools";

/** Maps ssh's error output to an explanation and a remedy, most specific pattern first. */
const causes: readonly {
  readonly pattern: RegExp;
  readonly explain: (host: Reachable, match: RegExpExecArray) => string | Promise<string>;
}[] = [
  {
    pattern: /REMOTE HOST IDENTIFICATION HAS CHANGED|key .* has changed|Host key for .* has changed/i,
    explain: async (host) =>
      `its host key does not match the pinned one, so another machine may be impersonating it; it shows ${await offered(host)}\n  ` +
      "if the host was reinstalled, verify that key on the host, then update hostKey or known_hosts",
  },
  {
    pattern: /No .* host key is known|Host key verification failed/,
    explain: async (host) =>
      `its host key is not known; it shows ${await offered(host)}\n  ` +
      `verify it on the host (ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub), then set it as hostKey: or add it to known_hosts`,
  },
  {
    pattern: /WARNING: UNPROTECTED PRIVATE KEY FILE/,
    explain: ({ login }) =>
      `ssh refuses the private key ${login.identity ?? ""}, because other users can read it\n  run chmod 600 on it`,
  },
  {
    pattern: /Load key "([^"]*)": (.*)/,
    explain: (_, [, file = "", why = ""]) =>
      `the private key ${file} cannot be used (${why.trim()})\n  use a key without a passphrase, or one that is in the ssh agent`,
  },
  {
    pattern: /No user exists for uid (\d+)/,
    explain: (_, [, uid = ""]) =>
      `ssh does not run for uid ${uid}, which is not in this machine's /etc/passwd\n  add a user with that uid`,
  },
  {
    pattern: /Could not resolve hostname/,
    explain: ({ login }) => `cannot resolve ${login.address}\n  check the address for typos`,
  },
  {
    pattern: /Connection refused/,
    explain: ({ login }) =>
      `nothing listens on its port ${login.port}\n  start sshd there, or set port: to the one that it listens on`,
  },
  {
    pattern: /No route to host|Network is unreachable|Connection timed out|Operation timed out/,
    explain: ({ login }) =>
      `${login.address} cannot be reached from here\n  check that it is running, that there is a route to it, and that no firewall blocks it`,
  },
  {
    pattern: /Permission denied \(([^)]*)\)/,
    explain: ({ login }) => refused(login),
  },
  {
    pattern: /kex_exchange_identification|Connection (?:closed|reset)/,
    explain: () =>
      "it closed the connection before the login\n  check whether its sshd is overloaded (MaxStartups) or blocks this machine",
  },
];

/** Explains a failed login: `h1 (root@192.0.2.10): problem; remedy`. */
export async function sshFailure(host: Reachable, stderr: string): Promise<string> {
  for (const { pattern, explain } of causes) {
    const match = pattern.exec(stderr);
    if (match !== null) return `${where(host)}: ${await explain(host, match)}`;
  }
  const last = stderr.trim().split("\n").at(-1) ?? "";
  return `${where(host)}: ssh failed${last === "" ? "" : ` (${printable(last.trim())})`}`;
}

async function refused({ user, identity }: Reachable["login"]): Promise<string> {
  if (identity === undefined) {
    return `it accepts none of the keys in the ssh agent or ~/.ssh for user ${user}\n  set identity: to the file of the right key`;
  }
  if (!existsSync(identity))
    return `there is no private key ${identity}\n  set identity: to the path of the key`;
  // In batch mode, ssh silently skips a key that needs a passphrase.
  if (!(await needsNoPassphrase(identity)))
    return `user ${user} cannot log in with the key ${identity}, which needs a passphrase\n  add the key to the ssh agent (ssh-add), and check that its .pub is in that user's ~/.ssh/authorized_keys`;
  return `user ${user} cannot log in with the key ${identity}\n  add the key's .pub to that user's ~/.ssh/authorized_keys, or correct user: and identity:`;
}

/**
 * Fetches the host's current key. Returns text with the fingerprint, which the user should verify, and the key
 * itself, which can be pasted into `hostKey`.
 */
async function offered({ login }: Reachable): Promise<string> {
  const scanned = await output("ssh-keyscan", [
    "-T",
    "5",
    "-p",
    String(login.port),
    "-t",
    "ed25519,ecdsa,rsa",
    login.address,
  ]);
  const line = ["ssh-ed25519", "ecdsa-", "ssh-rsa"]
    .map((type) =>
      scanned.split("\n").find((text) => !text.startsWith("#") && text.split(" ")[1]?.startsWith(type)),
    )
    .find((found) => found !== undefined);
  if (line === undefined) return "none that ssh-keyscan can read";
  const fingerprint = (await output("ssh-keygen", ["-lf", "-"], `${line}\n`)).trim().split(" ");
  const key = line.split(" ").slice(1, 3).join(" ");
  return printable(`${fingerprint[1] ?? "?"} ${fingerprint.at(-1) ?? ""} (hostKey: "${key}")`);
}
