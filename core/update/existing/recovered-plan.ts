import { withoutLogLimits } from "../keep/own-choices";
import { isIdReset } from "../../plan/agent-identity";
import { same } from "../../base/same";
import { LABEL } from "../../model/labels";
import { logicalName } from "../../model/logical-names";
import type { ClusterPlan, ContainerPlan, ReadinessNode, UploadPlan } from "../../model/plan";
import { secretVariableFile } from "../../model/node-paths";
import type { Snapshot, StoredContainer } from "../../model/cluster-change";

/**
 * Rebuilds a running cluster's plan. It starts from the plan for a new cluster with the wanted settings, and puts in
 * what the stack's resources show. Containers that are no longer wanted are left out.
 */
export function recoveredPlan(wanted: ClusterPlan, snapshot: Snapshot): ClusterPlan {
  const absentDisks = wanted.volumes
    .filter((volume) => volume.disk !== undefined && !snapshot.volumes.has(logicalName(wanted, volume)))
    .map(({ key }) => key);
  const containers = wanted.containers.flatMap((container) => {
    const stored = snapshot.containers.get(logicalName(wanted, container));
    if (stored === undefined) return [];
    const node = snapshot.readiness?.nodes.find(({ key }) => key === container.key);
    // The releases that ignored `logging` gave a cluster no identity.
    const hasEarlierLog = snapshot.wasReady && stored.labels[LABEL.id] === undefined;
    const planned = hasEarlierLog ? withoutLogLimits(container) : container;
    const mounts = planned.mounts.filter(({ volume }) => !absentDisks.includes(volume));
    return [withRunningProgram(asStored({ ...planned, mounts }, stored), node, container)];
  });
  const volumes = wanted.volumes.flatMap((volume) => {
    const name = snapshot.volumes.get(logicalName(wanted, volume));
    return name === undefined ? [] : [{ ...volume, name }];
  });
  const exists = ({ key }: ReadinessNode): boolean => containers.some((container) => container.key === key);
  const nodes = (snapshot.readiness ?? wanted.readiness).nodes.filter(exists);
  return {
    ...wanted,
    labels: snapshot.labels,
    containers,
    volumes,
    readiness: { ...wanted.readiness, nodes },
  };
}

/** Returns the plan that a container was created with, as far as its resource shows it. */
export function asStored(wanted: ContainerPlan, stored: StoredContainer): ContainerPlan {
  const { image, labels, hostProcesses, hostCgroups, extraHosts } = stored;
  // A secret variable has a file too. Its value must not get into a plan.
  const env = Object.fromEntries(
    Object.entries(stored.env).filter(([name]) => !stored.uploads.has(secretVariableFile(name))),
  );
  // The provider reads back the image's own entrypoint and command, if the plan sets none.
  const unlessDefault = (key: "entrypoint" | "argv"): readonly string[] =>
    wanted[key].length === 0 && wanted.image === image ? [] : stored[key];
  return {
    ...wanted,
    ...{ image, labels, env, hostProcesses, hostCgroups },
    entrypoint: unlessDefault("entrypoint"),
    argv: unlessDefault("argv"),
    address: stored.address ?? wanted.address,
    extraHosts: same(wanted.extraHosts ?? {}, extraHosts) ? wanted.extraHosts : extraHosts,
    ...(wanted.resolver !== undefined && { resolver: stored.nameservers[0] }),
    hostMounts: inOrderOf(wanted.hostMounts, stored.hostMounts),
    capabilities: inOrderOf(wanted.capabilities, stored.capabilities),
    uploads: inOrderOf(
      wanted.uploads.map(({ path }) => path),
      [...stored.uploads.keys()],
    ).map((path) => storedUpload(wanted, path, stored.uploads.get(path) ?? "")),
  };
}

/** Takes a file's content only if the plan has content at that path too, so that no secret gets into a plan. */
function storedUpload({ uploads }: ContainerPlan, path: string, content: string): UploadPlan {
  const unplanned = isIdReset({ path }) ? { path, content } : { path, secret: "unknown" };
  const wanted = uploads.find((upload) => upload.path === path) ?? unplanned;
  return "content" in wanted ? { ...wanted, content } : wanted;
}

/** The provider stores these lists as sets, so their order is no difference. */
export function inOrderOf<T>(wanted: readonly T[], stored: readonly T[]): readonly T[] {
  const isEqual =
    wanted.length === stored.length && wanted.every((one) => stored.some((other) => same(one, other)));
  return isEqual ? wanted : stored;
}

/** Accounts for upgrades in place, which the readiness check records and the container does not. */
function withRunningProgram(
  created: ContainerPlan,
  node: ReadinessNode | undefined,
  wanted: ContainerPlan,
): ContainerPlan {
  if (node?.program === undefined) return created;
  const { image, entrypoint, argv, labels } = created;
  const { image: name, words } = node.program;
  const [keeper = ""] = entrypoint;
  const firstFlag = words.findIndex((word) => word.startsWith("--"));
  if (name === labels[LABEL.image] && same([keeper, ...words], [...entrypoint, ...argv])) return created;
  return {
    ...created,
    image: name === wanted.labels[LABEL.image] ? wanted.image : name,
    entrypoint: [keeper, ...words.slice(0, firstFlag)],
    argv: words.slice(firstFlag),
    labels: { ...labels, [LABEL.image]: name },
    madeWith: { image, entrypoint, argv, labels },
  };
}
