import { existsSync } from "node:fs";
import { release } from "node:os";
import { reviewCluster } from "../config/compatibility/review";
import { type HostFacts, noteLine, type Review } from "../model/spec/rule";
import { usesDocker } from "../model/spec/nodes";
import type { DrillSpec } from "../model/spec/drill-spec";
import type { CellSpec, ClusterSpec } from "../model/spec/spec";
import { NoEngineError } from "../engine/docker";
import { answersPing, engineInfo, engineVersion } from "../engine/docker-queries";
import type { DockerInfo } from "../engine/docker-types";
import { hasSecurityOption, podmanFacts } from "../engine/podman";
import { PreconditionError } from "../base/errors";
import { upgradedCell, withUpgradeReview } from "../config/matrix/upgrade";
import { cgroupFolder } from "../mesos/host-needs";
import { rememberPlatform } from "../images/platform";
import { coveringRoute } from "./subnet";
import { perEngine, selectedMachine } from "../system/machine-selection";

/** The timeout for the engine's first answer. A healthy engine responds in well under a second, even under load. */
export const firstAnswerSeconds = 8;

const cache = perEngine((): { facts?: Promise<HostFacts> | undefined } => ({}));

/**
 * Returns facts about the selected engine, queried once per process.
 * @throws PreconditionError if the engine does not respond, or the docker command is Podman's
 */
export function engineFacts(): Promise<HostFacts> {
  const known = cache();
  known.facts ??= queryEngine().catch((error: unknown) => {
    // Do not cache a failure: in watch mode, the user may start the engine and try again.
    known.facts = undefined;
    throw error;
  });
  return known.facts;
}

async function queryEngine(): Promise<HostFacts> {
  const hung = new AbortController();
  const timer = setTimeout(() => hung.abort(), firstAnswerSeconds * 1000);
  const info = engineInfo({ signal: hung.signal });
  // An engine that is slow to report its version may still be alive, so ping it after half the timeout.
  const ping = setTimeout(() => {
    void answersPing(hung.signal).then((answers) => answers && clearTimeout(timer));
  }, firstAnswerSeconds * 500);
  // Only the ping and the version call get the short timeout. `docker info` is slower, because it runs every
  // client plugin.
  const version = engineVersion({ signal: hung.signal }).finally(() => {
    clearTimeout(timer);
    clearTimeout(ping);
  });
  // Wait for both calls even if one fails. If `docker` is really Podman's CLI, the version call may fail, and
  // only `docker info` identifies Podman.
  await Promise.allSettled([info, version]);
  if (hung.signal.aborted) {
    throw new PreconditionError(
      `the Docker engine did not answer within ${firstAnswerSeconds} s\nrestart it, or check DOCKER_HOST and your Docker context`,
    );
  }
  const about = await info;
  const server = await version;
  const podman = podmanFacts(server, about);
  const rootless = hasSecurityOption(about, "rootless");
  await rememberPlatform(server);
  return {
    ...factsOf(about),
    kernel: about.KernelVersion,
    // The engine reports such a host as v1. Our own mounts say more, unless the engine runs on another kernel.
    hybridCgroups:
      about.CgroupVersion === "1" &&
      selectedMachine() === undefined &&
      about.KernelVersion === release() &&
      existsSync(`${cgroupFolder}/unified/cgroup.procs`),
    withoutCgroups:
      about.CgroupDriver === "none" || (rootless && podman !== undefined && about.CgroupDriver !== "systemd"),
    podman,
    dataFolder: about.DockerRootDir,
    logDriver: about.LoggingDriver,
    oldestApi: server.MinAPIVersion,
    coveringRoute: coveringRoute(),
    rootless,
  };
}

/**
 * Maps Go's architecture names to the Linux kernel's names. Docker reports kernel names, but other engines may
 * report Go names.
 */
const kernelNames: Readonly<Record<string, string>> = { amd64: "x86_64", arm64: "aarch64" };

/**
 * Extracts the engine properties that the compatibility rules need from `docker info`. Missing values stay
 * undefined.
 */
function factsOf({ CgroupVersion, ServerVersion, Architecture, NCPU, MemTotal }: DockerInfo): HostFacts {
  return {
    cgroup: CgroupVersion === "1" ? "v1" : CgroupVersion === "2" ? "v2" : undefined,
    engine: typeof ServerVersion === "string" && /^\d+\./.test(ServerVersion) ? ServerVersion : undefined,
    architecture:
      typeof Architecture === "string" && Architecture !== ""
        ? (kernelNames[Architecture] ?? Architecture)
        : undefined,
    cpus: typeof NCPU === "number" && NCPU > 0 ? NCPU : undefined,
    memory: typeof MemTotal === "number" && MemTotal > 0 ? Math.floor(MemTotal / 1024 ** 2) : undefined,
  };
}

/**
 * Checks a cluster against the compatibility rules for the local engine. ssh hosts are checked later, when
 * they are prepared.
 */
export async function reviewForLocalEngine(spec: ClusterSpec): Promise<Review> {
  const facts = spec.target.kind === "local" ? await engineFacts() : {};
  const review = reviewCluster(spec, facts);
  if (review.refused.length > 0) return review;
  // On an engine without cgroups, `docker rm --force` cannot stop agents that run Docker tasks (seen with
  // rootless Docker 28.5). Podman 5.8 removes such a container, but leaves its child processes running.
  if (facts.withoutCgroups === true && spec.agents.some((group) => usesDocker(spec, group))) {
    throw new PreconditionError(
      "agents with Docker tasks cannot be removed from a rootless engine without cgroups\n" +
        "remove docker from containerizers, or use an engine that runs as root",
    );
  }
  return review;
}

/** @throws PreconditionError if the drill pauses a container of the local engine, and that engine cannot do so */
export async function requirePausable({ name }: DrillSpec): Promise<void> {
  if (name !== "leader-freezes" || (await engineFacts()).withoutCgroups !== true) return;
  throw new PreconditionError(
    `the drill ${name} pauses a container, which a rootless engine without cgroups cannot do\n` +
      "start the engine in a systemd user session, use one that runs as root, or leave out that drill",
  );
}

/**
 * Fails if a compatibility rule refuses the cluster. This counts as a problem with this machine, because the
 * config has already been validated.
 * @throws PreconditionError
 */
export function throwIfRefused(cluster: string, { refused }: Review): void {
  if (refused.length === 0) return;
  throw new PreconditionError(`${cluster} cannot run on this machine: ${refused.map(noteLine).join("\n")}`);
}

/** Checks matrix cells against the compatibility rules for the local engine, if the engine responds. */
export async function reviewCellsForLocalEngine<Chosen extends { readonly cell: CellSpec }>(
  chosen: readonly Chosen[],
): Promise<readonly Chosen[]> {
  const startable = chosen.some(
    ({ cell: { cluster, refused } }) => refused.length === 0 && cluster.target.kind === "local",
  );
  if (!startable) return chosen;
  try {
    await engineFacts();
  } catch (error) {
    // Ignore the error here. Each cell hits it again when it starts, and records it in the report.
    if (error instanceof NoEngineError) return chosen;
    throw error;
  }
  for (const { cell } of chosen)
    if (cell.drill !== undefined && cell.cluster.target.kind === "local") await requirePausable(cell.drill);
  return Promise.all(
    chosen.map(async (one) =>
      one.cell.refused.length > 0 ? one : { ...one, cell: { ...one.cell, ...(await reviewCell(one.cell)) } },
    ),
  );
}

async function reviewCell(cell: CellSpec): Promise<Review> {
  const { cluster, upgradeTo = "" } = cell;
  const review = await reviewForLocalEngine(cluster);
  const upgraded = upgradedCell(cell);
  if (upgraded === undefined) return review;
  return withUpgradeReview(review, await reviewForLocalEngine(upgraded), upgradeTo);
}
