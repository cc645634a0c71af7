import { type MarathonState, readState } from "./marathon-model";

/** Keeps mesos-matrix from taking these requests for those of a test. */
const ownHeaders = { "User-Agent": "mesos-matrix" };

/** The request timeout in seconds. */
const requestTimeout = 5;
/** Reopen the event stream after this many seconds of silence, since a connection can die unnoticed. */
const idleTimeout = 60;

/** Queries a cluster's Marathon instances, starting with the one that responded most recently. */
export class MarathonClient {
  #current = 0;

  /** @param urls the URL (`http://host:port`) of each Marathon instance */
  constructor(readonly urls: readonly string[]) {}

  /** The URL of the Marathon instance that responded most recently. */
  get current(): string {
    return this.urls[this.#current] ?? "";
  }

  /**
   * Fetches all apps and tasks from the first Marathon instance that responds.
   * @throws Error listing each failure if no instance responds
   */
  async state(): Promise<MarathonState> {
    const failures: string[] = [];
    while (failures.length < this.urls.length) {
      try {
        const [apps, tasks] = await Promise.all([this.#get("/v2/apps"), this.#get("/v2/tasks")]);
        return readState(apps, tasks);
      } catch (error) {
        failures.push(`${this.current}: ${errorMessage(error)}`);
        this.#current = (this.#current + 1) % this.urls.length;
      }
    }
    throw new Error(`no Marathon instance responded (${failures.join("; ")})`);
  }

  /**
   * Follows the event stream of the current Marathon instance. Resolves when the stream ends or stays silent for too
   * long. Rejects if the stream cannot be opened or the connection breaks.
   */
  async follow(on: { open: () => void; event: () => void }, signal: AbortSignal): Promise<void> {
    const controller = new AbortController();
    let idleTimer = setTimeout(() => controller.abort(), requestTimeout * 1000);
    try {
      const response = await fetch(`${this.current}/v2/events`, {
        headers: { ...ownHeaders, Accept: "text/event-stream" },
        signal: AbortSignal.any([controller.signal, signal]),
      });
      if (!response.ok || response.body === null) throw new Error(`/v2/events returned ${response.status}`);
      on.open();
      const onData = (): void => {
        clearTimeout(idleTimer);
        idleTimer = setTimeout(() => controller.abort(), idleTimeout * 1000);
        on.event();
      };
      await response.body.pipeTo(new WritableStream({ write: onData }));
    } catch (error) {
      if (!controller.signal.aborted && !signal.aborted) throw error;
    } finally {
      clearTimeout(idleTimer);
      controller.abort();
    }
  }

  async #get(path: string): Promise<unknown> {
    const response = await fetch(`${this.current}${path}`, {
      headers: { ...ownHeaders, Accept: "application/json" },
      signal: AbortSignal.timeout(requestTimeout * 1000),
    });
    if (!response.ok) throw new Error(`${path} returned ${response.status}`);
    return response.json();
  }
}

/** Returns an error's underlying message. fetch only reports "fetch failed" and puts the real reason in `cause`. */
export function errorMessage(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return cause instanceof Error ? cause.message : String(cause);
}
