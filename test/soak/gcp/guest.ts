import { once } from "node:events";
import { copyFileSync, chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { addresses, rigFolder } from "./vpc";

/** The instance metadata that a machine can read. */
export interface Guest {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
}

/** Installs a script that emulates Google's guest agent into a machine's file system. */
export function installGuest(root: string, name: string, ip: string): void {
  const write = (file: string, text: string): void => writeFileSync(path.join(root, file), text);
  copyFileSync(path.join(packageRoot, "test/soak/gcp/guest.sh"), path.join(root, "etc/rc.local"));
  chmodSync(path.join(root, "etc/rc.local"), 0o755);
  write("etc/hosts", `127.0.0.1 localhost\n${ip} ${name}\n`);
  write("etc/resolv.conf", "nameserver 127.0.0.1\n");
  const apt = [`Acquire::http::Proxy "http://${addresses.metadata}";`, 'Acquire::Check-Valid-Until "false";'];
  write("etc/apt/apt.conf.d/90lab", `${apt.join("\n")}\n`);
}

/**
 * Starts a fake metadata server in the test's network namespace. It also acts as the machines' apt proxy, and
 * tells apt that its package lists are up to date.
 * @param guestAt finds a machine by its external address
 * @param image the file system layer that contains apt's package lists
 */
export async function serveGuests(
  guestAt: (address: string) => Guest | undefined,
  image: string,
): Promise<Server> {
  rigFolder();
  const server = createServer(({ url = "", headers, socket }, response) => {
    const guest = guestAt(socket.remoteAddress ?? "");
    const [, key = ""] = url.split("/computeMetadata/v1/instance/");
    const list = path.join(image, "var/lib/apt/lists", url.replace("http://", "").replaceAll("/", "_"));
    const value = key === "name" ? guest?.name : guest?.attributes[key.replace("attributes/", "")];
    if (url.startsWith("http://") && existsSync(list)) response.end(readFileSync(list));
    else if (value === undefined) response.writeHead(404).end();
    else if (headers["metadata-flavor"] === "Google") response.end(value);
    else response.writeHead(403).end();
  });
  await once(server.listen(80, addresses.metadata), "listening");
  return server;
}
