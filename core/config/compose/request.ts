import { z } from "zod";
import { filePathRule } from "../../validation/field-rules";
import { type Fault, type View, viewAt } from "../../validation/fault";
import { isMapping } from "../../base/json";
import { field, optional, required, withRule } from "../../validation/hints";
import { checkSchema } from "../../validation/schema-check";
import type { WrittenRoles } from "./roles";

/** The input of one run of `docker compose config`. */
export interface ComposeRequest {
  /** The Compose files, as the user wrote them. Later ones override earlier ones. */
  readonly files: readonly string[];
  /** Default: all whose profiles are enabled. */
  readonly services: readonly string[] | undefined;
  readonly profiles: readonly string[];
  /** The service that is the test, which is always taken. */
  readonly test?: string | undefined;
  /** The cluster's variables that Compose is to take for empty. */
  readonly empty: readonly string[];
}

/** A project as Compose has resolved it. */
export interface ComposeProject {
  /** The output of `docker compose config`. As in our files, it has `$$` for a dollar sign, and `${MESOS_MATRIX_...}`. */
  readonly model: unknown;
  /** The texts of the Compose files by path, beginning with those of the request. */
  readonly texts: ReadonlyMap<string, string>;
  /** Every file that Compose reads if it exists, including env files. */
  readonly files: readonly string[];
  /** The values of the variables that the Compose files refer to. */
  readonly values: Readonly<Record<string, string>>;
  /** How the result may differ from what the user expects. */
  readonly remarks: readonly string[];
  /** Reads the config files in a mount's source. Each path continues that of the source. */
  readonly configsIn: (source: string) => readonly (readonly [path: string, text: string])[];
}

/** @throws ConfigError */
export type RunCompose = (request: ComposeRequest) => ComposeProject;

export interface WithCompose {
  /** Resolves the Compose file that `containers` names. Default: Compose, on the files on disk. */
  readonly compose?: RunCompose | undefined;
}

const file = withRule(z.string(), filePathRule);
const names = (wanted: string, example: string): z.ZodArray<z.ZodString> =>
  field(z.array(field(z.string(), { wanted: "a name", example })).min(1), {
    wanted,
    example: `[${example}]`,
  });

const replaced = (nodes: string, example: string): z.ZodType<string | string[], string | string[]> =>
  field(z.union([z.string(), z.array(field(z.string(), { wanted: "a name", example }))]), {
    wanted: `a list of the Compose file's services that the cluster's ${nodes} replace`,
    example: `[${example}]`,
    type: "string | readonly string[] | Container",
  });

export const composeKeys = z.strictObject({
  file: required(z.union([file, z.array(file).min(1)]), {
    about: "The path of a Compose file, or a list of them.",
    wanted: "the path of a Compose file, or a list of them",
    example: "compose.yaml",
  }),
  services: optional(names("a list of the Compose file's services to take", "db"), {
    about: "Exactly the services to take.",
    otherwise: "all that are enabled",
  }),
  profiles: optional(names("a list of the Compose file's profiles to enable", "test"), {
    about: "The profiles to enable.",
    otherwise: "none",
  }),
  masters: optional(replaced("masters", "mesos-master"), {
    about: "The services that the cluster's masters replace.",
    otherwise: "those that are recognised as masters",
  }),
  agents: optional(replaced("agents", "mesos-agent"), {
    about: "The services that the cluster's agents replace.",
    otherwise: "those that are recognised as agents",
  }),
  zookeeper: optional(replaced("ZooKeeper servers", "zk"), {
    about: "The services that the cluster's ZooKeeper replaces.",
    otherwise: "those that the file's Mesos uses",
  }),
});

/** A mapping under one of those keys is a container of that name. */
export const composeKeysForEditors = {
  type: ["object", "string"],
  properties: Object.fromEntries(
    Object.keys(composeKeys.shape).map((key) => [key, { type: ["string", "array", "object"] }]),
  ),
};

export interface WrittenContainers {
  /** Undefined if there are faults. */
  readonly request: ComposeRequest | undefined;
  readonly roles: WrittenRoles;
  /** The containers that are written beside the file's name. */
  readonly inline: Readonly<Record<string, unknown>>;
  readonly faults: readonly Fault[];
}

/** Splits a cluster's `containers`. Returns undefined if it names no Compose file. */
export function writtenContainers(cluster: View): WrittenContainers | undefined {
  const view = viewAt(cluster, ["containers"]);
  const written = typeof view.value === "string" ? { file: view.value } : view.value;
  if (!isMapping(written)) return undefined;
  const isOurs = ([key, value]: [string, unknown]): boolean =>
    Object.hasOwn(composeKeys.shape, key) && !isMapping(value);
  const entries = Object.entries(written);
  if (!entries.some(isOurs)) return undefined;
  const { output, faults } = checkSchema(
    composeKeys,
    viewAt(view, [], Object.fromEntries(entries.filter(isOurs))),
    composeKeys,
  );
  const list = (one: string | string[] | undefined): string[] | undefined =>
    typeof one === "string" ? [one] : one;
  return {
    roles: {
      masters: list(output?.masters),
      agents: list(output?.agents),
      zookeeper: list(output?.zookeeper),
    },
    request: output && {
      files: [output.file].flat(),
      services: output.services,
      profiles: output.profiles ?? [],
      empty: [],
    },
    inline: Object.fromEntries(entries.filter((entry) => !isOurs(entry))),
    faults,
  };
}
