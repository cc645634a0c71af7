import { copyFileSync } from "node:fs";
import * as path from "node:path";
import { load } from "../helpers/load";
import type { LabHost } from "./host";

const { docker29Programs } = load("packages/toolchain/rigs/lab-docker-29.js") as {
  docker29Programs: () => { engine: string[]; client: string };
};

/**
 * Replaces the engine and the client of a host with Debian testing by those of Docker 29. containerd, runc and buildx
 * stay Debian's, and the host keeps its images. Needs the set-up step `lab-docker-29`.
 * @param settings the contents of daemon.json
 */
export async function startDocker29(host: LabHost, settings: object = {}): Promise<void> {
  const stop = 'pid=$(cat /run/docker.pid) && kill "$pid" && while [ -e "/proc/$pid" ]; do sleep 0.1; done';
  await host.must("sh", "-c", stop);
  const { engine, client } = docker29Programs();
  for (const program of [...engine, client])
    copyFileSync(program, path.join(host.root, "usr/local/bin", path.basename(program)));
  host.write("/etc/docker/daemon.json", JSON.stringify(settings));
  await host.startEngine();
}
