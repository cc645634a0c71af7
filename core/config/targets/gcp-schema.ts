import { z } from "zod";
import { parseDuration } from "../fields/duration";
import { defaultDisk } from "./gcp-disks";
import {
  diskSizeRule,
  diskTypeRule,
  labelNameRule,
  labelTextRule,
  machineCountRule,
  machineImageRule,
  machineTtlRule,
  machineTypeRule,
  projectRule,
  regionRule,
  sourceRangeRule,
  zoneRule,
} from "./gcp-rules";
import type { GcpTargetSpec } from "../spec";
import { field, withRule, recordWithKeyRule } from "../problems/hints";

/** The keys that are specific to `target: { kind: gcp, ... }`. */
export const gcpFields = {
  project: field(withRule(z.string(), projectRule), {
    wanted: "a Google Cloud project id",
    example: "my-project",
  }).optional(),
  region: field(withRule(z.string(), regionRule), {
    wanted: "a Google Cloud region",
    example: "europe-west1",
  }).optional(),
  zones: field(
    z.array(field(withRule(z.string(), zoneRule), { wanted: "a zone", example: "europe-west1-b" })),
    {
      wanted: "a list of zones of the region",
      example: "[europe-west1-b, europe-west1-c]",
    },
  ).optional(),
  count: field(withRule(z.int(), machineCountRule), {
    wanted: "the number of machines",
    example: "3",
  }).optional(),
  machineType: field(withRule(z.string(), machineTypeRule), {
    wanted: "a type of machine",
    example: "e2-standard-2",
  }).optional(),
  machineImage: field(withRule(z.string(), machineImageRule), {
    wanted: "a project and a Debian image family",
    example: "debian-cloud/debian-12",
  }).optional(),
  disk: field(
    z.strictObject({
      size: field(withRule(z.int(), diskSizeRule), { wanted: "gigabytes", example: "30" }).optional(),
      type: field(withRule(z.string(), diskTypeRule), {
        wanted: "a type of disk",
        example: "pd-ssd",
      }).optional(),
    }),
    { wanted: "the size and type of every machine's disk", example: "{ size: 30 }" },
  ).optional(),
  spot: field(z.boolean(), { wanted: "true or false", example: "true" }).optional(),
  labels: field(
    recordWithKeyRule(
      field(withRule(z.string(), labelTextRule), {
        wanted: "a Google Cloud label value",
        example: "schedulers",
      }),
      labelNameRule,
    ),
    { wanted: "a mapping from names to text", example: "{ team: schedulers }" },
  ).optional(),
  sshFrom: field(
    z.array(
      field(withRule(z.string(), sourceRangeRule), { wanted: "an IPv4 range", example: "203.0.113.7/32" }),
    ),
    { wanted: "a list of IPv4 ranges that may reach ssh", example: "[203.0.113.7/32]" },
  ).optional(),
  ttl: field(withRule(z.string(), machineTtlRule), {
    wanted: "the time until Google deletes the machines, with its unit",
    example: "8h",
  }).optional(),
};

export type GcpInput = z.output<z.ZodObject<typeof gcpFields>>;

const HOURS = 3600;

/** 2 vCPUs and 8 GB: enough for Docker, a master, ZooKeeper and an agent with tasks. */
export const defaultMachineType = "e2-standard-2";

/**
 * Builds a gcp target, filling in defaults.
 * @param needed the default number of machines
 */
export function buildGcp(input: GcpInput & { firewall?: string | undefined }, needed: number): GcpTargetSpec {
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
    ttl: parseDuration(input.ttl ?? "") ?? 8 * HOURS,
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
