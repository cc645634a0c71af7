import { checkedApiVariable } from "../../../../core/engine/docker";
import type { PacketSink } from "./decoder";
import { PipedContainer } from "./piped-container";

/** An engine that runs some of a cluster's nodes, and the id of the recorder image on it. */
export interface CaptureSite {
  readonly cluster: string;
  readonly engine: string | undefined;
  readonly image: string;
  /** Finds a container of that image that already waits in a network namespace. */
  readonly standbyIn?: (network: string) => Promise<string | undefined>;
}

/** What to capture: a network namespace, as Docker's `--network` names it, and the arguments of record.pl. */
export interface CaptureTarget {
  readonly network: string;
  readonly args: readonly string[];
}

/** The counters that the capture reports when it has caught up. */
export interface CaptureCounters {
  /** How many packets the kernel has dropped so far. */
  readonly dropped: number;
  /** How many connections the namespace had accepted before the capture began. */
  readonly accepted: number;
}

const entrypoint = ["/usr/bin/perl", "/opt/mesos-matrix/record.pl"];

/** One run of images/recorder/record.pl in a network namespace. The packets exist only in pipes. */
export class Capture {
  readonly #container: PipedContainer;
  readonly #sink: PacketSink;
  readonly #waiting = new Map<
    number,
    { readonly since: number; readonly resolve: (mark?: CaptureCounters) => void }
  >();
  #requests = 0;
  /** The milliseconds by which this machine's clock is ahead of the host's. */
  #offset = 0;
  #over = false;
  /** Resolves when packets are being captured, or to undefined if the container ended first. */
  readonly started: Promise<CaptureCounters | undefined>;
  /** Resolves to why the capture failed, or to undefined if it was closed or the master stopped. */
  readonly ended: Promise<string | undefined>;
  /** How many packets the kernel had dropped at the last mark. */
  dropped = 0;

  static async start(site: CaptureSite & CaptureTarget, sink: PacketSink): Promise<Capture> {
    const [env, inside] = await Promise.all([
      checkedApiVariable(site.engine),
      site.standbyIn?.(site.network),
    ]);
    return new Capture(site, sink, env, inside);
  }

  private constructor(
    site: CaptureSite & CaptureTarget,
    sink: PacketSink,
    env: object,
    inside: string | undefined,
  ) {
    const { cluster, engine, image, network } = site;
    const container = [
      ...["--network", network],
      // An engine that remaps user ids refuses the host's network without this.
      ...(network === "host" ? ["--userns", "host"] : []),
      ...["--cap-add", "NET_RAW", "--cap-add", "SETUID", "--cap-add", "SETGID"],
      image,
    ];
    const args = [...(inside === undefined ? container : entrypoint), ...site.args];
    this.#sink = sink;
    this.started = this.#nextMark();
    const onFrames = (frames: readonly Buffer[]): void => this.#read(frames);
    this.#container = new PipedContainer({ cluster, engine, args, inside, env, onFrames });
    this.ended = this.#container.ended.then(({ failed, why }) => {
      this.#over = true;
      sink.end();
      for (const { resolve } of this.#waiting.values()) resolve();
      return failed ? why : undefined;
    });
  }

  /** Waits until every packet so far has reached the sink. Resolves to undefined if the container ends first. */
  catchUp(): Promise<CaptureCounters | undefined> {
    return this.refilter("");
  }

  /** Replaces the expression of a capture that was started with `--filter`, unless it is empty, and catches up. */
  async refilter(expression: string): Promise<CaptureCounters | undefined> {
    if (this.#over) return undefined;
    this.#container.write(`${expression}\n`);
    return this.#nextMark();
  }

  close(): void {
    this.#container.close();
  }

  #nextMark(): Promise<CaptureCounters | undefined> {
    return new Promise((resolve) => this.#waiting.set(++this.#requests, { since: Date.now(), resolve }));
  }

  #read(frames: readonly Buffer[]): void {
    for (const frame of frames) {
      if (frame.length < 21) {
        this.#container.kill();
        return;
      }
      const time = frame.readUInt32BE(1) * 1000 + frame.readUInt32BE(5) / 1000;
      if (frame[0] === "P".charCodeAt(0)) this.#sink.add(frame.subarray(9), time + this.#offset);
      else this.#marked(frame, time);
    }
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
