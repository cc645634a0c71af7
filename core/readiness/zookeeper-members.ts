import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { membersProgram, removalScript } from "../plan/containers/zookeeper-members";
import type { ReadinessNode, ReadinessPlan } from "../plan/types";
import { docker } from "../engine/docker";
import { type HostLinks, linkOf } from "../engine/hosts";
import type { NodeObservation } from "./observation";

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
  const servers = membersOf(plan);
  const found = servers.length > 1 ? await findVeteran(servers, links) : undefined;
  if (found === undefined) return;
  const { veteran, members } = found;
  const { engine } = linkOf(links, veteran.host);
  for (const server of servers.filter((one) => !isAmong(one, members))) {
    onProgress(`${server.key} joins the ZooKeeper ensemble`);
    const add = ["sh", membersProgram, "add", server.member, clientsOf(veteran)];
    await docker(["exec", veteran.container, ...add], { engine, timeout });
  }
}

/**
 * Takes the servers out of the ensemble whose numbers pass to servers at other addresses.
 * @param staying has the servers that keep running
 */
export async function dropMembers(
  staying: ReadinessPlan,
  after: ReadinessPlan,
  links: HostLinks,
  onProgress: (line: string) => void,
): Promise<void> {
  const others = membersOf(after).filter(({ key }) => staying.nodes.every((node) => node.key !== key));
  const found = others.length > 0 ? await findVeteran(membersOf(staying), links) : undefined;
  if (found === undefined) return;
  const { veteran, members } = found;
  const { engine } = linkOf(links, veteran.host);
  for (const server of others) {
    const [, start = "", number = ""] = /^(server\.(\d+)=)/.exec(server.member) ?? [];
    if (isAmong(server, members) || !members.some((line) => line.startsWith(start))) continue;
    onProgress(`${server.key} leaves the ZooKeeper ensemble`);
    const remove = ["sh", "-c", removalScript, "sh", number, clientsOf(veteran)];
    await docker(["exec", veteran.container, ...remove], { engine, timeout });
  }
}

/** Whether a server on a host serves clients, which it does only as part of a quorum. */
export async function isServing({ node, container }: NodeObservation, links: HostLinks): Promise<boolean> {
  if (container?.status !== "running") return false;
  const [host = "", port] = (await linkOf(links, node.host).tcpAddress(node, container)).split(":");
  const socket = connect({ host, port: Number(port), signal: AbortSignal.timeout(5000) });
  socket.write("srvr");
  return /^Mode: /m.test(await text(socket).catch(() => ""));
}

function membersOf({ nodes }: ReadinessPlan): Member[] {
  return nodes.filter((node): node is Member => node.member !== undefined);
}

/** Finds a server that is a member by its own list, and returns that list. A new server's list is only a guess. */
async function findVeteran(
  servers: readonly Member[],
  links: HostLinks,
): Promise<{ readonly veteran: Member; readonly members: readonly string[] } | undefined> {
  for (const veteran of servers) {
    const { engine } = linkOf(links, veteran.host);
    const members = (
      await docker(["exec", veteran.container, "sh", membersProgram, "list"], { engine })
    ).split("\n");
    if (isAmong(veteran, members)) return { veteran, members };
  }
  return undefined;
}

/** Ignores the client address, because ZooKeeper may format it in several ways. */
function isAmong({ member }: Member, members: readonly string[]): boolean {
  return members.some((line) => line.startsWith(member.split(";")[0] ?? member));
}

function clientsOf({ address, port }: ReadinessNode): string {
  return `${address}:${port}`;
}
