import { errorMessage } from "../../../core/base/errors";
import { type HostLinks, linkOf, withHosts } from "../../../core/connection/host-links";
import { within } from "../../../core/base/wait";
import { tlsMode } from "../../../core/mesos/flags/ssl";
import { ownAddresses } from "../../../core/model/own-requests";
import type { ClusterPlan, HostPlan } from "../../../core/model/plan";
import type { Gap, Message } from "../exchange/message";
import type { Reach, Recorder, Recording } from "../exchange/recording";
import { located } from "../../../core/records/host-record";
import { findStandby } from "../../clusters/warm/standby-recorders";
import { keyLogAddress } from "../../../core/model/node-settings";
import { agentTraffic } from "./capture/agent-traffic";
import type { CaptureSite } from "./capture/capture";
import { ContactWatch } from "./capture/contact-watch";
import { Decoder } from "./capture/decoder";
import { ExchangeRecord, type RecordOptions } from "./capture/record";
import { Tap } from "./capture/tap";

export interface RecordingOptions extends RecordOptions {
  readonly recorder: Recorder;
  /** Whether to also watch for the test's first request to any node, and record its requests to agents. */
  readonly watchesContact?: boolean;
  /** Shortens every wait. */
  readonly signal?: AbortSignal | undefined;
}

/** The longest that a cell waits for its recording, in seconds. */
const limits = { begin: 60, catchUp: 30, agents: 10, removal: 15, afterInterruption: 2 };

/** The kernel holds packets back for up to a second, so another master's earlier messages may be that late. */
const reorderMilliseconds = 2000;

/** Starts capturing the traffic of a cluster's masters, whose containers must exist. Call `begin` next. */
export function recordExchange(plan: ClusterPlan, options: RecordingOptions): Recording {
  return new ClusterRecording(plan, options);
}

class ClusterRecording implements Recording {
  readonly #plan: ClusterPlan;
  readonly #options: RecordingOptions;
  readonly #decoder: Decoder;
  readonly #record: ExchangeRecord;
  readonly #closed = new AbortController();
  readonly #attached: Promise<void>;
  readonly #contact: ContactWatch;
  /** Resolves when the hosts without a master are being watched for contact, or cannot be. */
  readonly #othersAttached: Promise<void>;
  readonly #ended: Promise<void>[] = [];
  readonly #taps: Tap[] = [];
  #failure: string | undefined;
  /** Why the capture on some host did not start. */
  #unwatched: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(plan: ClusterPlan, options: RecordingOptions) {
    this.#plan = plan;
    this.#options = options;
    const nodes = plan.readiness.nodes.filter(({ role }) => role === "master" || role === "agent");
    this.#record = new ExchangeRecord(options);
    this.#decoder = new Decoder({
      nodes: nodes.map(({ address, port }) => `${address}:${port}`),
      peers: ownAddresses(plan),
      hasTls: plan.containers.some(({ env }) => tlsMode(env) !== "off"),
      definitions: async () => (await import("./message-definitions.js")).messageDefinitions(plan),
      onLine: (line, wire) => {
        if (line.kind !== "gap") for (const tap of this.#taps) tap.notice(line);
        this.#record.add(line, wire);
      },
      // Messages that wait for the timer survive into V8's old generation, whose collection costs more than decoding.
      onPause: () => this.#release(),
    });
    this.#contact = new ContactWatch(plan);
    const { hosts, readiness } = located(plan);
    const runs = ({ key }: HostPlan, wanted?: string): boolean =>
      readiness.nodes.some(({ host, role }) => host === key && role === (wanted ?? role));
    const ofMasters = hosts.filter((host) => runs(host, "master"));
    const others = hosts.filter(
      (host) => options.watchesContact === true && runs(host) && !ofMasters.includes(host),
    );
    // A problem on one of the other hosts must not delay the masters' record, or cost it.
    this.#attached = this.#attach(ofMasters, (why) => (this.#failure = why));
    this.#othersAttached = others.length === 0 ? Promise.resolve() : this.#attach(others);
  }

  get gaps(): readonly Gap[] {
    return this.#record.gaps;
  }

  async begin(): Promise<void> {
    const watching = Promise.all([this.#attached, this.#othersAttached]).then(() => this.#contact.begin());
    const [late, lateToWatch] = await Promise.all([
      this.#inTime(
        limits.begin,
        this.#attached.then(() => this.#catchUpTaps()),
      ),
      this.#inTime(limits.begin, watching),
    ]);
    if (lateToWatch !== undefined) this.#contact.miss(`the capture did not start: ${lateToWatch}`);
    this.#decoder.isOpen = true;
    const versionsOf = (wanted: string): string[] =>
      this.#plan.readiness.nodes.flatMap(({ role, version }) => (role === wanted ? (version ?? []) : []));
    const versions = { masters: versionsOf("master")[0] ?? "", agents: [...new Set(versionsOf("agent"))] };
    this.#record.begin(versions);
    const failure = this.#failure ?? late;
    if (failure !== undefined) this.#decoder.gap("not-started", `the recording did not start: ${failure}`);
    const unwatched = this.#unwatched ?? lateToWatch;
    if (failure === undefined && unwatched !== undefined)
      this.#decoder.gap("not-started", `requests to agents may be missing: ${unwatched}`, true);
    for (const { master, failure: why } of this.#taps)
      if (why !== undefined)
        this.#decoder.gap("not-started", `the recording of ${master} did not start: ${why}`);
    this.#timer = setInterval(() => this.#release(), 200).unref();
  }

  async beginCommand(): Promise<void> {
    const late = await this.#inTime(limits.catchUp, this.#contact.beginCommand());
    if (late !== undefined) this.#contact.miss(`the capture did not answer: ${late}`);
  }

  listen(listener: (line: Message | Gap) => void): Disposable {
    return this.#record.listen(listener);
  }

  catchUp(): Promise<void> {
    return this.#catchUp();
  }

  async #catchUp(also?: Promise<void>): Promise<void> {
    const late = await this.#inTime(
      limits.catchUp,
      Promise.all([this.#catchUpTaps(), also]).then(() => this.#decoder.drain()),
    );
    if (late === undefined) return;
    this.#decoder.release(Infinity);
    this.#decoder.gap("cut-short", `the last messages may be missing: ${late}`);
  }

  async reach(): Promise<Reach> {
    const late = await this.#inTime(limits.catchUp, this.#contact.catchUp());
    if (late !== undefined) this.#contact.miss(`the capture did not answer: ${late}`);
    return this.#contact.reach;
  }

  async stop(): Promise<void> {
    if (this.#closed.signal.aborted) return;
    const at = new Date().toISOString();
    if (this.#decoder.isOpen) await this.#catchUp(this.#catchUpAgents());
    this.#decoder.isOpen = false;
    clearInterval(this.#timer);
    this.#closed.abort();
    for (const tap of this.#taps) tap.close();
    this.#contact.close();
    this.#record.end(at);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await this.#inTime(limits.removal, Promise.all(this.#ended));
  }

  /** Starts the captures on some hosts. Resolves when they have been started, or have failed. */
  #attach(hosts: readonly HostPlan[], onFailure?: (why: string) => void): Promise<void> {
    return new Promise((resolve) => {
      const failed = (error: unknown): void => {
        const [why = ""] = errorMessage(error).split("\n", 1);
        this.#contact.miss(why);
        this.#unwatched = why;
        onFailure?.(why);
        resolve();
      };
      this.#ended.push(this.#capture(hosts, resolve).catch(failed));
    });
  }

  async #capture(used: readonly HostPlan[], onAttached: () => void): Promise<void> {
    const { recorder, watchesContact = false } = this.#options;
    if ("unavailable" in recorder) throw new Error(recorder.unavailable);
    const { cluster, readiness } = this.#plan;
    const masters = readiness.nodes.filter(
      ({ role, host }) => role === "master" && used.some(({ key }) => key === host),
    );
    const { signal } = this.#closed;
    const work = async (links: HostLinks): Promise<void> => {
      const idOn = async (key: string): Promise<readonly [string, string]> => {
        const { engine } = linkOf(links, key);
        if (engine === undefined) return [key, recorder.image.id];
        const { deliver } = await import("../../../core/images/deliver.js");
        const delivery = { signal, onProgress: () => undefined, registry: undefined };
        return [key, (await deliver(recorder.image, { key, engine }, delivery)).id];
      };
      const images = new Map(await Promise.all(used.map(({ key }) => idOn(key))));
      signal.throwIfAborted();
      const siteOn = (host: string): CaptureSite => ({
        cluster,
        engine: linkOf(links, host).engine,
        image: images.get(host) ?? "",
        standbyIn: (network) => findStandby({ cluster, image: recorder.image.id, network }),
      });
      const taps = masters.map((node) => {
        const site = { ...siteOn(node.host), node, tlsArgs: tlsArgs(this.#plan, node.key) };
        return new Tap(site, linkOf(links, node.host), this.#decoder);
      });
      this.#taps.push(...taps);
      const watches = (watchesContact ? used : []).map(({ key }) =>
        this.#contact.watch(key, siteOn(key), agentTraffic(this.#plan, key, this.#decoder)),
      );
      onAttached();
      await Promise.all([...taps.map(({ ended }) => ended), ...watches]);
    };
    await withHosts(used, work, signal);
  }

  /** Reports and saves the messages whose order is certain. */
  #release(): void {
    if (!this.#decoder.isOpen) return;
    this.#decoder.release(this.#taps.length > 1 ? Date.now() - reorderMilliseconds : Infinity);
    this.#record.flush();
  }

  async #catchUpTaps(): Promise<void> {
    await Promise.all(this.#taps.map((tap) => tap.catchUp()));
  }

  async #catchUpAgents(): Promise<void> {
    const late = await this.#inTime(limits.agents, this.#contact.catchUp());
    if (late !== undefined)
      this.#decoder.gap("cut-short", `requests to agents may be missing: ${late}`, true);
  }

  /** Returns why the work did not finish, or undefined if it did. */
  async #inTime(limit: number, work: Promise<unknown>): Promise<string | undefined> {
    const { signal } = this.#options;
    const finished = work.then(() => undefined);
    const late = (): Promise<string | undefined> | string =>
      signal?.aborted === true
        ? within(finished, limits.afterInterruption, () => "interrupted")
        : `timed out after ${limit} s`;
    return within(finished, limit, late, signal).catch(
      (error: unknown) => errorMessage(error).split("\n", 1)[0],
    );
  }
}

/** Tells record.pl where a master sends its keys, and which of its outgoing connections lead to other nodes. */
function tlsArgs(plan: ClusterPlan, master: string): string[] {
  const address = keyLogAddress(plan, master);
  const ports = plan.readiness.nodes.flatMap(({ role, port }) =>
    role === "master" || role === "agent" ? String(port) : [],
  );
  return address === undefined ? [] : [address, ...new Set(ports)];
}
