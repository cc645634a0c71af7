import { secretSource } from "../flags/spec-values";
import { filled } from "../images/image-rules";
import type { Path } from "../problems/fault";
import type { ContainerSpec, EnvValue, OwnImage } from "../spec";
import { entriesOf, milliseconds, portIn, splitCommand, volumeIn, type VolumeEntry } from "./compose-syntax";
import type { BuildInput, ContainerInput } from "./container-schema";
import type { Condition, HealthcheckSpec } from "./container-spec";

/**
 * Builds the `containers` field of a spec, which is omitted if there are none.
 * @param version the masters' version, for `{version}` in images
 * @param secretAt looks up a stack's decrypted value
 */
export function buildContainers(
  input: Readonly<Record<string, ContainerInput>> = {},
  version: string,
  secretAt: (path: Path) => string | undefined,
): { readonly containers?: readonly ContainerSpec[] } {
  const containers = Object.entries(input).map(([name, one]): ContainerSpec => {
    const volumes = volumesOf(one);
    // A folder is shared by all cells, so a container may write to it only if the user says so.
    const mounts = volumes
      .filter(({ type }) => type === "bind")
      .map(({ source = "", target, read_only: readOnly = true }) => ({ source, target, readOnly }));
    return {
      name,
      image: one.build === undefined ? namedImage(one.image ?? "", version) : builtImage(one.build, version),
      entrypoint: argumentsOf(one.entrypoint),
      command: argumentsOf(one.command),
      env: environmentOf(one, (variable) => secretAt(["containers", name, "environment", variable])),
      volumes: volumes
        .filter(({ type }) => type === "volume")
        .map(({ source, target, read_only: readOnly = false }) => ({ name: source, target, readOnly })),
      ...(mounts.length === 0 ? {} : { mounts }),
      ports: portsOf(one),
      healthcheck: one.healthcheck && healthcheckOf(one.healthcheck),
      dependsOn: dependenciesOf(one),
      user: one.user,
    };
  });
  return containers.length === 0 ? {} : { containers };
}

export function builtImage(input: BuildInput, version: string): Extract<OwnImage, { kind: "build" }> {
  const build: Exclude<BuildInput, string> = typeof input === "string" ? { context: input } : input;
  const { context = ".", dockerfile, args, target } = build;
  return {
    kind: "build",
    context: filled(context, version),
    dockerfile: dockerfile && filled(dockerfile, version),
    args: Object.fromEntries(entriesOf(args).map(([name, value]) => [name, filled(value ?? "", version)])),
    ...(target === undefined ? {} : { target }),
  };
}

export function portsOf({ ports = [] }: ContainerInput): number[] {
  const found = ports.map((port) => portIn(String(typeof port === "object" ? port.target : port)));
  return [...new Set(found.filter((port) => typeof port === "number"))];
}

export function volumesOf({ volumes = [] }: ContainerInput): VolumeEntry[] {
  return volumes.flatMap((volume) => (typeof volume === "string" ? (volumeIn(volume) ?? []) : volume));
}

/** A plain list waits for health, unlike Compose's, because a scheduler that starts before its database would exit. */
export function dependenciesOf({ depends_on: written = [] }: ContainerInput): Record<string, Condition> {
  return Object.fromEntries(
    Array.isArray(written)
      ? written.map((name) => [name, "service_healthy"])
      : Object.entries(written).map(([name, { condition }]) => [name, condition]),
  );
}

function namedImage(written: string, version: string): OwnImage {
  const reference = filled(written, version);
  const [, repository = reference, tag = "latest"] = /^(.+):([^:/]+)$/.exec(reference) ?? [];
  return { kind: "custom", repository, tag };
}

function argumentsOf(command: ContainerInput["command"] = []): readonly string[] {
  return typeof command === "string" ? (splitCommand(command) ?? []) : command;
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
