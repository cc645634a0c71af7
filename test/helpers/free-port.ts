import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";

/**
 * The range of ports to hand out. It is below the ephemeral range and the ports that clusters pin, so that another program
 * does not take a port before the test listens on it.
 */
const first = 11_000;
const count = 9000;
let tried = process.pid * 61;

/** Returns a free port that this process has not handed out before. */
export async function freePort(): Promise<number> {
  for (let left = count; left > 0; left--) {
    const port = first + (tried++ % count);
    if (await isFree(port)) return port;
  }
  throw new Error(`all ports from ${first} to ${first + count - 1} are in use`);
}

/** Lets a server listen, by default on any free port of loopback. Returns its port. */
export async function listen(server: Server, host = "127.0.0.1", port = 0): Promise<number> {
  await once(server.listen(port, host), "listening");
  return (server.address() as AddressInfo).port;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, () => server.close(() => resolve(true)));
  });
}
