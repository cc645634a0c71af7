import { createServer, get, type Server, type ServerResponse } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { answerTo } from "../../core/engine/http-get";
import { loadBalancerImage } from "../../core/images/sources/load-balancer";
import { docker } from "../../core/engine/docker";
import { waitFor } from "../../core/base/wait";
import { listen } from "./free-port";
import { quietOptions, Scratch, uniqueName } from "./harness";
import { addressOf } from "./mesos";

/** A Docker network that gives this machine an address reachable only from containers. */
export class TestNetwork implements AsyncDisposable {
  private constructor(
    readonly name: string,
    readonly gateway: string,
  ) {}

  static async create(): Promise<TestNetwork> {
    const name = uniqueName("test-network");
    await docker(["network", "create", name]);
    const format = "{{(index .IPAM.Config 0).Gateway}}";
    return new TestNetwork(name, (await docker(["network", "inspect", name, "--format", format])).trim());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await docker(["network", "rm", this.name]);
  }
}

/** A fake task: an HTTP server in this process that responds with its port number. */
export class Task implements AsyncDisposable {
  private constructor(
    readonly host: string,
    readonly port: number,
    readonly server: Server,
  ) {}

  static async start(host: string): Promise<Task> {
    let port = 0;
    const server = createServer((_, response) => response.end(String(port)));
    port = await listen(server, host, 0);
    return new Task(host, port, server);
  }

  /**
   * Shuts down gracefully, as a real task would: open requests are completed and new requests are refused.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.server.listening) return;
    await new Promise((resolve) => this.server.close(resolve));
  }
}

/** A fake Marathon that implements only what the load balancer uses: apps, tasks and the event stream. */
export class MarathonWire implements AsyncDisposable {
  apps: object[] = [];
  tasks: object[] = [];
  #server: Server | undefined;
  readonly #streams = new Set<ServerResponse>();
  #port = 0;

  constructor(readonly host: string) {}

  get url(): string {
    return `http://${this.host}:${this.#port}`;
  }

  /** The number of clients that are subscribed to the event stream. */
  get followers(): number {
    return this.#streams.size;
  }

  /** Starts listening. After a restart, the server reuses its previous port. */
  async start(): Promise<void> {
    const server = createServer((request, response) => {
      if (request.url === "/v2/events") {
        response.writeHead(200, { "Content-Type": "text/event-stream" }).flushHeaders();
        this.#streams.add(response);
        response.once("close", () => this.#streams.delete(response));
        return;
      }
      const body = request.url === "/v2/apps" ? { apps: this.apps } : { tasks: this.tasks };
      response.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify(body));
    });
    this.#port = await listen(server, this.host, this.#port);
    this.#server = server;
  }

  /** Sets the apps and tasks, and notifies event subscribers. */
  say(apps: object[], tasks: object[]): void {
    this.apps = apps;
    this.tasks = tasks;
    for (const stream of this.#streams) stream.write("event: status_update_event\ndata: {}\n\n");
  }

  /** Stops the server and drops all connections. */
  async stop(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    this.#server = undefined;
    const closed = new Promise((resolve) => server.close(resolve));
    server.closeAllConnections();
    await closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

export const webApp = (labels: Record<string, string> = {}, id = "/web", port = 10_000): object => ({
  id,
  labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: `${id.slice(1)}.example`, ...labels },
  portDefinitions: [{ port }],
});

export const taskOf = (task: Task, appId = "/web"): object => ({
  id: `${appId}.${task.port}`,
  appId,
  host: task.host,
  ports: [task.port],
  state: "TASK_RUNNING",
});

/**
 * Generates load from four clients. They keep sending requests until they are stopped or have sent 20,000 in
 * total.
 */
export class Load {
  count = 0;
  readonly failures: string[] = [];
  readonly #stop = new AbortController();
  readonly #clients: Promise<unknown>;

  constructor(readonly ask: () => Promise<{ status: number; body: string }>) {
    this.#clients = Promise.all([1, 2, 3, 4].map(() => this.#client()));
  }

  async end(): Promise<void> {
    this.#stop.abort();
    await this.#clients;
  }

  async #client(): Promise<void> {
    while (!this.#stop.signal.aborted && this.count < 20_000) {
      this.count++;
      try {
        const { status, body } = await this.ask();
        if (status !== 200) this.failures.push(`${status} ${body}`);
      } catch (error) {
        this.failures.push(String(error));
      }
      await pause(5);
    }
  }
}

interface Status {
  readonly stale: boolean;
  readonly failing: boolean;
  readonly stream: string;
  readonly reloads: number;
  readonly lastError?: { readonly text: string };
  readonly services: readonly { readonly app: string; readonly servers: readonly object[] }[];
  readonly refused: readonly { readonly app: string; readonly why: string }[];
}

/** A container that runs the real load balancer image. */
export class Balancer implements AsyncDisposable {
  private constructor(
    readonly container: string,
    readonly address: string,
  ) {}

  static async start(marathons: readonly string[], network: string): Promise<Balancer> {
    using scratch = new Scratch();
    const source = {
      version: undefined,
      image: { kind: "haproxy" as const },
      groups: [],
      mode: "events" as const,
    };
    const image = await loadBalancerImage(source, quietOptions);
    const container = uniqueName("test-load-balancer");
    const settings = {
      ...{ marathons, groups: ["external"], mode: "events", resyncSeconds: 2 },
      ...{ httpPort: 80, statsPort: 9090, pagePort: 9091 },
    };
    scratch.file("bridge.json", JSON.stringify(settings));
    const folder = scratch.path;
    await docker(["create", "--name", container, "--network", network, image.id]);
    await docker(["cp", folder, `${container}:/etc/mesos-matrix`]);
    await docker(["start", container]);
    const [address = ""] = (await addressOf(container, 80)).split(":");
    return new Balancer(container, address);
  }

  async status(): Promise<Status> {
    return (await (await fetch(`http://${this.address}:9091/status`)).json()) as Status;
  }

  /**
   * Waits until the load balancer's status meets a condition. On timeout, fails with the status and the
   * container log.
   */
  async until(what: string, holds: (status: Status) => boolean, seconds = 60): Promise<Status> {
    const result = await waitFor(
      async () => {
        const value = await this.status().catch((error: unknown) => error);
        return { state: isStatus(value) && holds(value) ? "ready" : "waiting", value };
      },
      { timeoutSeconds: seconds, pauseMilliseconds: 50 },
    );
    if (result.ended === "ready" && isStatus(result.value)) return result.value;
    const logTail = await docker(["logs", "--tail", "20", this.container], { both: true });
    throw new Error(`timed out waiting for: ${what}; ${JSON.stringify(result.value)}\n${logTail}`);
  }

  /** Sends one request to a virtual host on a new connection. */
  ask(host = "web.example", port = 80): Promise<{ status: number; body: string }> {
    const place = { host: this.address, port, agent: false as const };
    const signal = AbortSignal.timeout(10_000);
    return answerTo(get({ ...place, headers: { Host: host }, signal }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await docker(["rm", "--force", "--volumes", this.container]);
  }
}

function isStatus(value: unknown): value is Status {
  return typeof value === "object" && value !== null && "services" in value;
}
