import { setTimeout as pause } from "node:timers/promises";
import { containerStates } from "../../../../core/engine/container-state";
import { inspectContainers } from "../../../../core/engine/docker-queries";
import { errorMessage } from "../../../../core/base/errors";
import type { HostLink } from "../../../../core/connection/host-links";
import type { ReadinessNode } from "../../../../core/model/plan";
import { observeNode } from "../../../../core/observation/observe";
import type { Message } from "../../exchange/message";
import { Capture, type CaptureSite } from "./capture";
import type { Decoder } from "./decoder";

type MasterSite = CaptureSite & {
  readonly node: ReadinessNode;
  /** The arguments of record.pl that TLS adds. */
  readonly tlsArgs: readonly string[];
};

/** Milliseconds between checks of whether a stopped master runs again. */
const pollMilliseconds = 150;

/** Keeps one master's traffic flowing to the decoder, with a new capture each time that its container restarts. */
export class Tap {
  readonly #site: MasterSite;
  readonly #link: HostLink;
  readonly #decoder: Decoder;
  #capture: Capture | undefined;
  /** `failed` is final. */
  #state: "attaching" | "attached" | "failed" = "attaching";
  #closed = false;
  #failure: string | undefined;
  #dropped = 0;
  /** The SUBSCRIBED events that the current capture has seen. */
  #subscriptions = { since: 0, count: 0 };
  /** Resolves when the last container is gone. */
  readonly ended: Promise<void>;

  constructor(site: MasterSite, link: HostLink, decoder: Decoder) {
    this.#site = site;
    this.#link = link;
    this.#decoder = decoder;
    this.ended = this.#follow().catch((error: unknown) => this.#fail(errorMessage(error)));
  }

  get master(): string {
    return this.#site.node.key;
  }

  /** Why the master is no longer recorded. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Call this for every decoded message. */
  notice({ kind, type, master, at }: Message): void {
    const isSubscription = kind === "event" && type === "SUBSCRIBED" && master === this.master;
    if (isSubscription && Date.parse(at) >= this.#subscriptions.since) this.#subscriptions.count++;
  }

  /** Waits until all of the master's packets so far have reached the decoder, or the tap has failed. */
  async catchUp(): Promise<void> {
    while (this.#state !== "failed" && !this.#closed) {
      const capture = this.#capture;
      if (this.#state === "attached" && (await capture?.catchUp()) !== undefined) {
        this.#checkDrops(capture);
        return;
      }
      if (capture === undefined && (await this.#startOfMaster()) === undefined) return;
      await pause(20);
    }
  }

  close(): void {
    this.#closed = true;
    this.#capture?.close();
  }

  async #follow(): Promise<void> {
    let retried: string | undefined;
    while (!this.#closed) {
      const start = await this.#startOfMaster();
      if (start === undefined) {
        await pause(pollMilliseconds);
        continue;
      }
      const { began, failure } = await this.#captureOnce(start);
      if (failure === undefined) await this.#untilStopped(start);
      // A capture also fails to start if the master exits at that moment, so only a second failure counts.
      else if (began || retried === start) throw new Error(failure);
      else {
        retried = start;
        await pause(pollMilliseconds);
      }
    }
  }

  async #captureOnce(
    start: string,
  ): Promise<{ readonly began: boolean; readonly failure: string | undefined }> {
    const { key, container, address, port } = this.#site.node;
    const isRestart = this.#decoder.isOpen;
    this.#subscriptions = { since: Date.now(), count: 0 };
    this.#dropped = 0;
    const args = [address, String(port), ...this.#site.tlsArgs];
    const target = { network: `container:${container}`, args };
    const capture = await Capture.start(
      { ...this.#site, ...target },
      this.#decoder.packetsOf(key, `${address}:${port}`),
    );
    this.#capture = capture;
    if (this.#closed) capture.close();
    const mark = await capture.started;
    if (isRestart && mark?.accepted !== 0) await this.#reportRestart(start, mark && capture);
    if (mark !== undefined) this.#state = "attached";
    const failure = await capture.ended;
    this.#capture = undefined;
    this.#state = "attaching";
    this.#checkDrops(capture);
    return { began: mark !== undefined, failure };
  }

  /** The capture ends when the master's address disappears. The engine reports the container's exit a moment later. */
  async #untilStopped(start: string): Promise<void> {
    const deadline = performance.now() + 10_000;
    while (!this.#closed && (await this.#startOfMaster()) === start) {
      if (performance.now() > deadline) throw new Error(`${this.#site.node.address} is not its address`);
      await pause(pollMilliseconds);
    }
  }

  /** A restarted master runs for a moment before its new namespace can be joined. Its counters show what that hid. */
  async #reportRestart(start: string, capture: Capture | undefined): Promise<void> {
    const counted = capture && (await this.#countSubscriptions());
    if (counted !== undefined && counted > 0) await capture?.catchUp().then(() => this.#decoder.drain());
    const minor = counted !== undefined && counted <= this.#subscriptions.count;
    const text = `${this.master} was not recorded for a moment after its restart at ${start.slice(11, 19)} UTC`;
    this.#decoder.gap("cut-short", text, minor);
  }

  async #countSubscriptions(): Promise<number | undefined> {
    const { node, engine } = this.#site;
    for (const deadline = performance.now() + 10_000; performance.now() < deadline && !this.#closed;) {
      const state = (await containerStates([node.container], { engine })).get(node.container);
      if (state?.status !== "running") break;
      const { metrics } = await observeNode(node, this.#link, state, []);
      const first = metrics["master/messages_register_framework"];
      if (first !== undefined) return first + (metrics["master/messages_reregister_framework"] ?? 0);
      await pause(pollMilliseconds);
    }
    return undefined;
  }

  /** Returns when the master's container started, or undefined if it is not running. */
  async #startOfMaster(): Promise<string | undefined> {
    const [container] = await inspectContainers([this.#site.node.container], { engine: this.#site.engine });
    return ["running", "paused"].includes(container?.State.Status ?? "")
      ? container?.State.StartedAt
      : undefined;
  }

  #checkDrops(capture: Capture | undefined): void {
    if (capture === undefined || capture.dropped <= this.#dropped) return;
    this.#dropped = capture.dropped;
    this.#decoder.gap("cut-short", `some packets of ${this.master} were not captured`);
  }

  #fail(why: string): void {
    this.#state = "failed";
    this.#failure = why.split("\n").findLast((line) => line.trim() !== "") ?? why;
    this.#capture?.close();
    if (!this.#closed)
      this.#decoder.gap("cut-short", `the recording of ${this.master} stopped (${this.#failure})`);
  }
}
