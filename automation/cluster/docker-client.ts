import { LABEL } from "../../plan/labels";
import { existsSync, realpathSync } from "node:fs";
import * as path from "node:path";
import { usesDocker } from "../../config/compatibility/settings";
import type { AgentGroupSpec, ClusterSpec } from "../../config/spec";
import { imageTraits } from "../../mesos/images/image-quirks";
import { isVendor } from "../../mesos/images/images";
import type { DockerInputs, PlanInputs } from "../../plan/inputs";
import { engineSocket, proxyFolder, wantsDockerProxy } from "../../plan/containers/docker-tasks";
import { localHost } from "../../plan/host-choice";
import { docker, DockerError } from "../../engine/docker";
import { PreconditionError } from "../../engine/precondition";

/** Where the docker client is on hosts that ssh reaches. */
const usualClient = "/usr/bin/docker";

/**
 * What Docker tasks need to know of the hosts: where the engine keeps its volumes, and which docker client each group of
 * agents uses. Undefined where no group runs Docker tasks.
 * @throws PreconditionError where there is no client that runs in a group's image
 */
export async function dockerInputs(
  spec: ClusterSpec,
  images: PlanInputs["images"],
): Promise<DockerInputs | undefined> {
  const groups = spec.agents.map((group, g) => ({ group, owner: `agents[${g}]` }));
  const running = groups.filter(({ group }) => usesDocker(spec, group));
  if (running.length === 0) return undefined;
  if (spec.target.kind !== "local") {
    const clients = running.flatMap(({ group, owner }) => (hasOwn(group) ? [] : [[owner, usualClient]]));
    return { roots: {}, clients: Object.fromEntries(clients) as DockerInputs["clients"] };
  }
  const root = (await docker(["info", "--format", "{{.DockerRootDir}}"])).trim();
  const clients: [string, string][] = [];
  for (const { group, owner } of running) {
    const mounted = await clientFor(group, owner, images[owner]?.id ?? "");
    if (mounted !== undefined) clients.push([owner, mounted]);
  }
  return {
    roots: { [localHost]: root },
    clients: Object.fromEntries(clients),
  };
}

/**
 * Whether the cluster runs with agents that were made before there were Docker proxies. They would have to be made again to
 * get one, and their tasks would end, so they stay as they are until somebody wants that.
 */
export async function keepsEngineSocket(spec: ClusterSpec, say: (line: string) => void): Promise<boolean> {
  if (!spec.agents.some((group) => wantsDockerProxy(spec, group))) return false;
  const labels = [`${LABEL.cluster}=${spec.name}`, `${LABEL.role}=agent`];
  const filters = labels.flatMap((label) => ["--filter", `label=${label}`]);
  const ids = (await docker(["container", "ls", "--all", "--quiet", ...filters])).split("\n").filter(Boolean);
  const format = "{{range .Mounts}}{{.Destination}} {{end}}";
  const mounts = await Promise.all(
    // One may go away between the two commands.
    ids.map(async (id) =>
      (await docker(["container", "inspect", "--format", format, id]).catch(() => "")).trim().split(" "),
    ),
  );
  const keeps =
    mounts.some((paths) => paths.includes(engineSocket)) &&
    !mounts.some((paths) => paths.includes(proxyFolder));
  if (keeps) {
    say(
      `${spec.name} was made by an earlier release: its Docker tasks are reached at this machine, not at their agents' addresses; ` +
        "--refresh-images changes that, recreates the agents and ends their tasks",
    );
  }
  return keeps;
}

/** By the table, proven by running it: the image's own client, or this machine's, which is mounted. */
async function clientFor(group: AgentGroupSpec, owner: string, image: string): Promise<string | undefined> {
  const expected = hasOwn(group);
  if (expected || group.image.kind !== "simulator") {
    const own = await runsIn(image, "docker", []);
    if (own === undefined) return undefined;
    if (expected)
      throw new PreconditionError(
        `the docker client that ${owner}'s image should have does not run there: ${own}`,
      );
  }
  const client = clientOfThisMachine();
  if (client === undefined) {
    throw new PreconditionError(
      `${owner} runs Docker tasks, its image has no docker client, and none is on this machine's PATH to be mounted; ` +
        "install one (docker-cli, or the static one of download.docker.com), or use an image that has one",
    );
  }
  const failure = await runsIn(image, usualClient, [
    "--mount",
    `type=bind,source=${client},target=${usualClient},readonly`,
  ]);
  if (failure === undefined) return client;
  throw new PreconditionError(
    `${owner} runs Docker tasks, its image has no docker client, and this machine's ${client} does not run there: ${failure}; ` +
      "put the static client of download.docker.com first on PATH, or use an image that has one",
  );
}

/** What the tables say of the image; of images of the user's own nothing is known before they are asked. */
function hasOwn({ image, version }: AgentGroupSpec): boolean {
  if (image.kind === "apache" || image.kind === "clusterd") return true;
  return isVendor(image.kind) && imageTraits(image.kind, "agent", version).dockerCli;
}

/** Why the client does not run in a container of the image; undefined where it does. */
async function runsIn(image: string, client: string, mounts: readonly string[]): Promise<string | undefined> {
  const words = ["run", "--rm", "--network", "none", ...mounts, "--entrypoint", client, image, "--version"];
  try {
    await docker(words, { timeout: 60 });
    return undefined;
  } catch (error) {
    if (error instanceof DockerError) return error.message;
    throw error;
  }
}

function clientOfThisMachine(): string | undefined {
  for (const folder of (process.env.PATH ?? "").split(path.delimiter)) {
    const file = path.join(folder, "docker");
    if (path.isAbsolute(folder) && existsSync(file)) return realpathSync(file);
  }
  return undefined;
}
