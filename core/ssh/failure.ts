import { existsSync } from "node:fs";
import { mkdtempDisposable, readFile } from "node:fs/promises";
import * as os from "node:os";
import * as path from "node:path";
import { printable } from "../base/text";
import {
  detour,
  pathOption,
  type Reachable,
  sshDestination,
  sshOptions,
  type SshSettings,
  where,
} from "./login";
import { needsNoPassphrase, output } from "./tools";

/** Why a login failed: the host did not answer, it did not let this user in, its key is new to us, or none of these. */
export type FailureKind = "away" | "denied" | "untrusted" | "other";

/** A failed login. */
export interface FailedLogin extends Reachable {
  readonly settings: SshSettings;
  /** The messages of ssh itself. */
  readonly log: string;
  /** The output of everything else: the jump host's ssh, the host's banner and the login shell. */
  readonly output: string;
  /** Whether the host accepted the login, and only the command failed. */
  readonly accepted: boolean;
}

const closedEarly = /kex_exchange_identification|banner exchange|Connection (?:closed|reset)/;

/** Maps ssh's error output to an explanation and a remedy, most specific pattern first. */
const causes: readonly {
  readonly pattern: RegExp;
  readonly kind?: FailureKind;
  readonly explain: (host: FailedLogin, match: RegExpExecArray) => string | Promise<string>;
}[] = [
  {
    pattern: /REMOTE HOST IDENTIFICATION HAS CHANGED|key .* has changed|Host key for .* has changed/i,
    explain: async (host) =>
      `its host key does not match the pinned one, so another machine may be impersonating it; it shows ${await offered(host)}\n  ` +
      "if the host was reinstalled, verify that key on the host, then update hostKey or known_hosts",
  },
  {
    pattern: /No .* host key is known|Host key verification failed/,
    kind: "untrusted",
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
    kind: "denied",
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
    explain: (host) => `cannot resolve ${hostName(host)}\n  check the address for typos`,
  },
  {
    pattern: /Connection refused/,
    kind: "away",
    explain: ({ login }) =>
      `nothing listens on its port ${login.port}\n  start sshd there, or set port: to the one that it listens on`,
  },
  {
    pattern: /No route to host|Network is unreachable|Connection timed out|Operation timed out/,
    kind: "away",
    explain: (host) =>
      `${hostName(host)} cannot be reached from here\n  check that it is running, that there is a route to it, and that no firewall blocks it`,
  },
  {
    pattern: /Too many authentication failures/,
    kind: "denied",
    explain: () =>
      "ssh offered more keys than its sshd allows (MaxAuthTries)\n  set identity: to the file of the right key",
  },
  {
    pattern: /Permission denied \(([^)]*)\)/,
    kind: "denied",
    explain: ({ login }) => refused(login),
  },
  {
    pattern: closedEarly,
    kind: "away",
    explain: () =>
      "it closed the connection before the login\n  check whether its sshd is overloaded (MaxStartups) or blocks this machine",
  },
];

/** Explains a failed login: `h1 (root@192.0.2.10): problem; remedy`. */
export async function sshFailure(attempt: FailedLogin): Promise<{ kind: FailureKind; message: string }> {
  const [kind, text] = await explained(attempt);
  return { kind, message: `${where(attempt)}: ${text}` };
}

async function explained(attempt: FailedLogin): Promise<[FailureKind, string]> {
  const { login, settings, log, output: printed, accepted } = attempt;
  if (accepted) {
    return [
      "denied",
      `it accepts the login, but does not run sh${quoted(printed)}\n  give ${login.user} a working login shell, without ForceCommand in sshd_config or command= in authorized_keys`,
    ];
  }
  const through = detour(settings);
  if (through !== undefined && closedEarly.test(log)) {
    const why = quoted(printed.replace(/^stdio forwarding failed.*$/m, ""));
    const remedy = printed.includes("administratively prohibited")
      ? "allow it in the jump host's sshd_config (AllowTcpForwarding, PermitOpen)"
      : `check that ssh ${login.address} works without a prompt`;
    return ["away", `it cannot be reached through ${printable(through)}${why}\n  ${remedy}`];
  }
  // ssh reports its earliest errors before it opens the log.
  const said = log === "" ? printed : log;
  for (const { pattern, kind = "other", explain } of causes) {
    const match = pattern.exec(said);
    if (match !== null) return [kind, await explain(attempt, match)];
  }
  return ["other", `ssh failed${quoted(said.replace(/^.*terminating, \d+ bad configuration.*$/m, ""))}`];
}

/** The last line of some output, in parentheses. */
function quoted(text: string): string {
  const last = text.trim().split("\n").at(-1)?.trim() ?? "";
  return last === "" ? "" : ` (${printable(last)})`;
}

function hostName({ login, settings }: FailedLogin): string {
  return printable(settings.get("hostname") ?? login.address);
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
async function offered({ login, settings }: FailedLogin): Promise<string> {
  await using folder = await mkdtempDisposable(path.join(os.tmpdir(), "mm-"));
  const file = path.join(folder.path, "known_hosts");
  // Let ssh record the key, because ssh-keyscan knows neither aliases nor jump hosts. No credentials are offered.
  await output("ssh", [
    ...["-oStrictHostKeyChecking=no", pathOption("UserKnownHostsFile", file), "-oGlobalKnownHostsFile=none"],
    ...["-oPreferredAuthentications=none", "-oControlPath=none", "-oForwardAgent=no"],
    ...sshOptions(login, settings),
    ...sshDestination(login),
    "true",
  ]);
  const [line = ""] = (await readFile(file, "utf8").catch(() => "")).split("\n");
  if (line === "") return "none that ssh can read";
  const fingerprint = (await output("ssh-keygen", ["-lf", "-"], `${line}\n`)).trim().split(" ");
  const key = line.split(" ").slice(1, 3).join(" ");
  return printable(`${fingerprint[1] ?? "?"} ${fingerprint.at(-1) ?? ""} (hostKey: "${key}")`);
}
