import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { readSocksReply, sendSocksRequest } from "./relay/socks";
import type { Dialer } from "./relay/tunnels";
import type { ConnectedMachine } from "../system/machine-selection";

const answerMilliseconds = 3000;

/** Opens connections from another machine, which reaches its containers directly. So a cluster there needs no relay. */
export class MachineDialer implements Dialer {
  readonly #sockets = new Set<Socket>();

  constructor(private readonly machine: ConnectedMachine) {}

  /** ssh confirms a connection before it has tried it, so a port that refuses looks like one that hangs up. */
  async connect(host: string, port: number): Promise<Socket> {
    const socket = this.#toProxy();
    await once(socket, "connect");
    await sendSocksRequest(socket, { host, port });
    await readSocksReply(socket);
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

  /** Resolves when the login ends, because ssh then closes every connection to its proxy. */
  get ended(): Promise<unknown> {
    return new Promise((resolve) => this.#toProxy().once("end", resolve).once("close", resolve).resume());
  }

  close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    return Promise.resolve();
  }

  #toProxy(): Socket {
    const socket = connect({
      host: "127.0.0.1",
      port: this.machine.proxyPort,
      allowHalfOpen: true,
      noDelay: true,
    });
    this.#sockets.add(socket);
    return socket.on("error", () => undefined).once("close", () => this.#sockets.delete(socket));
  }
}
