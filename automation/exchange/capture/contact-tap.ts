import { errorMessage } from "../../../engine/error-message";
import type { ClusterPlan } from "../../../plan/types";
import type { Reach } from "../recording";
import { Capture, type CaptureSite } from "./capture";
import { requestFilter, TestRequests } from "./test-requests";

/**
 * Watches one host for the test's first request to any of its nodes, and stores nothing. It captures in the host's
 * network namespace, so one container serves every node and outlasts their restarts.
 */
export class ContactTap {
  readonly #host: string;
  readonly #requests: TestRequests;
  readonly #needsProof: boolean;
  readonly #capture: Promise<Capture>;
  #isOpen = false;
  #seen = false;
  /** Resolves when the container is gone, to why the capture failed if it did. */
  readonly ended: Promise<string | undefined>;

  /** @param onContact called at the test's first request */
  constructor(plan: ClusterPlan, host: string, site: CaptureSite, onContact: () => void) {
    this.#host = host;
    this.#requests = new TestRequests(plan);
    // Nodes on ssh hosts are in the host's namespace. A network's bridge may be elsewhere.
    this.#needsProof = plan.network !== undefined;
    const add = (packet: Buffer): void => {
      if (this.#seen || !this.#requests.add(packet) || !this.#isOpen) return;
      this.#seen = true;
      onContact();
    };
    const target = { network: "host", args: ["--filter", requestFilter(plan, host)] };
    const sink = { add, pause: () => undefined, end: () => undefined };
    this.#capture = Capture.start({ ...site, ...target }, sink);
    this.ended = this.#capture.then(({ ended }) => ended, errorMessage);
  }

  /** Waits until packets are being captured, or the capture has failed. Only later requests count. */
  async begin(): Promise<void> {
    this.#isOpen = await this.#catchUp();
  }

  /** Reports what has been seen since `begin`. */
  async reach(): Promise<Reach> {
    const isRunning = !this.#seen && (await this.#catchUp());
    if (this.#seen) return { seen: true };
    const gap = await this.#gap(isRunning);
    return gap === undefined ? { seen: false } : { seen: false, gap: `the capture on ${this.#host} ${gap}` };
  }

  close(): void {
    void this.#capture.then(
      (capture) => capture.close(),
      () => undefined,
    );
  }

  async #gap(isRunning: boolean): Promise<string | undefined> {
    if (!isRunning) {
      const why = (await this.ended)?.split("\n").findLast((line) => line.trim() !== "");
      return `${this.#isOpen ? "stopped" : "did not start"}${why === undefined ? "" : ` (${why.trim()})`}`;
    }
    if (!this.#isOpen) return "started after the test";
    if ((await this.#capture).dropped > 0) return "lost packets";
    return this.#needsProof && !this.#requests.sawNodes ? "cannot see the cluster's network" : undefined;
  }

  /** Returns false if the capture has ended. */
  async #catchUp(): Promise<boolean> {
    const capture = await this.#capture.catch(() => undefined);
    return (await capture?.started) !== undefined && (await capture?.catchUp()) !== undefined;
  }
}
