import { isAddressVariable } from "../../model/spec/container-variables";
import { render } from "../../validation/mistake";
import { type Finding } from "../../validation/fault";

/** Lists the unknown `${MESOS_MATRIX_...}` placeholders in a string. container-rules.ts checks containers' addresses. */
export function unknownTokens(text: string, known: readonly string[]): string[] {
  return [...text.matchAll(/\$\{(MESOS_MATRIX_\w*)\}/g)].flatMap(([, name = ""]) =>
    known.includes(name) || isAddressVariable(name) ? [] : [name],
  );
}

/** Reports an unknown placeholder. @param expected such as `a token of an app` */
export function unknownToken(name: string, known: readonly string[], expected: string): Finding {
  const written = (one: string): string => `\${${one}}`;
  return render({ kind: "unknown-value", given: written(name), expected, known: known.map(written) });
}
