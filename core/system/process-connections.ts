import { readdirSync, readlinkSync } from "node:fs";
import * as os from "node:os";
import { orUndefined } from "../base/errors";
import { tryReadText } from "./try-read";

/**
 * Whether a process has a TCP connection to one of the addresses. Works only on Linux.
 * @param addresses IPv4 addresses with ports, such as `10.0.0.2:5050`
 */
export function isConnectedTo(pid: number, addresses: readonly string[]): boolean {
  const wanted = addresses.map(inKernelNotation);
  // The JVM connects to IPv4 addresses from IPv6 sockets, whose peer addresses end with the IPv4 address.
  const sockets = ["tcp", "tcp6"]
    .flatMap((table) => tryReadText(`/proc/${pid}/net/${table}`)?.split("\n") ?? [])
    .map((row) => row.trim().split(/\s+/))
    .filter(([, , peer = ""]) => wanted.some((address) => peer.endsWith(address)))
    .map((columns) => `socket:[${columns[9] ?? ""}]`);
  // The process may exit or close a file at any moment.
  return (orUndefined(() => readdirSync(`/proc/${pid}/fd`)) ?? []).some((fd) =>
    sockets.includes(orUndefined(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? ""),
  );
}

/** Writes an address as /proc/net/tcp does: in hexadecimal, with the IP address in the machine's byte order. */
function inKernelNotation(address: string): string {
  const [host = "", port = ""] = address.split(":");
  const bytes = Buffer.from(host.split(".").map(Number));
  if (os.endianness() === "LE") bytes.reverse();
  return `${bytes.toString("hex")}:${Number(port).toString(16).padStart(4, "0")}`.toUpperCase();
}
