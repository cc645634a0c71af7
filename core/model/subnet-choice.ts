import { createHash } from "node:crypto";
import { ipNumber, ipText, subnetBits } from "./subnet";

/** An address range that is already in use on this machine. */
export interface UsedRange {
  readonly cidr: string;
  /** The range's description in messages, such as `the route 10.0.0.0/8`. */
  readonly name: string;
  /**
   * The kind of range. `route` is a route in the main routing table, which a Docker network can override with a more
   * specific route. `policy` is a route in another table, which may take precedence over Docker's route. `fixed` is a
   * range that a cluster's subnet must never overlap.
   */
  readonly kind: "route" | "policy" | "fixed";
}

/** The default ranges for clusters, in order of preference. */
export const privateRanges: readonly string[] = ["10.192.0.0/10", "172.16.0.0/12", "192.168.0.0/16"];

const size = 2 ** (32 - subnetBits);

/**
 * A route whose prefix is shorter than this is treated as a default route. Examples are 0.0.0.0/1 and 128.0.0.0/1,
 * which a full-tunnel VPN adds.
 */
const broadestRoute = 8;

/** A free subnet that could be assigned to a cluster. */
export interface Candidate {
  readonly subnet: string;
  /** The existing broader route that contains this subnet, if any. */
  readonly inside: UsedRange | undefined;
}

/**
 * Lists the usable subnets within `ranges`, best first. Subnets outside all existing routes come first. Subnets inside
 * the broadest routes come next, because they are the least likely to hide a real host.
 * @param cluster the cluster's name; its hash spreads clusters over a range and gives each one a stable subnet
 */
export function candidates(
  ranges: readonly string[],
  used: readonly UsedRange[],
  cluster: string,
): Candidate[] {
  const offset = createHash("sha256").update(cluster).digest().readUInt32BE(0);
  const spans = relevant(used).map((range) => ({ range, ...spanOf(range.cidr), cost: costOf(range) }));
  const rated = ranges.flatMap((cidr) => {
    const { first, last } = spanOf(cidr);
    const count = (last + 1 - first) / size;
    return Array.from({ length: count }, (_, i) => {
      const start = first + ((offset + i) % count) * size;
      const [worst] = spans
        .filter((span) => span.first < start + size && span.last >= start)
        .sort((a, b) => (a.cost > b.cost ? -1 : 1));
      return { subnet: `${ipText(start)}/${subnetBits}`, inside: worst?.range, cost: worst?.cost ?? 0 };
    });
  });
  return rated
    .filter(({ cost }) => cost < Infinity)
    .sort((a, b) => a.cost - b.cost)
    .map(({ subnet, inside }) => ({ subnet, inside }));
}

/** Lists the address ranges in use on this machine that make parts of `ranges` unusable for a cluster. */
export function obstacles(ranges: readonly string[], used: readonly UsedRange[]): UsedRange[] {
  return relevant(used).filter(
    (range) => costOf(range) === Infinity && ranges.some((cidr) => overlaps(cidr, range.cidr)),
  );
}

export function overlaps(a: string, b: string): boolean {
  const one = spanOf(a);
  const other = spanOf(b);
  return one.first <= other.last && other.first <= one.last;
}

function relevant(used: readonly UsedRange[]): UsedRange[] {
  return used.filter(({ kind, cidr }) => kind === "fixed" || spanOf(cidr).bits >= broadestRoute);
}

/**
 * Returns the cost of overlapping a range that is in use. Infinity means that an overlap is forbidden, as it is for a
 * fixed range. It is also forbidden for a route that is at least as specific as the cluster's subnet, because that
 * route would capture some of the cluster's traffic.
 */
function costOf({ cidr, kind }: UsedRange): number {
  const { bits } = spanOf(cidr);
  if (kind === "fixed" || bits >= subnetBits) return Infinity;
  return kind === "policy" ? subnetBits + bits : bits;
}

function spanOf(cidr: string): { readonly first: number; readonly last: number; readonly bits: number } {
  const [address = "", length = "32"] = cidr.split("/");
  const count = 2 ** (32 - Number(length));
  const first = ipNumber(address) - (ipNumber(address) % count);
  return { first, last: first + count - 1, bits: Number(length) };
}
