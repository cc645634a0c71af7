import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { membersProgram, removalScript } from "../../plan/containers/zookeeper-members";
import type { ReadinessNode, ReadinessPlan } from "../../model/plan";
import { docker } from "../../engine/docker";
import { type HostLinks, linkOf } from "../../connection/host-links";
import type { NodeObservation } from "../../observation/observation";

/** The timeout for adding one server, in seconds. A new server first syncs all data from the others. */
const timeout = 120;

/** A server in an ensemble with dynamic membership. */
export interface EnsembleMember extends ReadinessNode {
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
 * @param staying the servers that keep running
 * @returns the ensemble's members afterwards, if a server that stays knows them
 */
export async function dropMembers(
  staying: readonly EnsembleMember[],
  planned: readonly EnsembleMember[],
  links: HostLinks,
  onProgress: (line: string) => void,
): Promise<readonly string[] | undefined> {
  const found = await findVeteran(staying, links);
  if (found === undefined) return undefined;
  const { veteran, members } = found;
  const { engine } = linkOf(links, veteran.host);
  let left = members;
  for (const server of planned) {
    const [, start = "", number = ""] = /^(server\.(\d+)=)/.exec(server.member) ?? [];
    if (isAmong(server, members) || !members.some((line) => line.startsWith(start))) continue;
    onProgress(`${server.key} leaves the ZooKeeper ensemble`);
    const remove = ["sh", "-c", removalScript, "sh", number, clientsOf(veteran)];
    await docker(["exec", veteran.container, ...remove], { engine, timeout });
    left = left.filter((line) => !line.startsWith(start));
  }
  return left;
}

/** Whether a server on a host serves clients, which it does only as part of a quorum. */
export async function isServing({ node, container }: NodeObservation, links: HostLinks): Promise<boolean> {
  if (container?.status !== "running") return false;
  const [host = "", port] = (await linkOf(links, node.host).tcpAddress(node, container)).split(":");
  const socket = connect({ host, port: Number(port), signal: AbortSignal.timeout(5000) });
  socket.write("srvr");
  return /^Mode: /m.test(await text(socket).catch(() => ""));
}

export function membersOf({ nodes }: ReadinessPlan): EnsembleMember[] {
  return nodes.filter((node): node is EnsembleMember => node.member !== undefined);
}

/** Finds a server that is a member by its own list, and returns that list. A new server's list is only a guess. */
export async function findVeteran(
  servers: readonly EnsembleMember[],
  links: HostLinks,
): Promise<{ readonly veteran: EnsembleMember; readonly members: readonly string[] } | undefined> {
  for (const veteran of servers) {
    const { engine } = linkOf(links, veteran.host);
    const list = await docker(["exec", veteran.container, "sh", membersProgram, "list"], { engine });
    const members = list.split("\n").filter((line) => line.startsWith("server."));
    if (isAmong(veteran, members)) return { veteran, members };
  }
  return undefined;
}

/** Ignores the client address, because ZooKeeper may format it in several ways. */
export function isAmong({ member }: EnsembleMember, members: readonly string[]): boolean {
  return members.some((line) => line.startsWith(member.split(";")[0] ?? member));
}

function clientsOf({ address, port }: ReadinessNode): string {
  return `${address}:${port}`;
}
