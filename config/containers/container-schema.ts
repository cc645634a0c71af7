import { z } from "zod";
import { envNameRule } from "../fields/env-names";
import { filePathRule, processTextRule } from "../fields/field-rules";
import { secretSchema } from "../fields/field-schemas";
import { targetRule } from "../fields/mounts";
import { referenceRule } from "../images/docker-names";
import { buildArgNameRule, filled, placeholderRule, sourcePathRule } from "../images/image-rules";
import type { Finding, Rule } from "../problems/fault";
import { field, recordWithKeyRule, withRule, type Hint } from "../problems/hints";
import { show } from "../problems/wording";
import { entriesOf, loopbackRule, milliseconds, portIn, protocolRule } from "./compose-syntax";
import { splitCommand, volumeIn, type VolumeEntry } from "./compose-syntax";
import { conditions } from "./container-spec";
import { containerNameRule, otherKeyRemedy } from "./names";

const text = (rule: Rule<string>, wanted: string, example: string): z.ZodString =>
  field(withRule(z.string(), rule), { wanted, example });

const anyText = "text, in quotes where YAML would read something else";
const word = text((one) => commandArgumentRule(one), anyText, '"8080"');
const flag = (wanted: string): z.ZodBoolean => field(z.boolean(), { wanted, example: "true" });
const duration = text(durationRule, "a time with its unit, such as 500ms, 5s or 1m30s", "5s");
const path = (example: string): z.ZodString => text(sourcePathRule, "a path", example);

/** In Compose, an empty command or entrypoint clears the image's. The Docker provider would ignore it. */
const command = (emptyRemedy: string): z.ZodType<string | string[]> => {
  const listRule: Rule<readonly string[]> = (words) =>
    words.length > 0
      ? undefined
      : {
          message: "the value is empty, but the Docker provider cannot clear the image's",
          cure: emptyRemedy,
        };
  const line = withRule(z.string(), (one) => lineRule(one, listRule));
  return field(z.union([line, withRule(z.array(word), listRule)]), {
    wanted: "a command, as text or as a list of arguments",
    example: "[java, -jar, scheduler.jar]",
  });
};

/** Compose's `build`, which `test.image` accepts too. */
export const buildSchema = field(
  z.union([
    path("."),
    z.strictObject({
      context: path(".").optional(),
      dockerfile: path("Dockerfile.test").optional(),
      target: text(wordRule, "the name of a stage in the Dockerfile", "runtime").optional(),
      args: field(
        z.union([
          recordWithKeyRule(text(placeholderRule, anyText, '"{version}"'), buildArgNameRule),
          z.array(text(argumentRule, "NAME=value", "MODE=debug")),
        ]),
        { wanted: "the Dockerfile's ARGs, as a mapping or a list of NAME=value", example: "{ MODE: debug }" },
      ).optional(),
    }),
  ]),
  { wanted: "a folder with a Dockerfile, or a mapping with its context", example: "." },
);

const environment = field(
  z.union([
    recordWithKeyRule(
      field(z.union([withRule(z.string(), valueRule), z.null(), z.strictObject({ secret: secretSchema })]), {
        wanted: `${anyText}, or { secret: { env: NAME } }`,
        example: '"some text"',
      }),
      nameRule,
    ),
    z.array(text((line) => nameRule(line.split("=")[0] ?? "") ?? valueRule(line), "NAME=value", "A=b")),
  ]),
  { wanted: "variables, as a mapping or a list of NAME=value", example: "{ POSTGRES_DB: tasks }" },
);

const volume = field(
  z.union([
    withRule(z.string(), shortVolumeRule),
    withRule(
      z.strictObject({
        type: field(z.enum(["volume", "bind"]), { wanted: "volume or bind", example: "volume" }),
        source: text(filePathRule, "a volume's name, or a path on the machine", "rows").optional(),
        target: text(targetRule, "the path at which the container sees it", "/data"),
        read_only: flag("true, or false if the container may write there").optional(),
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
      published: field(portNumber, portHint).optional(),
      host_ip: text(loopbackRule, "127.0.0.1", "127.0.0.1").optional(),
      protocol: text(protocolRule, "tcp", "tcp").optional(),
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
    test: field(z.union([withRule(z.string(), wordRule), withRule(z.array(word), healthTestRule)]), {
      wanted: "a shell command, or a list that begins with CMD or CMD-SHELL",
      example: "pg_isready",
    }).optional(),
    interval: duration.optional(),
    timeout: duration.optional(),
    start_period: duration.optional(),
    retries: field(z.int().min(1).max(100_000), {
      wanted: "a whole number above 0",
      example: "3",
    }).optional(),
    disable: flag("true to turn off the image's health check").optional(),
  }),
  { wanted: "a mapping with the test", example: "{ test: pg_isready }" },
);

const condition = field(z.enum(conditions), { wanted: conditions.join(", or "), example: "service_healthy" });
const dependsOn = field(
  z.union([
    z.array(text(wordRule, "the name of another container", "db")),
    z.record(
      z.string(),
      field(z.strictObject({ condition }), {
        wanted: "a mapping with the condition",
        example: "{ condition: service_healthy }",
      }),
    ),
  ]),
  { wanted: "a list of containers, or a mapping from containers to conditions", example: "[db]" },
);

const container = field(
  z.strictObject({
    image: text(imageRule, "the name of a Docker image", '"postgres:16"').optional(),
    build: buildSchema.optional(),
    command: command(
      "remove it, and write the program under entrypoint, which then runs without the image's command",
    ).optional(),
    entrypoint: command("write the whole command under entrypoint, and remove command").optional(),
    environment: environment.optional(),
    volumes: field(z.array(volume), { wanted: "a list of volumes", example: '["rows:/data"]' }).optional(),
    ports: field(z.array(port), { wanted: "a list of ports", example: '["5432"]' }).optional(),
    healthcheck: healthcheck.optional(),
    depends_on: dependsOn.optional(),
    user: text(wordRule, "a user, or user:group", "postgres").optional(),
  }),
  { wanted: "a mapping with an image or a build", example: '{ image: "postgres:16" }', otherKeyRemedy },
);

/** The user's own containers, in the spelling of Compose's `services`. container-rules.ts has the rules between keys. */
export const containersSchema = field(recordWithKeyRule(container, containerNameRule), {
  wanted: "a mapping from names to containers, like the services of a Compose file",
  example: '{ db: { image: "postgres:16" } }',
});

export type ContainerInput = z.output<typeof container>;
export type BuildInput = z.output<typeof buildSchema>;
export const containerSchema: z.ZodType<ContainerInput> = container;

function imageRule(image: string): Finding | undefined {
  return placeholderRule(image) ?? referenceRule(filled(image, "1.0.0"));
}

/** The Docker provider refuses an empty argument. */
function commandArgumentRule(argument: string, before?: string): Finding | undefined {
  if (argument !== "") return processTextRule(argument);
  return {
    message: `the argument${before === undefined ? "" : ` after ${show(before)}`} is empty, which the Docker provider refuses`,
    cure: `let a shell pass it, as in: sh -c 'exec redis-server --save ""'`,
  };
}

function wordRule(one: string): Finding | undefined {
  return one === ""
    ? { message: "the text is empty", cure: "write a value, or remove it" }
    : processTextRule(one);
}

function lineRule(line: string, listRule: Rule<readonly string[]>): Finding | undefined {
  const words = splitCommand(line);
  if (words !== undefined)
    return listRule(words) ?? words.map((one, i) => commandArgumentRule(one, words[i - 1])).find(Boolean);
  return {
    message: "the command has a quote that is not closed",
    cure: "close it, or write a list of arguments",
  };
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
  if (value !== null) return buildArgNameRule(name) ?? placeholderRule(value);
  return {
    message: `${show(name)} has no value, and none is taken from the shell`,
    cure: "write NAME=value",
  };
}

function durationRule(time: string): Finding | undefined {
  if (milliseconds(time) !== undefined) return undefined;
  return { message: `${show(time)} is not a time with its unit`, cure: "write it like 500ms, 5s or 1m30s" };
}

function portRule(written: string): Finding | undefined {
  const found = portIn(written);
  return typeof found === "number" ? undefined : found;
}

function healthTestRule([kind, ...rest]: readonly string[]): Finding | undefined {
  if (kind === "NONE" || ((kind === "CMD" || kind === "CMD-SHELL") && rest.length > 0)) return undefined;
  return {
    message: "the list must be CMD or CMD-SHELL and a command, or NONE",
    cure: "write it like [CMD, pg_isready]",
  };
}

function shortVolumeRule(written: string): Finding | undefined {
  const entry = volumeIn(written);
  if (entry !== undefined) return processTextRule(written) ?? targetRule(entry.target) ?? volumeRule(entry);
  return {
    message: `${show(written)} is not SOURCE:/TARGET, with an optional :ro or :rw`,
    cure: 'write it like "rows:/data" or "./config:/config:ro"',
  };
}

function volumeRule({ type, source }: VolumeEntry): Finding | undefined {
  if (type === "bind")
    return source === undefined
      ? { message: "the mount has no source", cure: "add source: PATH" }
      : undefined;
  if (source === undefined || /^[A-Za-z0-9][\w.-]{0,62}$/.test(source)) return undefined;
  return {
    message: `${show(source)} is not a valid name for a volume`,
    cure: "use letters, digits, _ . and -, or begin a folder's path with ./",
  };
}
