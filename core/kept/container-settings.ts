import type { PlanInputs } from "../model/inputs";
import { logToStderr } from "../model/node-settings";
import type { ClusterPlan, ContainerPlan, UploadPlan } from "../model/plan";
import { changesInPlace, differences } from "../model/differences";
import { asCreated, withSurvivingContainers } from "../plan/living-containers";
import { passesVarRun } from "../plan/var-run";
import { withPreviousCertificate } from "./certificate-names";
import { withoutUnmountedVolumes, withPreviousDisks } from "./disks";
import { withPreviousImageVolumes } from "./image-volumes";
import { lacksResolver, renewalRemedy } from "./withheld-features";
import { list } from "../base/text";
import { cgroupCrashFlags, crashingZookeeper } from "../mesos/services/zookeeper-java";
import { dockerWrapper, mountedClient } from "../model/node-paths";

type Renewals = Pick<PlanInputs, "renewAgents" | "renewCertificates">;

// Some container settings are outside the user's control, because they come from a newer mesos-matrix release or a
// host's /etc/hosts. Changes to these settings are applied only when a container is replaced for another reason.

/** Returns a copy of the plan in which all settings outside the user's control keep their deployed values. */
export function withEarlierSettings(
  plan: ClusterPlan,
  deployed: ClusterPlan,
  { renewAgents, renewCertificates }: Renewals,
): ClusterPlan {
  const containers = plan.containers.map((container) => {
    const old = deployed.containers.find(({ key }) => key === container.key);
    if (old === undefined) return container;
    if (container.role === "user")
      return withPreviousDefaults(withPreviousImageVolumes(container, plan, deployed), old);
    if (container.role === "zookeeper")
      return withPreviousDefaults(withPreviousZookeeper(container, old), old);
    const agent =
      renewAgents === true ? container : withPreviousCgroups(withPreviousWrapper(container, old), old);
    return withPreviousDefaults(
      withPreviousDisks(renewCertificates === true ? agent : withPreviousCertificate(agent, old), old),
      old,
    );
  });
  return { ...plan, containers };
}

/**
 * Defers changes to settings outside the user's control. A container gets the new values only if it is being replaced
 * anyway.
 */
export function keepingEarlierSettings(
  plan: ClusterPlan,
  deployed: ClusterPlan,
  inputs: Renewals,
): ClusterPlan {
  const earlier = withEarlierSettings(plan, deployed, inputs);
  const staying = retainedContainers(earlier, deployed);
  const containers = plan.containers.map((container, i) =>
    staying.includes(container.key) ? (earlier.containers[i] ?? container) : container,
  );
  return withoutUnmountedVolumes({ ...plan, containers });
}

/** Warns about agents that have neither a proxy nor a wrapper between them and the engine, and says how to add one. */
export function unwrappedAgentNotes({ cluster, containers }: ClusterPlan): string[] {
  const keys = containers
    .filter((one) => one.hostProcesses && one.networkOf === undefined && wrapperOf(one) === undefined)
    .map(({ key }) => key);
  return renewalNotes(
    keys,
    (agents) =>
      `an earlier release created ${agents} of ${cluster}: Docker tasks may fail there with Engine 26 or later`,
  );
}

/** Warns about what the tasks of a cluster from an earlier release cannot reach, and says how to change that. */
export function taskNetworkNotes(plan: ClusterPlan): string[] {
  const { cluster, containers, images } = plan;
  const isCutOff =
    images.dockerProxy !== undefined &&
    images.dockerProxy.source !== "unresolved" &&
    images.dockerProxy.attachesTasks !== true;
  const lacks = [
    ...(lacksResolver(plan) ? ["tasks do not resolve the names of Mesos-DNS"] : []),
    ...(isCutOff ? ["BRIDGE tasks do not reach the cluster"] : []),
  ];
  const agents = containers.filter(({ role }) => role === "agent").map(({ key }) => key);
  return renewalNotes(
    lacks.length === 0 ? [] : agents,
    () => `an earlier release created ${cluster}: ${lacks.join(", and ")}`,
  );
}

/** Warns about outdated agents, if there are any, and says how to renew them. */
export function renewalNotes(keys: readonly string[], problem: (agents: string) => string): string[] {
  if (keys.length === 0) return [];
  return [
    `warning: ${problem(keys.length === 1 ? keys.join("") : `${keys.length} agents`)}\n` +
      renewalRemedy("it recreates the agents, which ends their tasks"),
  ];
}

/** Gives an agent the Docker client wrapper that it was created with, or none if it had none. */
function withPreviousWrapper(container: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const previous = wrapperOf(old);
  const uploads = container.uploads.flatMap((upload) =>
    upload.path === dockerWrapper ? (previous ?? []) : upload,
  );
  if (previous !== undefined) return { ...container, uploads };
  const earlierFlag = old.argv.filter((arg) => arg === `--docker=${mountedClient}`);
  const argv = container.argv.flatMap((arg) => (arg === `--docker=${dockerWrapper}` ? earlierFlag : arg));
  return { ...container, uploads, argv };
}

/** Lets a warm cluster of an earlier release match a new plan, which differs only in ZooKeeper's settings. */
export function withEarlierZookeepers(plan: ClusterPlan, warm: ClusterPlan): ClusterPlan {
  const containers = plan.containers.map((container) => {
    const old = warm.containers.find(({ key, role }) => key === container.key && role === "zookeeper");
    return old === undefined ? container : withPreviousZookeeper(container, old);
  });
  return { ...plan, containers };
}

/** Warns about servers that lack the flags without which their Java crashes on a current kernel. */
export function zookeeperCrashNotes({ cluster, containers, images }: ClusterPlan): string[] {
  const version = crashingZookeeper(images.zookeeper?.reference ?? "");
  const keys = containers
    .filter(({ role, env }) => role === "zookeeper" && env.JVMFLAGS?.includes(cgroupCrashFlags) !== true)
    .map(({ key }) => key);
  if (version === undefined || keys.length === 0) return [];
  const line = version.replace(/\.\d+$/, "");
  return [
    `warning: an earlier release created ${list(keys)} of ${cluster}: the Java in zookeeper:${version} may crash on Linux 6.12 or later\n` +
      `to avoid that, change ZooKeeper's image, as in zookeeper: {version: "${line}", image: apache}`,
  ];
}

/** Leaves a ZooKeeper server with the four-letter words and the JVM flags that it was created with. */
function withPreviousZookeeper(container: ContainerPlan, old: ContainerPlan): ContainerPlan {
  return withPreviousJvmFlags(withPreviousWords(container, old), old);
}

function withPreviousWords(container: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const setting = /^4lw\.commands\.whitelist=.*$/m;
  const [previous] = old.uploads.flatMap((one) =>
    "content" in one ? (setting.exec(one.content) ?? []) : [],
  );
  if (previous === undefined) return container;
  const uploads = container.uploads.map((upload) =>
    "content" in upload ? { ...upload, content: upload.content.replace(setting, previous) } : upload,
  );
  return { ...container, uploads };
}

function withPreviousJvmFlags(container: ContainerPlan, { env: { JVMFLAGS } }: ContainerPlan): ContainerPlan {
  if (JVMFLAGS === undefined || container.env.JVMFLAGS !== `${JVMFLAGS} ${cgroupCrashFlags}`)
    return container;
  return { ...container, env: { ...container.env, JVMFLAGS } };
}

/** Leaves an agent in the cgroup namespace that it was created in. */
function withPreviousCgroups(container: ContainerPlan, { hostCgroups }: ContainerPlan): ContainerPlan {
  return container.hostCgroups === hostCgroups ? container : { ...container, hostCgroups };
}

function wrapperOf({ uploads }: ContainerPlan): UploadPlan | undefined {
  return uploads.find(({ path }) => path === dockerWrapper);
}

function withPreviousDefaults(container: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const loggedToFiles = old.role === "mesos-dns" && !old.argv.includes(logToStderr);
  return {
    ...container,
    extraHosts: old.extraHosts,
    argv: loggedToFiles ? container.argv.filter((arg) => arg !== logToStderr) : container.argv,
  };
}

/**
 * Returns the keys of the deployed containers whose mounts stay under /var/run. The mounts are moved only if the
 * container is being replaced anyway.
 * @param plan a function that plans the cluster, leaving the given containers' mounts under /var/run
 */
export function keepingVarRun(
  deployed: ClusterPlan,
  plan: (keepVarRun: readonly string[]) => ClusterPlan,
): string[] {
  const candidates = deployed.containers.filter(({ hostMounts }) => hostMounts.some(passesVarRun));
  if (candidates.length === 0) return [];
  const keys = candidates.map(({ key }) => key);
  return retainedContainers(plan(keys), deployed).filter((key) => keys.includes(key));
}

/** Keys of the deployed containers that this plan does not replace. */
export function retainedContainers(plan: ClusterPlan, deployed: ClusterPlan): string[] {
  const { containers } = withSurvivingContainers(plan, deployed);
  const unchanged = deployed.containers.filter((old) =>
    containers.some((next) => next.key === old.key && needsNoReplacement(old, next)),
  );
  // Leave out an agent if its Docker proxy is replaced. The two share a network, so the agent must be replaced too.
  return unchanged
    .filter(({ networkOf }) => networkOf === undefined || unchanged.some(({ key }) => key === networkOf))
    .map(({ key }) => key);
}

/**
 * Whether a container can be kept rather than replaced. Published ports are ignored, because fixed ports are added to
 * the plan later.
 */
function needsNoReplacement(old: ContainerPlan, next: ContainerPlan): boolean {
  return differences(asCreated(old), { ...asCreated(next), publish: old.publish }).every(changesInPlace);
}
