import { LABEL, type Labels } from "../../model/labels";
import type { ClusterSpec } from "../../model/spec/spec";
import { atLeast, isVersion, releaseOf } from "../../mesos/versions";
import type { PlanInputs, ResolvedImage } from "../../model/inputs";
import type { NodePlace, Places } from "../../placement/addresses-and-ports";
import { portsText } from "../../placement/ports";
import type { ContainerPlan, NodeTls, PortPlan, ReadinessNode, Role, VolumePlan } from "../../model/plan";
import { flagOf } from "../../model/node-settings";
import { keeperProgram } from "../../model/node-paths";

/** A planned container, with its volume and readiness details. */
export interface Planned {
  readonly container: ContainerPlan;
  /** The container's data volume, or undefined if its data is deleted with the container. */
  readonly volume: VolumePlan | undefined;
  /** For an agent: the volumes of its PATH and MOUNT disks. */
  readonly disks?: readonly VolumePlan[];
  /** The Mesos version that the readiness check expects the container to report. Undefined if it is not checked. */
  readonly version: string | undefined;
  /** The requested commit, for an untagged build. */
  readonly commit?: string | undefined;
  /** For Mesos-DNS only: the name and port that the readiness check queries. */
  readonly dns?: ReadinessNode["dns"];
  /** Whether any HTTP response counts as ready. */
  readonly anyAnswer?: boolean;
  /** For a ZooKeeper server in a dynamic ensemble: its member entry. */
  readonly member?: string;
  readonly tls?: NodeTls;
}

/** What a service that runs alongside Mesos needs to know about the cluster. */
export interface ServiceContext {
  readonly places: Places;
  readonly images: PlanInputs["images"];
  readonly labels: Labels;
  /** The ZooKeeper URL: `zk://host:port,.../mesos`. */
  readonly zookeeper: string;
  /** `host:port` of every master. */
  readonly masters: readonly string[];
  /** `http://host:port` of every Marathon. */
  readonly marathons: readonly string[];
}

/** The settings that all of a cluster's containers share. */
export function common(
  spec: ClusterSpec,
  key: string,
  role: Role,
  image: ResolvedImage,
  { host, network, address, ports, tasks }: Omit<NodePlace, "ports"> & { readonly ports: readonly number[] },
  labels: Labels,
): Omit<ContainerPlan, "entrypoint" | "argv" | "env" | "publish" | "mounts" | "uploads"> {
  return {
    key,
    name: `${spec.name}-${key}`,
    role,
    host,
    network,
    image: image.id,
    address,
    listen: ports,
    tasks,
    hostMounts: [],
    capabilities: [],
    hostProcesses: false,
    labels: {
      ...labels,
      [LABEL.role]: role,
      [LABEL.node]: key,
      [LABEL.image]: image.reference,
      // Record the ports in a label, so that other clusters on the host avoid them and this cluster reuses them in
      // later updates.
      ...(network !== "cluster" ? { [LABEL.ports]: portsText({ listen: ports, tasks }) } : {}),
    },
    // Restart on failure, because a leading master exits when it loses its ZooKeeper session
    // (docs/high-availability.md).
    restart: "on-failure",
    stopGraceSeconds: 2,
  };
}

export function volumePlan(key: string, name: string, role: Role, { host }: NodePlace): VolumePlan {
  return { key, host, name, role };
}

/**
 * Lists the ports to publish. A container that uses host networking publishes none, because it already listens on the
 * host and its port must stay closed to outside traffic.
 */
export function published({ network, ports }: NodePlace): PortPlan[] {
  return network === "cluster" ? [{ port: ports[0], protocol: "tcp" }] : [];
}

/** Describes the readiness check for a container. */
export function readinessNode({
  container,
  version,
  commit,
  dns,
  anyAnswer = false,
  member,
  tls,
}: Planned): ReadinessNode {
  const reports = version !== undefined && isVersion(version) ? releaseOf(version) : version;
  const { key, name, host, role, address, listen, uploads } = container;
  const secretFiles = uploads.flatMap((upload) => ("secret" in upload ? [upload.path] : []));
  const port = listen[0] ?? 0;
  const node = { key, container: name, host, role, address, port, version, reports, commit, dns };
  const { entrypoint, argv, labels, mounts } = container;
  const image = labels[LABEL.image] ?? "";
  const [keeper, ...program] = entrypoint;
  return {
    ...node,
    ...(keeper === keeperProgram
      ? { program: { image, words: [...program, ...argv], folder: mounts[0]?.path ?? "" } }
      : {}),
    ...(member === undefined ? {} : { member }),
    ...(tls === undefined ? {} : { tls }),
    ...(anyAnswer ? { anyAnswer: true } : {}),
    ...(secretFiles.length > 0 ? { secretFiles } : {}),
    ...(role === "master" && isWithoutLog(container, version) ? { withoutLog: true } : {}),
  };
}

/** Masters before 1.0 are never asked about their log, so their stored plans stay as they are. */
function isWithoutLog(master: ContainerPlan, version = ""): boolean {
  if (isVersion(version) && !atLeast(version, "1.0.0-rc1")) return false;
  return flagOf(master, "registry") === "in_memory";
}
