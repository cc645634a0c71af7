import { mkdirSync } from "node:fs";
import * as path from "node:path";
import type { Lab } from "../lab/lab";
import { tracesOn } from "../lab/user-ssh";
import type { Workstation } from "../lab/workstation";

export const now = ["--yes", "--skip-preview"];
export const mesos = { version: "1.11.0", image: "apache" };

/**
 * Returns the URL of a file backend that only Pulumi reads, as if it were S3, because its path is relative. It stands in
 * for the remote backends, which our slim build of Pulumi lacks.
 */
export function opaqueBackend(folder: string): string {
  mkdirSync(folder, { recursive: true });
  return `file://./${"../".repeat(20)}${path.relative("/", folder)}?metadata=skip`;
}

export function targetIn(lab: Lab, some = lab.hosts): object {
  const hosts = some.map(({ address, hostKey }) => ({ address, hostKey }));
  return { kind: "ssh", identity: lab.identity, hosts };
}

export function clusterFile(place: Pick<Workstation, "file">, cluster: object): string {
  const file = { apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster: { mesos, ...cluster } };
  return place.file("cluster.yaml", JSON.stringify(file));
}

export function writeProgram(machine: Workstation, cluster: object): void {
  machine.file(
    "index.js",
    `new (require("mesos-matrix").Cluster)("c", ${JSON.stringify({ mesos, ...cluster })});`,
  );
}

/** Lists the containers with their states and start times, the volumes and the firewall rules of all hosts. */
export async function everythingIn(lab: Lab): Promise<string[]> {
  const states =
    "docker ps -aq | xargs -r docker inspect -f '{{.Name}} {{.State.Status}} {{.State.StartedAt}}'";
  const all = lab.hosts.map(async (host) => [
    ...(await tracesOn(host)),
    ...(await host.must("sh", "-c", states)).split("\n").filter(Boolean).sort(),
  ]);
  return (await Promise.all(all)).flat();
}
