// Pulumi runs this program for each of a host's setup scripts (see components/hosts/ssh-host.ts), because the command
// provider's own ssh client ignores the user's configuration. The argument is the command that reads the script.
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { withStdin } from "../base/shell";
import { HostError, LoginError, SshLink } from "./link";
import type { ScriptOrder } from "./stored-login";

/** How many seconds to wait for a host that does not answer, for one that reboots, and for a script. */
const seconds = { outage: 30, boot: 600, script: 3600 };

const onProgress = (line: string): void => void process.stderr.write(`${line}\n`);

async function main(command: string): Promise<number> {
  const order = JSON.parse(await text(process.stdin)) as ScriptOrder;
  try {
    const link = await patiently(order);
    try {
      const line = `${withStdin(order.script, command)} 2>&1`;
      return (await link.shell(line, { timeout: seconds.script, onLine: onProgress })).code;
    } finally {
      await link.close();
    }
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    onProgress(error.message);
    return 3;
  }
}

async function patiently(order: ScriptOrder): Promise<SshLink> {
  const { key, login, privateKey } = order;
  const deadline = performance.now() + (order.booting ? seconds.boot : seconds.outage) * 1000;
  for (let tries = 1; ; tries++) {
    try {
      return await SshLink.open({ key, login }, undefined, { privateKey });
    } catch (error) {
      // A host that is booting may also deny logins for a while (pam_nologin).
      const mayPass = error instanceof LoginError && (order.booting || error.kind === "away");
      if (!mayPass || performance.now() > deadline) throw error;
      if (tries === 1) onProgress(`waiting for ${key} to accept a login`);
      await pause(Math.min(tries, 5) * 1000);
    }
  }
}

void main(process.argv[2] ?? "").then((code) => {
  process.exitCode = code;
});
