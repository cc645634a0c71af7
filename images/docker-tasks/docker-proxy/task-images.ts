import { type Engine, EngineError } from "./engine";

/** The label that records the name of a task's image, if the proxy replaced that name with an id. */
export const imageLabel = "mesos-matrix.task-image";

/**
 * Returns the id of the image that a name stands for in this cluster, or undefined if the engine's own tag counts. A run on
 * another machine writes the table (core/images/task-images.ts), and may replace it between two tests.
 * @param agent the name of the agent's container
 */
export async function pinnedImage(engine: Engine, agent: string, name: string): Promise<string | undefined> {
  const cluster = agent.replace(/-agent(?:-\d+){1,2}$/, "");
  const volume = await engine.request("GET", `/volumes/${cluster}-task-images`).catch((error: unknown) => {
    if (!(error instanceof EngineError) || error.status !== 404) throw error;
  });
  const { Labels } = (volume ?? {}) as { Labels?: Readonly<Record<string, string>> | null };
  const table = JSON.parse(Labels?.["mesos-matrix.task-images"] ?? "[]") as { names: string[]; id: string }[];
  return table.find(({ names }) => names.includes(name))?.id;
}
