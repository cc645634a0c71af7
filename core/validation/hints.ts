import { z } from "zod";
import type { Finding, Rule } from "./fault";

/** Extra information about a field, for error messages and editors. */
export interface Hint {
  /** A description of the expected value that completes the sentence "... must be", such as `a whole number`. */
  readonly wanted: string;
  /** A valid value, in YAML syntax. */
  readonly example: string;
  /** The remedies for keys that this mapping refuses, although the format that it follows has them. */
  readonly unsupported?: Readonly<Record<string, string>>;
  /** Additional JSON Schema keywords for editors, such as `enum` or `pattern`. */
  readonly editor?: Readonly<Record<string, unknown>>;
  /** The strings that the field's rule accepts, for the public type, if `editor` has no `enum`. */
  readonly values?: readonly string[];
  /** The public type in TypeScript, if it does not follow from the schema. */
  readonly type?: string;
}

/** A key's documentation, which is used in the JSON Schema, the public types and the manual. */
export interface KeyDoc extends Pick<Hint, "type"> {
  /** The key's meaning. Its first sentence is the key's label in test/helpers/docs/key-sentences.ts. */
  readonly about: string;
  /** The value that applies if the key is left out. The schema itself does not fill it in. */
  readonly default?: string | number | boolean | readonly string[];
  /** The default in words, if no fixed value expresses it. */
  readonly otherwise?: string;
  /** Set if a later rule requires the key, although the schema does not. */
  readonly needed?: boolean;
  /** Set if the key's mapping must have exactly one of its keys. */
  readonly oneKey?: boolean;
  /** The page that explains the key, relative to docs/. */
  readonly see?: string;
  /** Values for the `@example` tags of the public type. */
  readonly samples?: readonly unknown[];
}

const hints = z.registry<Hint>();
const docs = new WeakMap<z.core.$ZodType, KeyDoc>();

/** Defines a key that may be left out. Its hint can be given here, unless the schema already has one. */
export function optional<S extends z.ZodType>(schema: S, doc: KeyDoc | (KeyDoc & Hint)): z.ZodOptional<S> {
  const key = ("wanted" in doc ? field(schema, doc) : schema).optional();
  docs.set(key, doc);
  return key;
}

/** Defines a key that must be given. */
export function required<S extends z.ZodType>(schema: S, doc: KeyDoc | (KeyDoc & Hint)): S {
  // Other keys may share the schema, so the description goes on a copy.
  const key = "wanted" in doc ? field(schema, doc) : schema.clone();
  docs.set(key, doc);
  return key;
}

export function docOf(key: z.core.$ZodType): KeyDoc | undefined {
  return docs.get(key);
}

/** Attaches a hint (the expected value and an example) to a Zod schema, for error messages and editors. */
export function field<S extends z.ZodType>(schema: S, hint: Hint): S {
  const described = schema.meta({ description: hint.wanted, ...hint.editor });
  hints.add(described, hint);
  return described;
}

export function hintOf(schema: z.ZodType): Hint | undefined {
  return hints.get(schema);
}

/** Adds a validation function to a Zod schema. Its finding is attached to the Zod issue (schema-check.ts). */
export function withRule<S extends z.ZodType>(schema: S, rule: Rule<z.output<S>>): S {
  return schema.superRefine((value, context) => {
    const finding = rule(value);
    if (finding !== undefined) context.addIssue(customIssue(finding));
  });
}

/** Builds a Zod record schema whose keys are validated by `rule`. The keys are checked even if a value is invalid. */
export function recordWithKeyRule<V extends z.ZodType>(
  values: V,
  rule: Rule<string>,
): z.ZodRecord<z.ZodString, V> {
  return z.record(z.string(), values).superRefine(
    (record, context) => {
      for (const key of Object.keys(record)) {
        const finding = rule(key);
        if (finding !== undefined) context.addIssue(customIssue(finding, [key]));
      }
    },
    { when: ({ value }) => typeof value === "object" && value !== null && !Array.isArray(value) },
  );
}

/**
 * Converts a finding to a Zod issue at `path`, which is relative to the value being checked. By default, the error
 * points at the YAML key rather than its value.
 */
export function customIssue(
  finding: Finding,
  path: (string | number)[] = [],
  at: "key" | "value" = path.length > 0 ? "key" : "value",
): {
  code: "custom";
  message: string;
  path: (string | number)[];
  params: Finding & { at: "key" | "value" };
} {
  return {
    code: "custom",
    message: finding.message,
    path,
    params: { ...finding, at },
  };
}
