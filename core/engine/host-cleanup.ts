import { readFileSync } from "node:fs";
import * as path from "node:path";
import { errorMessage } from "../base/errors";
import { cgroupFolder } from "../mesos/host-needs";
import { rights } from "../mesos/rights";
import { cgroupRootOf } from "../plan/containers/agent-rights";
import { LABEL } from "../model/labels";
import type { HostCleanupPlan } from "../model/plan";
import { bindMountArgs, docker } from "./docker";
import { inspectContainers, listContainers, liveStates } from "./docker-queries";
import type { DockerContainer, DockerVolume } from "./docker-types";
import { isDiskVolume } from "../model/volume-names";

/**
 * The cleanup script's path, resolved from dist/engine. The script's text is passed as an argument, so that any image
 * with a shell can run it.
 */
const script = path.join(__dirname, "..", "..", "..", "images", "docker-tasks", "clean-host.sh");

/**
 * Cleans up after the stopped agent that used this volume as its work_dir. Kills the processes in the agent's
 * cgroups, and removes its cgroups and mounts. The cleanup runs in a container, because the user may not be root and
 * the engine may be remote.
 * @throws DockerError if anything is left behind
 */
export async function cleanHost(
  volume: string,
  { cluster, image, sharedFolder }: HostCleanupPlan,
  engine?: string,
): Promise<void> {
  const shared =
    sharedFolder === undefined
      ? []
      : bindMountArgs({ source: sharedFolder, target: "/work_dir", readOnly: false, shared: true });
  await docker(
    [
      ...["run", "--rm", "--pull", "never", "--label", `${LABEL.cluster}=${cluster}`],
      ...["--user", "0", "--network", "none", "--pid", "host"],
      ...["--cap-add", "SYS_ADMIN", "--security-opt", "apparmor=unconfined"],
      ...bindMountArgs({ source: cgroupFolder, target: cgroupFolder, readOnly: false }),
      ...shared,
      ...["--entrypoint", "sh", image, "-c", readFileSync(script, "utf8"), "sh", cgroupRootOf(volume)],
    ],
    // Shield the cleanup from Ctrl-C: once the agent's container is gone, an interrupted cleanup cannot be repeated.
    { engine, timeout: 60, detached: true },
  );
}

/** The containers and volumes of a cluster's agents on one engine. */
export interface AgentObjects {
  readonly ids: readonly string[];
  readonly volumes: readonly DockerVolume[];
}

/**
 * Stops the agents that may leave cgroups or mounts behind, and cleans up after them. The agents' containers are not
 * removed here, so that an interrupted removal can be resumed.
 * @returns descriptions of anything that could not be removed
 */
export async function cleanAfterAgents(
  cluster: string,
  { ids, volumes }: AgentObjects,
  engine?: string,
): Promise<string[]> {
  const agents = await inspectContainers(ids, { engine });
  // Kill the agents one at a time, because some engines lose track of a network's containers if several exit at once.
  for (const { Id, State } of agents.filter(mayLeaveHostState)) {
    if (liveStates.includes(State.Status))
      await docker(["kill", Id], { engine, ignoreError: /is not running|no such container/i }).catch(
        () => "",
      );
  }
  const failures = await Promise.all(
    volumes.map(async ({ Name, Mountpoint }): Promise<string[]> => {
      if (isDiskVolume(Name)) return [];
      const agent = agents.find(({ Mounts }) => Mounts.some(({ Source }) => Source === Mountpoint));
      if (agent === undefined) return cleanAfterRemoved(cluster, Name, Mountpoint, engine);
      if (!mayLeaveHostState(agent)) return [];
      const sharedFolder = agent.Mounts.find(({ Propagation }) => Propagation === "rshared")?.Source;
      return cleanHost(Name, { cluster, image: agent.Image, sharedFolder }, engine).then(
        () => [],
        (error: unknown) => [`cgroups or mounts of ${agent.Name.slice(1)} (${errorMessage(error)})`],
      );
    }),
  );
  return failures.flat();
}

function mayLeaveHostState({ Mounts, HostConfig }: DockerContainer): boolean {
  if (!Mounts.some(({ Destination }) => Destination === cgroupFolder)) return false;
  // Exclude agents that mount the host's cgroups but do not have their own cgroup root. These are either simulated
  // agents that run Docker tasks or agents created by earlier mesos-matrix releases.
  return (
    HostConfig.PidMode !== "host" ||
    HostConfig.SecurityOpt?.includes(rights.namespaces.securityOption) === true
  );
}

/**
 * Cleans up after an agent whose container was removed by hand. We cannot tell whether the agent left cgroups or mounts
 * behind, so failures are ignored.
 */
async function cleanAfterRemoved(
  cluster: string,
  volume: string,
  sharedFolder: string,
  engine: string | undefined,
): Promise<string[]> {
  const [other] = await listContainers(
    { label: [`${LABEL.cluster}=${cluster}`, `${LABEL.role}=master`] },
    { engine },
  );
  if (other !== undefined)
    await cleanHost(volume, { cluster, image: other.imageId, sharedFolder }, engine).catch(() => undefined);
  return [];
}
