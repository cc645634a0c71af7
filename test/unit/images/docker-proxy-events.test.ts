import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { statSync, utimesSync, writeFileSync } from "node:fs";
import { createServer, type Server, type ServerResponse } from "node:http";
import * as path from "node:path";
import { Engine } from "../../../images/docker-tasks/docker-proxy/engine";
import { DockerProxy } from "../../../images/docker-tasks/docker-proxy/proxy";
import type { ProxySettings } from "../../../images/docker-tasks/docker-proxy/settings";
import { agentLabel, taskRequest } from "../../../images/docker-tasks/docker-proxy/tasks";
import { freePort } from "../../helpers/free-port";
import { until } from "../../helpers/until";
import { useScratch } from "../../helpers/scratch";

// The engine is a stand-in, because a real one cannot be made to stall or refuse at exactly these moments.
describe("the Docker proxy on a busy engine", () => {
  let settings: ProxySettings;
  let engine: Server;
  let proxy: ChildProcess | undefined;
  let containers: Record<string, object>;
  let running: string[];
  let requests: string[];
  const scratch = useScratch();
  let events: ServerResponse | undefined;

  beforeEach(async () => {
    const folder = scratch.path;
    const names = { agent: "agent", proxy: "proxy", address: "127.0.0.1", gateway: "127.0.0.1" };
    settings = { ...names, engine: path.join(folder, "engine"), folder, folderOnHost: folder };
    containers = {};
    running = [];
    requests = [];
    events = undefined;
    engine = createServer(({ method = "", url = "" }, response) => {
      requests.push(`${method} ${url}`);
      const [, , id = "", action] = url.split("/");
      if (url.startsWith("/events")) (events = response).flushHeaders();
      else if (id.startsWith("json")) response.end(JSON.stringify(running.map((Id) => ({ Id }))));
      else if (action === "kill") response.writeHead(409).end("the container is not running");
      else if (id in containers) response.end(JSON.stringify(containers[id]));
      else if (id !== "stalled") response.writeHead(404).end();
    }).listen(settings.engine);
    await once(engine, "listening");
  });

  afterEach(() => {
    proxy?.kill("SIGKILL");
    engine.closeAllConnections();
    engine.close();
  });

  function addContainer(Id: string, StartedAt: string, HostConfig = {}): void {
    const { Labels } = taskRequest({ HostConfig }, settings).request;
    const State = { StartedAt, Status: "exited", Running: false };
    containers[Id] = { Id, Name: `/${Id}`, State, HostConfig, Config: { Labels } };
  }

  async function startProxy(): Promise<ServerResponse> {
    const file = path.join(settings.folder, "settings.json");
    writeFileSync(file, JSON.stringify(settings));
    const main = require.resolve("../../../images/docker-tasks/docker-proxy/main");
    proxy = spawn(process.execPath, [main, file], { stdio: "ignore" });
    return until("a subscription to the engine's events", () => events, 30);
  }

  it("frees a finished task's port while earlier events are still being handled", async () => {
    const PortBindings = { "80/tcp": [{ HostIp: "127.0.0.1", HostPort: String(await freePort()) }] };
    for (const id of ["first", "second"]) addContainer(id, "2020", { NetworkMode: "bridge", PortBindings });
    const stream = await startProxy();
    const client = new Engine(path.join(settings.folder, "docker.sock"));
    const emit = (Action: string, ID: string): boolean =>
      stream.write(`${JSON.stringify({ Action, Actor: { ID, Attributes: { [agentLabel]: "agent" } } })}\n`);
    await client.request("POST", "/containers/first/start");
    await assert.rejects(client.request("POST", "/containers/second/start"), /port is already allocated/);

    emit("start", "stalled");
    emit("die", "first");
    await client.request("POST", "/containers/second/start");
    assert.ok(requests.includes("POST /containers/second/start"));
  });

  it("restarts the agent after its own restart, even if a task ends just before it is killed", async () => {
    addContainer("proxy", "2021");
    addContainer("agent", "2020", { NetworkMode: "container:proxy" });
    addContainer("task", "2020", { NetworkMode: "host" });
    running = ["task"];
    await startProxy();
    await until("the agent's restart", () => requests.find((one) => one.endsWith("/agent/restart")), 30);
    assert.ok(requests.includes("POST /containers/task/kill"));
  });

  it("does not rewrite a hosts file that a running task may be reading", async () => {
    const request = JSON.stringify({ HostConfig: { NetworkMode: "host", ExtraHosts: ["db:127.0.0.2"] } });
    const create = (): Promise<string> => new DockerProxy(settings).create(request);
    const { HostConfig } = JSON.parse(await create()) as { HostConfig: { Binds: string[] } };
    const [file = ""] = HostConfig.Binds.join().split(":");
    utimesSync(file, 0, 0);
    await create();
    assert.equal(statSync(file).mtimeMs, 0);
  });
});
