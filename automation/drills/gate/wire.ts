import { checkedApiVariable } from "../../../core/engine/docker";
import { ownAddresses } from "../../../core/model/own-requests";
import type { ClusterPlan, ReadinessNode } from "../../../core/model/plan";
import { keyLogAddress } from "../../../core/model/node-settings";
import { PipedContainer } from "../../observation/recorder/capture/piped-container";

/** Receives what happens on the sockets. A client's socket has an even number, and the socket to its server the next. */
export interface SocketEvents {
  /**
   * @param address that of the end outside the cluster's nodes
   * @param isOutgoing whether the client is the master, which connects to libmesos schedulers
   */
  opened(client: number, address: string, isOutgoing: boolean): void;
  received(socket: number, bytes: Buffer): void;
  ended(socket: number): void;
}

/** The sockets between a master and its clients. Nothing passes unless it is written. */
export interface Sockets {
  write(socket: number, bytes: Buffer): void;
  end(socket: number): void;
  /** Resets both sockets of a client's connection. */
  reset(client: number): void;
  /** Waits until all that was written has been sent, and all that has arrived has been reported. */
  catchUp(): Promise<void>;
  /** Lets new connections reach the master directly. */
  leave(): void;
}

/** One run of images/drill/gate.pl beside a master. */
export class Wire implements Sockets, AsyncDisposable {
  readonly #container: PipedContainer;
  readonly #waiting = new Map<number, () => void>();
  #requests = 0;
  #over = false;
  /** Must be set before a client connects. */
  events: SocketEvents | undefined;
  /** Resolves to true when new connections are taken over, or to false if the container ended first. */
  readonly started: Promise<boolean>;
  /** Resolves to Docker's account of why the container ended. */
  readonly ended: Promise<string>;

  static async start(plan: ClusterPlan, master: ReadinessNode, image: string): Promise<Wire> {
    const nodes = ownAddresses(plan)?.keys() ?? [];
    const beside = `container:${master.container}`;
    const args = [
      ...["--network", beside],
      // The gate then dies with its master, while the network can still tell the clients so.
      ...["--pid", beside],
      ...["--cap-add", "NET_ADMIN", image, "perl", "/opt/mesos-matrix/gate.pl"],
      ...[master.address, String(master.port), keyLogAddress(plan, master.key) ?? "", ...nodes],
    ];
    return new Wire(plan.cluster, args, await checkedApiVariable(undefined));
  }

  private constructor(cluster: string, args: readonly string[], env: object) {
    this.started = new Promise((resolve) => this.#waiting.set(0, () => resolve(!this.#over)));
    const onFrames = (frames: readonly Buffer[]): void => frames.forEach((frame) => this.#read(frame));
    this.#container = new PipedContainer({ cluster, engine: undefined, args, env, onFrames });
    this.ended = this.#container.ended.then(({ why }) => {
      this.#over = true;
      for (const resolve of this.#waiting.values()) resolve();
      return why;
    });
  }

  write(socket: number, bytes: Buffer): void {
    this.#send("D", socket, bytes);
  }

  end(socket: number): void {
    this.#send("E", socket);
  }

  reset(client: number): void {
    this.#send("X", client);
  }

  async catchUp(): Promise<void> {
    if (this.#over) return;
    this.#send("S", ++this.#requests);
    await new Promise<void>((resolve) => this.#waiting.set(this.#requests, resolve));
  }

  leave(): void {
    this.#send("L", 0);
  }

  /** Sends a line of a key log the way that the master sends its own. */
  logKey(line: Buffer): void {
    this.#send("K", 0, line);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#container.close();
    await this.ended;
  }

  #send(letter: string, number: number, bytes: Buffer = Buffer.alloc(0)): void {
    const head = Buffer.alloc(9);
    head.writeUInt32BE(5 + bytes.length);
    head.write(letter, 4, "latin1");
    head.writeUInt32BE(number, 5);
    this.#container.write(Buffer.concat([head, bytes]));
  }

  #read(frame: Buffer): void {
    const letter = frame.toString("latin1", 0, 1);
    const number = frame.readUInt32BE(1);
    const data = frame.subarray(5);
    if (letter === "O" || letter === "M") this.events?.opened(number, data.toString(), letter === "M");
    else if (letter === "D") this.events?.received(number, data);
    else if (letter === "E") this.events?.ended(number);
    else {
      this.#waiting.get(number)?.();
      this.#waiting.delete(number);
    }
  }
}
