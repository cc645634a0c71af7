import { text } from "node:stream/consumers";
import type { SshLogin } from "../../config/spec";
import { HostError, SshLink } from "../../engine/ssh/link";
import { survivingKill } from "../../engine/survive-kill";
import { deliver } from "./deliver";
import type { Registry } from "./registry/login";

interface Order {
  readonly id: string;
  readonly reference: string;
  readonly registry?: Registry;
  readonly host: { readonly key: string; readonly login: SshLogin };
}

/**
 * The entry point for the Pulumi resource that delivers an image to a host. Reads the image and host from standard
 * input and writes progress to standard error. Prints the image's id on that host if it differs from the local id.
 */
async function main(): Promise<number> {
  const input = await text(process.stdin);
  return survivingKill(input, (signal) => carryOut(JSON.parse(input) as Order, signal));
}

async function carryOut({ id, reference, registry, host }: Order, signal: AbortSignal): Promise<number> {
  const say = (line: string): void => void process.stderr.write(`${line}\n`);
  try {
    const link = await SshLink.open(host, signal);
    try {
      const delivery = { say, signal, registry };
      const delivered = await deliver({ id, reference }, { key: host.key, engine: link.engine }, delivery);
      if (delivered.id !== id) process.stdout.write(delivered.id);
    } finally {
      await link.close();
    }
    return 0;
  } catch (error) {
    say(error instanceof HostError ? error.message : String(error));
    return 3;
  }
}

void main().then((code) => {
  process.exitCode = code;
});
