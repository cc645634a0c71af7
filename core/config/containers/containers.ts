import { secretSource } from "../flags/spec-values";
import { filled } from "../../validation/image-rules";
import type { Path } from "../../validation/fault";
import type { ContainerSpec, EnvValue, OwnImage } from "../../model/spec/spec";
import { milliseconds } from "../../validation/duration";
import type { BuildInput, ContainerInput } from "./container-schema";
import { settingsOf, withDeploy } from "./container-settings";
import type { Condition, HealthcheckSpec } from "../../model/spec/container-spec";
import { ignoredKeys, portEntries } from "./ignored-keys";
import { readLogging } from "../../model/spec/container-logging";
import { interpolated, unescaped } from "../../model/spec/container-variables";
import { nonEmpty } from "../../base/json";
import { entriesOf, splitCommand, volumeIn, type VolumeEntry } from "../../model/spec/compose-syntax";
import { buildOwnImage } from "../images/image-source";

type Inputs = Readonly<Record<string, ContainerInput>>;

/** The parts of the cluster that the user's containers depend on. */
interface Surroundings {
  /** The masters' version, for `{version}` in images. */
  readonly version: string;
  /** The cluster's variables that have no value. */
  readonly empty: readonly string[];
  /** Looks up a stack's decrypted value. */
  readonly secretAt: (path: Path) => string | undefined;
}

/** Builds the `containers` field of a spec, which is omitted if there are none. */
export function buildContainers(
  all: Inputs = {},
  { version, empty, secretAt }: Surroundings,
): { readonly containers?: readonly ContainerSpec[] } {
  const containers = Object.entries(all).map(([name, written]): ContainerSpec => {
    const one = withDeploy(written);
    const volumes = volumesOf(one).map(({ source, target, ...rest }) => ({
      ...rest,
      source: source && unescaped(source),
      target: unescaped(target),
    }));
    // A folder is shared by all cells, so a container may write to it only if the user says so.
    const mounts = volumes
      .filter(({ type }) => type === "bind")
      .map(({ source = "", target, read_only: readOnly = true }) => ({ source, target, readOnly }));
    return {
      name,
      image:
        one.build === undefined ? buildOwnImage(one.image ?? "", version) : builtImage(one.build, version),
      ...programOf(one, empty),
      env: environmentOf(one, (variable) => secretAt(["containers", name, "environment", variable])),
      volumes: volumes
        .filter(({ type }) => type === "volume")
        .map(({ source, target, read_only: readOnly = false }) => ({ name: source, target, readOnly })),
      ports: portsOf(one),
      healthcheck: one.healthcheck && healthcheckOf(one.healthcheck),
      dependsOn: Object.fromEntries(Object.entries(dependenciesOf(one)).filter(([other]) => other in all)),
      user: one.user,
      ...nonEmpty({
        mounts,
        isJob: one.job === true || undefined,
        restart: one.restart === false || one.restart === "no" ? undefined : one.restart,
        platform: one.platform,
        labels: Object.fromEntries(entriesOf(one.labels).map(([label, value]) => [label, value ?? ""])),
        aliases: aliasesOf(name, all),
        settings: settingsOf(one),
        logging: readLogging(one.logging).limits,
        ignored: ignoredKeys(written, Object.values(all)),
      }),
    };
  });
  return containers.length === 0 ? {} : { containers };
}

export function builtImage(input: BuildInput, version: string): Extract<OwnImage, { kind: "build" }> {
  const build: Exclude<BuildInput, string> = typeof input === "string" ? { context: input } : input;
  const { context = ".", dockerfile, dockerfile_inline: inline, args, target } = build;
  const text = (written: string): string => unescaped(filled(written, version));
  return {
    kind: "build",
    context: text(context),
    dockerfile: dockerfile && text(dockerfile),
    args: Object.fromEntries(entriesOf(args).map(([name, value]) => [name, text(value ?? "")])),
    ...nonEmpty({ inline: inline && text(inline), target }),
  };
}

/** Lists the TCP ports. Others are not published, because tunnels carry only TCP. */
export function portsOf(one: ContainerInput): number[] {
  return [...new Set(portEntries(one).flatMap(({ ports, protocol }) => (protocol === "tcp" ? ports : [])))];
}

export function volumesOf({ volumes = [] }: ContainerInput): VolumeEntry[] {
  return volumes.flatMap((volume) => (typeof volume === "string" ? (volumeIn(volume) ?? []) : volume));
}

/** A plain list waits for health, unlike Compose's, because a scheduler that starts before its database would exit. */
export function dependenciesOf({
  depends_on: written = [],
  links = [],
}: ContainerInput): Record<string, Condition> {
  return Object.fromEntries([
    ...links.map((link): [string, Condition] => [link.split(":")[0] ?? "", "service_started"]),
    ...(Array.isArray(written)
      ? written.map((name): [string, Condition] => [name, "service_healthy"])
      : Object.entries(written).map(([name, { condition }]): [string, Condition] => [name, condition])),
  ]);
}

/** Returns undefined if the image's own is used. An empty list clears that. */
export function argumentsOf(command: ContainerInput["command"]): readonly string[] | undefined {
  return typeof command === "string" ? splitCommand(command) : (command ?? undefined);
}

/** The Docker provider can neither clear a setting nor pass an empty argument, except as part of an entrypoint. */
function programOf(
  one: ContainerInput,
  empty: readonly string[],
): Pick<ContainerSpec, "entrypoint" | "command" | "extendsEntrypoint"> {
  const entrypoint = argumentsOf(one.entrypoint);
  const command = argumentsOf(one.command);
  if (entrypoint?.length === 0) return { entrypoint: command ?? [], command: [] };
  const values = Object.fromEntries(empty.map((name) => [name, ""]));
  const isUnusual =
    command?.length === 0 || command?.some((word) => interpolated(word, values) === "") === true;
  if (!isUnusual) return { entrypoint: entrypoint ?? [], command: command ?? [] };
  return {
    entrypoint: [...(entrypoint ?? []), ...command],
    command: [],
    ...(entrypoint === undefined ? { extendsEntrypoint: true } : {}),
  };
}

/** Lists the other names by which Compose would let the containers reach this one. */
function aliasesOf(name: string, all: Inputs): string[] {
  const { networks = [], container_name: own, hostname } = all[name] ?? {};
  const onNetworks = Array.isArray(networks)
    ? []
    : Object.values(networks).flatMap((one) => one?.aliases ?? []);
  const linked = Object.values(all)
    .flatMap(({ links = [] }) => links.map((link) => link.split(":")))
    .flatMap(([target, alias]) => (target === name ? alias : undefined));
  const names = [...onNetworks, own, hostname, ...linked].filter((one) => one !== undefined);
  return [...new Set(names)].filter((alias) => alias !== name);
}

function environmentOf(
  { environment }: ContainerInput,
  secretOf: (name: string) => string | undefined,
): Record<string, EnvValue> {
  return Object.fromEntries(
    entriesOf(environment).map(([name, value]): [string, EnvValue] => {
      const known = secretOf(name);
      if (known !== undefined) return [name, { secret: { value: known } }];
      if (value === null) return [name, `\${${name}}`];
      return [name, typeof value === "string" ? value : secretSource(value.secret)];
    }),
  );
}

/**
 * Docker's default is a check every 30 seconds, which every cell would wait for. We check more often, and give the
 * container the same 90 seconds to pass.
 */
function healthcheckOf(written: NonNullable<ContainerInput["healthcheck"]>): HealthcheckSpec {
  const { test = [], disable, interval, timeout = "30s", retries = 3 } = written;
  const { start_period: startPeriod = interval === undefined ? "90s" : "0s" } = written;
  return {
    test: disable === true ? ["NONE"] : typeof test === "string" ? ["CMD-SHELL", test] : test,
    interval: milliseconds(interval ?? "1s") ?? 0,
    timeout: milliseconds(timeout) ?? 0,
    startPeriod: milliseconds(startPeriod) ?? 0,
    retries,
  };
}
