import type { Json } from "../../helpers/framework";
import type { TaskSpec } from "./messages";
import type { Scene } from "./scene";

/**
 * Returns a task that runs server.py on the port reserved for this test. The server prints the port once it
 * is listening.
 */
export function webTask(scene: Scene, info: Json, protocol = "http"): TaskSpec {
  const shell = `exec python3 server.py 127.0.0.1 ${scene.port} ${protocol}`;
  return { shell, uris: [scene.uri("server.py")], info };
}

/** Starts a server as a separate task, so that it is ready before another task's first check or download. */
export async function startServer(scene: Scene, protocol = "http", more: TaskSpec = {}): Promise<void> {
  const task = await scene.launch({ ...webTask(scene, {}, protocol), ...more });
  await task.wrote("\n");
}
