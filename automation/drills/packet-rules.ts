// Pure.
import type { Flow } from "../../core/drills/faults";

const table = "ip mesos_matrix_drill";

/**
 * An nftables script that removes a drill's packet-dropping rules. It adds the table before deleting it, so that it
 * also succeeds if the table does not exist.
 */
export const allowAll = `add table ${table}; delete table ${table}`;

/** An nftables script that drops these flows in both directions, without a reset or an ICMP error. */
export function dropRules(flows: readonly Flow[]): string {
  const rules = flows.flatMap((flow) => {
    const [inward, outward] =
      "port" in flow
        ? [
            ` tcp sport ${flow.peerPort} tcp dport ${flow.port}`,
            ` tcp sport ${flow.port} tcp dport ${flow.peerPort}`,
          ]
        : ["", ""];
    return [
      `add rule ${table} input ip saddr ${flow.peer}${inward} drop`,
      `add rule ${table} output ip daddr ${flow.peer}${outward} drop`,
    ];
  });
  const chains = ["input", "output"].map(
    (hook) => `add chain ${table} ${hook} { type filter hook ${hook} priority 0; }`,
  );
  return [`add table ${table}`, ...chains, ...rules].join("; ");
}
