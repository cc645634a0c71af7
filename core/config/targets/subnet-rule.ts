import { type Rule, show } from "../../validation/fault";

/** The prefix length of the smallest allowed address range. Each cluster needs a /20 subnet (core/model/subnet.ts). */
const longestPrefix = 20;
const shortestPrefix = 8;

const example = "write a range that your network does not use, such as 10.99.0.0/16";

/** Checks `target.subnet`, the IPv4 range from which local clusters get their addresses. */
export const subnetRule: Rule<string> = (subnet) => {
  const [, address = "", length] =
    /^((?:(?:0|[1-9]\d{0,2})\.){3}(?:0|[1-9]\d{0,2}))(?:\/(0|[1-9]\d?))?$/.exec(subnet) ?? [];
  const bytes = address.split(".").map(Number);
  const bits = Number(length ?? longestPrefix);
  if (address === "" || bytes.some((byte) => byte > 255) || bits > 32) {
    const what = subnet.includes(":") ? "is IPv6, but clusters have IPv4 addresses" : "is not an IPv4 range";
    return { message: `${show(subnet)} ${what}`, remedy: example };
  }
  const [first = 0, second] = bytes;
  if (first === 0 || first === 127 || first >= 224 || (first === 169 && second === 254))
    return { message: `${show(subnet)} is reserved, and containers cannot use it`, remedy: example };
  const usable = Math.min(longestPrefix, Math.max(shortestPrefix, bits));
  const nearest = networkOf(bytes, usable);
  if (subnet === nearest) return undefined;
  const problem =
    length === undefined
      ? "has no prefix length"
      : bits > usable
        ? `is too small: a cluster takes a /${longestPrefix}`
        : bits < usable
          ? `is larger than a /${shortestPrefix}`
          : "does not start at the first address of its range";
  return { message: `${show(subnet)} ${problem}`, remedy: `write ${nearest}` };
};

function networkOf(bytes: readonly number[], bits: number): string {
  const masked = bytes.map((byte, i) => byte & (0xff00 >> Math.min(8, Math.max(0, bits - 8 * i))));
  return `${masked.join(".")}/${bits}`;
}
