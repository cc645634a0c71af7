import { basename } from "node:path";
import type { ContainerSpec } from "./spec";

/**
 * Whether a part of a container's settings may have a value from the shell or an env file. Only the end of a path
 * counts, because Compose and we rewrite its beginning.
 */
export function hasPrivateValue(
  text: string,
  { privateValues = [] }: Pick<ContainerSpec, "privateValues">,
): boolean {
  return privateValues.some((value) => text.includes(basename(value)));
}

/** Converts the text of `privateEnvFile` to lines of `NAME=value`. */
export function privateVariables(json: string): string[] {
  return Object.entries(JSON.parse(json) as Record<string, string>).map(
    ([name, value]) => `${name}=${value}`,
  );
}
