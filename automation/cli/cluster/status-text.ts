import { count, list } from "../../../core/base/text";
import type { ReadinessNode, Role } from "../../../core/plan/types";
import type { LastExit } from "../../../core/readiness/last-exit";
import type { NodeObservation } from "../../../core/readiness/observation";
import { readableLine } from "../../report/text";

const longestLine = 200;

/** These exits are part of how the programs work. Any other message may be a crash, and is only quoted. */
const usualExits: Partial<Readonly<Record<Role, readonly [message: RegExp, text: string]>>> = {
  master: [/Lost leadership/, "a master exits by design if it loses the lead"],
  marathon: [
    /disconnected|abdicat|leadership/i,
    "Marathon exits by design if it loses the leading master or ZooKeeper",
  ],
  "mesos-dns": [/master detection timed out/, "Mesos-DNS exits by design if no master leads for a while"],
};

/** Names the version of Mesos. If the nodes differ, names each: `1.11.0 (3 masters) and 1.8.1 (2 agents)`. */
export function versionsText(seen: readonly Pick<NodeObservation, "node" | "version">[]): string {
  const roles: readonly Role[] = ["master", "agent"];
  const nodes = seen.filter(({ node }) => roles.includes(node.role));
  const versions = [...new Set(nodes.flatMap(({ version }) => version ?? []))];
  if (versions.length <= 1) return versions.join();
  const runBy = (version: string): string[] =>
    roles.flatMap((role) => {
      const { length } = nodes.filter((one) => one.node.role === role && one.version === version);
      return length === 0 ? [] : count(length, role);
    });
  return list(versions.map((version) => `${version} (${runBy(version).join(", ")})`));
}

/** Explains a node's latest restart, below its row. */
export function exitLines({ role }: ReadinessNode, exit: LastExit | undefined): string[] {
  if (exit === undefined) return [];
  if (exit.line === undefined) return [`  last exited at ${exit.at}, without a message in its log`];
  const usual = usualExits[role];
  return [
    `  last exited at ${exit.at}, after logging:`,
    `    ${readableLine(exit.line, longestLine)}`,
    ...(usual?.[0].test(exit.line) === true ? [`  ${usual[1]}`] : []),
  ];
}
