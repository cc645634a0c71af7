import { randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, createServer, isIPv4 } from "node:net";
import * as os from "node:os";
import type { SshLink } from "./link";

type Link = Pick<SshLink, "try" | "run">;

/** A script that takes a port and addresses, and prints each address with the line that it reads there. */
const program = [
  "port=$1; shift; for at; do",
  `timeout 3 bash -c 'exec 3<"/dev/tcp/$1/$2" && read -r -n 64 line <&3 && echo "$1 $line"' bash "$at" "$port" &`,
  "done; wait",
].join("\n");

/**
 * Finds the IPv4 address at which the hosts reach this machine, by letting them connect to it. The address that ssh
 * comes from is not enough: it may be IPv6, or belong to a jump host or a router.
 * @param ips the addresses of the hosts in the cluster
 * @returns `reached: false` if no address works for all hosts. The address is then empty, unless ssh comes directly
 * from one of this machine's addresses, whose firewall may admit the test's own ports.
 */
export async function ownAddress(
  links: readonly Link[],
  ips: readonly string[],
): Promise<{ address: string; reached: boolean }> {
  const seen = await Promise.all(links.map((link) => link.run("sh", "-c", 'echo "${SSH_CONNECTION%% *}"')));
  const routed = await Promise.all(ips.map(sourceFor));
  const sources = [...new Set(seen.map((text) => text.trim()))].filter(
    (address) => isIPv4(address) && !address.startsWith("127."),
  );
  const own = Object.values(os.networkInterfaces())
    .flatMap((all = []) => all.filter(({ family, internal }) => family === "IPv4" && !internal))
    .map(({ address }) => address)
    .sort();
  const token = randomBytes(12).toString("hex");
  const server = createServer((socket) =>
    socket.on("error", () => undefined).end(`${token}\n`, () => socket.destroy()),
  );
  await once(server.listen(0, "0.0.0.0"), "listening");
  try {
    const port = String((server.address() as AddressInfo).port);
    // Try first what is most likely to work and to last. A local bridge may answer too, but only while it exists.
    const likely = [...new Set([...sources, ...routed.filter((address) => own.includes(address))])];
    for (const candidates of [likely, own.filter((address) => !likely.includes(address))]) {
      if (candidates.length === 0) continue;
      const answers = await Promise.all(
        links.map((link) => link.try("sh", "-c", program, "sh", port, ...candidates)),
      );
      const address = candidates.find((one) =>
        answers.every(({ stdout }) => stdout.split("\n").includes(`${one} ${token}`)),
      );
      if (address !== undefined) return { address, reached: true };
    }
    return { address: sources.find((address) => own.includes(address)) ?? "", reached: false };
  } finally {
    server.close();
  }
}

/** The address that this machine would send from, or an empty string if it has no route. Nothing is sent. */
async function sourceFor(ip: string): Promise<string> {
  const socket = createSocket("udp4");
  try {
    socket.connect(9, ip);
    await once(socket, "connect");
    return socket.address().address;
  } catch {
    return "";
  } finally {
    socket.close();
  }
}
