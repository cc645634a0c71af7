// The parts of a container that we choose, and that no setting asks for. Each function gives a planned container the
// choice that the deployed one was created with, and leaves it alone if that would hide an edit or be unsafe.
import { nonEmpty } from "../../base/json";
import { same } from "../../base/same";
import { rightsOf, usesCgroupRoot } from "../../mesos/agent-features";
import { firstKnown } from "../../mesos/flags/flag-history";
import { mesosDnsMasterNames } from "../../mesos/services/mesos-dns";
import { cgroupCrashFlags, crashingZookeeper } from "../../mesos/services/zookeeper-java";
import { disksOf } from "../../model/agent-resources";
import { sectionOf } from "../../model/logical-names";
import { avoidingVarRun, dockerWrapper, engineSocket, mountedClient } from "../../model/node-paths";
import { logToStderr } from "../../model/node-settings";
import type { ClusterPlan, ContainerPlan, UploadPlan } from "../../model/plan";
import { leaderName } from "../../model/spec/leader-address";
import { certificateFile } from "../../model/tls-settings";
import { imageVolumeKey } from "../../model/volume-names";
import { offeredBy } from "../../plan/agent-identity";
import {
  agentVersionIn,
  cgroupRootOf,
  onDefaultCgroupRoot,
  plannedFlags,
} from "../../plan/containers/agent-rights";

interface Plans {
  readonly deployed: ClusterPlan;
  readonly plan: ClusterPlan;
}

type Choice = (now: ContainerPlan, old: ContainerPlan, plans: Plans) => ContainerPlan;

/** The choices that are never worth a new container. */
export const lastingChoices: readonly Choice[] = [
  (now, { extraHosts }) => ({ ...now, extraHosts }),
  defaultFlags,
  zookeeperTuning,
  implicitVolumes,
  logLimits,
  varRun,
];

/** The choices that the user can renew, because the present one does more. */
export const renewableChoices: readonly Choice[] = [
  (now, { hostCgroups }) => (now.hostCgroups === hostCgroups ? now : { ...now, hostCgroups }),
  privileges,
  clientWrapper,
  certificate,
];

function defaultFlags(now: ContainerPlan, old: ContainerPlan, { plan }: Plans): ContainerPlan {
  if (now.role === "mesos-dns" && !old.argv.includes(logToStderr))
    return { ...now, argv: now.argv.filter((word) => word !== logToStderr) };
  const { inheritedFlags } = old;
  if (inheritedFlags === undefined) return now;
  const nameOf = (word: string): string => word.replace(/^--|=.*/gs, "");
  const staying = old.argv.filter(
    (word) =>
      inheritedFlags.includes(word) &&
      now.argv.every((other) => nameOf(other) !== nameOf(word)) &&
      firstKnown("agent", agentVersionIn(plan, now), [nameOf(word)]) !== undefined,
  );
  // Another order of the same flags would count as a change.
  const argv = [...now.argv];
  for (const word of staying) {
    const earlier = old.argv.slice(0, old.argv.indexOf(word)).map(nameOf);
    argv.splice(argv.findLastIndex((other) => earlier.includes(nameOf(other))) + 1, 0, word);
  }
  return { ...now, argv, inheritedFlags };
}

/** A server keeps its four-letter words, and its JVM flags unless its Java is known to crash with them. */
function zookeeperTuning(now: ContainerPlan, old: ContainerPlan, { plan }: Plans): ContainerPlan {
  if (now.role !== "zookeeper") return now;
  const words = /^4lw\.commands\.whitelist=.*$/m;
  const [earlier] = old.uploads.flatMap((one) => ("content" in one ? (words.exec(one.content) ?? []) : []));
  const uploads = now.uploads.map((one) =>
    "content" in one ? { ...one, content: one.content.replace(words, (own) => earlier ?? own) } : one,
  );
  const { JVMFLAGS = "" } = old.env;
  const isSafe = crashingZookeeper(plan.images.zookeeper?.reference ?? "") === undefined;
  const keepsFlags = isSafe && now.env.JVMFLAGS === `${JVMFLAGS} ${cgroupCrashFlags}`;
  return { ...now, uploads, env: keepsFlags ? { ...now.env, JVMFLAGS } : now.env };
}

/**
 * An agent's disk, or a path that an image declares, stays without a volume of ours. A new container would lose a disk's
 * data; that of an image's path is copied (core/change/image-volumes.ts).
 */
function implicitVolumes(now: ContainerPlan, old: ContainerPlan, { deployed, plan }: Plans): ContainerPlan {
  const disks = (old.role === "agent" ? disksOf(offeredBy(old)) : [])
    .map(({ root }) => root)
    .filter((root) => old.mounts.every(({ path }) => path !== root));
  // A volume that a failed update has created may have the only copy.
  const anonymous = (old.role === "user" ? (plan.images[sectionOf(now.key)]?.volumes ?? []) : [])
    .map((path) => imageVolumeKey(now.key, path))
    .filter((key) => deployed.volumes.every((volume) => volume.key !== key));
  const mounts = now.mounts.filter(
    ({ path, volume }) => !disks.includes(path) && !anonymous.includes(volume),
  );
  return { ...now, mounts };
}

/** One of the user's containers that was created without its `logging` gets it once the user changes it. */
function logLimits(now: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const isUnedited = old.logging === undefined && same(old.nextLogging ?? now.logging, now.logging);
  return now.role === "user" && isUnedited ? withoutLogLimits(now) : now;
}

/** Describes a container as one that was created without its limits. */
export function withoutLogLimits({ logging, ...rest }: ContainerPlan): ContainerPlan {
  return { ...rest, ...nonEmpty({ nextLogging: logging }) };
}

/** A mount stays under /var/run, and so do the flag and the file that name the engine's socket. */
function varRun(now: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const moved = avoidingVarRun(old.hostMounts);
  if (same(moved, old.hostMounts)) return now;
  // Take only the path from the stored plan. Its keys are in another order, which would change a label's hash.
  const hostMounts = now.hostMounts.map((mount) => ({
    ...mount,
    path: old.hostMounts.find((_, i) => moved[i]?.path === mount.path)?.path ?? mount.path,
  }));
  if (now.role === "user") return { ...now, hostMounts };
  const socket = engineSocket.slice("/var".length);
  const argv = now.argv.filter((word) => word !== `--docker_socket=${socket}` || old.argv.includes(word));
  const uploads = now.uploads.map((one) =>
    now.role === "docker-proxy" && "content" in one
      ? { ...one, content: one.content.replace(`"${socket}"`, `"${engineSocket}"`) }
      : one,
  );
  return { ...now, hostMounts, argv, uploads };
}

/**
 * An agent keeps fewer privileges, and Mesos' own cgroup root, unless an edit changes what it needs. Several on one host
 * must not share that root, because an agent that starts kills the unknown tasks in it.
 */
function privileges(now: ContainerPlan, old: ContainerPlan, { deployed, plan }: Plans): ContainerPlan {
  if (now.role !== "agent" || !privilegesOf(old).isSubsetOf(privilegesOf(now))) return now;
  const needed = needsOf(old, deployed);
  const isOnRoot = ({ key, host }: ContainerPlan): boolean =>
    host === old.host && onDefaultCgroupRoot(deployed).includes(key);
  const isUnsafe = isOnRoot(old) && deployed.containers.filter(isOnRoot).length > 1;
  if (isUnsafe || !needsOf(now, plan).every((need) => needed.includes(need))) return now;
  const { securityOptions: _, sharesMounts: __, ...rest } = now;
  const { capabilities, securityOptions, sharesMounts } = old;
  const isOurRoot = (word: string): boolean => word.startsWith(`--cgroups_root=${cgroupRootOf("")}`);
  const hadRoot = old.argv.some((word) => word.startsWith("--cgroups_root="));
  const argv = now.argv.filter((word) => hadRoot || !isOurRoot(word));
  return { ...rest, capabilities, ...nonEmpty({ securityOptions, sharesMounts }), argv };
}

function privilegesOf({ capabilities, securityOptions = [], sharesMounts }: ContainerPlan): Set<string> {
  return new Set([...capabilities, ...securityOptions, ...(sharesMounts ? ["shared mounts"] : [])]);
}

function needsOf(agent: ContainerPlan, plan: ClusterPlan): string[] {
  const flags = plannedFlags(agent, agentVersionIn(plan, agent));
  return [...rightsOf(flags).keys(), ...(usesCgroupRoot(flags) ? ["cgroup root"] : [])];
}

/** An agent keeps the wrapper of its Docker client, or stays without one. */
function clientWrapper(now: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const earlier = wrapperOf(old);
  const uploads = now.uploads.flatMap((upload) => (upload === wrapperOf(now) ? (earlier ?? []) : upload));
  if (earlier !== undefined) return { ...now, uploads };
  const direct = old.argv.filter((word) => word === `--docker=${mountedClient}`);
  const argv = now.argv.flatMap((word) => (word === `--docker=${dockerWrapper}` ? direct : word));
  return { ...now, uploads, argv };
}

export function wrapperOf({ uploads }: ContainerPlan): UploadPlan | undefined {
  return uploads.find(({ path }) => path === dockerWrapper);
}

/**
 * A master keeps its certificate if the new one differs only in the names of Mesos-DNS, which the planner puts last, or
 * in the address of a proxy that only serves `leaderUrl`.
 */
function certificate(now: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const ownNames = (container: ContainerPlan): readonly string[] => {
    const names = certifiedNames(container) ?? [];
    const served = mesosDnsNamesBeside(names.at(-1) ?? "");
    const own = same(names.slice(-served.length), served) ? names.slice(0, -served.length) : names;
    return own.includes(leaderName) ? own : own.filter((name) => !/^[\d.]+$/.test(name));
  };
  const earlier = old.uploads.find(({ path }) => path === certificateFile);
  const isGenerated = certifiedNames(old) !== undefined && certifiedNames(now) !== undefined;
  if (now.role !== "master" || earlier === undefined || !isGenerated || !same(ownNames(old), ownNames(now)))
    return now;
  return {
    ...now,
    uploads: now.uploads.map((upload) => (upload.path === certificateFile ? earlier : upload)),
  };
}

/** Returns the names in the certificate that we generate for a container, if it has one. */
export function certifiedNames({ uploads }: ContainerPlan): readonly string[] | undefined {
  const upload = uploads.find(({ path }) => path === certificateFile);
  return upload && "generated" in upload && upload.generated.kind === "certificate"
    ? upload.generated.names
    : undefined;
}

/** Lists the names that Mesos-DNS gives the masters in the domain of a name such as `leader.mesos`. */
export function mesosDnsNamesBeside(name: string): string[] {
  return mesosDnsMasterNames(name.slice(name.indexOf(".") + 1));
}
