// Reaches a cluster's containers through an ssh connection to their host, over TCP and UDP.
import { createServer, type AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { HostError, type SshLink } from "./link";

/** Forwards loopback ports on this machine into a cluster. Each method returns `127.0.0.1:port`. */
export interface TunnelOpener {
  /** Forwards TCP connections to one port in the cluster. */
  publish(address: string, port: number): Promise<string>;
  /** Forwards both TCP and UDP on the same local port. Not available over ssh, which forwards only TCP. */
  publishWithUdp?(address: string, port: number): Promise<string>;
}

/** Opens connections to a cluster that this process cannot reach itself. */
export interface Dialer {
  connect(host: string, port: number): Promise<DialedStream>;
  /** Sends a DNS query, and returns the answer. */
  exchange(host: string, port: number, query: Buffer): Promise<Buffer>;
  /** Resolves when no further connection can be opened. */
  readonly ended: Promise<unknown>;
  close(): Promise<void>;
}

/** A stream of HTTP/2 also has the code with which it was reset. */
export type DialedStream = Duplex & { readonly rstCode?: number };

/**
 * How many local ports to try. Retries are needed because another process may take the chosen port before ssh binds
 * it. We cannot let ssh choose the port, because it would not report its choice.
 */
const tries = 5;

/** Opens tunnels over an ssh connection. They stay open until the connection is closed. */
export function sshTunnels(link: SshLink): TunnelOpener {
  return {
    publish: (address, port) => onFreePort((local) => link.publish(address, port, local)),
  };
}

async function onFreePort(open: (port: number) => Promise<void>): Promise<string> {
  for (let i = 1; ; i++) {
    const port = await freePort();
    try {
      await open(port);
      return `127.0.0.1:${port}`;
    } catch (error) {
      if (!(error instanceof HostError) || i === tries) throw error;
    }
  }
}

function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}

const answerSeconds = 2;

/**
 * A script that exchanges one datagram through bash's /dev/udp, because sshd does not forward UDP. The output of
 * printf is buffered with `dd`, because each write becomes a separate datagram and printf flushes at every newline.
 * The arguments are the address, the port, the datagram as a printf format, and the datagram's length.
 */
const datagramScript = [
  'exec 3<>"/dev/udp/$1/$2"',
  '&& printf "$3" | dd bs="$4" count=1 iflag=fullblock status=none >&3',
  `&& timeout ${answerSeconds} dd bs=4096 count=1 status=none <&3 | od -An -v -tx1`,
].join(" ");

/**
 * Returns a function that sends datagrams from the host to this address. Undefined if the host has no bash.
 */
export async function datagrams(
  link: Pick<SshLink, "try">,
  { address, port }: { readonly address: string; readonly port: number },
): Promise<SendDatagram | undefined> {
  const { code } = await link.try("bash", "-c", ":");
  if (code !== 0) return undefined;
  return async (datagram) => {
    const text = [...datagram].map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("");
    const args = [address, String(port), text, String(datagram.length)];
    const result = await link.try("bash", "-c", datagramScript, "bash", ...args);
    const bytes = result.stdout.trim().split(/\s+/).filter(Boolean);
    if (bytes.length === 0) throw new Error("no answer over UDP");
    return Buffer.from(bytes.map((byte) => Number.parseInt(byte, 16)));
  };
}

/** Sends a datagram and resolves with the reply. */
export type SendDatagram = (datagram: Buffer) => Promise<Buffer>;
