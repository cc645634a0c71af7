import type { Finding } from "../problems/fault";
import { show } from "../problems/wording";
import { tokenCure, unknownTokens } from "./tokens";

/** What a test finds in its environment; some only where its cluster has the service, or is elsewhere. */
const names = [
  ...["MASTER", "MASTERS", "ZK", "DNS", "LB", "MARATHON", "MESOS_VERSION", "HOST_IP", "PROXY"],
  ...["CELL", "CLUSTER", "CLUSTER_FILE", "OUT"],
].map((name) => `MESOS_MATRIX_${name}`);

/** What is wrong with a value of `test.env`: no shell reads it, so a name that nobody replaces would reach the test as it stands. */
export function testValueRule(value: string): Finding | undefined {
  const bare = /\$(MESOS_MATRIX_\w+)/.exec(value)?.[1];
  if (bare !== undefined && names.includes(bare))
    return {
      message: `${show(`$${bare}`)} reaches the test unchanged, because no shell reads it`,
      cure: `write \${${bare}}`,
    };
  // Of Mesos' own names, too: a framework's MESOS_MASTER is easily taken for ours.
  const own = /\$\{(MESOS_(?!MATRIX_)\w+)\}/.exec(value)?.[1];
  const [wrong = own] = unknownTokens(value, names);
  if (wrong === undefined) return undefined;
  const ours = wrong.replace(/^MESOS_(?!MATRIX_)/, "MESOS_MATRIX_");
  return {
    message: `${show(`\${${wrong}}`)} is not a variable that tests get`,
    cure: names.includes(ours) ? `write \${${ours}}` : tokenCure(wrong, names, "names"),
  };
}
