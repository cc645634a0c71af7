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
