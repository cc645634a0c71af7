import { existsSync, realpathSync } from "node:fs";
import * as path from "node:path";
import { usesDocker } from "../model/spec/nodes";
import type { AgentGroupSpec, ClusterSpec } from "../model/spec/spec";
import { imageTraits } from "../mesos/images/image-quirks";
import { isVendor } from "../mesos/images/images";
import type { DockerInputs, PlanInputs } from "../model/inputs";
import { localHost } from "../model/logical-names";
import { bindMountArgs, docker, DockerError, type WorkOptions } from "../engine/docker";
import { PreconditionError } from "../base/errors";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { type ImageOptions, registryOf } from "../images/registry/look-up";
import { dockerProxyImage } from "../images/sources/helper-images";
import { cgroupViews } from "./preloads";
import { engineFacts } from "./engine-review";
import { findEngineSocket } from "./engine-socket";
import { perEngine, selectedMachine } from "../system/machine-selection";

/** The docker client's path on ssh hosts. */
const defaultClientPath = "/usr/bin/docker";

/** A group of agents that runs Docker tasks. */
interface DockerGroup {
  readonly group: AgentGroupSpec;
  readonly owner: string;
}

type EngineInputs = Pick<DockerInputs, "roots" | "clients" | "socket">;

/**
 * Collects the host details that agents need to run Docker tasks. Returns undefined if no agent group runs
 * Docker tasks.
 * @param deployed the plan of the running cluster, if there is one
 * @param running its containers that run on the local engine
 * @throws PreconditionError if no docker client works in a group's image, or containers cannot reach the
 * engine
 */
export async function dockerInputs(
  spec: ClusterSpec,
  { images, remote, cgroupV2Hosts = [] }: Pick<PlanInputs, "images" | "remote" | "cgroupV2Hosts">,
  deployed: ClusterPlan | undefined,
  running: readonly ContainerPlan[],
  { onProgress, signal }: WorkOptions,
): Promise<DockerInputs | undefined> {
  const groups = spec.agents
    .map((group, g) => ({ group, owner: `agents[${g}]` }))
    .filter(({ group }) => usesDocker(spec, group));
  if (groups.length === 0) return undefined;
  const options = { onProgress, signal, refresh: false, registry: registryOf(spec.registry) };
  const engines =
    remote === undefined
      ? await localEngine(groups, images, running, options)
      : remoteEngines(groups, images);
  if (cgroupV2Hosts.length === 0) return engines;
  return { ...engines, cgroupViews: await cgroupViews(spec, images, deployed, options) };
}

function remoteEngines(groups: readonly DockerGroup[], images: PlanInputs["images"]): EngineInputs {
  const withoutClient = groups.filter(
    ({ group, owner }) => !hasBundledClient(group) && images[owner]?.carries === undefined,
  );
  return {
    roots: {},
    clients: Object.fromEntries(withoutClient.map(({ owner }) => [owner, defaultClientPath])),
  };
}

async function localEngine(
  groups: readonly DockerGroup[],
  images: PlanInputs["images"],
  running: readonly ContainerPlan[],
  options: ImageOptions,
): Promise<EngineInputs> {
  const { dataFolder = "" } = await engineFacts();
  const clients: Record<string, string> = {};
  for (const { group, owner } of groups) {
    const mounted = await clientFor(group, owner, images[owner]?.id ?? "");
    if (mounted !== undefined) clients[owner] = mounted;
  }
  const withNode = images.dockerProxy ?? (await dockerProxyImage(options));
  const inUse = running.find(({ role }) => role === "docker-proxy")?.hostMounts[0]?.source;
  return {
    roots: { [localHost]: dataFolder },
    clients,
    socket: inUse ?? (await findEngineSocket(withNode.id, options.signal)),
  };
}

/**
 * Finds a docker client that works in the agent's image. Returns undefined if the image includes a client.
 * Otherwise returns the path of this machine's client, which is then mounted into the container.
 */
async function clientFor(group: AgentGroupSpec, owner: string, image: string): Promise<string | undefined> {
  // We build this image, so its client needs no trial.
  if (group.image.kind === "apache") return undefined;
  const expected = hasBundledClient(group);
  if (expected || group.image.kind !== "simulator") {
    const own = await probeClient(image, "docker", []);
    if (own === undefined) return undefined;
    if (expected)
      throw new PreconditionError(`the docker client in the image of ${owner} does not run: ${own}`);
  }
  const client = selectedMachine() === undefined ? findLocalClient() : defaultClientPath;
  if (client === undefined) {
    throw new PreconditionError(
      `${owner} runs Docker tasks, but there is no docker client in its image or on this machine's PATH\n` +
        "install one (docker-cli, or the static client from download.docker.com), or use an image that has one",
    );
  }
  const mount = bindMountArgs({ source: client, target: defaultClientPath, readOnly: true });
  const failure = await probeClient(image, defaultClientPath, mount);
  if (failure === undefined) return client;
  throw new PreconditionError(
    `${owner} runs Docker tasks, but its image has no docker client and cannot run this machine's ${client}: ${failure}\n` +
      "put the static client from download.docker.com first on PATH, or use an image that has one",
  );
}

/** Whether the image is known to include a docker client. Custom images have to be probed. */
function hasBundledClient({ image, version }: AgentGroupSpec): boolean {
  if (image.kind === "apache" || image.kind === "clusterd" || image.kind === "deb") return true;
  return isVendor(image.kind) && imageTraits(image.kind, "agent", version).dockerCli;
}

/**
 * Remembers which images passed the docker client check. The content behind an image id never changes, so each
 * image needs to be checked only once.
 */
const succeeded = perEngine(() => new Set<string>());

/** Tries to run the docker client in a container of the image. Returns the error, or undefined on success. */
async function probeClient(
  image: string,
  client: string,
  mounts: readonly string[],
): Promise<string | undefined> {
  const words = ["run", "--rm", "--network", "none", ...mounts, "--entrypoint", client, image, "--version"];
  if (succeeded().has(words.join(" "))) return undefined;
  try {
    await docker(words, { timeout: 60 });
    succeeded().add(words.join(" "));
    return undefined;
  } catch (error) {
    if (error instanceof DockerError) return error.message;
    throw error;
  }
}

function findLocalClient(): string | undefined {
  for (const folder of (process.env.PATH ?? "").split(path.delimiter)) {
    const file = path.join(folder, "docker");
    if (path.isAbsolute(folder) && existsSync(file)) return realpathSync(file);
  }
  return undefined;
}
