// The keys of a Compose service that we only pass on to Docker, and those that we ignore or refuse.
// Source: compose-spec/compose-spec, 05-services.md and deploy.md.
import { z } from "zod";
import type { Finding } from "../problems/fault";
import { field, withRule } from "../problems/hints";
import { show } from "../problems/wording";
import { bytes } from "./compose-syntax";
import { anyText, duration, flag, namedTexts, text, wordRule } from "./container-fields";
import { aliasRule } from "./names";

const word = text(wordRule, anyText, '"text"');
const words = field(z.array(word), { wanted: "a list of texts", example: "[one, two]" });
const wordOrWords = field(z.union([word, words]), { wanted: "a text, or a list of texts", example: "[one]" });
const count = field(z.int(), { wanted: "a whole number", example: "1024" });
const yesOrNo = flag("true or false");
const size = field(z.union([withRule(z.string(), sizeRule), z.int()]), {
  wanted: "a size, such as 512m",
  example: "512m",
});
const cpus = field(z.number().min(0), { wanted: "a number of processors", example: "0.5" });
const device = z.strictObject({ source: word, target: word.optional(), permissions: word.optional() });

const settings = z
  .strictObject({
    ...{ working_dir: word, hostname: text(aliasRule, "a host name", "db"), domainname: word },
    ...{ stop_signal: word, stop_grace_period: duration },
    ...{ init: yesOrNo, read_only: yesOrNo, stdin_open: yesOrNo, tty: yesOrNo },
    ...{ cap_add: words, cap_drop: words, security_opt: words, group_add: words },
    ...{ runtime: word, userns_mode: word, cgroup_parent: word },
    ...{ dns: wordOrWords, dns_search: wordOrWords, dns_opt: words },
    ...{ shm_size: size, mem_limit: size, mem_reservation: size, memswap_limit: size },
    ...{ cpus, cpuset: word, cpu_shares: count, cpu_quota: count, cpu_period: count },
    tmpfs: wordOrWords,
    extra_hosts: namedTexts(wordRule, "host names with their addresses"),
    sysctls: namedTexts(wordRule, "kernel parameters"),
    ulimits: field(z.record(z.string(), z.union([count, z.strictObject({ soft: count, hard: count })])), {
      wanted: "a mapping from limits to a number, or to soft and hard",
      example: "{ nofile: 20000 }",
    }),
    devices: field(z.array(z.union([word, device])), { wanted: "a list of devices", example: "[/dev/fuse]" }),
  })
  .partial();

/** The settings that Docker's container is simply given, in Compose's spelling. */
export type ContainerSettings = z.output<typeof settings>;
export const settingsShape = settings.shape;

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

const namespace = (what: string, cure: string): z.ZodOptional<z.ZodString> =>
  text(
    (mode) =>
      /^(?:host$|container:)/.test(mode)
        ? { message: `with ${show(mode)}, all cells would share ${what}`, cure }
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
          cure: "name what it needs under cap_add and devices",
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
        z.looseObject({ aliases: z.array(text(aliasRule, "a host name", "db")).optional() }),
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

function sizeRule(written: string): Finding | undefined {
  if (bytes(written) !== undefined) return undefined;
  return { message: `${show(written)} is not a size`, cure: "write it like 512m or 1.5g" };
}
