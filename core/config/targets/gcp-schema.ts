import { z } from "zod";
import { parseDuration } from "../../validation/duration";
import { defaultDisk, diskTypes } from "./gcp-disks";
import {
  diskSizeRule,
  diskTypeRule,
  labelNameRule,
  labelTextRule,
  machineCountRule,
  machineImageRule,
  machineTtlRule,
  machineTypeRule,
  regionRule,
  sourceRangeRule,
  zoneRule,
} from "./gcp-rules";
import type { GcpTargetSpec } from "../../model/spec/spec";
import { field, optional, withRule, recordWithKeyRule } from "../../validation/hints";
import { projectRule } from "../../validation/name";

/** 2 vCPUs and 8 GB: enough for Docker, a master, ZooKeeper and an agent with tasks. */
export const defaultMachineType = "e2-standard-2";

/** The keys that are specific to `target: { kind: gcp, ... }`. */
export const gcpFields = {
  project: optional(withRule(z.string(), projectRule), {
    about: "The project's id.",
    otherwise: "the project of the gcp provider",
    wanted: "a Google Cloud project id",
    example: "my-project",
  }),
  region: optional(withRule(z.string(), regionRule), {
    about: "The region, such as `europe-west1`.",
    needed: true,
    wanted: "a Google Cloud region",
    example: "europe-west1",
  }),
  zones: optional(
    z.array(field(withRule(z.string(), zoneRule), { wanted: "a zone", example: "europe-west1-b" })),
    {
      about: "The zones over which the machines are spread.",
      otherwise: "the region's first three zones",
      wanted: "a list of zones of the region",
      example: "[europe-west1-b, europe-west1-c]",
    },
  ),
  count: optional(withRule(z.int(), machineCountRule), {
    about: "The number of machines.",
    otherwise: "as many as the cluster needs",
    wanted: "the number of machines",
    example: "3",
  }),
  machineType: optional(withRule(z.string(), machineTypeRule), {
    about: "The machines' type.",
    default: defaultMachineType,
    wanted: "a type of machine",
    example: "e2-standard-2",
  }),
  machineImage: optional(withRule(z.string(), machineImageRule), {
    about: "A project and its family of Debian images.",
    default: "debian-cloud/debian-12",
    wanted: "a project and a Debian image family",
    example: "debian-cloud/debian-12",
  }),
  disk: optional(
    z.strictObject({
      size: optional(withRule(z.int(), diskSizeRule), {
        about: "The size in gigabytes.",
        default: 30,
        wanted: "gigabytes",
        example: "30",
      }),
      type: optional(withRule(z.string(), diskTypeRule), {
        about: "The disk's type.",
        values: diskTypes,
        otherwise: '"pd-balanced", or "hyperdisk-balanced" if the machine type takes nothing else',
        wanted: "a type of disk",
        example: "pd-ssd",
      }),
    }),
    {
      about: "Each machine's disk.",
      otherwise: "30 GB",
      wanted: "the size and type of every machine's disk",
      example: "{ size: 30 }",
    },
  ),
  spot: optional(z.boolean(), {
    about: "Whether to use spot machines, which cost less but which Google may delete at any time.",
    default: false,
    wanted: "true or false",
    example: "true",
  }),
  labels: optional(
    recordWithKeyRule(
      field(withRule(z.string(), labelTextRule), {
        wanted: "a Google Cloud label value",
        example: "schedulers",
      }),
      labelNameRule,
    ),
    {
      about: "Labels of the machines and their disks.",
      otherwise: "none",
      wanted: "a mapping from names to text",
      example: "{ team: schedulers }",
    },
  ),
  sshFrom: optional(
    z.array(
      field(withRule(z.string(), sourceRangeRule), { wanted: "an IPv4 range", example: "203.0.113.7/32" }),
    ),
    {
      about: "The IPv4 ranges that may connect over ssh.",
      otherwise: "this machine's public address",
      wanted: "a list of IPv4 ranges that may reach ssh",
      example: "[203.0.113.7/32]",
    },
  ),
  ttl: optional(withRule(z.string(), machineTtlRule), {
    about: "The time after which Google deletes the machines.",
    otherwise: "no limit for a lasting cluster, and `8h` for a run or a temporary cluster",
    type: "Duration",
    wanted: "the time until Google deletes the machines, with its unit",
    example: "8h",
  }),
};

export type GcpInput = z.output<z.ZodObject<typeof gcpFields>>;

const HOURS = 3600;

/**
 * Builds a gcp target, filling in defaults.
 * @param needed the default number of machines
 */
export function buildGcp(
  input: GcpInput & { firewall?: string | undefined; spread?: boolean | undefined },
  needed: number,
): GcpTargetSpec {
  const { region = "", machineType = defaultMachineType } = input;
  return {
    kind: "gcp",
    project: input.project,
    region,
    zones: input.zones === undefined || input.zones.length === 0 ? zonesOf(region) : input.zones,
    count: input.count ?? needed,
    machineType,
    // Default to Debian 12, because it is the newest release that can both run old image formats (with Docker 20.10)
    // and boot with cgroup v1.
    image: input.machineImage ?? "debian-cloud/debian-12",
    disk: { size: input.disk?.size ?? 30, type: input.disk?.type ?? defaultDisk(machineType) },
    spot: input.spot ?? false,
    labels: input.labels ?? {},
    sshFrom: input.sshFrom,
    firewall: input.firewall !== "unmanaged",
    ...(input.firewall === "strict" && { strictFirewall: true }),
    ...(input.spread === true && { spread: true }),
    ttl: parseDuration(input.ttl ?? "") ?? 8 * HOURS,
    ...(input.ttl === undefined && { isDefaultTtl: true }),
  };
}

/** Regions whose first three zones are not a, b and c. Source: https://cloud.google.com/compute/docs/regions-zones */
const otherZones: Readonly<Record<string, readonly string[]>> = {
  "europe-west1": ["b", "c", "d"],
  "us-east1": ["b", "c", "d"],
};

function zonesOf(region: string): string[] {
  return (otherZones[region] ?? ["a", "b", "c"]).map((letter) => `${region}-${letter}`);
}
