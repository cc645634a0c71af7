import { parseDuration } from "../../validation/duration";
import { type Finding, type Rule, show } from "../../validation/fault";
import { diskTypes } from "./gcp-disks";
import { oneOfRule } from "../../validation/mistake";

const HOUR = 3600;
/**
 * Google's limit for maxRunDuration. Source: https://cloud.google.com/compute/docs/instances/limit-vm-runtime
 */
const MAX_TTL = 120 * 24 * HOUR;
const MIN_TTL = 10 * 60;
const MAX_MACHINES = 100;

export const regionRule: Rule<string> = (region) => {
  if (/^[a-z]+-[a-z]+\d{1,2}$/.test(region)) return undefined;
  const zone = /^([a-z]+-[a-z]+\d{1,2})-[a-z]$/.exec(region);
  return {
    message: `${show(region)} is ${zone === null ? "not a Google Cloud region" : "a zone, not a region"}`,
    remedy:
      zone === null
        ? "write one such as europe-west1"
        : `write region: ${zone[1] ?? ""} and zones: [${region}]`,
  };
};

export const zoneRule: Rule<string> = (zone) =>
  /^[a-z]+-[a-z]+\d{1,2}-[a-z]$/.test(zone)
    ? undefined
    : { message: `${show(zone)} is not a Google Cloud zone`, remedy: "write one such as europe-west1-b" };

export const machineCountRule: Rule<number> = (count) =>
  count >= 1 && count <= MAX_MACHINES
    ? undefined
    : { message: `${count} machines cannot be created`, remedy: `write a number from 1 to ${MAX_MACHINES}` };

/** Arm machine families. Source: https://cloud.google.com/compute/docs/instances/arm-on-compute */
const arm = ["t2a", "c4a", "n4a"];
/** Machine types with too little memory for Docker, a master, ZooKeeper and an agent. */
const small = ["e2-micro", "e2-small", "f1-micro", "g1-small"];

/** Rejects machine types that are known not to work. Checking that the type exists is left to Google Cloud. */
export const machineTypeRule: Rule<string> = (type) => {
  const remedy = "write e2-standard-2, or leave it out";
  if (!/^[a-z][a-z0-9]*(?:-[a-z0-9]+)+$/.test(type))
    return { message: `${show(type)} is not a Google Cloud machine type`, remedy };
  if (arm.includes(type.split("-")[0] ?? ""))
    return { message: `${show(type)} has an Arm processor, and images of Mesos are for amd64`, remedy };
  if (small.includes(type))
    return {
      message: `${show(type)} has no more than 2 GB of memory, too little for a node of a cluster`,
      remedy,
    };
  return undefined;
};

/** Checks the format of a machine image name; Google checks that it exists. Our startup script assumes Debian. */
export const machineImageRule: Rule<string> = (image) =>
  /^(?:[a-z][a-z0-9-]*[a-z0-9])\/[a-z][a-z0-9-]*$/.test(image)
    ? undefined
    : {
        message: `${show(image)} is not a Google Cloud image: a project, a slash, a family or an image`,
        remedy: "write debian-cloud/debian-12, or leave it out",
      };

export const diskTypeRule = oneOfRule(diskTypes, "a disk type");

export const diskSizeRule: Rule<number> = (size) =>
  size >= 10 && size <= 2000
    ? undefined
    : {
        message: `${size} GB is ${size < 10 ? "less than the system image needs" : "more than a node needs"}`,
        remedy: "write a number of gigabytes from 10 to 2000, such as 30",
      };

/**
 * Checks the name of a Google Cloud label. Source:
 * https://cloud.google.com/compute/docs/labeling-resources#requirements
 */
export const labelNameRule: Rule<string> = (name) => {
  if (name.startsWith("mesos-matrix"))
    return {
      message: `labels that begin with mesos-matrix are set by mesos-matrix`,
      remedy: "use another name",
    };
  if (/^[a-z][a-z0-9_-]{0,62}$/.test(name)) return undefined;
  return {
    message: `${show(name)} is not a label name that Google accepts: up to 63 of a-z, 0-9, _ and -, beginning with a letter`,
    remedy: "write one such as team",
  };
};

export const labelTextRule: Rule<string> = (text) =>
  /^[a-z0-9_-]{0,63}$/.test(text)
    ? undefined
    : {
        message: `${show(text)} is not a label value that Google accepts: up to 63 of a-z, 0-9, _ and -`,
        remedy: "write one such as schedulers",
      };

/** Checks that the value is an IPv4 range and does not cover the whole internet. */
export const sourceRangeRule: Rule<string> = (range) => {
  const match = /^((?:\d{1,3}\.){3}\d{1,3})(?:\/(\d{1,2}))?$/.exec(range);
  const parts = match?.[1]?.split(".").map(Number) ?? [];
  const bits = match?.[2] === undefined ? undefined : Number(match[2]);
  if (match === null || parts.some((part) => part > 255) || (bits ?? 0) > 32) {
    const why = range.includes(":")
      ? "an IPv6 range, and the machines have IPv4 addresses"
      : "not an IPv4 range";
    return { message: `${show(range)} is ${why}`, remedy: "write one such as 203.0.113.7/32" };
  }
  if (bits === undefined)
    return { message: `${show(range)} has no prefix length`, remedy: `write ${range}/32` };
  if (bits === 0)
    return {
      message: `${show(range)} opens ssh to the whole internet`,
      remedy: "write the ranges from which you work",
    };
  const value = parts.reduce((sum, part) => sum * 256 + part, 0);
  const first = value - (value % 2 ** (32 - bits));
  if (first === value) return undefined;
  const start = [24, 16, 8, 0].map((shift) => Math.floor(first / 2 ** shift) % 256).join(".");
  return { message: `${show(range)} has bits set after its /${bits}`, remedy: `write ${start}/${bits}` };
};

/** Checks `ttl`, the time after which Google Cloud deletes the machines. */
export const machineTtlRule: Rule<string> = (text) => {
  const seconds = parseDuration(text);
  if (seconds === undefined)
    return {
      message: `${show(text)} is not a duration in whole hours, minutes and seconds`,
      remedy: "write it like 8h",
    };
  if (seconds < MIN_TTL)
    return {
      message: `after ${show(text)} the machines would be gone before a cluster is ready`,
      remedy: "write 10m or more",
    };
  if (seconds > MAX_TTL)
    return {
      message: `${show(text)} is longer than Google's limit for automatic deletion of a machine`,
      remedy: "write 2880h (120 days) or less",
    };
  return undefined;
};

interface Places {
  readonly region?: string | undefined;
  readonly zones?: readonly string[] | undefined;
}

/** Checks that a gcp target's zones are consistent with its region. */
export function placesFinding({ region, zones = [] }: Places): Finding | undefined {
  if (region === undefined)
    return { message: "target gcp names no region", remedy: 'add one, such as region: "europe-west1"' };
  const outside = zones.find((zone) => !zone.startsWith(`${region}-`));
  if (outside !== undefined)
    return {
      message: `zone ${show(outside)} is not in region ${region}`,
      remedy: `write zones of ${region}, or leave them out`,
    };
  const twice = zones.find((zone, i) => zones.indexOf(zone) !== i);
  if (twice !== undefined) return { message: `zone ${show(twice)} is given twice`, remedy: "name it once" };
  return undefined;
}
