// An agent mounts a persistent volume into a task's sandbox. A rootless engine or a desktop's does not see that mount, and
// would give the task the empty folder below it. So the task gets a bind of the volume's own folder.
import * as path from "node:path";
import type { Engine } from "./engine";
import type { Container } from "./engine-types";

/** A line of /proc/self/mountinfo. `root` is the mounted folder, within its device's file system. */
interface Mount {
  readonly device: string;
  readonly root: string;
  readonly point: string;
  readonly isReadOnly: boolean;
}

/** Returns a task's binds, with what the agent has mounted in their folders, unless the engine sees that itself. */
export async function withAgentMounts(
  binds: readonly string[],
  agent: Pick<Container, "Id" | "Mounts">,
  engine: Engine,
): Promise<readonly string[]> {
  if (agent.Mounts.some(({ Propagation = "" }) => Propagation.endsWith("shared"))) return binds;
  const mounts = parseMounts(await engine.exec(agent.Id, ["cat", "/proc/self/mountinfo"]));
  const ofEngine = mounts.flatMap((mount) => {
    const source = agent.Mounts.find(({ Destination }) => Destination === mount.point)?.Source;
    return source === undefined ? [] : { ...mount, source };
  });
  const own = mounts.flatMap((mount) => {
    const origin = ofEngine.find(({ device, root }) => device === mount.device && isIn(mount.root, root));
    if (origin === undefined || ofEngine.some(({ point }) => point === mount.point)) return [];
    return { ...mount, source: path.join(origin.source, path.relative(origin.root, mount.root)) };
  });
  const byTarget = new Map(binds.map((bind) => [bind.split(":")[1] ?? bind, bind]));
  for (const bind of binds) {
    const [folder = "", target = "", mode = ""] = bind.split(":");
    for (const { point, source, isReadOnly } of own.filter((mount) => isIn(mount.point, folder))) {
      const inTask = path.join(target, path.relative(folder, point));
      byTarget.set(
        inTask,
        `${source}:${inTask}:${isReadOnly || mode.split(",").includes("ro") ? "ro" : "rw"}`,
      );
    }
  }
  return [...byTarget.values()];
}

function parseMounts(mountinfo: string): Mount[] {
  const unescaped = (field: string): string =>
    field.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));
  return mountinfo.split("\n").map((line) => {
    const [, , device = "", root = "", point = "", options = ""] = line.split(" ").map(unescaped);
    return { device, root, point, isReadOnly: options.startsWith("ro") };
  });
}

function isIn(file: string, folder: string): boolean {
  return folder.startsWith("/") && `${file}/`.startsWith(path.join(folder, "/"));
}
