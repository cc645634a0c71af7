import { membersProgram } from "../plan/containers/zookeeper-members";
import type { ReadinessNode, ReadinessPlan } from "../plan/types";
import { docker } from "../engine/docker";
import { type HostLinks, linkOf } from "../engine/hosts";

/** The timeout for adding one server, in seconds. A new server first syncs all data from the others. */
const timeout = 120;

/** A server in an ensemble with dynamic membership. */
interface Member extends ReadinessNode {
  readonly member: string;
}

/** Adds new ZooKeeper servers to the ensemble one at a time, so that it keeps its quorum throughout. */
export async function joinMembers(
  plan: ReadinessPlan,
  links: HostLinks,
  onProgress: (line: string) => void,
): Promise<void> {
  const servers = plan.nodes.filter((node): node is Member => node.member !== undefined);
  const [first] = servers;
  if (first === undefined || servers.length === 1) return;
  const { engine } = linkOf(links, first.host);
  const program = ["exec", first.container, "sh", membersProgram];
  const members = (await docker([...program, "list"], { engine })).split("\n");
  for (const { key, member } of servers) {
    // Ignore the client address when comparing entries, because ZooKeeper may format it in several ways.
    const start = member.split(";")[0] ?? member;
    if (members.some((line) => line.startsWith(start))) continue;
    onProgress(`${key} joins the ZooKeeper ensemble`);
    await docker([...program, "add", member, clientsOf(first)], { engine, timeout });
  }
}

function clientsOf({ address, port }: ReadinessNode): string {
  return `${address}:${port}`;
}
