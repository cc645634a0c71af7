// The one way to plan a cluster, for the CLI, a matrix and a Pulumi program alike. This file gathers the facts, and pure
// functions in core/update/ decide. Nothing here changes a cluster.
import { refuseWith } from "../base/errors";
import { dockerInputs } from "../checks/docker-client";
import { prepareRelay } from "./prepare-relay";
import { engineFacts, reviewForLocalEngine, throwIfRefused } from "../checks/engine-review";
import { openFilesLimit, unavailableRights } from "../checks/engine-rights";
import { outgrownAgents } from "../checks/holdings";
import { keepingLibmesos, libmesosForContainers } from "../checks/libmesos";
import { keyLogs } from "../checks/preloads";
import { failingNodes } from "../checks/stopped-nodes";
import { chooseSubnet } from "../checks/subnet";
import { inspectPath } from "../config/files/load";
import { withMountedPaths } from "../config/files/mounted-paths";
import type { ClusterSpec } from "../model/spec/spec";
import { listContainers } from "../engine/docker-queries";
import type { WorkOptions } from "../engine/docker";
import { withSharedLogins } from "../ssh/link";
import { forgottenHostWarnings } from "../hosts/forgotten-hosts";
import { targetPlatform } from "../hosts/platform";
import type { PortOptions } from "../hosts/reserve-ports";
import type { Copy } from "../images/copies/cluster-copy";
import { hostsWithImages } from "../images/on-hosts";
import { resolveImages } from "../images/resolve";
import { readRecord } from "../records/cluster-record";
import { noteNewAddresses } from "../records/host-record";
import { hasUniqueName, requireFreeName } from "../inventory/name-reservation";
import { withoutIdResets } from "../plan/agent-identity";
import { assessChange } from "../update/assessment";
import type { ClusterChange, PreparedCluster } from "../model/cluster-change";
import { draftPlan, draftRefusal, finishPlan, lostNodes, reusablePlan } from "../update/draft";
import { localHost } from "../model/logical-names";
import { sshHostPlan } from "../placement/placed-nodes";
import { barredHosts } from "../placement/host-setups";
import { imageOf, type PlanInputs } from "../model/inputs";
import {
  keptImages,
  lacksDockerProxy,
  lacksResolver,
  losesTaskWrites,
} from "../update/keep/withheld-features";
import { keptNotes } from "../update/keep/notes";
import { LABEL } from "../model/labels";
import { changingPrograms } from "../plan/living-containers";
import {
  type ChangeRequest,
  requestFor,
  type RequestOptions,
  requestRefusal,
  withStackContents,
} from "../update/request";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { withClusterPasswords } from "../security/passwords";
import { checkCertificates } from "../security/certificates";
import { inspectEffects, readInStack } from "./effects";
import { reachLeavingHosts, requireCleanNewHosts, withWayPastDeadHosts } from "./leaving-hosts";
import { selectedMachine } from "../system/machine-selection";
import type { Review } from "../model/spec/rule";
import { logsKeys } from "../model/node-settings";
import { gcpPorts } from "../placement/ports";
import { withPinnedPorts } from "./lasting-ports";

export interface ChangeOptions extends RequestOptions, WorkOptions, Pick<PortOptions, "refusesHeldPorts"> {
  /** Images that the caller has already resolved, as a matrix run does for its cells. */
  readonly images?: PlanInputs["images"];
  /**
   * The libraries with which nodes log their TLS keys, if the cluster's exchange is to be recorded. A cluster that already
   * logs its keys keeps its own libraries.
   */
  readonly keyLogs?: PlanInputs["keyLogs"];
  /** The copies that the caller will give a cluster on another machine. By default, they are sent while it is planned. */
  readonly copies?: readonly Copy[] | undefined;
  /** Called with the findings of the compatibility rules, before any slow step begins. */
  readonly onReview?: (review: Review) => void;
}

/**
 * Plans the creation or update of a cluster. The caller decides what to do about the returned `dangers`,
 * and then gives `after` to Pulumi.
 * @throws PreconditionError if this machine cannot run the cluster, an image is unavailable, or another stack has its name
 */
export async function planChange(wanted: ClusterSpec, options: ChangeOptions): Promise<ClusterChange> {
  // Check the mounted paths here as well as when the config file is read. A cluster that is defined in code has no
  // config file, and a folder may have been deleted in the meantime.
  const request = requestFor(withMountedPaths(wanted, wanted.name, inspectPath), options);
  try {
    return await withSharedLogins(async () => {
      const review = await checkRequest(request, options);
      const inputs = await prepareInputs(request, options);
      const inStack = await readInStack(request);
      const onEngine = await withEnginePaths(withStackContents(request, inStack), options);
      const decided = { ...(await decidePlan(onEngine, inputs, options)), spec: request.spec };
      const after = await withClusterPasswords(decided, request.running !== undefined);
      await checkHosts(request, after, options);
      return assessChange(request, { after, review, ...(await inspectEffects(request, after, inStack)) });
    });
  } catch (error) {
    // A warm cluster is planned as a new one, to compare the two.
    if (selectedMachine() !== undefined && (request.deployed ?? readRecord(wanted.name)) === undefined) {
      const { removeCopiedMounts } = await import("../images/copies/mounts.js");
      // If the machine is lost, the first error says more, and `gc` finds the copies later.
      await removeCopiedMounts(request.spec.name, request.ownership).catch(() => undefined);
    }
    throw await withWayPastDeadHosts(error, options.deployed);
  }
}

/** Refuses what cannot work, before any slow step. */
async function checkRequest(
  request: ChangeRequest,
  { onProgress, onReview }: ChangeOptions,
): Promise<Review> {
  const { spec, ownIds } = request;
  const review = await reviewForLocalEngine(spec);
  onReview?.(review);
  if (request.reportOnly !== true) {
    throwIfRefused(spec.name, review);
    for (const warning of checkCertificates([spec])) onProgress(warning);
  }
  // For a stack that the CLI manages, `readDeployed` has checked the local engine.
  if (spec.target.kind === "local" && request.stored !== undefined)
    await requireFreeName(spec.name, ownIds, [{ kind: "local", key: localHost }]);
  refuseWith(requestRefusal(request));
  return review;
}

/** Provides the images and addresses that the planner needs besides the spec, and tests what the engines can do. */
async function prepareInputs(request: ChangeRequest, options: ChangeOptions): Promise<PlanInputs> {
  const { spec, deployed, running, ownership } = request;
  const before = deployed?.plan && withoutIdResets(deployed.plan);
  const images = options.images ?? (await provideImages(request, options));
  const place = await reserveAddresses(request, before, options);
  const hosts = (place.remote?.hosts ?? []).map(sshHostPlan);
  noteNewAddresses([running?.applied, before], { cluster: spec.name, hosts });
  const cgroupV2Hosts = await hostsWithCgroupV2(place);
  const working = await runningLocally(request, options);
  const [docker, unavailable] = await Promise.all([
    dockerInputs(spec, { images, cgroupV2Hosts, ...place }, before, working, options),
    unavailableRights(spec, images, working, options),
  ]);
  const hasKeyLogs = before?.containers.some(logsKeys) === true;
  const addresses = hosts.map(({ ip }) => ip);
  return {
    ...place,
    images,
    docker,
    ownership,
    cgroupV2Hosts,
    keyLogs: hasKeyLogs ? await keyLogs(spec, images, before, options) : options.keyLogs,
    libmesos: await libmesosForContainers(spec, ownership, options),
    unavailableRights: unavailable,
    barred: barredHosts(before, running?.hosts, addresses),
  };
}

/** A local cluster on another machine's engine mounts copies of this machine's files. */
async function withEnginePaths(
  request: ChangeRequest,
  { onProgress, signal, copies }: ChangeOptions,
): Promise<ChangeRequest> {
  const { spec, ownership } = request;
  if (selectedMachine() === undefined || spec.target.kind !== "local") return request;
  const { withCopiedMounts } = await import("../images/copies/mounts.js");
  return { ...request, spec: await withCopiedMounts(spec, ownership, { onProgress, signal, copies }) };
}

/** Drafts the plan, asks the running cluster whether it can keep what the draft keeps, and drafts again if not. */
async function decidePlan(
  request: ChangeRequest,
  inputs: PlanInputs,
  work: WorkOptions,
): Promise<PreparedCluster> {
  const { spec, running, ownership } = request;
  const lost = lostNodes(running, inputs.remote);
  let { plan: draft, fresh } = draftPlan(request, inputs, { lost });
  refuseWith(draftRefusal(running, draft, lost));

  const reused = reusablePlan(request, draft);
  const outgrown = running === undefined ? [] : await outgrownAgents(running, draft);
  const failing =
    reused === undefined ? new Set<string>() : await failingNodes(reused, changingPrograms(reused, draft));
  if (outgrown.length > 0 || failing.size > 0)
    ({ plan: draft, fresh } = draftPlan(request, inputs, { lost, outgrown, failing }));
  if (running !== undefined) for (const note of keptNotes(spec, draft, fresh)) work.onProgress(note);

  const plan = finishPlan(request, reused === undefined ? draft : keepingLibmesos(spec, draft, reused, work));
  return {
    spec,
    ownership,
    plan: await withPinnedPorts(plan, request, work),
    ...(await engineTraits(spec, inputs, work)),
    ...(lost.length > 0 && { lost }),
  };
}

/** Checks the hosts that the plan adds or leaves. */
async function checkHosts(
  request: ChangeRequest,
  after: PreparedCluster,
  { onProgress }: WorkOptions,
): Promise<void> {
  const { spec, running, ownIds } = request;
  const { plan } = after;
  if (spec.target.kind === "ssh" && !hasUniqueName(after))
    await requireFreeName(spec.name, ownIds, plan.hosts);
  if (running === undefined) return;
  await Promise.all([reachLeavingHosts(running, plan), requireCleanNewHosts(running, plan, ownIds)]);
  if (running.plan === undefined || running.hosts === undefined) return;
  for (const warning of await forgottenHostWarnings(running.plan, running.hosts, plan)) onProgress(warning);
}

/** Finds, pulls or builds the images of a cluster. */
async function provideImages(
  { spec, running, snapshot, refresh = false }: ChangeRequest,
  { onProgress, signal }: WorkOptions,
): Promise<PlanInputs["images"]> {
  if (running?.plan !== undefined && losesTaskWrites(running.plan))
    onProgress(
      `the agents of ${spec.name} need a new Docker proxy: on this engine, their tasks lose what they write to a persistent volume`,
    );
  // A failed update may have left a program's containers without their plan.
  const containers = running?.plan?.containers ?? [...(snapshot?.containers.values() ?? [])];
  return resolveImages(spec, {
    onProgress,
    signal,
    refresh,
    kept: keptImages(spec, running?.plan),
    hosts: hostsWithImages(spec, running?.plan),
    resolver: refresh || !lacksResolver(running?.plan),
    dockerProxy: refresh || !lacksDockerProxy(spec, containers),
    platform: await targetPlatform(spec, signal),
  });
}

/** Reserves a subnet on the local engine, or prepares the target's hosts and reserves ports on them. */
async function reserveAddresses(
  { spec, running }: ChangeRequest,
  before: ClusterPlan | undefined,
  work: ChangeOptions,
): Promise<Pick<PlanInputs, "subnet" | "remote">> {
  switch (spec.target.kind) {
    case "local":
      await prepareRelay(spec, work);
      return { subnet: await chooseSubnet(spec), remote: undefined };
    case "gcp":
      return { subnet: undefined, remote: gcpPorts(spec, before) };
    case "ssh": {
      const { prepareRemote } = await import("../hosts/prepare.js");
      return { subnet: undefined, remote: await prepareRemote(spec, work, before, running) };
    }
  }
}

async function hostsWithCgroupV2({ remote }: Pick<PlanInputs, "remote">): Promise<string[]> {
  if (remote !== undefined)
    return remote.hosts.filter(({ cgroupV2 }) => cgroupV2 === true).map(({ name }) => name);
  return (await engineFacts()).cgroup === "v2" ? [localHost] : [];
}

/** Lists the deployed containers that are running. They show what the engine can do, which saves starting trial containers. */
async function runningLocally(
  { running, refresh }: ChangeRequest,
  { signal }: WorkOptions,
): Promise<ContainerPlan[]> {
  const plan = running?.applied;
  if (refresh === true || plan?.network === undefined) return [];
  // Only agents with extra rights, as for Docker tasks, need any trial.
  if (plan.containers.every(({ capabilities }) => capabilities.length === 0)) return [];
  const filters = { label: [`${LABEL.cluster}=${plan.cluster}`], status: ["running"] };
  const names = new Set((await listContainers(filters, { signal })).map(({ name }) => name));
  return plan.containers.filter(({ name }) => names.has(name));
}

async function engineTraits(
  spec: ClusterSpec,
  { images, remote }: PlanInputs,
  { signal }: WorkOptions,
): Promise<Pick<PreparedCluster, "localEngine" | "hostEngines">> {
  const local = spec.target.kind === "local" ? await engineFacts() : undefined;
  const openFiles = await openFilesLimit(spec, imageOf(images, "masters").id, signal);
  return {
    localEngine: { openFiles, onPodman: local?.podman !== undefined, logDriver: local?.logDriver },
    hostEngines: Object.fromEntries((remote?.hosts ?? []).map(({ ip, logDriver }) => [ip, { logDriver }])),
  };
}
