import { createHash } from "node:crypto";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { apiServer, type ProxyHooks } from "./api-server";
import { Engine, type ContainerEvent } from "./engine";
import type { Container, CreateRequest, Image, PortName } from "./engine-types";
import { withLegacyContainerFields, withLegacyImageFields } from "./older-answers";
import type { ProxySettings } from "./settings";
import { TaskAddresses } from "./task-addresses";
import { imageLabel, pinnedImage } from "./task-images";
import { TaskPorts } from "./task-ports";
import { withAgentMounts } from "./task-volumes";
import {
  agentLabel,
  asRequested,
  onClusterNetwork,
  usesHostNetwork,
  orphansOf,
  taskRequest,
  wantsBridge,
  type TaskFile,
} from "./tasks";

/** The Docker proxy for one agent. It hides other agents' tasks, and makes this agent act as its tasks' host. */
export class DockerProxy implements ProxyHooks {
  readonly agent: string;
  oldestApi: string | undefined;
  newestApi: string | undefined;
  readonly #engine: Engine;
  readonly #ports: TaskPorts;
  readonly #addresses: TaskAddresses;
  /** A promise chain that ensures events are handled one at a time, in the order the engine sent them. */
  #queue = Promise.resolve();

  constructor(private readonly settings: ProxySettings) {
    this.agent = settings.agent;
    this.#engine = new Engine(settings.engine);
    this.#ports = new TaskPorts(settings.gateway);
    this.#addresses = new TaskAddresses(settings);
  }

  /** Runs until the process is killed. */
  async run(): Promise<never> {
    const socket = path.join(this.settings.folder, "docker.sock");
    rmSync(socket, { force: true });
    await this.#readApiVersions();
    apiServer(this.settings.engine, this).listen(socket);
    for (;;) {
      await this.#engine
        .follow(
          () => this.#enqueue(() => this.#catchUp()),
          (event) => {
            // Free a finished task's ports at once, because its successor cannot wait for the queue to drain.
            if (event.Action === "die") this.#ports.close(event.Actor?.ID ?? "");
            this.#enqueue(() => this.#handle(event));
          },
        )
        .catch(logError);
      // The engine is restarting, and its containers may still be running. Wait, then reconnect.
      await pause(1000);
    }
  }

  async create(body: string): Promise<string> {
    const original = await this.#withVolumes(await this.#withPinnedImage(JSON.parse(body) as CreateRequest));
    const exposed = original.HostConfig?.PublishAllPorts === true ? await this.#exposedPorts(original) : [];
    const { request, files } = taskRequest(original, this.settings, exposed);
    if (wantsBridge(request)) return JSON.stringify(await this.#attached(request));
    if (files.length === 0) return JSON.stringify(request);
    const Binds = [...(request.HostConfig?.Binds ?? []), ...files.map((file) => this.#bind(file))];
    return JSON.stringify({ ...request, HostConfig: { ...request.HostConfig, Binds } });
  }

  async imageOf(name: string): Promise<string> {
    return (await pinnedImage(this.#engine, this.agent, name)) ?? name;
  }

  async beforeStart(container: string): Promise<void> {
    const task = await this.#inspect(container);
    // If the container does not exist, let the engine report that.
    if (task?.State.Running === false) await this.#ports.open(task);
  }

  onStartFailed(container: string): void {
    void this.#inspect(container).then((task) => {
      if (task?.State.Running === false) this.#ports.close(task.Id);
    });
  }

  rewriteContainer(body: string): string {
    return JSON.stringify(
      asRequested(withLegacyContainerFields(JSON.parse(body) as Container), this.settings),
    );
  }

  rewriteImage(body: string): string {
    return JSON.stringify(withLegacyImageFields(JSON.parse(body) as Image));
  }

  /** Resolves once the events that have arrived are handled. */
  settled(): Promise<void> {
    return this.#queue;
  }

  async #withPinnedImage(request: CreateRequest): Promise<CreateRequest> {
    const { Image: name = "", Labels } = request;
    const Image = await this.imageOf(name);
    return Image === name ? request : { ...request, Image, Labels: { ...Labels, [imageLabel]: name } };
  }

  async #withVolumes(request: CreateRequest): Promise<CreateRequest> {
    const binds = request.HostConfig?.Binds ?? [];
    const agent = binds.length === 0 ? undefined : await this.#inspect(this.agent);
    if (agent?.State.Running !== true) return request;
    const Binds = await withAgentMounts(binds, agent, this.#engine);
    return { ...request, HostConfig: { ...request.HostConfig, Binds } };
  }

  async #attached(request: CreateRequest): Promise<CreateRequest> {
    const proxy = (await this.#engine.request("GET", `/containers/${this.settings.proxy}/json`)) as Container;
    const network = Object.keys(proxy.NetworkSettings.Networks ?? {});
    const filters = encodeURIComponent(JSON.stringify({ network }));
    const listed = await this.#engine.request("GET", `/containers/json?all=1&filters=${filters}`);
    const used = (listed as ContainerSummary[])
      .filter(({ State }) => State !== "exited")
      .flatMap(({ NetworkSettings }) => Object.values(NetworkSettings?.Networks ?? {}))
      .flatMap(({ IPAddress = "", IPAMConfig }) => [IPAddress, IPAMConfig?.IPv4Address ?? ""]);
    return onClusterNetwork(request, proxy, this.#addresses.take(new Set(used)));
  }

  async #readApiVersions(): Promise<void> {
    const version = await this.#engine.request("GET", "/version").catch(() => undefined);
    const { MinAPIVersion, ApiVersion } = (version ?? {}) as { MinAPIVersion?: string; ApiVersion?: string };
    this.oldestApi = MinAPIVersion;
    this.newestApi = ApiVersion;
  }

  #enqueue(work: () => Promise<void>): void {
    this.#queue = this.#queue.then(work).catch(logError);
  }

  /**
   * After the proxy restarts, restarts the agent and kills the tasks that shared the proxy's network. This is needed
   * because a network namespace is lost when the container that owns it stops.
   */
  async #recoverFromRestart(): Promise<void> {
    const self = await this.#inspect(this.settings.proxy);
    const started = self?.State.StartedAt ?? "";
    const isOlder = (container: Container | undefined): container is Container =>
      container !== undefined && container.State.Status !== "created" && container.State.StartedAt < started;
    for (const task of await this.#tasks()) {
      if (usesHostNetwork(task) && isOlder(task)) await this.#kill(task);
    }
    const agent = await this.#inspect(this.agent);
    if (isOlder(agent) && agent.HostConfig.NetworkMode === `container:${self?.Id ?? ""}`)
      await this.#engine.request("POST", `/containers/${agent.Id}/restart`);
  }

  /** Catches up on events that were missed while disconnected. */
  async #catchUp(): Promise<void> {
    await this.#readApiVersions();
    await this.#recoverFromRestart();
    for (const task of await this.#tasks()) await this.#forwardPorts(task);
  }

  async #handle({ Action, Actor }: ContainerEvent): Promise<void> {
    const { ID: id = "", Attributes: attributes = {} } = Actor ?? {};
    if (attributes[agentLabel] === this.agent) {
      // Close the ports again, because an earlier event in the queue may have reopened them.
      if (Action === "die") this.#ports.close(id);
      const task = Action === "start" ? await this.#inspect(id) : undefined;
      if (task?.State.Running === true) await this.#forwardPorts(task);
    } else if (attributes.name === this.agent) {
      if (Action === "create") await this.#removeUnlabelled(id);
      if (Action === "die") await this.#killOrphans();
    }
  }

  async #forwardPorts(task: Container): Promise<void> {
    await this.#ports.open(task);
    this.#ports.setTarget(task);
  }

  /**
   * Kills tasks whose executors died with the agent's container. Mesos (seen with 1.11.0) reports these tasks as failed
   * but leaves their containers running, so their ports stay in use.
   */
  async #killOrphans(): Promise<void> {
    for (const task of orphansOf(await this.#tasks())) await this.#kill(task);
  }

  /** A failure is only logged, because the task may have ended since it was listed. */
  async #kill({ Id }: Container): Promise<void> {
    await this.#engine.request("POST", `/containers/${Id}/kill`).catch(logError);
  }

  /** Lists the agent's running tasks. */
  async #tasks(): Promise<Container[]> {
    const filters = encodeURIComponent(JSON.stringify({ label: [`${agentLabel}=${this.agent}`] }));
    const listed = (await this.#engine.request(
      "GET",
      `/containers/json?filters=${filters}`,
    )) as ContainerSummary[];
    const found = await Promise.all(listed.map(({ Id }) => this.#inspect(Id)));
    return found.filter((container) => container !== undefined);
  }

  /**
   * Removes tasks that the agent started before it had a proxy. The proxy hides these tasks from the agent, and they
   * would keep listening on all of the machine's addresses.
   */
  async #removeUnlabelled(agent: string): Promise<void> {
    const { Mounts = [] } = (await this.#inspect(agent)) ?? {};
    const volumes = Mounts.flatMap(({ Source = "" }) =>
      /-work-[0-9a-f]{8}\/_data$/.test(Source) ? [Source] : [],
    );
    const all = (await this.#engine.request("GET", "/containers/json?all=1")) as ContainerSummary[];
    const unlabelled = all.filter(
      ({ Labels, Mounts: mounts = [] }) =>
        Labels?.[agentLabel] === undefined &&
        mounts.some(({ Source = "" }) => volumes.some((volume) => Source.startsWith(`${volume}/`))),
    );
    for (const { Id } of unlabelled) await this.#engine.request("DELETE", `/containers/${Id}?force=1&v=1`);
  }

  /** Returns undefined if the container does not exist. */
  async #inspect(container: string): Promise<Container | undefined> {
    const found = this.#engine.request("GET", `/containers/${encodeURIComponent(container)}/json`);
    return (await found.catch(() => undefined)) as Container | undefined;
  }

  /**
   * Lists the ports that the image exposes. A missing image gives an empty list; the engine reports the error later.
   */
  async #exposedPorts({ Image = "" }: CreateRequest): Promise<PortName[]> {
    const image = await this.#engine.request("GET", `/images/${Image}/json`).catch(() => undefined);
    const { Config } = (image ?? {}) as { Config?: { ExposedPorts?: Record<PortName, unknown> | null } };
    return Object.keys(Config?.ExposedPorts ?? {}) as PortName[];
  }

  #bind({ path: containerPath, content }: TaskFile): string {
    const name = createHash("sha256").update(content).digest("hex").slice(0, 16);
    const file = path.join(this.settings.folder, name);
    // Tasks with the same settings share the file, and rewriting it would briefly empty it for those that are running.
    if (!existsSync(file)) writeFileSync(file, content);
    return `${this.settings.folderOnHost}/${name}:${containerPath}:ro`;
  }
}

interface ContainerSummary {
  readonly Id: string;
  readonly Labels: Readonly<Record<string, string>> | null;
  readonly Mounts?: Container["Mounts"];
  readonly State?: string;
  readonly NetworkSettings?: Container["NetworkSettings"];
}

/** Writes an error to the container's log. */
export function logError(error: unknown): void {
  process.stderr.write(`docker-proxy: ${error instanceof Error ? error.message : String(error)}\n`);
}
