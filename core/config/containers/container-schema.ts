import { z } from "zod";
import { entriesOf, portIn, splitCommand, volumeIn, type VolumeEntry } from "../../model/spec/compose-syntax";
import { envNameRule } from "../../validation/env-names";
import { filePathRule, processTextRule } from "../../validation/field-rules";
import { secretSourceSchema } from "../../validation/field-schemas";
import { mountTargetRule } from "../fields/mounts";
import { versionedReferenceRule } from "../../validation/docker-names";
import { buildArgNameRule, placeholderRule, sourcePathRule } from "../../validation/image-rules";
import { type Finding, show } from "../../validation/fault";
import { field, optional, required, recordWithKeyRule, withRule, type Hint } from "../../validation/hints";
import { anyText, durationField, booleanField, namedTexts, textField, wordRule } from "./container-fields";
import {
  deploySchema,
  fileOnlyKeys,
  ignoredShape,
  loggingSchema,
  networksSchema,
  settingsShape,
} from "./container-settings";
import { conditions } from "../../model/spec/container-spec";
import { variablesIn } from "../../model/spec/container-variables";
import { aliasRule, containerNameRule } from "../../validation/container-names";

const word = textField(processTextRule, anyText, '"8080"');
const path = (example: string): z.ZodString =>
  textField((one) => noVariableRule(one) ?? sourcePathRule(one), "a path", example);

const command = field(z.union([withRule(z.string(), lineRule), z.array(word), z.null()]), {
  wanted: "a command, as text or as a list of arguments",
  example: "[java, -jar, scheduler.jar]",
});

/** Compose's `build`, which `test.image` accepts too. */
export const buildSchema = field(
  z.union([
    path("."),
    z.strictObject({
      context: optional(path("."), { about: "The folder to build.", default: "." }),
      dockerfile: optional(path("Dockerfile.test"), {
        about: "The Dockerfile's path.",
        default: "Dockerfile",
      }),
      dockerfile_inline: optional(textField(inlineRule, "the text of a Dockerfile", '"FROM postgres:16"'), {
        about: "The text of a Dockerfile, instead of `dockerfile`.",
      }),
      target: optional(textField(wordRule, "the name of a stage in the Dockerfile", "runtime"), {
        about: "The stage to build.",
        otherwise: "the last",
      }),
      args: optional(
        z.union([
          recordWithKeyRule(textField(argumentValueRule, anyText, '"{version}"'), buildArgNameRule),
          z.array(textField(argumentRule, "NAME=value", "MODE=debug")),
        ]),
        {
          about: "The Dockerfile's `ARG`s, by name or as `NAME=value`.",
          otherwise: "none",
          wanted: "the Dockerfile's ARGs, as a mapping or a list of NAME=value",
          example: "{ MODE: debug }",
        },
      ),
    }),
  ]),
  { wanted: "a folder with a Dockerfile, or a mapping with its context", example: "." },
);

const environment = field(
  z.union([
    recordWithKeyRule(
      field(z.union([withRule(z.string(), valueRule), z.null(), secretSourceSchema]), {
        wanted: `${anyText}, or { secret: { env: NAME } }`,
        example: '"some text"',
      }),
      nameRule,
    ),
    z.array(textField((line) => nameRule(line.split("=")[0] ?? "") ?? valueRule(line), "NAME=value", "A=b")),
  ]),
  { wanted: "variables, as a mapping or a list of NAME=value", example: "{ POSTGRES_DB: tasks }" },
);

const volume = field(
  z.union([
    withRule(z.string(), shortVolumeRule),
    withRule(
      z.strictObject({
        type: required(z.enum(["volume", "bind"]), {
          about: "`volume` belongs to the cluster, and `bind` is a path on the machine.",
          wanted: "volume or bind",
          example: "volume",
        }),
        source: optional(textField(filePathRule, "a volume's name, or a path on the machine", "rows"), {
          about: "The volume's name, or the path on the machine. Required for `bind`.",
        }),
        target: required(textField(mountTargetRule, "the path at which the container sees it", "/data"), {
          about: "The path in the container.",
        }),
        read_only: optional(booleanField("true, or false if the container may write there"), {
          about: "Whether the container may only read.",
          default: false,
        }),
      }),
      volumeRule,
    ),
  ]),
  { wanted: "a volume or a folder, and its path in the container", example: '"rows:/data"' },
);

const portNumber = z.union([withRule(z.string(), portRule), withRule(z.int(), (n) => portRule(String(n)))]);
const portHint: Hint = { wanted: "a port of the container", example: '"5432"' };
const port = field(
  z.union([
    ...portNumber.options,
    z.strictObject({
      target: field(portNumber, portHint),
      published: field(z.union([z.string(), z.int()]), portHint).optional(),
      host_ip: textField(wordRule, "an address of the machine", "127.0.0.1").optional(),
      protocol: textField(wordRule, "tcp or udp", "tcp").optional(),
      mode: field(z.enum(["host", "ingress"]), {
        wanted: "host or ingress, which differ only in a swarm",
        example: "host",
      }).optional(),
    }),
  ]),
  portHint,
);

const healthcheck = field(
  z.strictObject({
    test: optional(z.union([withRule(z.string(), wordRule), withRule(z.array(word), healthTestRule)]), {
      about: "A shell command, or a list that begins with `CMD` or `CMD-SHELL`.",
      otherwise: "the image's own",
      wanted: "a shell command, or a list that begins with CMD or CMD-SHELL",
      example: "pg_isready",
    }),
    interval: optional(durationField, {
      about: "The time between two checks.",
      otherwise: "every second, with 90 s to pass",
    }),
    timeout: optional(durationField, { about: "How long one check may take.", default: "30s" }),
    start_period: optional(durationField, {
      about: "The time after the start in which failures do not count.",
      otherwise: '"90s", or "0s" with an interval',
    }),
    start_interval: optional(durationField, {
      about: "Accepted for Compose's sake, but ignored: `interval` also applies during `start_period`.",
      otherwise: "none",
    }),
    retries: optional(z.int().min(1).max(100_000), {
      about: "How many failures in a row make the container unhealthy.",
      default: 3,
      wanted: "a whole number above 0",
      example: "3",
    }),
    disable: optional(booleanField("true to turn off the image's health check"), {
      about: "Whether to turn off the image's check.",
      default: false,
    }),
  }),
  { wanted: "a mapping with the test", example: "{ test: pg_isready }" },
);

const condition = field(z.enum(conditions), { wanted: conditions.join(", or "), example: "service_healthy" });
const dependsOn = field(
  z.union([
    z.array(textField(wordRule, "the name of another container", "db")),
    z.record(
      z.string(),
      field(
        z.strictObject({
          condition: required(condition, { about: "The state of the other container to wait for." }),
          required: optional(booleanField("true"), {
            about: "Whether the other container must exist.",
            default: true,
          }),
          restart: booleanField("true").optional(),
        }),
        {
          wanted: "a mapping with the condition",
          example: "{ condition: service_healthy }",
        },
      ),
    ),
  ]),
  { wanted: "a list of containers, or a mapping from containers to conditions", example: "[db]" },
);

const container = field(
  z.strictObject({
    image: optional(textField(imageRule, "the name of a Docker image", '"postgres:16"'), {
      about: "The Docker image, in which `{version}` stands for the masters' version. Give this or `build`.",
    }),
    build: optional(buildSchema, {
      about: "A folder with a Dockerfile, or the settings of a build. Give this or `image`.",
    }),
    command: optional(command, { about: "Overrides the image's command.", otherwise: "the image's own" }),
    entrypoint: optional(command, {
      about: "Overrides the image's entry point.",
      otherwise: "the image's own",
    }),
    environment: optional(environment, {
      about:
        "Environment variables, by name or as `NAME=value`. A value may use `${MESOS_MATRIX_MASTER}` and the like.",
      otherwise: "none",
    }),
    volumes: optional(z.array(volume), {
      about: "Volumes and folders, such as `rows:/data` or `./config:/config:ro`.",
      otherwise: "none",
      wanted: "a list of volumes",
      example: '["rows:/data"]',
    }),
    ports: optional(z.array(port), {
      about: "The container's ports, each of which is published at a free port.",
      otherwise: "none",
      type: "readonly (string | number)[]",
      wanted: "a list of ports",
      example: '["5432"]',
    }),
    healthcheck: optional(healthcheck, {
      about: "A check that must pass before the cluster is ready.",
      otherwise: "the image's own",
    }),
    depends_on: optional(dependsOn, { about: "The containers that must start first.", otherwise: "none" }),
    user: optional(textField(wordRule, "a user, or user:group", "postgres"), {
      about: "The user, or `user:group`.",
      otherwise: "the image's own",
    }),
    job: optional(booleanField("true if the test must wait until the container has exited with 0"), {
      about: "Whether to wait until the container has exited with 0.",
      default: false,
    }),
    restart: optional(z.union([withRule(z.string(), restartRule), z.literal(false)]), {
      about: "When Docker restarts the container.",
      default: "no",
      type: '"no" | "always" | "unless-stopped" | "on-failure" | `on-failure:${number}`',
      wanted: "no, always, on-failure or unless-stopped",
      example: "on-failure",
    }),
    platform: optional(textField(wordRule, "the image's platform", "linux/amd64"), {
      about: "The image's platform, such as `linux/amd64`.",
      otherwise: "the engine's own",
    }),
    labels: optional(namedTexts(labelRule, "labels"), {
      about: "Docker labels, by name or as `name=value`.",
      otherwise: "none",
    }),
    container_name: optional(textField(aliasRule, "another name for the container", "postgres"), {
      about: "A further host name for the container.",
      otherwise: "none",
    }),
    networks: optional(networksSchema, {
      about: "Compose's networks. Only their `aliases` count, because all containers share one network.",
      otherwise: "none",
      type: "readonly string[] | Readonly<Record<string, unknown>>",
    }),
    links: optional(z.array(textField(linkRule, "a container, or container:alias", "db:database")), {
      about: "Other containers, each optionally with a further host name: `db:database`.",
      otherwise: "none",
      wanted: "a list of containers",
      example: "[db]",
    }),
    deploy: optional(deploySchema, {
      about: "Compose's `deploy`, of which `resources` and `restart_policy` count.",
      otherwise: "none",
      type: "Readonly<Record<string, unknown>>",
    }),
    ...settingsShape,
    ...ignoredShape,
    logging: optional(loggingSchema, {
      about: "Compose's `logging`, of which the options `max-size` and `max-file` count.",
      otherwise: "the same rotation as for the cluster's nodes",
      type: "Readonly<Record<string, unknown>>",
    }),
  }),
  {
    wanted: "a mapping with an image or a build",
    example: '{ image: "postgres:16" }',
    unsupported: fileOnlyKeys,
  },
);

/** The user's own containers, in the spelling of Compose's `services`. container-rules.ts has the rules between keys. */
export const containersSchema = field(recordWithKeyRule(container, containerNameRule), {
  wanted: "the path of a Compose file, or a mapping from names to containers, like its services",
  example: '{ db: { image: "postgres:16" } }',
});

export type ContainerInput = z.output<typeof container>;
export type BuildInput = z.output<typeof buildSchema>;
export const containerSchema: z.ZodType<ContainerInput> = container;

function imageRule(image: string): Finding | undefined {
  return noVariableRule(image) ?? versionedReferenceRule(image);
}

/** An image or a path is needed before there is a cluster, so it cannot use the cluster's variables either. */
function noVariableRule(written: string): Finding | undefined {
  const [name] = variablesIn(written).map((one) => /^\w*/.exec(one)?.[0] ?? "");
  if (name === undefined) return undefined;
  return {
    message: `${show(`\${${name}}`)} is not filled in here`,
    remedy:
      name === "MESOS_MATRIX_MESOS_VERSION"
        ? "write {version} in an image or a build"
        : "write its value, or $$ for a dollar sign; only a Compose file takes values from the shell",
  };
}

function inlineRule(dockerfile: string): Finding | undefined {
  return noVariableRule(dockerfile) ?? wordRule(dockerfile);
}

function argumentValueRule(value: string): Finding | undefined {
  return noVariableRule(value) ?? placeholderRule(value.replaceAll("$${", "").replaceAll("{}", ""));
}

function lineRule(line: string): Finding | undefined {
  if (splitCommand(line) !== undefined) return processTextRule(line);
  return {
    message: "the command has a quote that is not closed",
    remedy: "close it, or write a list of arguments",
  };
}

function restartRule(policy: string): Finding | undefined {
  if (/^(?:no|always|unless-stopped|on-failure(?::\d{1,6})?)$/.test(policy)) return undefined;
  return {
    message: `${show(policy)} is not a restart policy`,
    remedy: "write no, always, on-failure or unless-stopped",
  };
}

function labelRule(name: string): Finding | undefined {
  if (!name.startsWith("mesos-matrix.")) return wordRule(name);
  return { message: `${show(name)} is a label of mesos-matrix`, remedy: "use another name" };
}

function linkRule(link: string): Finding | undefined {
  const [container = "", alias = container] = link.split(":");
  return aliasRule(alias);
}

/** Programs such as Elasticsearch read names with dots and hyphens. */
function nameRule(name: string): Finding | undefined {
  return envNameRule(name.replaceAll(/(?<=\w)[.-]/g, "_"));
}

/** Does not quote the value, which may be a password. */
function valueRule(value: string): Finding | undefined {
  const finding = processTextRule(value);
  return finding && { ...finding, message: "the value cannot be passed to a process" };
}

function argumentRule(line: string): Finding | undefined {
  const [[name, value] = ["", null]] = entriesOf<string>([line]);
  if (value !== null) return buildArgNameRule(name) ?? argumentValueRule(value);
  return {
    message: `${show(name)} has no value, and none is taken from the shell`,
    remedy: "write NAME=value",
  };
}

function portRule(written: string): Finding | undefined {
  const found = portIn(written);
  return "message" in found ? found : undefined;
}

function healthTestRule([kind, ...rest]: readonly string[]): Finding | undefined {
  if (kind === "NONE" || ((kind === "CMD" || kind === "CMD-SHELL") && rest.length > 0)) return undefined;
  return {
    message: "the list must be CMD or CMD-SHELL and a command, or NONE",
    remedy: "write it like [CMD, pg_isready]",
  };
}

function shortVolumeRule(written: string): Finding | undefined {
  const entry = volumeIn(written);
  if (entry !== undefined)
    return processTextRule(written) ?? mountTargetRule(entry.target) ?? volumeRule(entry);
  return (
    noVariableRule(written) ?? {
      message: `${show(written)} is not SOURCE:/TARGET, with an optional :ro or :rw`,
      remedy: 'write it like "rows:/data" or "./config:/config:ro"',
    }
  );
}

function volumeRule({ type, source, target }: VolumeEntry): Finding | undefined {
  const variable = noVariableRule(source ?? "") ?? noVariableRule(target);
  if (variable !== undefined) return variable;
  if (type === "bind")
    return source === undefined
      ? { message: "the mount has no source", remedy: "add source: PATH" }
      : undefined;
  if (source === undefined || /^[A-Za-z0-9][\w.-]{0,62}$/.test(source)) return undefined;
  return {
    message: `${show(source)} is not a valid name for a volume`,
    remedy: "use letters, digits, _ . and -, or begin a folder's path with ./",
  };
}
