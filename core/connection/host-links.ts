import type { HostPlan } from "../model/plan";
import type { HostLink } from "./host-link";
import { LocalLink } from "./local-link";
import { HostError, SshLink } from "../ssh/link";
import type { Reachable } from "../ssh/login";
import { datagrams, sshTunnels } from "../ssh/tunnels";

export type { HostLink };

/** The connections to all of a cluster's hosts, keyed by host name, such as `h1`. */
export type HostLinks = ReadonlyMap<string, HostLink>;

/**
 * Connects to the hosts, runs `work`, and closes the connections.
 * @throws HostError that lists every unreachable host
 */
export async function withHosts<T>(
  hosts: readonly HostPlan[],
  work: (links: HostLinks) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const remote = hosts.filter((host) => host.kind === "ssh");
  const localLink = new LocalLink();
  return withLinks(
    remote,
    (opened) => {
      const links = opened.map((link): [string, HostLink] => [link.host.key, remoteLink(link)]);
      const local = hosts.filter((host) => host.kind === "local");
      return work(new Map([...local.map((host): [string, HostLink] => [host.key, localLink]), ...links]));
    },
    signal,
  ).finally(() => localLink.close());
}

/**
 * Opens an ssh connection to each host, passes the connections to `work` in the same order as `hosts`, and closes
 * them afterwards.
 */
export function withLinks<T>(
  hosts: readonly Reachable[],
  work: (links: readonly SshLink[]) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  return withOpenedLinks(
    hosts.map((host) => SshLink.open(host, signal)),
    work,
  );
}

/** Like `withLinks`, for one host. */
export async function withLink<T>(host: Reachable, work: (link: SshLink) => Promise<T>): Promise<T> {
  const link = await SshLink.open(host);
  return work(link).finally(() => link.close());
}

/** Like `withLink`, but returns undefined if the host does not answer. */
export function ifReachable<T>(host: Reachable, work: (link: SshLink) => Promise<T>): Promise<T | undefined> {
  return withLink(host, work).catch((error: unknown) => {
    if (!(error instanceof HostError)) throw error;
    return undefined;
  });
}

/** Like `withLinks`, for connections that the caller is already opening. */
export async function withOpenedLinks<T>(
  opening: readonly Promise<SshLink>[],
  work: (links: readonly SshLink[]) => Promise<T>,
): Promise<T> {
  const tries = await Promise.allSettled(opening);
  const links = tries.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  try {
    throwCombined(tries.flatMap((one) => (one.status === "rejected" ? [one.reason as unknown] : [])));
    return await work(links);
  } finally {
    await Promise.all(links.map((link) => link.close()));
  }
}

/**
 * Combines the errors from several hosts into one HostError and throws it. If any error is not a HostError, that
 * error is thrown instead.
 */
export function throwCombined(errors: readonly unknown[]): void {
  const other = errors.find((error) => !(error instanceof HostError));
  if (other !== undefined) throw other as Error;
  if (errors.length === 0) return;
  throw new HostError(errors.map((error) => (error as HostError).message).join("\n"));
}

export function linkOf(links: HostLinks, host: string): HostLink {
  const link = links.get(host);
  if (link === undefined) throw new Error(`there is no link to host ${host}`);
  return link;
}

/** Wraps an ssh connection as a HostLink. A port stays forwarded from its first use until the connection is closed. */
function remoteLink(link: SshLink): HostLink {
  const sockets = new Map<string, Promise<string>>();
  return {
    engine: link.engine,
    datagram: (to) => datagrams(link, to),
    tcpAddress: ({ address, port }) => sshTunnels(link).publish(address, port),
    route: async ({ address, port }) => {
      const key = `${address}:${port}`;
      const socket = sockets.get(key) ?? link.forward(address, port);
      sockets.set(key, socket);
      return { socketPath: await socket };
    },
  };
}
