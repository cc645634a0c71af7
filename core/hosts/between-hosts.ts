import { HostError, type SshLink } from "../ssh/link";
import { where } from "../ssh/login";
import { closedPorts } from "./closed-ports";
import type { Traffic } from "./traffic";

/** The details that the other hosts in a cluster need in order to reach a host. */
interface Neighbour {
  readonly link: Pick<SshLink, "host" | "try">;
  readonly ip: string;
}

/**
 * Tests that the hosts can reach each other on the required ports. Returns an error for each pair of hosts
 * with blocked traffic.
 */
export async function checkPortsBetweenHosts(
  hosts: readonly Neighbour[],
  traffic: readonly Traffic[],
): Promise<HostError[]> {
  const pairs = await Promise.all(
    hosts.map(async ({ link, ip }) => {
      const own = traffic.filter(({ from }) => from === link.host.key);
      const at = ({ to, port }: Traffic): string =>
        `${hosts.find((host) => host.link.host.key === to)?.ip ?? to}:${port}`;
      const closed = own.length === 0 ? [] : await closedPorts(link, own.map(at));
      return hosts.flatMap((other) => {
        const missed = own.filter((one) => one.to === other.link.host.key && closed.includes(at(one)));
        if (missed.length === 0) return [];
        const ports = missed.map(({ port, container }) => `${port} (${container})`).join(", ");
        return [
          new HostError(
            `${where(link.host)} cannot reach ${where(other.link.host)} on port ${ports}\n  open it for ${ip} in the firewall of ${other.ip} and in any firewall between them`,
          ),
        ];
      });
    }),
  );
  return pairs.flat();
}
