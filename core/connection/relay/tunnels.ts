import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import type { DialedStream, Dialer, TunnelOpener } from "../../ssh/tunnels";
import { readSocksRequest, socksReply } from "../../system/socks";

/** Returns the address to connect to, or undefined if the proxy must refuse. */
export type Destinations = (host: string, port: number) => string | undefined;

/**
 * Forwards loopback ports on this machine into a cluster through its relay. Closing the tunnels also closes the relay.
 */
export class RelayTunnels implements TunnelOpener {
  readonly #listeners: (Server | UdpSocket)[] = [];
  readonly #clients = new Set<Socket>();

  constructor(readonly relay: Dialer) {}

  async publish(address: string, port: number): Promise<string> {
    const local = await this.#listen(async (client) =>
      splice(client, await this.relay.connect(address, port)),
    );
    return `127.0.0.1:${local}`;
  }

  /** Forwards a loopback port into the cluster for both TCP and UDP, as DNS requires. */
  async publishWithUdp(address: string, port: number): Promise<string> {
    const published = await this.publish(address, port);
    const socket = createSocket("udp4");
    socket.on("message", (query, from) => {
      this.relay
        .exchange(address, port, query)
        .then((answer) => socket.send(answer, from.port, from.address))
        // Ignore failures, because UDP clients expect lost datagrams and will retry.
        .catch(() => undefined);
    });
    try {
      await once(socket.bind(Number(published.split(":")[1]), "127.0.0.1"), "listening");
    } catch (error) {
      socket.close();
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
      return this.publishWithUdp(address, port);
    }
    this.#listeners.push(socket);
    return published;
  }

  /** Starts a SOCKS 5 proxy whose connections come from inside the cluster. */
  async proxy(destination: Destinations): Promise<string> {
    const local = await this.#listen(async (client) => {
      const { host, port } = await readSocksRequest(client);
      const address = destination(host, port);
      if (address === undefined) return void client.end(socksReply("forbidden"));
      const remote = await this.relay.connect(address, port).catch(() => undefined);
      if (remote === undefined) client.end(socksReply("refused"));
      else {
        client.write(socksReply("connected"));
        splice(client, remote);
      }
    });
    return `127.0.0.1:${local}`;
  }

  async close(): Promise<void> {
    for (const listener of this.#listeners) listener.close();
    for (const client of this.#clients) client.destroy();
    await this.relay.close();
  }

  async #listen(serve: (client: Socket) => Promise<void>): Promise<number> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
      this.#clients.add(client);
      client.on("error", () => undefined).once("close", () => this.#clients.delete(client));
      serve(client).catch(() => reset(client));
    });
    this.#listeners.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  }
}

function splice(client: Socket, remote: DialedStream): void {
  // If one side of the connection breaks, pass the error on to the other side. Otherwise a truncated response would
  // look complete.
  const abort = (): void => void remote.destroy(new Error("the client closed the connection"));
  if (client.destroyed) abort();
  client.once("close", () => {
    if (!client.readableEnded || !client.writableFinished) abort();
  });
  remote.on("error", () => reset(client));
  remote.once("close", () => {
    if (!remote.readableEnded) reset(client);
  });
  // The stream also ends if the relay dies. A non-zero reset code distinguishes that from a normal end.
  remote.once("end", () => ((remote.rstCode ?? 0) > 0 ? reset(client) : client.end()));
  client.pipe(remote).pipe(client, { end: false });
}

function reset(client: Socket): void {
  if (client.destroyed) return;
  if (client.writableEnded) client.destroy();
  else client.resetAndDestroy();
}
