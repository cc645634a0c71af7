// Tries what an engine lets a container have: rights, and open files.
import { wantsDockerProxy } from "../model/spec/nodes";
import type { AgentGroupSpec, ClusterSpec } from "../model/spec/spec";
import { bindMountArgs, docker, DockerError, type WorkOptions } from "../engine/docker";
import { type Right, rights } from "../mesos/rights";
import { neededRights } from "../plan/containers/agent-rights";
import { imageOf, type PlanInputs } from "../model/inputs";
import type { ContainerPlan } from "../model/plan";
import { engineFacts } from "./engine-review";
import { perEngine } from "../system/machine-selection";

/** A test container that checks whether the engine can grant a privilege. */
interface Trial {
  readonly right: Right;
  readonly isHeldBy: (container: ContainerPlan) => boolean;
  /** The `docker run` options that request the privilege, given the engine's data folder. */
  readonly options: (root: string) => string[];
  /** Matches the error with which the engine refuses the privilege. Other failures are inconclusive. */
  readonly refusal: RegExp;
  readonly warning: string;
  /** Whether a group of agents works as usual without the privilege. */
  readonly isMadeUpFor?: (spec: ClusterSpec, group: AgentGroupSpec) => boolean;
}

const noCapability = /unable to apply caps|not supported by your kernel or not available/i;

const trials: readonly Trial[] = [
  {
    right: "shared-mounts",
    isHeldBy: ({ sharesMounts }) => sharesMounts === true,
    options: (root) =>
      bindMountArgs({ source: `${root}/volumes`, target: "/mnt", readOnly: true, shared: true }),
    refusal: /not a shared mount|propagation|mounts denied|bind source path does not exist/i,
    warning:
      "this engine cannot share mounts, so without our Docker proxy, what tasks write to a persistent volume is lost\n" +
      "remove the flag docker_socket, or use Docker Engine on Linux running as root",
    isMadeUpFor: wantsDockerProxy,
  },
  {
    right: "limits",
    isHeldBy: ({ capabilities }) => capabilities.includes(rights.limits.capability),
    options: () => ["--cap-add", rights.limits.capability],
    refusal: noCapability,
    warning:
      "this engine cannot grant CAP_SYS_RESOURCE, so tasks that raise a hard limit (posix/rlimits) fail\n" +
      "to test that, use an engine that has the capability",
  },
  {
    right: "capabilities",
    isHeldBy: ({ capabilities }) => capabilities.includes(rights.capabilities.capability),
    options: () => ["--cap-add", rights.capabilities.capability],
    refusal: noCapability,
    warning:
      "this engine cannot grant all capabilities, so tasks (linux/capabilities) get only those that the agent has\n" +
      "to test others, use an engine that has all of them",
  },
];

/** Caches which privileges the engine grants. All cells of a run share the result. */
const granted = perEngine(() => new Map<Right, boolean>());

/**
 * Tests whether the local engine can grant the privileges that the agents need, and warns about those it
 * cannot.
 * @param running containers on that engine, whose privileges need no trial
 */
export async function unavailableRights(
  spec: ClusterSpec,
  images: PlanInputs["images"],
  running: readonly ContainerPlan[],
  { onProgress, signal }: WorkOptions,
): Promise<Right[]> {
  if (spec.target.kind !== "local") return [];
  const { dataFolder = "" } = await engineFacts();
  const refused = await Promise.all(
    trials.map(async ({ right, isHeldBy, options, refusal, warning, isMadeUpFor }): Promise<Right[]> => {
      const group = spec.agents.findIndex((one) => neededRights(spec, one).has(right));
      if (group < 0 || running.some(isHeldBy)) return [];
      const run = ["run", "--rm", "--network", "none", ...options(dataFolder)];
      const image = imageOf(images, `agents[${group}]`).id;
      try {
        if (!granted().has(right)) {
          await docker([...run, "--entrypoint", "true", image], { signal, timeout: 60 });
          granted().set(right, true);
        }
      } catch (error) {
        if (!(error instanceof DockerError)) throw error;
        if (refusal.test(error.message)) granted().set(right, false);
      }
      if (granted().get(right) !== false) return [];
      if (spec.agents.some((one) => neededRights(spec, one).has(right) && isMadeUpFor?.(spec, one) !== true))
        onProgress(`warning: ${warning}`);
      return [right];
    }),
  );
  return refused.flat();
}

/** All cells of a run share the answer. */
const cache = perEngine((): { limit?: number } => ({}));

/**
 * Finds out how many files a container may open on a rootless engine, which cannot grant more than its own limit.
 * Returns undefined for other engines, so that they are spared the trial container.
 * @param image an image with a shell
 */
export async function openFilesLimit(
  { target }: Pick<ClusterSpec, "target">,
  image: string,
  signal: AbortSignal | undefined,
): Promise<number | undefined> {
  if (target.kind !== "local" || (await engineFacts()).rootless !== true) return undefined;
  const trial = ["run", "--rm", "--network", "none", "--entrypoint", "sh", image, "-c", "ulimit -Hn"];
  const known = cache();
  try {
    known.limit ??= Number(await docker(trial, { signal, timeout: 60 }));
  } catch (error) {
    // If the image cannot run, its own container reports why.
    if (!(error instanceof DockerError)) throw error;
  }
  return known.limit !== undefined && known.limit > 0 ? known.limit : undefined;
}
