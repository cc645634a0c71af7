import { existsSync, utimesSync } from "node:fs";
import * as path from "node:path";
import type { ClusterSpec, MountSpec } from "../model/spec/spec";
import type { WorkOptions } from "../engine/docker";
import { PreconditionError } from "../base/errors";
import { portableCopies, portableCopy } from "../images/libmesos/portable-copy";
import type { VolumeOwner } from "../images/copies/volumes";
import type { Ownership } from "../model/inputs";
import { registryOf } from "../images/registry/look-up";
import { same } from "../base/same";
import { list } from "../base/text";
import type { TestLibmesos } from "../model/test-libmesos";
import type { ClusterPlan, ContainerPlan, HostMountPlan } from "../model/plan";
import { isDefaultBridgeRouted } from "./bridge-route";
import { selectedMachine } from "../system/machine-selection";
import { asCreated } from "../plan/living-containers";
import { mastersVersion } from "../model/node-settings";
import { libmesosMountPoint } from "../model/node-paths";
import { loadErrorHere, loadErrorIn, portableMount } from "./libmesos-loading";

type Environment = Readonly<Record<string, unknown>>;

/** The cluster settings that determine whether libmesos can be used. */
export type LibmesosCluster = Pick<ClusterSpec, "libmesos" | "registry"> & {
  readonly target: Pick<ClusterSpec["target"], "kind">;
};

/** The environment in which a test runs. */
export interface TestPlace {
  /** The id of `test.image`; undefined if the test runs on this machine. */
  readonly image: string | undefined;
  /** The test's environment before we add our variables. */
  readonly env: Environment;
  /** Set if that image runs on another machine, where the library needs a volume. */
  readonly owner?: VolumeOwner | undefined;
}

/** Thrown if no libmesos release can work in the test's environment. */
export class LibmesosError extends PreconditionError {}

const useTestImage =
  "run the test from a matrix file with test.image, such as maven:3-eclipse-temurin-25, or remove libmesos if it only uses HTTP";

/**
 * Fetches libmesos for a test, and checks that it loads in the test's environment before any cluster is
 * created.
 * @returns undefined if the cluster does not set `libmesos`
 * @throws LibmesosError, or PreconditionError if the release's image cannot be built
 */
export async function prepareLibmesos(
  cluster: LibmesosCluster,
  { image, env, owner }: TestPlace,
  { onProgress, signal }: WorkOptions,
): Promise<TestLibmesos | undefined> {
  const version = cluster.libmesos;
  if (version === undefined) return undefined;
  const own = setByUser(env);
  const setsAddress = !own.address;
  if (setsAddress) await requireRouteToScheduler(cluster, image, { onProgress, signal });
  if (own.library) {
    onProgress(
      `MESOS_NATIVE_JAVA_LIBRARY is already set, so the test uses that library and not libmesos ${version}`,
    );
    return { setsAddress };
  }
  if (image === undefined) requirePlatform(process.platform, process.arch);
  const options = { onProgress, signal, refresh: false, registry: registryOf(cluster.registry) };
  const folder =
    image === undefined || owner === undefined
      ? await portableCopy(version, options)
      : await (await import("../images/copies/mounts.js")).libmesosCopy(version, owner, options);
  const error = await (image === undefined
    ? loadErrorHere(folder, signal)
    : loadErrorIn(image, folder, signal));
  if (error !== undefined) {
    throw new LibmesosError(
      image === undefined
        ? `this machine cannot load libmesos ${version}: ${error}\n${useTestImage}`
        : `test.image cannot load libmesos ${version}: ${error}\nuse an x86-64 image based on Debian 12, Ubuntu 24.04 or newer`,
    );
  }
  if (image === undefined) return { library: path.join(folder, "libmesos.so"), setsAddress };
  const mount = portableMount(folder);
  return { library: `${mount.target}/libmesos.so`, mount, setsAddress };
}

/** Fetches libmesos for the user's containers, if the cluster has both and runs on this machine. */
export async function libmesosForContainers(
  { name, libmesos, containers, target, registry }: ClusterSpec,
  ownership: Ownership,
  { onProgress, signal }: WorkOptions,
): Promise<MountSpec | undefined> {
  if (libmesos === undefined || containers === undefined || target.kind !== "local") return undefined;
  const options = { onProgress, signal, refresh: false, registry: registryOf(registry) };
  if (selectedMachine() === undefined) return portableMount(await portableCopy(libmesos, options));
  const { clusterAsOwner, libmesosCopy } = await import("../images/copies/mounts.js");
  return portableMount(await libmesosCopy(libmesos, clusterAsOwner(name, ownership), options));
}

/** With `libmesos: true`, an upgrade replaces none of the user's containers for the sake of the library. */
export function keepingLibmesos(
  spec: ClusterSpec,
  plan: ClusterPlan,
  before: ClusterPlan,
  { onProgress }: WorkOptions,
): ClusterPlan {
  if (spec.libmesosFollowsMasters !== true) return plan;
  const kept = withEarlierLibmesos(plan, before, markUsed);
  const names = kept.containers.filter((one, i) => !same(one, plan.containers[i])).map(({ key }) => key);
  if (names.length > 0 && plan.libmesos !== before.libmesos)
    onProgress(
      `the earlier libmesos stays in ${list(names)}\nto recreate ${names.length === 1 ? "that container" : "those containers"} with the new one, write libmesos: "${plan.libmesos ?? ""}"`,
    );
  return kept;
}

/** Keeps a cached library from being deleted as unused. Returns false if it is gone. */
function markUsed(folder: string): boolean {
  // On another machine, the copy belongs to the cluster.
  if (selectedMachine() !== undefined) return true;
  try {
    utimesSync(folder, new Date(), new Date());
    return true;
  } catch {
    return existsSync(folder);
  }
}

/**
 * Returns which of the two libmesos variables the user has set. Values left by `eval "$(mesos-matrix env
 * ...)"` do not count.
 */
export function setByUser(env: Environment): { readonly library: boolean; readonly address: boolean } {
  const { MESOS_NATIVE_JAVA_LIBRARY: library = "", LIBPROCESS_IP: address = "" } = env;
  const isOurs = typeof library === "string" && library.startsWith(`${portableCopies()}${path.sep}`);
  return {
    library: library !== "" && !isOurs,
    address: address !== "" && address !== env.MESOS_MATRIX_HOST_IP,
  };
}

/**
 * Checks that the published libmesos is available for this platform and architecture.
 * @throws LibmesosError if it is not
 */
function requirePlatform(platform: string, arch: string): void {
  if (platform === "linux" && arch === "x64") return;
  const system = platform === "darwin" ? "macOS" : platform;
  throw new LibmesosError(
    `libmesos needs Linux on x86-64, and this machine is ${system} on ${arch}\n${useTestImage}`,
  );
}

/**
 * Builds the error for a test that needs libmesos but can reach its cluster only through the relay container.
 * libmesos cannot work through the relay, because the masters must be able to connect back to the test.
 */
export function relayOnlyError(): LibmesosError {
  return new LibmesosError(
    `the Docker engine is on another network, so masters cannot connect back to a libmesos scheduler on this machine\n${useTestImage}`,
  );
}

/** Builds the error for a test that needs libmesos, on a cluster that spans other machines. */
export function tunnelsOnlyError(kind: string): LibmesosError {
  return new LibmesosError(
    `tests reach a cluster of target ${kind} through tunnels, so masters cannot connect back to a libmesos scheduler\n` +
      "use target: local, or set LIBPROCESS_IP yourself if the hosts and this machine can reach each other directly\n" +
      "a matrix can also name the machines under runOn, and set test.image",
  );
}

async function requireRouteToScheduler(
  { target, registry }: LibmesosCluster,
  image: string | undefined,
  work: WorkOptions,
): Promise<void> {
  if (target.kind !== "local") throw tunnelsOnlyError(target.kind);
  if (image === undefined && !(await isDefaultBridgeRouted({ registry }, work))) throw relayOnlyError();
}

/**
 * Lets the user's containers keep the libmesos that they were created with, if they would otherwise be replaced only to
 * mount another. We cannot tell a scheduler from a database, so all of them have the library, and an old driver works
 * with new masters. A container that is replaced for another reason gets the current library.
 * @param plan a plan whose library follows the masters' version
 * @param isAvailable whether an earlier library's folder can still be mounted
 */
function withEarlierLibmesos(
  plan: ClusterPlan,
  before: ClusterPlan,
  isAvailable: (folder: string) => boolean,
): ClusterPlan {
  // A new library without new masters means that the user has stopped naming a release.
  if (plan.libmesos !== before.libmesos && mastersVersion(plan) === mastersVersion(before)) return plan;
  const containers = plan.containers.map((now) => {
    const old = before.containers.find(({ key }) => key === now.key);
    const library = libraryOf(now);
    const earlier = old && libraryOf(old);
    if (old === undefined || library === undefined || earlier === undefined) return now;
    // Take only the path from the stored plan. Its keys are in another order, which would change a label's hash.
    const { source } = earlier;
    const kept = {
      ...now,
      hostMounts: now.hostMounts.map((one) => (one === library ? { ...one, source } : one)),
    };
    return same(asCreated(kept), asCreated(old)) && isAvailable(source) ? kept : now;
  });
  return { ...plan, containers };
}

function libraryOf({ role, hostMounts }: ContainerPlan): HostMountPlan | undefined {
  const isLibrary = ({ path }: HostMountPlan): boolean => path === libmesosMountPoint;
  return role === "user" ? hostMounts.find(isLibrary) : undefined;
}
