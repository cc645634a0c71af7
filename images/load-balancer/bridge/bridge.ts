import { setTimeout as pause } from "node:timers/promises";
import { type Haproxy, portIsFree } from "./haproxy";
import { type HaproxyConfig, haproxyConfig, type HaproxySettings } from "./haproxy-config";
import { type MarathonClient, errorMessage } from "./marathon-client";
import type { MarathonState } from "./marathon-model";
import { type Refusal, type Service, type Services, servicesOf } from "./services";
import type { BridgeSettings } from "./settings";

/** Milliseconds to wait before syncing after an event, so that a single sync covers a whole burst of events. */
const debounceMs = 100;
/** Milliseconds between retries while Marathon or HAProxy is failing. */
const retryMs = 1000;

export interface LastError {
  /** When the error occurred, as an ISO timestamp. */
  readonly at: string;
  readonly text: string;
}

/** The bridge's state, as its status page reports it. */
export interface BridgeStatus {
  readonly marathons: readonly string[];
  /** The URL of the Marathon instance that responded most recently. */
  readonly marathon: string;
  readonly stream: "open" | "closed" | "unused";
  /** When the last successful sync started, as an ISO timestamp. Undefined until the first sync. */
  readonly lastSync: string | undefined;
  /** Seconds since the last successful sync. */
  readonly staleSeconds: number | undefined;
  /** Whether the last sync is so old that the routes may be wrong. */
  readonly stale: boolean;
  readonly lastError: LastError | undefined;
  /** Whether the last sync failed. */
  readonly failing: boolean;
  readonly reloads: number;
  readonly services: readonly Service[];
  readonly refused: readonly Refusal[];
  readonly notes: readonly Refusal[];
}

/** Keeps HAProxy's configuration in sync with Marathon. */
export class Bridge {
  readonly #haproxySettings: HaproxySettings;
  #healthy: ReadonlySet<string> = new Set();
  #routes: Pick<Services, "services" | "refused" | "notes"> = { services: [], refused: [], notes: [] };
  #syncedAt: number | undefined;
  #lastError: LastError | undefined;
  #failing = false;
  #reloads = 0;
  #stream: BridgeStatus["stream"];
  #wake: () => void = () => undefined;

  constructor(
    readonly settings: BridgeSettings,
    readonly marathon: MarathonClient,
    readonly haproxy: Haproxy,
  ) {
    this.#haproxySettings = { ...settings, socket: haproxy.socket };
    this.#stream = settings.mode === "events" ? "closed" : "unused";
  }

  /** The configuration to use before the first sync. */
  firstConfig(): HaproxyConfig {
    return haproxyConfig([], this.#haproxySettings);
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const streaming = this.settings.mode === "events" ? this.#followEvents(signal) : Promise.resolve();
    while (!signal.aborted) {
      const woken = new Promise<boolean>((resolve) => (this.#wake = () => resolve(true)));
      await this.#sync();
      const wait = this.#failing ? retryMs : this.settings.resyncSeconds * 1000;
      const controller = new AbortController();
      const timer = pause(wait, false, { signal: AbortSignal.any([signal, controller.signal]) });
      const byEvent = await Promise.race([woken, timer.catch(() => false)]);
      controller.abort();
      if (byEvent) await pause(debounceMs);
    }
    await streaming;
  }

  status(): BridgeStatus {
    const age = this.#syncedAt === undefined ? undefined : (Date.now() - this.#syncedAt) / 1000;
    return {
      marathons: this.marathon.urls,
      marathon: this.marathon.current,
      stream: this.#stream,
      lastSync: this.#syncedAt === undefined ? undefined : new Date(this.#syncedAt).toISOString(),
      staleSeconds: age,
      stale: age === undefined || age > 3 * this.settings.resyncSeconds,
      lastError: this.#lastError,
      failing: this.#failing,
      reloads: this.#reloads,
      ...this.#routes,
    };
  }

  async #sync(): Promise<void> {
    const startedAt = Date.now();
    try {
      const found = await this.#discoverServices(await this.marathon.state());
      const { config, ...routes } = await this.#dropRejected(found);
      if (config.text !== this.haproxy.text) {
        await this.haproxy.reload(config);
        this.#reloads++;
        log(`serving ${routes.services.length} app ports`);
      }
      for (const { app, why } of newRefusals(routes.refused, this.#routes.refused))
        log(`${app} is not served: ${why}`);
      this.#routes = routes;
      // Errors before the first sync only mean that Marathon was still starting.
      if (this.#syncedAt === undefined) this.#lastError = undefined;
      this.#syncedAt = startedAt;
      if (this.#failing) log(`${this.marathon.current} answers again`);
      this.#failing = false;
    } catch (error) {
      const text = errorMessage(error);
      if (!this.#failing || text !== this.#lastError?.text) log(`keeping the last good routes: ${text}`);
      this.#lastError = { at: new Date().toISOString(), text };
      this.#failing = true;
    }
  }

  async #discoverServices(state: MarathonState): Promise<Services> {
    const { groups, httpPort, statsPort, pagePort } = this.settings;
    const found = servicesOf(state, {
      groups,
      reserved: [httpPort, statsPort, pagePort],
      wasHealthy: this.#healthy,
    });
    this.#healthy = found.healthy;
    // Skip the check for ports that we already serve, because our own HAProxy is listening on them.
    const ours = new Set(this.#routes.services.map(({ port }) => port));
    const taken = new Set<number>();
    for (const { port } of found.services)
      if (!ours.has(port) && !(await this.#canServe(port))) taken.add(port);
    const isTaken = ({ port }: Service): boolean => taken.has(port);
    return {
      ...found,
      services: found.services.filter((service) => !isTaken(service)),
      refused: [
        ...found.refused,
        ...found.services
          .filter(isTaken)
          .map(({ app, port }) => ({ app, why: `port ${port} is in use on this machine` })),
      ],
    };
  }

  /** Whether a port is free or already bound by HAProxy, which can restart with ports from its saved configuration. */
  async #canServe(port: number): Promise<boolean> {
    return this.haproxy.text.includes(`  bind *:${port}\n`) || portIsFree(port);
  }

  /** Removes the services that HAProxy rejects, repeating until it accepts the configuration. */
  async #dropRejected(
    found: Services,
  ): Promise<Pick<Services, "services" | "refused" | "notes"> & { config: HaproxyConfig }> {
    let services = found.services;
    const refused = [...found.refused];
    for (;;) {
      const config = haproxyConfig(services, this.#haproxySettings);
      const errors = config.text === this.haproxy.text ? [] : await this.haproxy.validate(config);
      if (errors.length === 0) return { services, refused, notes: found.notes, config };
      const culprits = new Map(
        errors.flatMap(({ line, why }) => {
          const owner = line === undefined ? undefined : config.ownerOf(line);
          return owner === undefined ? [] : [[owner, why] as const];
        }),
      );
      if (culprits.size === 0) throw new Error(`HAProxy rejected the configuration: ${errors[0]?.why ?? ""}`);
      services = services.filter((service) => !culprits.has(service));
      for (const [{ app }, why] of culprits)
        refused.push({ app, why: `HAProxy rejected its configuration: ${why}` });
    }
  }

  /** Syncs on every Marathon event, since any of them may affect apps or tasks. */
  async #followEvents(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const open = (): void => {
          this.#stream = "open";
          // Catch up on events that were missed while disconnected.
          this.#wake();
        };
        await this.marathon.follow({ open, event: () => this.#wake() }, signal);
      } catch (error) {
        this.#lastError = { at: new Date().toISOString(), text: `event stream: ${errorMessage(error)}` };
      }
      this.#stream = "closed";
      this.#wake();
      await pause(retryMs, undefined, { signal }).catch(() => undefined);
    }
  }
}

function newRefusals(current: readonly Refusal[], previous: readonly Refusal[]): Refusal[] {
  return current.filter(({ app, why }) => !previous.some((other) => other.app === app && other.why === why));
}

function log(text: string): void {
  process.stdout.write(`bridge: ${text}\n`);
}
