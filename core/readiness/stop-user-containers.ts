import { docker } from "../engine/docker";
import { inspectContainers } from "../engine/docker-queries";
import type { ReadinessNode } from "../model/plan";
import { withDependencies } from "../model/user-dependencies";

/** Half of Compose's default, because every cell waits this long for a container that ignores its stop signal. */
const graceSeconds = 5;

/**
 * Sends the user's containers their stop signal, so that they can flush logs and coverage data, and kills them after
 * their grace period. Each stops before those that it depends on. Never rejects, because the removal that follows
 * reports what is left.
 */
export async function stopUserContainers(
  nodes: readonly ReadinessNode[],
  engine: string | undefined,
): Promise<void> {
  const names = nodes.map(({ container }) => container);
  const inspected = await inspectContainers(names, { engine }).catch(() => []);
  const stops = new Map<string, Promise<unknown>>();
  const stop = async ({ key, container }: ReadinessNode): Promise<unknown> => {
    const dependants = nodes.filter(
      (other) => other.key !== key && withDependencies(other.key, nodes).has(key),
    );
    await Promise.all(dependants.map(once));
    const { State, Config } = inspected.find(({ Name }) => Name === `/${container}`) ?? {};
    if (!["running", "restarting"].includes(State?.Status ?? "")) return undefined;
    const seconds = Config?.StopTimeout ?? graceSeconds;
    return docker(["stop", "-t", String(seconds), container], { engine, timeout: seconds + 30 }).catch(
      () => undefined,
    );
  };
  const once = (node: ReadinessNode): Promise<unknown> => {
    const stopped = stops.get(node.key) ?? stop(node);
    stops.set(node.key, stopped);
    return stopped;
  };
  await Promise.all(nodes.map(once));
}
