import { createSocket, type RemoteInfo, type Socket as DatagramSocket } from "node:dgram";
import { connect, createServer, type Socket } from "node:net";
import type { TaskPort } from "./tasks";

/** The host port at which the engine publishes a task's port. */
export interface Target {
  readonly host: string;
  readonly port: number;
}

/** A listening port that forwards traffic to a target. The target can be set after the port is opened. */
export interface Forward {
  aim(target: Target): void;
  /** Releases the port immediately. */
  close(): void;
}

/** A UDP client is forgotten after this many milliseconds of inactivity, as in Docker's own proxy. */
const silence = 90_000;

/** Listens on the agent's port. Rejects if the port is in use. */
export function forward(port: Pick<TaskPort, "protocol" | "address" | "port">): Promise<Forward> {
  return port.protocol === "udp" ? forwardDatagrams(port) : forwardConnections(port);
}

async function forwardConnections({ address, port }: Pick<TaskPort, "address" | "port">): Promise<Forward> {
  const { known, aim } = later();
  const open = new Set<Socket>();
  const kept = (socket: Socket): Socket => {
    open.add(socket);
    return socket.once("close", () => open.delete(socket));
  };
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    kept(client).on("error", () => client.destroy());
    void known.then((target) => {
      if (client.destroyed) return;
      const upstream = kept(connect({ ...target, allowHalfOpen: true, noDelay: true }));
      // If the task is not listening, reset the client's connection.
      upstream.on("error", () => client.resetAndDestroy());
      client.on("close", () => upstream.destroy());
      client.pipe(upstream);
      upstream.pipe(client);
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen({ port, host: address }, resolve);
  });
  return {
    aim,
    close: () => {
      server.close();
      for (const socket of open) socket.destroy();
    },
  };
}

async function forwardDatagrams({ address, port }: Pick<TaskPort, "address" | "port">): Promise<Forward> {
  const { known, aim } = later();
  const clients = new Map<string, { readonly socket: DatagramSocket; readonly timer: NodeJS.Timeout }>();
  const server = createSocket("udp4");
  const forget = (key: string): void => {
    clients.get(key)?.socket.close();
    clients.delete(key);
  };
  const towards = (from: RemoteInfo): DatagramSocket => {
    const key = `${from.address}:${from.port}`;
    const before = clients.get(key);
    before?.timer.refresh();
    if (before !== undefined) return before.socket;
    const socket = createSocket("udp4");
    const timer = setTimeout(() => forget(key), silence).unref();
    clients.set(key, { socket, timer });
    socket.on("error", () => undefined);
    socket.on("message", (answer) => {
      timer.refresh();
      server.send(answer, from.port, from.address);
    });
    return socket;
  };
  server.on("message", (message, from) => {
    void known.then((target) => towards(from).send(message, target.port, target.host));
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.bind({ port, address }, resolve);
  });
  server.on("error", () => undefined);
  return {
    aim,
    close: () => {
      server.close();
      for (const [key, { timer }] of clients) {
        clearTimeout(timer);
        forget(key);
      }
    },
  };
}

function later(): { readonly known: Promise<Target>; readonly aim: (target: Target) => void } {
  let aim: (target: Target) => void = () => undefined;
  const known = new Promise<Target>((resolve) => (aim = resolve));
  return { known, aim };
}
