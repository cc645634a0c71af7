import { checkedApiVariable, dockerArgs, dockerFailure } from "../../../engine/docker";
import { startProgram, type StartedProgram } from "../../../engine/program";
import { LABEL } from "../../../plan/labels";
import type { PacketSink } from "./decoder";

/** An engine that runs some of a cluster's nodes, and the id of the recorder image on it. */
export interface CaptureSite {
  readonly cluster: string;
  readonly engine: string | undefined;
  readonly image: string;
}

/** What to capture: a network namespace, as Docker's `--network` names it, and the arguments of record.pl. */
export interface CaptureTarget {
  readonly network: string;
  readonly args: readonly string[];
}

/** The counters that the capture reports when it has caught up. */
export interface Mark {
  /** How many packets the kernel has dropped so far. */
  readonly dropped: number;
  /** How many connections the namespace had accepted before the capture began. */
  readonly accepted: number;
}

/** How long a container may take to exit after its input has closed. */
const exitMilliseconds = 10_000;

/**
 * One run of images/recorder/record.pl in a network namespace. The container exits when its input closes, so
 * it does not outlive this process. The packets exist only in pipes.
 */
export class Capture {
  readonly #program: StartedProgram;
  readonly #sink: PacketSink;
  readonly #kill = new AbortController();
  readonly #waiting = new Map<number, { readonly since: number; readonly resolve: (mark?: Mark) => void }>();
  #requests = 0;
  #rest: Buffer = Buffer.alloc(0);
  /** The milliseconds by which this machine's clock is ahead of the host's. */
  #offset = 0;
  #over = false;
  /** Resolves when packets are being captured, or to undefined if the container ended first. */
  readonly started: Promise<Mark | undefined>;
  /** Resolves to why the capture failed, or to undefined if it was closed or the master stopped. */
  readonly ended: Promise<string | undefined>;
  /** How many packets the kernel had dropped at the last mark. */
  dropped = 0;

  static async start(site: CaptureSite & CaptureTarget, sink: PacketSink): Promise<Capture> {
    return new Capture(site, sink, await checkedApiVariable(site.engine));
  }

  private constructor(site: CaptureSite & CaptureTarget, sink: PacketSink, env: object) {
    const { cluster, engine, image, network } = site;
    const args = [
      ...["run", "--rm", "--interactive", "--pull", "never", "--network", network],
      // An engine that remaps user ids refuses the host's network without this.
      ...(network === "host" ? ["--userns", "host"] : []),
      // Without this, the engine would write the packets, and the credentials in them, to its log.
      ...["--log-driver", "none"],
      ...["--label", `${LABEL.cluster}=${cluster}`, "--label", `${LABEL.role}=recorder`],
      ...["--cap-drop", "ALL", "--cap-add", "NET_RAW", "--cap-add", "SETUID", "--cap-add", "SETGID"],
      ...[image, ...site.args],
    ];
    this.#sink = sink;
    this.started = this.#nextMark();
    this.#program = startProgram("docker", dockerArgs(args, { engine }), {
      stdio: "pipe",
      env: { ...env },
      detached: true,
      signal: this.#kill.signal,
    });
    this.#program.child.stdout?.on("data", (chunk: Buffer) => this.#read(chunk));
    this.ended = this.#program.ended.then((end) => {
      this.#over = true;
      sink.end();
      for (const { resolve } of this.#waiting.values()) resolve();
      return end.code === 0 ? undefined : dockerFailure(args, end, 0).message;
    });
  }

  /** Waits until every packet so far has reached the sink. Resolves to undefined if the container ends first. */
  catchUp(): Promise<Mark | undefined> {
    return this.refilter("");
  }

  /** Replaces the expression of a capture that was started with `--filter`, unless it is empty, and catches up. */
  async refilter(expression: string): Promise<Mark | undefined> {
    if (this.#over) return undefined;
    this.#program.child.stdin?.write(`${expression}\n`);
    return this.#nextMark();
  }

  close(): void {
    this.#program.child.stdin?.end();
    setTimeout(() => this.#kill.abort(), exitMilliseconds).unref();
  }

  #nextMark(): Promise<Mark | undefined> {
    return new Promise((resolve) => this.#waiting.set(++this.#requests, { since: Date.now(), resolve }));
  }

  #read(chunk: Buffer): void {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    let at = 0;
    while (at + 4 <= bytes.length && at + 4 + bytes.readUInt32BE(at) <= bytes.length) {
      const frame = bytes.subarray(at + 4, at + 4 + bytes.readUInt32BE(at));
      at += 4 + frame.length;
      if (frame.length < 21) {
        this.#kill.abort();
        return;
      }
      const time = frame.readUInt32BE(1) * 1000 + frame.readUInt32BE(5) / 1000;
      if (frame[0] === "P".charCodeAt(0)) this.#sink.add(frame.subarray(9), time + this.#offset);
      else this.#marked(frame, time);
    }
    this.#rest = bytes.subarray(at);
    this.#sink.pause();
  }

  #marked(frame: Buffer, time: number): void {
    this.dropped = frame.readUInt32BE(13);
    for (const [number, { since, resolve }] of this.#waiting) {
      if (number > frame.readUInt32BE(9)) break;
      // The mark was made between its request and now. If its time says otherwise, the host's clock differs.
      this.#offset = Math.min(Math.max(this.#offset, since - time), Date.now() + 1 - time);
      this.#waiting.delete(number);
      resolve({ dropped: this.dropped, accepted: frame.readUInt32BE(17) });
    }
  }
}
