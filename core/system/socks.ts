import { once } from "node:events";
import type { Socket } from "node:net";

// A minimal SOCKS 5 server and client (RFC 1928). It supports CONNECT without authentication.
const version = 5;
const noAuthentication = 0;
const connectCommand = 1;
const addressType = { ipv4: 1, name: 3 };
const replyCode = { connected: 0, forbidden: 2, refused: 5 };

/** Performs the SOCKS handshake and returns the requested destination. Rejects anything but a CONNECT request. */
export async function readSocksRequest(client: Socket): Promise<{ host: string; port: number }> {
  const [spoken, methods = 0] = await read(client, 2);
  if (spoken !== version || !(await read(client, methods)).includes(noAuthentication))
    throw new Error("not SOCKS 5 without authentication");
  client.write(Buffer.from([version, noAuthentication]));
  const [, command, , type] = await read(client, 4);
  if (command !== connectCommand || (type !== addressType.ipv4 && type !== addressType.name))
    throw new Error("not a CONNECT to an IPv4 address or a name");
  const host =
    type === addressType.ipv4
      ? (await read(client, 4)).join(".")
      : (await read(client, (await read(client, 1)).readUInt8())).toString("latin1");
  if (!/^[\w.-]+$/.test(host)) throw new Error("not a host name");
  return { host, port: (await read(client, 2)).readUInt16BE() };
}

/** Whether a new connection starts like SOCKS 5. Its first byte stays readable. */
export async function speaksSocks(client: Socket): Promise<boolean> {
  const first = await read(client, 1);
  client.unshift(first);
  return first[0] === version;
}

/** Asks a proxy for a connection, and leaves its reply unread. */
export async function sendSocksRequest(
  proxy: Socket,
  { host, port }: { host: string; port: number },
): Promise<void> {
  proxy.write(Buffer.from([version, 1, noAuthentication]));
  await read(proxy, 2);
  const name = [addressType.name, host.length, ...Buffer.from(host, "latin1")];
  proxy.write(Buffer.from([version, connectCommand, 0, ...name, port >> 8, port & 0xff]));
}

export function socksReply(outcome: keyof typeof replyCode): Buffer {
  return Buffer.from([version, replyCode[outcome], 0, addressType.ipv4, 0, 0, 0, 0, 0, 0]);
}

async function read(client: Socket, size: number): Promise<Buffer> {
  if (size === 0) return Buffer.alloc(0);
  for (;;) {
    const bytes = client.read(size) as Buffer | null;
    if (bytes?.length === size) return bytes;
    if (bytes !== null || !client.readable) throw new Error("the client closed the connection");
    const settled = new AbortController();
    await Promise.race(["readable", "end", "close"].map((event) => once(client, event, settled))).finally(
      () => settled.abort(),
    );
  }
}
