// Inspecting a container does not show that a test has changed its files or its firewall. The engine's events do, but
// the engine keeps only the last 256, so they are followed while the test runs.
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { createInterface } from "node:readline";
import { runsOnPodman } from "../../../core/engine/podman";
import { clientSocket } from "../../../core/engine/docker-address";
import { inspectContainers } from "../../../core/engine/docker-queries";
import type { DockerContainer } from "../../../core/engine/docker-types";
import { LABEL, type Labels } from "../../../core/model/labels";
import type { ClusterPlan } from "../../../core/model/plan";
import { soleZookeeper } from "./empty-zookeeper";

interface EngineEvent {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes?: Labels };
}

/**
 * Watches for anything that is done to the container of a cluster's ZooKeeper, to its volume or in its namespaces.
 * @param exists false if the cluster has yet to be created
 * @returns a function that ends the watch, and returns true only if the container is certainly untouched
 */
export function watchZookeeper(plan: ClusterPlan, exists: boolean): () => boolean {
  const name = soleZookeeper(plan)?.name;
  if (name === undefined) return () => false;
  const ended = new AbortController();
  let isUntouched = false;
  const untilTouched = async (): Promise<void> => {
    const events = await openEvents(ended.signal);
    // The stream also fails when the watch ends, and the loop may be over by then.
    const lines = createInterface({ input: events }).on("error", giveUp)[Symbol.asyncIterator]();
    let [server] = exists ? await inspectContainers([name]) : [];
    isUntouched = isOnDocker(server);
    for await (const line of lines) {
      // The answer is uncertain while an event is being examined.
      isUntouched = false;
      const event = JSON.parse(line) as EngineEvent;
      if (server === undefined) {
        if (event.Action === "start" && line.includes(name)) [server] = await inspectContainers([name]);
      } else if (line.includes(name) || line.includes(server.Id) || (await mayJoin(event, server))) return;
      isUntouched = isOnDocker(server);
    }
  };
  const giveUp = (): void => {
    isUntouched = false;
    ended.abort();
  };
  untilTouched().then(giveUp, giveUp);
  return () => {
    ended.abort();
    return isUntouched;
  };
}

async function openEvents(signal: AbortSignal): Promise<IncomingMessage> {
  const path = `/events?since=${(Date.now() / 1000).toFixed(3)}`;
  const socketPath = await clientSocket();
  if (socketPath === undefined) throw new Error("the engine has no socket here");
  const request = get({ socketPath, path, signal, agent: false }).on("error", () => undefined);
  // A script that never stops its cluster must still exit.
  request.on("socket", (socket) => socket.unref());
  const [response] = (await once(request, "response")) as [IncomingMessage];
  if (response.statusCode !== 200) throw new Error("the engine does not report its events");
  return response;
}

/** Podman can be set up to report no events. */
function isOnDocker(container: DockerContainer | undefined): boolean {
  return container !== undefined && !runsOnPodman(container.HostConfig);
}

/** Whether the event creates a container in one of the server's namespaces, as a drill does to filter its traffic. */
async function mayJoin({ Type, Action, Actor }: EngineEvent, server: DockerContainer): Promise<boolean> {
  const { Attributes: labels = {} } = Actor;
  const isHarmless = ["zookeeper", "master", "agent", "recorder"].includes(labels[LABEL.role] ?? "");
  if (Type !== "container" || Action !== "create" || isHarmless) return false;
  const [created] = await inspectContainers([Actor.ID]);
  if (created === undefined) return true;
  return [created.HostConfig.NetworkMode, created.HostConfig.PidMode ?? ""].some((mode) => {
    const target = /^container:\/?(.+)/.exec(mode)?.[1];
    return target !== undefined && (server.Name === `/${target}` || server.Id.startsWith(target));
  });
}
