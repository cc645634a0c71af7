import { checkedApiVariable, dockerArgs, dockerFailure } from "../../../engine/docker";
import { startProgram, type StartedProgram } from "../../../engine/program";
import { gateAddress } from "../../../plan/drills/gate-address";
import { LABEL } from "../../../plan/labels";
import type { ClusterPlan, ReadinessNode } from "../../../plan/types";

/** Receives what happens on the sockets. A client's socket has an even number, and its socket to the master the next. */
export interface SocketEvents {
  opened(client: number, address: string): void;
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

/** How long the container may take to exit after its input has closed. */
const exitMilliseconds = 10_000;

/** One run of images/drill/gate.pl beside a master. It exits when its input closes, so it does not outlive this process. */
export class Wire implements Sockets, AsyncDisposable {
  readonly #program: StartedProgram;
  readonly #kill = new AbortController();
  readonly #waiting = new Map<number, () => void>();
  #requests = 0;
  #rest: Buffer = Buffer.alloc(0);
  #over = false;
  /** Must be set before a client connects. */
  events: SocketEvents | undefined;
  /** Resolves to true when new connections are taken over, or to false if the container ended first. */
  readonly started: Promise<boolean>;
  /** Resolves to Docker's account of why the container ended. */
  readonly ended: Promise<string>;

  static async start(plan: ClusterPlan, master: ReadinessNode, image: string): Promise<Wire> {
    const nodes = plan.readiness.nodes.flatMap(({ role, address }) => (role === "user" ? [] : address));
    const beside = `container:${master.container}`;
    const args = [
      ...["run", "--rm", "--interactive", "--pull", "never", "--network", beside],
      // The gate then dies with its master, while the network can still tell the clients so.
      ...["--pid", beside],
      // Without this, the engine would write the messages, and the credentials in them, to its log.
      ...["--log-driver", "none"],
      ...["--label", `${LABEL.cluster}=${plan.cluster}`, "--label", `${LABEL.role}=recorder`],
      ...["--cap-drop", "ALL", "--cap-add", "NET_ADMIN", image, "perl", "/opt/mesos-matrix/gate.pl"],
      ...[master.address, String(master.port), gateAddress, ...new Set(nodes)],
    ];
    return new Wire(args, await checkedApiVariable(undefined));
  }

  private constructor(args: readonly string[], env: object) {
    this.started = new Promise((resolve) => this.#waiting.set(0, () => resolve(!this.#over)));
    this.#program = startProgram("docker", dockerArgs(args, {}), {
      stdio: "pipe",
      env: { ...env },
      detached: true,
      signal: this.#kill.signal,
    });
    this.#program.child.stdout?.on("data", (chunk: Buffer) => this.#read(chunk));
    this.ended = this.#program.ended.then((end) => {
      this.#over = true;
      for (const resolve of this.#waiting.values()) resolve();
      return dockerFailure(args, end, 0).message;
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

  async [Symbol.asyncDispose](): Promise<void> {
    this.#program.child.stdin?.end();
    const timer = setTimeout(() => this.#kill.abort(), exitMilliseconds);
    await this.ended;
    clearTimeout(timer);
  }

  #send(letter: string, number: number, bytes: Buffer = Buffer.alloc(0)): void {
    const { stdin } = this.#program.child;
    if (stdin?.writable !== true) return;
    const head = Buffer.alloc(9);
    head.writeUInt32BE(5 + bytes.length);
    head.write(letter, 4, "latin1");
    head.writeUInt32BE(number, 5);
    stdin.write(Buffer.concat([head, bytes]));
  }

  #read(chunk: Buffer): void {
    let bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    while (bytes.length >= 9 && bytes.length >= 4 + bytes.readUInt32BE(0)) {
      const end = 4 + bytes.readUInt32BE(0);
      const [letter, number, data] = [
        bytes.toString("latin1", 4, 5),
        bytes.readUInt32BE(5),
        bytes.subarray(9, end),
      ];
      bytes = bytes.subarray(end);
      if (letter === "O") this.events?.opened(number, data.toString());
      else if (letter === "D") this.events?.received(number, data);
      else if (letter === "E") this.events?.ended(number);
      else {
        this.#waiting.get(number)?.();
        this.#waiting.delete(number);
      }
    }
    this.#rest = bytes;
  }
}
