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
  setTarget(target: Target): void;
  /** Releases the port immediately. */
  close(): void;
}

/** A UDP client is forgotten after this many milliseconds of inactivity, as in Docker's own proxy. */
const udpIdleTimeout = 90_000;

/** Listens on the agent's port. Rejects if the port is in use. */
export function forward(port: Pick<TaskPort, "protocol" | "address" | "port">): Promise<Forward> {
  return port.protocol === "udp" ? forwardDatagrams(port) : forwardConnections(port);
}

async function forwardConnections({ address, port }: Pick<TaskPort, "address" | "port">): Promise<Forward> {
  const { pendingTarget, setTarget } = deferredTarget();
  const open = new Set<Socket>();
  const track = (socket: Socket): Socket => {
    open.add(socket);
    return socket.once("close", () => open.delete(socket));
  };
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    track(client).on("error", () => client.destroy());
    void pendingTarget.then((target) => {
      if (client.destroyed) return;
      const upstream = track(connect({ ...target, allowHalfOpen: true, noDelay: true }));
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
    setTarget,
    close: () => {
      server.close();
      for (const socket of open) socket.destroy();
    },
  };
}

async function forwardDatagrams({ address, port }: Pick<TaskPort, "address" | "port">): Promise<Forward> {
  const { pendingTarget, setTarget } = deferredTarget();
  const clients = new Map<string, { readonly socket: DatagramSocket; readonly timer: NodeJS.Timeout }>();
  const server = createSocket("udp4");
  const forget = (key: string): void => {
    clients.get(key)?.socket.close();
    clients.delete(key);
  };
  const upstreamFor = (from: RemoteInfo): DatagramSocket => {
    const key = `${from.address}:${from.port}`;
    const existing = clients.get(key);
    existing?.timer.refresh();
    if (existing !== undefined) return existing.socket;
    const socket = createSocket("udp4");
    const timer = setTimeout(() => forget(key), udpIdleTimeout).unref();
    clients.set(key, { socket, timer });
    socket.on("error", () => undefined);
    socket.on("message", (reply) => {
      timer.refresh();
      server.send(reply, from.port, from.address);
    });
    return socket;
  };
  server.on("message", (message, from) => {
    void pendingTarget.then((target) => upstreamFor(from).send(message, target.port, target.host));
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.bind({ port, address }, resolve);
  });
  server.on("error", () => undefined);
  return {
    setTarget,
    close: () => {
      server.close();
      for (const [key, { timer }] of clients) {
        clearTimeout(timer);
        forget(key);
      }
    },
  };
}

function deferredTarget(): {
  readonly pendingTarget: Promise<Target>;
  readonly setTarget: (target: Target) => void;
} {
  let setTarget: (target: Target) => void = () => undefined;
  const pendingTarget = new Promise<Target>((resolve) => (setTarget = resolve));
  return { pendingTarget, setTarget };
}
