// The keys of a Compose service that we only pass on to Docker, and those that we ignore or refuse.
// Source: compose-spec/compose-spec, 05-services.md and deploy.md.
import { z } from "zod";
import { bytes } from "../../model/spec/compose-syntax";
import { aliasRule } from "../../validation/container-names";
import type { ContainerSettings } from "../inferred.generated";
import { type Finding, show } from "../../validation/fault";
import { field, optional, withRule } from "../../validation/hints";
import { anyText, durationField, booleanField, namedTexts, textField, wordRule } from "./container-fields";

const word = textField(wordRule, anyText, '"text"');
const words = field(z.array(word), { wanted: "a list of texts", example: "[one, two]" });
const wordOrWords = field(z.union([word, words]), { wanted: "a text, or a list of texts", example: "[one]" });
const count = field(z.int(), { wanted: "a whole number", example: "1024" });
const yesOrNo = booleanField("true or false");
const size = field(z.union([withRule(z.string(), sizeRule), z.int()]), {
  wanted: "a size, such as 512m",
  example: "512m",
});
const cpus = field(z.number().min(0), { wanted: "a number of processors", example: "0.5" });
const device = z.strictObject({ source: word, target: word.optional(), permissions: word.optional() });

/** The settings that Docker's container is simply given, in Compose's spelling. */
export const containerSettingsSchema = z.strictObject({
  working_dir: optional(word, { about: "The command's working directory.", otherwise: "the image's own" }),
  hostname: optional(textField(aliasRule, "a host name", "db"), {
    about: "The container's host name.",
    otherwise: "its name under containers",
  }),
  domainname: optional(word, { about: "The container's domain.", otherwise: "none" }),
  stop_signal: optional(word, {
    about: "The signal that stops the container.",
    otherwise: "the image's own",
  }),
  stop_grace_period: optional(durationField, {
    about: "How long the container may take to stop before it is killed.",
    default: "5s",
  }),
  init: optional(yesOrNo, {
    about: "Whether an init process forwards signals and reaps children.",
    default: false,
  }),
  read_only: optional(yesOrNo, { about: "Whether the root file system is read-only.", default: false }),
  stdin_open: optional(yesOrNo, { about: "Whether standard input stays open.", default: false }),
  tty: optional(yesOrNo, { about: "Whether the command gets a terminal.", default: false }),
  cap_add: optional(words, { about: "Linux capabilities to add.", otherwise: "none" }),
  cap_drop: optional(words, { about: "Linux capabilities to drop.", otherwise: "none" }),
  security_opt: optional(words, { about: "Options for seccomp, AppArmor and SELinux.", otherwise: "none" }),
  group_add: optional(words, { about: "Further groups of the container's user.", otherwise: "none" }),
  runtime: optional(word, { about: "The OCI runtime, such as `runc`.", otherwise: "the engine's setting" }),
  userns_mode: optional(word, {
    about: "The user namespace, such as `host`.",
    otherwise: "the engine's setting",
  }),
  cgroup_parent: optional(word, {
    about: "The cgroup below which the container's own is created.",
    otherwise: "the engine's setting",
  }),
  dns: optional(wordOrWords, { about: "Name servers.", otherwise: "the engine's setting" }),
  dns_search: optional(wordOrWords, { about: "Search domains.", otherwise: "the engine's setting" }),
  dns_opt: optional(words, { about: "Options of the resolver.", otherwise: "the engine's setting" }),
  shm_size: optional(size, {
    about: "The size of `/dev/shm`, in bytes or like `512m`.",
    otherwise: "the engine's setting",
  }),
  mem_limit: optional(size, { about: "The hard limit of memory.", otherwise: "unlimited" }),
  mem_reservation: optional(size, { about: "The soft limit of memory.", otherwise: "unlimited" }),
  memswap_limit: optional(size, {
    about: "The limit of memory and swap together.",
    otherwise: "twice mem_limit",
  }),
  cpus: optional(cpus, {
    about: "How many processors the container may use, such as 0.5.",
    otherwise: "unlimited",
  }),
  cpuset: optional(word, {
    about: "Which processors the container may use, such as `0-3`.",
    otherwise: "all",
  }),
  cpu_shares: optional(count, { about: "The container's weight when processors are scarce.", default: 1024 }),
  cpu_quota: optional(count, {
    about: "The microseconds of CPU time in each `cpu_period`.",
    otherwise: "unlimited",
  }),
  cpu_period: optional(count, { about: "The period of `cpu_quota`, in microseconds.", default: 100000 }),
  tmpfs: optional(wordOrWords, {
    about: "Paths at which to mount a temporary file system.",
    otherwise: "none",
  }),
  extra_hosts: optional(namedTexts(wordRule, "host names with their addresses"), {
    about: "Further host names with their addresses.",
    otherwise: "none",
  }),
  sysctls: optional(namedTexts(wordRule, "kernel parameters"), {
    about: "Kernel parameters.",
    otherwise: "none",
  }),
  ulimits: optional(z.record(z.string(), z.union([count, z.strictObject({ soft: count, hard: count })])), {
    about: "Resource limits, such as `nofile`.",
    otherwise: "the engine's setting",
    type: 'Readonly<Record<string, number | Readonly<Record<"soft" | "hard", number>>>>',
    wanted: "a mapping from limits to a number, or to soft and hard",
    example: "{ nofile: 20000 }",
  }),
  devices: optional(z.array(z.union([word, device])), {
    about: "Devices of the machine, such as `/dev/fuse`.",
    otherwise: "none",
    type: "readonly string[]",
    wanted: "a list of devices",
    example: "[/dev/fuse]",
  }),
});

export const settingsShape = containerSettingsSchema.shape;

export function settingsOf(container: ContainerSettings): ContainerSettings {
  return Object.fromEntries(Object.entries(container).filter(([key]) => Object.hasOwn(settingsShape, key)));
}

const anything = field(z.unknown(), { wanted: "anything, because it is ignored", example: "{}" }).optional();

/** These mean nothing in a cell, or the Docker provider has no argument for them. */
const withoutEffect = [
  ...["annotations", "attach", "blkio_config", "cgroup", "cpu_count", "cpu_percent", "cpu_rt_period"],
  ...["cpu_rt_runtime", "credential_spec", "develop", "device_cgroup_rules", "external_links", "gpus"],
  ...["isolation", "mac_address", "mem_swappiness", "oom_kill_disable", "oom_score_adj"],
  ...["pids_limit", "post_start", "pre_stop", "pull_policy", "scale", "storage_opt", "uts", "volumes_from"],
] as const;

const namespace = (what: string, remedy: string): z.ZodOptional<z.ZodString> =>
  textField(
    (mode) =>
      /^(?:host$|container:)/.test(mode)
        ? { message: `with ${show(mode)}, all cells would share ${what}`, remedy }
        : undefined,
    "a mode, which is ignored",
    "bridge",
  ).optional();

export const ignoredShape = {
  ...(Object.fromEntries(withoutEffect.map((key) => [key, anything])) as Record<
    (typeof withoutEffect)[number],
    typeof anything
  >),
  // As in Compose, this is only documentation.
  expose: anything,
  network_mode: namespace(
    "their ports",
    "remove it, and list the ports under ports; the masters can reach every container",
  ),
  pid: namespace("their processes", "remove it"),
  ipc: namespace("their shared memory", "remove it, or set shm_size"),
  privileged: withRule(yesOrNo, (isPrivileged) =>
    isPrivileged
      ? {
          message: "a privileged container controls the machine, and so the other cells",
          remedy: "name what it needs under cap_add and devices",
        }
      : undefined,
  ).optional(),
};

export const loggingSchema = field(z.unknown(), {
  wanted: "a mapping whose options max-size and max-file limit the log",
  example: "{ options: { max-size: 10m } }",
});

export const networksSchema = field(
  z.union([
    words,
    z.record(
      z.string(),
      z.union([
        z.null(),
        z.looseObject({ aliases: z.array(textField(aliasRule, "a host name", "db")).optional() }),
      ]),
    ),
  ]),
  { wanted: "a list of networks, or a mapping from networks to their aliases", example: "[back]" },
);

export const deploySchema = field(
  z
    .looseObject({
      resources: z
        .looseObject({
          limits: z.looseObject({ cpus, memory: size }).partial(),
          reservations: z.looseObject({ memory: size }).partial(),
        })
        .partial(),
      restart_policy: z.looseObject({ condition: word, max_attempts: count }).partial(),
    })
    .partial(),
  {
    wanted: "a mapping with resources or restart_policy",
    example: "{ resources: { limits: { memory: 1g } } }",
  },
);

type Deployed = ContainerSettings & {
  deploy?: z.output<typeof deploySchema> | undefined;
  restart?: string | false | undefined;
};

/** Moves what `deploy` says to the keys that mean the same. */
export function withDeploy<T extends Deployed>(container: T): T {
  const { resources: { limits, reservations } = {}, restart_policy: policy } = container.deploy ?? {};
  const { condition = "any", max_attempts: attempts = 0 } = policy ?? {};
  const onFailure = attempts > 0 ? `on-failure:${attempts}` : "on-failure";
  const given = {
    cpus: limits?.cpus,
    mem_limit: limits?.memory,
    mem_reservation: reservations?.memory,
    restart: policy && (condition === "none" ? "no" : condition === "on-failure" ? onFailure : "always"),
  };
  return {
    ...container,
    ...Object.fromEntries(Object.entries(given).filter(([, one]) => one !== undefined)),
  };
}

const inFile = "name a Compose file instead, as in containers: compose.yaml";

/** Remedies for the keys of Compose that only a Compose file can have. */
export const fileOnlyKeys: Readonly<Record<string, string>> = {
  env_file: `write the variables under environment, or ${inFile}`,
  label_file: `write the labels under labels, or ${inFile}`,
  extends: `write <<: *anchor, or ${inFile}`,
  profiles: `remove it, or ${inFile}`,
  secrets: `write NAME: { secret: { file: PATH } } under environment, or ${inFile}`,
  configs: `mount the file under volumes, or ${inFile}`,
};

function sizeRule(written: string): Finding | undefined {
  if (bytes(written) !== undefined) return undefined;
  return { message: `${show(written)} is not a size`, remedy: "write it like 512m or 1.5g" };
}
