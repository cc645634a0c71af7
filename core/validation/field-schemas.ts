import { z } from "zod";
import { durationRule, ttlRule } from "./duration";
import { envNameRule } from "./env-names";
import type { Rule } from "./fault";
import { customIssue, field, type Hint, optional, recordWithKeyRule, required, withRule } from "./hints";
import { filePathRule, processTextRule } from "./field-rules";

/** The source of a secret value. */
const secretSchema = field(
  z
    .strictObject({
      env: optional(withRule(z.string(), envNameRule), {
        about: "The name of an environment variable.",
        wanted: "the name of an environment variable",
        example: "MY_PASSWORD",
      }),
      file: optional(withRule(z.string(), filePathRule), {
        about: "The path of a file.",
        wanted: "the path of a file",
        example: "password.txt",
      }),
    })
    .superRefine((value, context) => {
      const given = Object.values(value).filter((part) => part !== undefined).length;
      if (given === 1 || context.issues.length > 0) return;
      const message = given === 0 ? "the secret does not say where to read it" : "the secret is given twice";
      context.addIssue(customIssue({ message, remedy: "write either env: NAME or file: PATH" }));
    }),
  { wanted: "a place to read the secret from", example: "{ env: MY_PASSWORD }" },
);

export const secretSourceSchema = z.strictObject({
  secret: required(secretSchema, { about: "Where to read the secret.", oneKey: true }),
});

const unsupported = {
  secure:
    "it works in Pulumi.<stack>.yaml only; write { secret: { env: NAME } } or { secret: { file: PATH } }",
};

const envValue = field(z.union([withRule(z.string(), processTextRule), secretSourceSchema]), {
  wanted: "text, in quotes where YAML would read something else, or { secret: { env: NAME } }",
  example: '"some text"',
  unsupported,
});

const flagValue = field(
  z.union([
    withRule(z.string(), processTextRule),
    z.number(),
    z.boolean(),
    z
      .strictObject({
        file: optional(withRule(z.string(), filePathRule), {
          about: "The file's path.",
          needed: true,
          wanted: "the path of a file",
          example: "acls.json",
        }),
        secret: secretSchema.optional(),
      })
      .superRefine((value, context) => {
        const given = Object.values(value).filter((part) => part !== undefined).length;
        if (given === 1 || context.issues.length > 0) return;
        const message = given === 0 ? "the flag has no value" : "the flag has two values";
        context.addIssue(customIssue({ message, remedy: "write either file: PATH or secret: { ... }" }));
      }),
  ]),
  {
    wanted: "a value as Mesos reads it, or { file: PATH }, or { secret: { file: PATH } }",
    // No value suits every flag.
    example: "VALUE",
    unsupported,
    type: "string | number | boolean | LocalFile | SecretSource",
  },
);

export const flagsSchema = field(z.record(z.string(), flagValue), {
  wanted: "a mapping from flags of Mesos to values",
  example: "{ zk_session_timeout: 2secs }",
  type: "Flags",
});

/** Builds the schema for an integer field that is validated by `rule`. */
export const countSchema = (rule: Rule<number>, example: string, editor: Hint["editor"] = {}): z.ZodInt =>
  field(withRule(z.int(), rule), { wanted: `a whole number such as ${example}`, example, editor });

/** Builds the schema for an `env` mapping. Its names are validated by `rule`, and its values are strings or secrets. */
export const envSchema = (
  rule: Rule<string>,
  example = '{ MESOS_LOGGING_LEVEL: "WARNING" }',
): z.ZodRecord<z.ZodString, typeof envValue> =>
  field(recordWithKeyRule(envValue, rule), {
    wanted: "a mapping from names to text",
    example,
    type: "Environment",
  });

export const ttlSchema = field(withRule(z.string(), ttlRule), {
  wanted: "how long the cluster may live, with its unit, such as 8h",
  example: "8h",
  type: "Duration",
});

export const durationSchema = (example: string): z.ZodString =>
  field(withRule(z.string(), durationRule), {
    wanted: "a time with its unit, such as 30s, 2m or 1h",
    example,
    type: "Duration",
    editor: { pattern: "^(?=\\d)(?:\\d{1,6}h)?(?:\\d{1,6}m)?(?:\\d{1,6}s)?$" },
  });
