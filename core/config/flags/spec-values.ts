import { flagText } from "./flag-values";
import type { EnvValue, Flags, FlagValue, SecretValue } from "../../model/spec/spec";

/** The source of a secret. The schema guarantees that exactly one field is set. */
interface SecretInput {
  readonly env?: string | undefined;
  readonly file?: string | undefined;
}

type EnvInput = string | { readonly secret: SecretInput };
type FlagInput =
  | string
  | number
  | boolean
  | { readonly file?: string | undefined; readonly secret?: SecretInput | undefined };

/** Converts environment variables to the format used in a cluster spec. `secretAt` looks up decrypted secrets. */
export function buildEnv(
  env: Readonly<Record<string, EnvInput>> = {},
  secretAt: (key: string) => string | undefined = () => undefined,
): Record<string, EnvValue> {
  return Object.fromEntries(
    Object.entries(env).map(([key, value]): [string, EnvValue] => {
      const known = secretAt(key);
      if (known !== undefined) return [key, { secret: { value: known } }];
      return [key, typeof value === "string" ? value : secretSource(value.secret)];
    }),
  );
}

/** Converts flags to the format used in a cluster spec. `secretAt` looks up decrypted secrets. */
export function buildFlags(
  flags: Readonly<Record<string, FlagInput>> = {},
  secretAt: (key: string) => string | undefined = () => undefined,
): Flags {
  return Object.fromEntries(
    Object.entries(flags).map(([key, value]): [string, FlagValue] => {
      const known = secretAt(key);
      if (known !== undefined) return [key, { secret: { value: known } }];
      if (typeof value !== "object") return [key, flagText(value) ?? ""];
      return [key, value.secret === undefined ? { file: value.file ?? "" } : secretSource(value.secret)];
    }),
  );
}

/** Converts a reference to a secret (a variable or a file) to the format used in a cluster spec. */
export function secretSource({ env, file }: SecretInput): SecretValue {
  return { secret: env === undefined ? { file: file ?? "" } : { env } };
}
