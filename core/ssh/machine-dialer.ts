import { once } from "node:events";
import { connect, type Socket } from "node:net";
import type { Dialer } from "./tunnels";
import { forwardThrough, type LoginSockets } from "./control";

const answerMilliseconds = 3000;

/**
 * Opens connections from another machine, which reaches its containers directly. So a cluster there needs no relay. They
 * go through sockets in the login's private folder, which no other user of this machine can open.
 */
export class MachineDialer implements Dialer {
  readonly #sockets = new Set<Socket>();
  readonly #forwards = new Map<string, Promise<string>>();

  constructor(private readonly machine: LoginSockets & { readonly name: string }) {}

  /** ssh confirms a connection before it has tried it, so a port that refuses looks like one that hangs up. */
  async connect(host: string, port: number): Promise<Socket> {
    const key = `${host}:${port}`;
    const forward = this.#forwards.get(key) ?? forwardThrough(this.machine, this.machine.name, host, port);
    this.#forwards.set(key, forward);
    forward.catch(() => this.#forwards.delete(key));
    const socket = this.#open(await forward);
    await once(socket, "connect");
    return socket;
  }

  /** ssh forwards no UDP. All our datagrams are DNS queries, which work over TCP with a length in front (RFC 1035, 4.2.2). */
  async exchange(host: string, port: number, query: Buffer): Promise<Buffer> {
    const socket = await this.connect(host, port);
    socket.setTimeout(answerMilliseconds, () => socket.destroy());
    socket.write(Buffer.concat([Buffer.from([query.length >> 8, query.length & 0xff]), query]));
    let answer = Buffer.alloc(0);
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      answer = Buffer.concat([answer, chunk]);
      if (answer.length >= 2 && answer.length >= 2 + answer.readUInt16BE()) return answer.subarray(2);
    }
    throw new Error("no answer from the name server");
  }

  /** Resolves when the login ends, because ssh then closes every connection to its control socket. */
  get ended(): Promise<unknown> {
    return new Promise((resolve) =>
      this.#open(this.machine.control).once("end", resolve).once("close", resolve).resume(),
    );
  }

  close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    return Promise.resolve();
  }

  #open(path: string): Socket {
    const socket = connect({ path, allowHalfOpen: true });
    this.#sockets.add(socket);
    return socket.on("error", () => undefined).once("close", () => this.#sockets.delete(socket));
  }
}
