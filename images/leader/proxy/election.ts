import { EventEmitter, once } from "node:events";
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { setTimeout as pause } from "node:timers/promises";
import { type Client, createClient } from "node-zookeeper-client";
import type { Settings } from "./settings";

export interface Master {
  readonly host: string;
  readonly port: number;
  /** Its name in redirects. Undefined before Mesos 0.24, whose entries are not JSON. */
  readonly hostname: string | undefined;
}

const retryMilliseconds = 200;

/**
 * Picks the leader from the masters' entries in ZooKeeper, the oldest first. A master that has restarted has a second
 * entry until its old session expires, and no master leads while the first is such a leftover.
 */
export function leaderAmong(entries: readonly string[]): Master | undefined {
  const [first, ...others] = entries.map((entry) => /master@([\d.]+):(\d+)/.exec(entry));
  if (first == null || others.some((other) => other?.[0] === first[0])) return undefined;
  const hostname = /"hostname":"([^"]*)"/.exec(first.input)?.[1];
  return { host: first[1] ?? "", port: Number(first[2]), hostname };
}

/** Follows the masters' election in ZooKeeper, as a scheduler's driver does. Emits `change`. */
export class Election extends EventEmitter {
  readonly #settings: Settings;
  /** Counts the reads of ZooKeeper, so that an outdated one changes nothing. */
  #looks = 0;
  leader: Master | undefined;

  constructor(settings: Settings) {
    super();
    this.#settings = settings;
    this.setMaxListeners(0);
    this.#connect();
  }

  async nextLeader(signal: AbortSignal): Promise<Master> {
    while (this.leader === undefined) await once(this, "change", { signal });
    return this.leader;
  }

  /** Starts a new session after every disconnection, because the servers may have lost their data. */
  #connect(): void {
    const options = { sessionTimeout: 10_000, spinDelay: retryMilliseconds, retries: 0 };
    const client = createClient(this.#settings.zookeeper, options);
    client.once("connected", () => void this.#look(client));
    client.once("disconnected", () => {
      this.#looks++;
      this.#set(undefined);
      client.close();
      setTimeout(() => this.#connect(), retryMilliseconds);
    });
    client.connect();
  }

  async #look(client: Client): Promise<void> {
    const { zookeeperPath: folder = "/mesos" } = this.#settings;
    const look = ++this.#looks;
    const isCurrent = (): boolean => look === this.#looks;
    const onChange = (): void => {
      if (isCurrent()) void this.#look(client);
    };
    while (isCurrent()) {
      // The folder is missing until the first master has started, and an entry may go while it is read.
      const entries = await entriesOf(client, folder, onChange).catch(() => undefined);
      const leader = entries && leaderAmong(entries);
      if (!isCurrent()) return;
      if (leader?.host !== this.leader?.host || leader?.port !== this.leader?.port) this.#set(undefined);
      if (entries !== undefined && (leader === undefined || (await this.#knowsThatItLeads(leader)))) {
        if (isCurrent()) this.#set(leader);
        return;
      }
      await pause(retryMilliseconds);
    }
  }

  /** A master learns of its election when we do, and redirects until then. If it cannot be queried, ZooKeeper decides. */
  #knowsThatItLeads({ host, port, hostname }: Master): Promise<boolean> {
    const { tls, userAgent, serverName } = this.#settings;
    const read = (file: string | undefined): Buffer | undefined =>
      file === undefined ? file : readFileSync(file);
    const options = {
      ...{ host, port, path: "/master/redirect", headers: { "User-Agent": userAgent }, agent: false },
      // The proxy sends nothing secret, and its clients verify the master themselves.
      ...{
        servername: serverName,
        rejectUnauthorized: false,
        cert: read(tls?.certificate),
        key: read(tls?.key),
      },
      signal: AbortSignal.timeout(3000),
    };
    return new Promise((resolve) => {
      (tls === undefined ? http : https)
        .get(options, (response) => {
          const location = response.resume().headers.location ?? "";
          resolve(hostname === undefined || location.includes(`//${hostname}:${port}`));
        })
        .on("error", () => resolve(true));
    });
  }

  #set(leader: Master | undefined): void {
    if (leader?.host === this.leader?.host && leader?.port === this.leader?.port) return;
    this.leader = leader;
    process.stdout.write(
      leader === undefined ? "no master leads\n" : `${leader.host}:${leader.port} leads\n`,
    );
    this.emit("change");
  }
}

async function entriesOf(client: Client, folder: string, onChange: () => void): Promise<string[]> {
  const names = await new Promise<string[]>((resolve, reject) =>
    client.getChildren(folder, onChange, (error, children = []) =>
      error ? reject(error) : resolve(children),
    ),
  );
  const masters = names.filter((name) => /info_\d{10}$/.test(name));
  masters.sort((a, b) => Number(a.slice(-10)) - Number(b.slice(-10)));
  const read = (name: string): Promise<string> =>
    new Promise((resolve, reject) =>
      client.getData(`${folder}/${name}`, (error, data) => (error ? reject(error) : resolve(String(data)))),
    );
  return Promise.all(masters.map(read));
}
