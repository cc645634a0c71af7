import { text } from "node:stream/consumers";
import type { Registry } from "../model/spec/image-references";
import { HostError, SshLink } from "../ssh/link";
import type { Reachable } from "../ssh/login";
import { survivingKill } from "../system/survive-kill";
import { recordedHosts } from "../records/host-record";
import { deliver } from "./deliver";

interface Order {
  readonly id: string;
  readonly reference: string;
  readonly registry?: Registry;
  readonly host: Reachable;
  readonly cluster?: string;
}

/**
 * The entry point for the Pulumi resource that delivers an image to a host. Reads the image and host from standard
 * input and writes progress to standard error. Prints the image's id on that host if it differs from the local id.
 */
async function main(): Promise<number> {
  const input = await text(process.stdin);
  return survivingKill(input, (signal) => carryOut(JSON.parse(input) as Order, signal));
}

async function carryOut(
  { id, reference, registry, host, cluster }: Order,
  signal: AbortSignal,
): Promise<number> {
  const onProgress = (line: string): void => void process.stderr.write(`${line}\n`);
  try {
    const link = await SshLink.open(host, signal);
    try {
      const peers = cluster === undefined ? [] : recordedHosts(cluster);
      // Pulumi passes on what this command printed the last time.
      const earlierId = /^sha256:\w+$/.exec(process.env.PULUMI_COMMAND_STDOUT ?? "")?.[0];
      const delivery = { onProgress, signal, registry, peers, earlierId, cluster };
      const to = { key: host.key, engine: link.engine, machine: `${host.login.address}:${host.login.port}` };
      const delivered = await deliver({ id, reference }, to, delivery);
      // Pulumi's table keeps a command's last line, which would otherwise be an unfinished total.
      if (delivered.how === "sent") onProgress(`sent ${reference}`);
      if (delivered.id !== id) process.stdout.write(delivered.id);
    } finally {
      await link.close();
    }
    return 0;
  } catch (error) {
    signal.throwIfAborted();
    onProgress(error instanceof HostError ? error.message : String(error));
    return 3;
  }
}

void main().then((code) => {
  process.exitCode = code;
});
