import { ACL, CreateMode, createClient, type Client } from "node-zookeeper-client";

/** Writes to ZooKeeper continuously, and records the acknowledged writes. */
export class ZookeeperWriter implements Disposable {
  readonly acknowledged: string[] = [];
  readonly #client: Client;
  #over = false;

  /** @param servers the ZooKeeper servers, as a comma-separated list of `host:port` */
  constructor(servers: string) {
    this.#client = createClient(servers, { sessionTimeout: 30_000, spinDelay: 200, retries: 0 });
    this.#client.on("connected", () => undefined);
    this.#client.connect();
    this.#write(1);
  }

  /** Returns the acknowledged writes that ZooKeeper no longer has. */
  lost(): Promise<string[]> {
    return new Promise((resolve, reject) => {
      this.#client.getChildren("/written", (error, children = []) => {
        const existing = new Set(children);
        if (error instanceof Error) reject(error);
        else resolve(this.acknowledged.filter((name) => !existing.has(name)));
      });
    });
  }

  [Symbol.dispose](): void {
    this.#over = true;
    this.#client.close();
  }

  #write(n: number): void {
    if (this.#over) return;
    const name = `n${n}`;
    const { PERSISTENT } = CreateMode;
    this.#client.mkdirp(`/written/${name}`, Buffer.from(name), ACL.OPEN_ACL_UNSAFE, PERSISTENT, (error) => {
      if (!(error instanceof Error)) this.acknowledged.push(name);
      setTimeout(() => {
        this.#write(n + 1);
      }, 50);
    });
  }
}
