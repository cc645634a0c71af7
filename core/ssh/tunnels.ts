import { createServer, type AddressInfo } from "node:net";
import type { TunnelOpener } from "./tunnel-opener";
import { HostError, type SshLink } from "./link";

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
