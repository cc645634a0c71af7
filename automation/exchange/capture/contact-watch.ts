import { errorMessage } from "../../../engine/error-message";
import type { ClusterPlan } from "../../../plan/types";
import type { Reach } from "../recording";
import { Capture, type CaptureSite } from "./capture";
import { requestFilter, TestRequests } from "./test-requests";

interface WatchedHost {
  readonly key: string;
  readonly requests: TestRequests;
  readonly capture: Promise<Capture | undefined>;
}

/**
 * Watches for the test's first request to any node, and stores nothing. It captures in each host's network namespace,
 * so one container serves all the nodes there, and outlasts their restarts.
 */
export class ContactWatch {
  readonly #plan: ClusterPlan;
  readonly #start: typeof Capture.start;
  readonly #hosts: WatchedHost[] = [];
  #isOpen = false;
  #seen = false;
  #gap: string | undefined;

  /** @param start only tests replace it */
  constructor(plan: ClusterPlan, start: typeof Capture.start = (site, sink) => Capture.start(site, sink)) {
    [this.#plan, this.#start] = [plan, start];
  }

  /** The result for the time from `begin` to the last `catchUp`. */
  get reach(): Reach {
    const gap = this.#gap ?? (this.#hosts.length === 0 ? "no capture was started" : undefined);
    return this.#seen || gap === undefined ? { seen: this.#seen } : { seen: false, gap };
  }

  /** Starts to capture on a host. Resolves when the container is gone. */
  async watch(key: string, site: CaptureSite): Promise<void> {
    const requests = new TestRequests(this.#plan);
    const add = (packet: Buffer): void => {
      if (this.#seen || !requests.add(packet) || !this.#isOpen) return;
      this.#seen = true;
      // One request is enough, so spend no processor time on the others.
      this.close();
    };
    const target = { network: "host", args: ["--filter", requestFilter(this.#plan, key)] };
    const sink = { add, pause: () => undefined, end: () => undefined };
    const capture = this.#start({ ...site, ...target }, sink).catch((error: unknown) => {
      this.miss(`the capture on ${key} did not start (${errorMessage(error)})`);
      return undefined;
    });
    this.#hosts.push({ key, requests, capture });
    if (this.#seen) this.close();
    await (
      await capture
    )?.ended;
  }

  /** Waits until every host's packets are being captured, or cannot be. Only later requests count. */
  async begin(): Promise<void> {
    await Promise.all(this.#hosts.map((host) => this.#sync(host, "did not start")));
    this.#isOpen = true;
  }

  /** Waits until every packet so far has been examined. */
  async catchUp(): Promise<void> {
    if (this.#seen) return;
    await Promise.all(this.#hosts.map((host) => this.#sync(host, "stopped")));
    // Nodes on ssh hosts are in the host's namespace, but a network's bridge may be elsewhere. If it is here, the
    // capture has at least seen our own requests.
    if (this.#plan.network !== undefined && this.#hosts.some(({ requests }) => !requests.sawNodes))
      this.miss("the capture cannot see the cluster's network");
  }

  /** Records why a request may have been missed. */
  miss(why: string): void {
    this.#gap ??= why;
  }

  close(): void {
    for (const { capture } of this.#hosts) void capture.then((running) => running?.close());
  }

  async #sync({ key, capture }: WatchedHost, ifEnded: string): Promise<void> {
    const running = await capture;
    if (running === undefined) return;
    const mark = (await running.started) && (await running.catchUp());
    if (mark === undefined) {
      const why = (await running.ended)?.split("\n").findLast((line) => line.trim() !== "");
      this.miss(`the capture on ${key} ${ifEnded}${why === undefined ? "" : ` (${why.trim()})`}`);
    } else if (mark.dropped > 0) this.miss(`the capture on ${key} lost packets`);
  }
}
