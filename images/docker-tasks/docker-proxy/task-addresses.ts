import type { ProxySettings } from "./settings";

/** The size of a cluster's subnet. Agents get addresses from its start, and BRIDGE tasks from its second half. */
const subnetSize = 4096;
/** Each proxy prefers every 32nd address, so that two proxies do not pick the same free address at once. */
const shares = 32;
/** How long an address counts as used after it was handed out, because the engine may not list its container yet. */
const pendingMilliseconds = 30_000;

/**
 * Hands out the addresses of an agent's BRIDGE tasks. Docker's own choice could be the fixed address of a node that is
 * stopped, or not created yet. The subnet's layout is in core/model/subnet.ts.
 */
export class TaskAddresses {
  readonly #candidates: readonly string[];
  readonly #pending = new Map<string, number>();

  constructor({ address, gateway }: Pick<ProxySettings, "address" | "gateway">) {
    const base = numberOf(gateway) - 1;
    const own = numberOf(address) - base;
    const share = (Math.floor(own / 256) * 8 + (own % 256)) % shares;
    const offsets = Array.from({ length: subnetSize / 2 - 1 }, (_, i) => subnetSize - 2 - i);
    const turn = (offset: number): number => (offset + shares - share) % shares;
    this.#candidates = offsets.sort((a, b) => turn(a) - turn(b)).map((offset) => textOf(base + offset));
  }

  /** @throws Error if every address is in use */
  take(used: ReadonlySet<string>, now = Date.now()): string {
    const free = this.#candidates.find((one) => !used.has(one) && (this.#pending.get(one) ?? 0) <= now);
    if (free === undefined)
      throw new Error(
        `the cluster's network has room for ${this.#candidates.length} BRIDGE tasks, and is full`,
      );
    this.#pending.set(free, now + pendingMilliseconds);
    return free;
  }
}

function numberOf(address: string): number {
  return address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
}

function textOf(value: number): string {
  return [24, 16, 8, 0].map((shift) => (value >>> shift) & 255).join(".");
}
