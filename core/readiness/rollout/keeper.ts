import { docker } from "../../engine/docker";
import { inspectContainers } from "../../engine/docker-queries";
import type { ReadinessNode } from "../../model/plan";
import { commandBeforeIdle, type Choice, idleCommand } from "./rollout-steps";
import { keeperProgram } from "../../model/node-paths";

/**
 * The file in which the container's supervisor (images/mesos/keeper.cpp) records the pid of the Mesos process.
 */
export const keeperProcessFile = "/run/mesos-keeper/process";

/**
 * Returns the command that the container's supervisor is currently running.
 * @param created the arguments that the container was created with
 */
export async function currentChoice(
  container: string,
  created: readonly string[],
  engine: string | undefined,
): Promise<Choice> {
  const shown = await docker(["exec", container, keeperProgram, "--shown"], { engine });
  return shown === "" ? ["", ...created] : shown.split("\0").slice(0, -1);
}

/** Tells the container's supervisor to kill the current program and run the command `choice`. Tasks keep running. */
export async function useChoice(
  container: string,
  choice: Choice,
  engine: string | undefined,
): Promise<void> {
  await docker(["exec", container, keeperProgram, "--use", ...choice], { engine });
}

/**
 * Deletes the pids that an agent stored before its container last started. A container's pids begin again at each start,
 * so Mesos would take a live executor for an ended one, and exit. It ignores old pids only after the host has rebooted.
 * Source: apache/mesos src/slave/state.cpp, MESOS-9501.
 */
export async function dropStalePids(
  container: string,
  workDir: string,
  engine: string | undefined,
): Promise<void> {
  const [inspected] = await inspectContainers([container], { engine });
  if (inspected === undefined || inspected.HostConfig.PidMode === "host") return;
  // A new agent has no such folder, and the agent may remove a folder during the search.
  const script = 'find "$1/meta/slaves" -name forked.pid ! -newermt "$2" -delete 2>/dev/null; true';
  await docker(["exec", container, "sh", "-c", script, "sh", workDir, inspected.State.StartedAt], { engine });
}

/** Restarts a node's Mesos process with its current command. */
export async function restartProgram(
  { container }: ReadinessNode,
  engine: string | undefined,
): Promise<void> {
  await useChoice(
    container,
    await currentChoice(container, await createdWith(container, engine), engine),
    engine,
  );
}

/** Kills a node's Mesos process, and keeps its container idle until `resumeProgram` is called. */
export async function stopProgram({ container }: ReadinessNode, engine: string | undefined): Promise<void> {
  const choice = await currentChoice(container, await createdWith(container, engine), engine);
  await useChoice(container, [...idleCommand, ...(commandBeforeIdle(choice) ?? choice)], engine);
}

/** Restarts the Mesos process that `stopProgram` stopped. Does nothing unless the container is idle. */
export async function resumeProgram({ container }: ReadinessNode, engine: string | undefined): Promise<void> {
  const before = commandBeforeIdle(await currentChoice(container, [], engine));
  if (before !== undefined) await useChoice(container, before, engine);
}

/** Signals a node's Mesos process, but not its tasks. */
export async function signalProgram(
  { container }: ReadinessNode,
  signal: "STOP" | "CONT",
  engine: string | undefined,
): Promise<void> {
  const kill = ["sh", "-c", 'kill -s "$1" "$(cat "$2")"', "sh", signal, keeperProcessFile];
  await docker(["exec", container, ...kill], { engine });
}

async function createdWith(container: string, engine: string | undefined): Promise<readonly string[]> {
  return (await inspectContainers([container], { engine }))[0]?.Args ?? [];
}
