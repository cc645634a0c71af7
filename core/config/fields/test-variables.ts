import { type Finding, show } from "../../validation/fault";
import { unknownToken, unknownTokens } from "./tokens";
import { testVariables } from "../../model/spec/container-variables";

/**
 * Checks the variable references in a `test.env` value. No shell expands the value, so a reference to an unknown
 * variable would be passed to the test as literal text.
 */
export function testValueRule(value: string): Finding | undefined {
  const bare = /\$(MESOS_MATRIX_\w+)/.exec(value)?.[1];
  if (bare !== undefined && testVariables.includes(bare))
    return {
      message: `${show(`$${bare}`)} reaches the test unchanged, because no shell reads it`,
      remedy: `write \${${bare}}`,
    };
  // Also catch other MESOS_ names: a user may easily write MESOS_MASTER instead of MESOS_MATRIX_MASTER.
  const own = /\$\{(MESOS_(?!MATRIX_)\w+)\}/.exec(value)?.[1];
  const [wrong = own] = unknownTokens(value, testVariables);
  return wrong === undefined ? undefined : unknownToken(wrong, testVariables, "a variable that tests get");
}
