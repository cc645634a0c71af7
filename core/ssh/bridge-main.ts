// Pulumi's Docker provider reaches a remote engine by running `ssh HOST docker system dial-stdio`. Only the options of that
// ssh can be changed, the stack stores them, and `pulumi destroy` runs none of our code that could open a tunnel or write
// a key first. The provider also takes a greeting of the login shell for HTTP. So this program is that ssh's ProxyCommand:
// it answers in the host's place, and joins each session to the engine's socket through an `SshLink`.
import { mkdirSync } from "node:fs";
import { connect } from "node:net";
import * as os from "node:os";
import * as path from "node:path";
import { serveSessions } from "./bridge";
import { engineProblem } from "./forwarding";
import { SshLink } from "./link";
import type { Reachable } from "./login";

const host = JSON.parse(Buffer.from(process.argv[2] ?? "", "base64url").toString()) as Reachable;
const stopping = new AbortController();
let current: Promise<SshLink> | undefined;

/** Returns the connection to the host. A new one is opened if the last one failed or was lost. */
function hostLink(): Promise<SshLink> {
  if (current !== undefined) return current;
  const opening = openLink();
  current = opening;
  void opening
    .then(async (link) => {
      await link.ended;
      current = undefined;
      await link.close();
    })
    .catch(() => {
      if (current === opening) current = undefined;
    });
  return opening;
}

async function openLink(): Promise<SshLink> {
  const link = await SshLink.open(host, stopping.signal);
  try {
    const problem = await engineProblem(link);
    if (problem !== undefined) throw problem;
    return link;
  } catch (error) {
    await link.close();
    throw error;
  }
}

async function stop(): Promise<void> {
  stopping.abort();
  await current?.then((link) => link.close()).catch(() => undefined);
  process.stdin.destroy();
}

// ssh creates its control socket once it has logged in here, but not the folder. It takes `~` from /etc/passwd.
mkdirSync(path.join(os.userInfo().homedir, ".ssh"), { recursive: true, mode: 0o700 });
// ssh sends SIGHUP to its ProxyCommand when it exits.
for (const signal of ["SIGHUP", "SIGTERM"]) process.once(signal, () => void stop());
process.stdout.on("error", () => void stop());
void serveSessions(async () =>
  connect({ path: (await hostLink()).engineSocket, allowHalfOpen: true }),
).finally(stop);
