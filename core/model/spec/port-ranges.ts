import { offeredResources } from "./resource-list";

/** An inclusive port range. */
export type Range = readonly [first: number, last: number];

/**
 * Linux's ephemeral port range (net.ipv4.ip_local_port_range). The firewall must close this range too, because
 * executors and libmesos drivers listen in it when LIBPROCESS_PORT is unset. Anyone who can connect to an executor can
 * start tasks. Source: apache/mesos 3rdparty/libprocess/src/process.cpp.
 */
export const anyPorts: Range = [32768, 60999];

/** Whether the resources include `ports`. */
export function namesPorts(resources: string | undefined): boolean {
  return offeredResources(resources).some(({ name }) => name === "ports");
}

/** Returns the ranges of the `ports` resource, across all roles. */
export function portRanges(resources: string | undefined): readonly Range[] {
  return offeredResources(resources)
    .filter(({ name }) => name === "ports")
    .flatMap(({ value }) => [...value.matchAll(/(\d+)-(\d+)/g)])
    .map(([, first, last]): Range => [Number(first), Number(last)]);
}

/** Returns the first overlap between two lists of port ranges. */
export function overlap(a: readonly Range[], b: readonly Range[]): Range | undefined {
  for (const [first, last] of a) {
    for (const [from, to] of b) {
      if (first <= to && from <= last) return [Math.max(first, from), Math.min(last, to)];
    }
  }
  return undefined;
}

export function portRangeText([first, last]: Range): string {
  return first === last ? String(first) : `${first}-${last}`;
}

/** Parses the result of `portRangeText`. */
export function rangeFrom(text: string): Range {
  const [first = "", last = first] = text.split("-");
  return [Number(first), Number(last)];
}

/** The total of a scalar resource across all roles, or 0 if it is not listed. */
export function scalar(resources: string | undefined, name: string): number {
  return offeredResources(resources)
    .filter((resource) => resource.name === name)
    .reduce((sum, { value }) => sum + Number(value), 0);
}
