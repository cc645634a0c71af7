import { errorMessage } from "../../../../core/base/errors";
import type { ClusterPlan } from "../../../../core/model/plan";
import type { Reach } from "../../exchange/recording";
import type { AgentTraffic } from "./agent-traffic";
import { Capture, type CaptureSite } from "./capture";
import { ContactGraph, type Link, mesos, theTest } from "./contact-graph";
import { watchExecs, type ExecWatch } from "./container-execs";
import { requestFilter, TestRequests } from "./test-requests";

interface WatchedHost {
  readonly key: string;
  readonly engine: string | undefined;
  readonly requests: TestRequests;
  readonly agents: AgentTraffic | undefined;
  readonly capture: Promise<Capture | undefined>;
}

/**
 * Watches for the test's first request to Mesos, and passes on its traffic with the agents. It captures in each
 * host's network namespace, so one container serves all the nodes there, and outlasts their restarts.
 */
export class ContactWatch {
  readonly #plan: ClusterPlan;
  readonly #start: typeof Capture.start;
  readonly #watchExecs: typeof watchExecs;
  readonly #hosts: WatchedHost[] = [];
  readonly #graph = new ContactGraph();
  /** Aborts when the commands in the user's containers no longer matter. */
  readonly #decided = new AbortController();
  #execs: ExecWatch | undefined;
  #isOpen = false;
  #seen = false;
  #gap: string | undefined;

  /** Only tests replace `start` and `execs`. */
  constructor(
    plan: ClusterPlan,
    start: typeof Capture.start = (site, sink) => Capture.start(site, sink),
    execs = watchExecs,
  ) {
    this.#plan = plan;
    this.#start = start;
    this.#watchExecs = execs;
  }

  /** The result for the time from `begin` to the last `catchUp`. */
  get reach(): Reach {
    const gap = this.#gap ?? (this.#hosts.length === 0 ? "no capture was started" : undefined);
    if (this.#seen) return { seen: true };
    if (gap !== undefined) return { seen: false, gap };
    if (this.#execs === undefined) return { seen: false };
    const own = [...this.#execs.addresses];
    const reached = own.flatMap(([key, address]) => (this.#graph.leads(theTest, address) ? key : []));
    const clients = own.flatMap(([key, address]) => (this.#graph.leads(address, mesos) ? key : []));
    return { seen: false, containers: { reached, clients } };
  }

  /** Starts to capture on a host. Resolves when the container is gone. */
  async watch(key: string, site: CaptureSite, agents?: AgentTraffic): Promise<void> {
    const requests = new TestRequests(this.#plan);
    const add = (packet: Buffer, at: number): void => {
      agents?.add(packet, at);
      const link = this.#seen ? undefined : requests.add(packet);
      if (link !== undefined && (this.#isOpen || link.from !== theTest)) this.#add(link);
    };
    const target = { network: "host", args: ["--filter", this.#filter({ key, requests, agents })] };
    const sink = { add, pause: () => undefined, end: () => agents?.end() };
    const capture = this.#start({ ...site, ...target }, sink).catch((error: unknown) => {
      this.miss(`the capture on ${key} did not start (${errorMessage(error)})`);
      return undefined;
    });
    const host = { key, engine: site.engine, requests, agents, capture };
    this.#hosts.push(host);
    if (this.#seen) this.#narrow(host);
    await (
      await capture
    )?.ended;
    await this.#execs?.ended;
  }

  /** Waits until every host's packets are being captured, or cannot be. Only later requests count. */
  async begin(): Promise<void> {
    await Promise.all(this.#hosts.map((host) => this.#sync(host, "did not start")));
    if (this.#plan.containers.every(({ role }) => role !== "user")) this.#isOpen = true;
  }

  /** Starts to count in a cluster with the user's containers, so that nothing from their start counts. */
  async beginCommand(): Promise<void> {
    const prepare = async (host: WatchedHost): Promise<void> => {
      if (this.#plan.containers.some((one) => one.role === "user" && one.host === host.key))
        await this.#watchContainers(host).catch((error: unknown) =>
          this.miss(`could not inspect your containers (${errorMessage(error)})`),
        );
      await this.#sync(host, "stopped");
    };
    await Promise.all(this.#hosts.map(prepare));
    this.#isOpen = true;
  }

  /** Waits until every packet so far has been examined. */
  async catchUp(): Promise<void> {
    const hosts = this.#hosts.filter(({ agents }) => !this.#seen || agents !== undefined);
    await Promise.all(hosts.map((host) => this.#sync(host, "stopped")));
    if (!this.#seen) await this.#execs?.catchUp();
    // Nodes on ssh hosts are in the host's namespace, but a network's bridge may be elsewhere. If it is here, the
    // capture has at least seen our own requests.
    for (const host of this.#plan.network === undefined ? [] : hosts)
      if (!host.requests.sawNodes) this.#missOn(host, "the capture cannot see the cluster's network");
  }

  /** Records why a request may have been missed. */
  miss(why: string): void {
    this.#gap ??= why;
  }

  close(): void {
    this.#decided.abort();
    for (const { capture } of this.#hosts) void capture.then((running) => running?.close());
  }

  async #watchContainers(host: WatchedHost): Promise<void> {
    this.#execs = await this.#watchExecs(this.#plan, {
      engine: host.engine,
      signal: this.#decided.signal,
      onExec: (address) => this.#add({ from: theTest, to: address }),
      onGap: (why) => this.miss(why),
    });
    if (this.#plan.network !== undefined) return;
    host.requests.own = this.#execs.addresses;
    await (await host.capture)?.refilter(this.#filter(host));
  }

  #add(link: Link): void {
    if (this.#seen || !this.#graph.add(link) || !this.#graph.leads(theTest, mesos)) return;
    this.#seen = true;
    this.#decided.abort();
    for (const host of this.#hosts) this.#narrow(host);
  }

  #filter({ key, requests, agents }: Pick<WatchedHost, "key" | "requests" | "agents">): string {
    const parts = [requestFilter(this.#plan, key, requests.own.values()), agents?.filter ?? []].flat();
    return `(${parts.join(") or (")})`;
  }

  /** One request is enough to show contact, so spend no processor time on the others. */
  #narrow({ capture, agents }: WatchedHost): void {
    void capture.then((running) => {
      if (agents === undefined) running?.close();
      else void running?.refilter(agents.filter);
    });
  }

  #missOn({ agents }: WatchedHost, why: string): void {
    this.miss(why);
    agents?.miss(why);
  }

  async #sync(host: WatchedHost, ifEnded: string): Promise<void> {
    const { key, capture } = host;
    const running = await capture;
    const mark = (await running?.started) && (await running?.catchUp());
    if (running === undefined) host.agents?.miss(this.#gap ?? "");
    else if (mark === undefined) {
      const why = (await running.ended)?.split("\n").findLast((line) => line.trim() !== "");
      this.#missOn(host, `the capture on ${key} ${ifEnded}${why === undefined ? "" : ` (${why.trim()})`}`);
    } else if (mark.dropped > 0) this.#missOn(host, `the capture on ${key} lost packets`);
  }
}
