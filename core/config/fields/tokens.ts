import { nearest } from "../../base/nearest";
import { oneOf } from "../../base/text";
import { isAddressVariable } from "../../model/spec/container-variables";

/** Lists the unknown `${MESOS_MATRIX_...}` placeholders in a string. container-rules.ts checks containers' addresses. */
export function unknownTokens(text: string, known: readonly string[]): string[] {
  return [...text.matchAll(/\$\{(MESOS_MATRIX_\w*)\}/g)].flatMap(([, name = ""]) =>
    known.includes(name) || isAddressVariable(name) ? [] : [name],
  );
}

/**
 * Suggests the closest known name for an unknown placeholder, or lists all known names if none is close.
 * @param what the plural noun that the message uses for the known names, such as `tokens`
 */
export function tokenRemedy(name: string, known: readonly string[], what: string): string {
  const near = nearest(name, known);
  return near === undefined ? `the ${what} are ${oneOf(known)}` : `did you mean \${${near}}?`;
}
