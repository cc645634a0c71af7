import { createSocket } from "node:dgram";
import { connect } from "node:net";
import { decode, encode } from "dns-packet";
import { orUndefined } from "../base/errors";
import type { Route } from "../engine/http-get";
import type { SendDatagram } from "../ssh/tunnels";

/** How long to wait for a DNS response, in milliseconds. */
const answerTimeout = 2000;
const queryId = process.pid % 65_536;

/** How to reach a DNS server: UDP to a local port, UDP through a tunnel, or TCP as a fallback. */
export type DnsRoute =
  | { readonly udp: number }
  | { readonly exchange: SendDatagram }
  | { readonly tcp: Route };

/** Counts the A records for a DNS name (RFC 1035). If there are none, rejects with an error that explains why. */
export async function countAddresses(name: string, route: DnsRoute): Promise<number> {
  const bytes = await answerTo(encodeQuery(name), route);
  const answer = orUndefined(() => decode(bytes));
  if (answer?.id !== queryId) throw new Error("the answer does not come from a DNS server");
  // The library's types omit `rcode`.
  const { rcode, answers = [] } = answer as typeof answer & { readonly rcode: string };
  if (rcode !== "NOERROR") throw new Error(`it answers ${rcode}`);
  if (answers.length === 0) throw new Error("it answers without an address");
  return answers.length;
}

/** Whether a DNS message is one of our queries. Unlike a resolver's, they do not ask for recursion. */
export function isOwnQuery(message: Buffer): boolean {
  return message.subarray(2, 12).equals(encodeQuery("").subarray(2, 12));
}

function answerTo(query: Buffer, route: DnsRoute): Promise<Buffer> {
  if ("udp" in route) return overUdp(query, route.udp);
  return "exchange" in route ? route.exchange(query) : overTcp(query, route.tcp);
}

function encodeQuery(name: string): Buffer {
  return encode({ type: "query", id: queryId, questions: [{ type: "A", name }] });
}

function overUdp(query: Buffer, port: number): Promise<Buffer> {
  const socket = createSocket("udp4");
  return new Promise<Buffer>((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error("no answer over UDP")), answerTimeout);
    socket.once("error", reject);
    socket.once("message", resolve);
    socket.once("close", () => clearTimeout(timer));
    socket.connect(port, "127.0.0.1", () => socket.send(query));
  }).finally(() => socket.close());
}

/** Sends a DNS query over TCP, where each message is prefixed with its length. */
function overTcp(query: Buffer, route: Route): Promise<Buffer> {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(query.length);
  const socket = "port" in route ? connect(route.port, "127.0.0.1") : connect(route.socketPath);
  return new Promise<Buffer>((resolve, reject) => {
    let got = Buffer.alloc(0);
    socket.setTimeout(answerTimeout, () => reject(new Error("no answer over TCP")));
    socket.once("error", reject);
    socket.once("close", () => reject(new Error("the connection was closed without an answer")));
    socket.on("data", (part: Buffer) => {
      got = Buffer.concat([got, part]);
      if (got.length >= 2 && got.length >= 2 + got.readUInt16BE(0)) resolve(got.subarray(2));
    });
    socket.write(Buffer.concat([length, query]));
  }).finally(() => socket.destroy());
}
