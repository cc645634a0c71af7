import type { ClusterSpec, SshHostSpec } from "../model/spec/spec";
import { DockerError } from "../engine/docker";
import { listContainers } from "../engine/docker-queries";
import { withOpenedLinks } from "../connection/host-links";
import { engineProblem } from "../ssh/forwarding";
import { HostError, type SshLink } from "../ssh/link";
import { where } from "../ssh/login";
import { LABEL } from "../model/labels";
import { logIn } from "./log-in";

export interface HostLoad {
  readonly processors: number;
  /** How many running nodes of our clusters the host has. */
  readonly nodes: number;
}

/** Measures how busy a host of a cluster's target is. Returns the error if the host or its engine does not answer. */
export async function measureLoad(
  host: SshHostSpec,
  spec: ClusterSpec,
  signal: AbortSignal,
): Promise<HostLoad | HostError> {
  const mayLackEngine = spec.target.kind === "ssh" && spec.target.prepare;
  try {
    const login = logIn(host, spec, { onProgress: () => undefined, signal });
    const [load] = await withOpenedLinks([login], (links) =>
      Promise.all(links.map((link) => loadOf(link, mayLackEngine))),
    );
    return load ?? { processors: 1, nodes: 0 };
  } catch (error) {
    if (error instanceof DockerError)
      return new HostError(`${where({ key: host.name, login: host.login })}: ${error.message}`);
    if (error instanceof HostError) return error;
    throw error;
  }
}

async function loadOf(link: SshLink, mayLackEngine: boolean): Promise<HostLoad> {
  const processors = Number((await link.try("nproc")).stdout.trim().split("\n").at(-1)) || 1;
  const problem = await engineProblem(link);
  if (problem !== undefined && mayLackEngine) return { processors, nodes: 0 };
  if (problem !== undefined) throw problem;
  const nodes = await listContainers({ label: [LABEL.node], status: ["running"] }, { engine: link.engine });
  return { processors, nodes: nodes.length };
}
