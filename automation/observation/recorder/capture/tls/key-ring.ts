import { keyLogPort } from "../../../../../core/model/node-settings";
import { headerLength, protocolOf, udp } from "../ipv4";

/** A connection that cannot be read further without a secret. */
export interface Waiter {
  /** Called when another of its secrets has arrived. */
  resume(): void;
  /** Called when its secret, which was due by `time`, has not come. Returns false if it was not due yet. */
  giveUp(time: number): boolean;
}

/** How many sessions' secrets wait for their connection. Most of the others are of connections that we ignore. */
const maxSessions = 4096;

/** Returns the line of a key log that an IPv4 packet carries, if it does. */
export function keyLineIn(packet: Buffer): string | undefined {
  const start = headerLength(packet);
  const isKey = protocolOf(packet) === udp && packet.readUInt16BE(start + 2) === keyLogPort;
  return isKey ? packet.toString("latin1", start + 8) : undefined;
}

/** Holds the secrets of TLS sessions, by the client's random bytes in hex. They never leave this process. */
export class KeyRing {
  #secrets = [new Map<string, string>(), new Map<string, string>()] as const;
  readonly #waiting = new Map<string, Waiter>();

  /** @param line a line in the format of SSLKEYLOGFILE */
  add(line: string): void {
    const [label, random = "", secret] = line.trim().split(" ");
    if (secret === undefined) return;
    if (this.#secrets[0].size >= maxSessions) this.#secrets = [new Map(), this.#secrets[0]];
    this.#secrets[0].set(`${label} ${random}`, secret);
    const waiter = this.#waiting.get(random);
    this.#waiting.delete(random);
    waiter?.resume();
  }

  /** Returns a secret, or else has the waiter resumed when one of its session arrives. */
  secret(label: string, random: string, waiter: Waiter): Buffer | undefined {
    const name = `${label} ${random}`;
    const hex = this.#secrets[0].get(name) ?? this.#secrets[1].get(name);
    if (hex !== undefined) return Buffer.from(hex, "hex");
    this.#waiting.set(random, waiter);
    return undefined;
  }

  /** Stops waiting for the secrets that were due by this time. */
  giveUp(time: number): void {
    for (const [random, waiter] of this.#waiting) if (waiter.giveUp(time)) this.#waiting.delete(random);
  }
}
