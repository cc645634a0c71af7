import { setTimeout as pause } from "node:timers/promises";
import { containerStates } from "../../../engine/container-state";
import { inspectContainers } from "../../../engine/docker-queries";
import { errorMessage } from "../../../engine/error-message";
import type { HostLink } from "../../../engine/hosts";
import { observeNode } from "../../../readiness/observe";
import { Capture, type CaptureSite } from "./capture";
import type { Decoder } from "./decoder";

/** Milliseconds between checks of whether a stopped master runs again. */
const pollMilliseconds = 50;

/** Keeps one master's traffic flowing to the decoder, with a new capture each time that its container restarts. */
export class Tap {
  readonly #site: CaptureSite;
  readonly #link: HostLink;
  readonly #decoder: Decoder;
  #capture: Capture | undefined;
  /** `failed` is final. */
  #state: "attaching" | "attached" | "failed" = "attaching";
  #closed = false;
  #failure: string | undefined;
  /** How many SUBSCRIBED events of this master have been decoded. */
  subscriptions = 0;
  /** Resolves when the last container is gone. */
  readonly ended: Promise<void>;

  constructor(site: CaptureSite, link: HostLink, decoder: Decoder) {
    [this.#site, this.#link, this.#decoder] = [site, link, decoder];
    this.ended = this.#follow().catch((error: unknown) => this.#fail(errorMessage(error)));
  }

  get master(): string {
    return this.#site.node.key;
  }

  /** Why the master is no longer recorded. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Waits until all of the master's packets so far have reached the decoder, or the tap has failed. */
  async catchUp(): Promise<void> {
    while (this.#state !== "failed" && !this.#closed) {
      const capture = this.#capture;
      if (this.#state === "attached" && (await capture?.catchUp()) !== undefined)
        return this.#checkDrops(capture);
      if (capture === undefined && (await this.#startOfMaster()) === undefined) return;
      await pause(10);
    }
  }

  close(): void {
    this.#closed = true;
    this.#capture?.close();
  }

  async #follow(): Promise<void> {
    const { key, address, port } = this.#site.node;
    for (let previous: string | undefined; !this.#closed;) {
      const start = await this.#startOfMaster();
      if (start === undefined || start === previous) {
        await pause(pollMilliseconds);
        continue;
      }
      const isRestart = this.#decoder.isOpen;
      const capture = await Capture.start(this.#site, this.#decoder.packetsOf(key, `${address}:${port}`));
      [this.#capture, previous] = [capture, start];
      if (this.#closed as boolean) capture.close();
      const mark = await capture.started;
      if (isRestart && mark?.accepted !== 0) await this.#reportRestart(start, mark && capture);
      if (mark !== undefined) this.#state = "attached";
      const failure = await capture.ended;
      [this.#capture, this.#state] = [undefined, "attaching"];
      this.#checkDrops(capture);
      if (this.#closed as boolean) return;
      if (failure !== undefined && (mark !== undefined || (await this.#startOfMaster()) === start))
        throw new Error(failure);
      if (failure === undefined) await this.#untilStopped(start);
    }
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
    const before = this.subscriptions;
    const counted = capture && (await this.#countSubscriptions());
    await capture?.catchUp();
    await this.#decoder.drain();
    const minor = counted !== undefined && counted <= this.subscriptions - before;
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
      await pause(2 * pollMilliseconds);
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
    if ((capture?.dropped ?? 0) > 0)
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
