// Converts the raw resources in a stack's state to a `Snapshot`: the containers, volumes and apps that Pulumi has created.
import { valueAt } from "../base/json";
import { secretsVariable } from "../model/app-input";
import type { AppSecrets } from "../plan/containers/app-secrets";
import { LABEL } from "../model/labels";
import { COMMAND, kindOf, ownerOf, typeAndName } from "../model/logical-names";
import type { ReadinessPlan, Role } from "../model/plan";
import type { StateResource } from "../pulumi/state";
import { deployedApps, updatesIn } from "./stored-plans";
import type { Snapshot, StoredContainer } from "../model/cluster-change";

type Resource = Pick<StateResource, "type" | "urn" | "outputs">;

/** The outputs of a Docker container or volume, as the provider writes them. */
interface DockerOutputs {
  readonly id?: string;
  readonly name?: string;
  readonly image?: string;
  readonly cgroupnsMode?: string | null;
  readonly pidMode?: string | null;
  readonly labels?: readonly { readonly label: string; readonly value: string }[] | null;
  readonly entrypoints?: readonly string[] | null;
  readonly command?: readonly string[] | null;
  readonly envs?: readonly string[] | null;
  readonly hosts?: readonly { readonly host: string; readonly ip: string }[] | null;
  readonly dns?: readonly string[] | null;
  readonly capabilities?: { readonly adds?: readonly string[] | null } | null;
  readonly networksAdvanced?: readonly { readonly ipv4Address?: string }[] | null;
  readonly uploads?:
    | readonly { file: string; content?: string | null; contentBase64?: string | null }[]
    | null;
  readonly volumes?:
    | readonly {
        hostPath?: string | null;
        volumeName?: string | null;
        containerPath: string;
        readOnly?: boolean | null;
      }[]
    | null;
}

/** The labels that all of a cluster's objects have in common. */
const sharedLabels: readonly string[] = [
  LABEL.id,
  LABEL.creator,
  LABEL.run,
  LABEL.cluster,
  LABEL.cell,
  LABEL.expires,
  LABEL.owner,
];

/** Collects what a stack's resources show of a cluster. Returns undefined if it has neither containers nor volumes. */
export function snapshotIn(resources: readonly Resource[], cluster: string): Snapshot | undefined {
  const ofKind = (kind: string): [string, DockerOutputs][] =>
    resources.flatMap(({ urn, outputs = {} }): [string, DockerOutputs][] => {
      const [type, name] = typeAndName(urn);
      return kindOf(type, name) === kind && labelsOf(outputs)[LABEL.cluster] === cluster
        ? [[name, outputs]]
        : [];
    });
  const containers = ofKind("container");
  const volumes = ofKind("volume");
  // Any of the objects shows the cluster's labels and its owner in the stack.
  const sample = (volumes[0] ?? containers[0])?.[1];
  if (sample === undefined) return undefined;
  // The resources that release 0.2.0 created have no cluster in their names.
  const owner = ownerOf(resources.find(({ outputs }) => outputs === sample)?.urn ?? "");
  const own = resources.filter(
    ({ urn }) => [cluster, owner].includes(ownerOf(urn)) && urn.includes("mesos:cluster:"),
  );
  const readinessInput = own.find(({ urn }) => typeAndName(urn)[1] === COMMAND.readiness)?.outputs?.stdin;
  const { begun, finished } = updatesIn(resources, cluster);
  const volumeKey = (volume: string): string =>
    volumes.find(([, { name }]) => name === volume)?.[0].replace(/@.*/, "") ??
    volume.slice(cluster.length + 1);
  return {
    containers: new Map(
      containers.map(([name, outputs]) => [name, storedContainer(outputs, own, volumeKey)]),
    ),
    apps: deployedApps(resources, cluster),
    appSecrets: new Map(own.flatMap(appSecretsIn)),
    volumes: new Map(volumes.map(([name, outputs]) => [name, outputs.name ?? ""])),
    labels: Object.fromEntries(
      Object.entries(labelsOf(sample)).filter(([name]) => sharedLabels.includes(name)),
    ),
    readiness: typeof readinessInput === "string" ? (JSON.parse(readinessInput) as ReadinessPlan) : undefined,
    isUnfinished: begun !== finished,
    // The readiness component keeps its last leader, even while the check itself is being replaced.
    wasReady: own.some(
      ({ type, outputs }) => type === "mesos:cluster:Readiness" && outputs?.leader !== undefined,
    ),
  };
}

function appSecretsIn({ urn, outputs }: Resource): [string, string][] {
  const json = kindOf(...typeAndName(urn)) === "app" && valueAt(outputs, ["environment", secretsVariable]);
  return typeof json === "string" ? Object.entries((JSON.parse(json) as AppSecrets).secrets) : [];
}

/** @param volumeKey finds a volume's key by its name on the engine */
function storedContainer(
  outputs: DockerOutputs,
  resources: readonly Resource[],
  volumeKey: (volume: string) => string,
): StoredContainer {
  const labels = labelsOf(outputs);
  const { image = "" } = outputs;
  const address = outputs.networksAdvanced?.[0]?.ipv4Address;
  // A plan has an image's local id. The command that sent the image to a host printed its id there.
  const delivery = resources.find((one) => one.outputs?.stdout === image)?.outputs?.triggers as
    | string[]
    | undefined;
  return {
    id: outputs.id,
    role: labels[LABEL.role] as Role,
    image: delivery?.[0] ?? image,
    entrypoint: outputs.entrypoints ?? [],
    argv: outputs.command ?? [],
    labels,
    env: Object.fromEntries((outputs.envs ?? []).map((line) => line.split(/=(.*)/s, 2) as [string, string])),
    // The provider stores an empty string if Docker chooses the address, as for the user's containers on an ssh host.
    address: address === "" ? undefined : address,
    extraHosts: Object.fromEntries((outputs.hosts ?? []).map(({ host, ip }) => [host, ip])),
    nameservers: outputs.dns ?? [],
    mounts: (outputs.volumes ?? []).flatMap(({ volumeName, containerPath: path, readOnly }) =>
      volumeName ? [{ volume: volumeKey(volumeName), path, ...(readOnly === true && { readOnly }) }] : [],
    ),
    hostMounts: (outputs.volumes ?? []).flatMap(({ hostPath, containerPath, readOnly }) =>
      hostPath ? [{ source: hostPath, path: containerPath, readOnly: readOnly === true }] : [],
    ),
    capabilities: outputs.capabilities?.adds ?? [],
    ...(outputs.cgroupnsMode === "host" ? { hostCgroups: true } : {}),
    hostProcesses: outputs.pidMode === "host",
    uploads: new Map(
      (outputs.uploads ?? []).map(({ file, content, contentBase64 }) => [
        file,
        `${content ?? ""}${contentBase64 ?? ""}`,
      ]),
    ),
  };
}

/** Returns only our labels, because the provider may also read back those of the image. */
function labelsOf({ labels }: DockerOutputs): Record<string, string> {
  const ours: readonly string[] = Object.values(LABEL);
  return Object.fromEntries(
    (labels ?? []).filter(({ label }) => ours.includes(label)).map(({ label, value }) => [label, value]),
  );
}
