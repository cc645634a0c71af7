import { LABEL, labelList } from "../core/model/labels";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { serviceAddress } from "../core/model/service-addresses";
import { asCreated, asRecreated } from "../core/plan/living-containers";
import { logSettings } from "../core/model/log-rotation";
import type { ContainerPlan, Role, UploadPlan } from "../core/model/plan";
import type { ClusterInfrastructure } from "./infrastructure";
import type { ImageDelivery } from "./hosts/image-delivery";
import { ignoredSettings } from "./ignored-settings";
import { knownValue, unknownOutput } from "./known-value";
import { userArguments } from "./user-container";
import { privateEnvFile } from "../core/model/node-paths";
import { privateVariables } from "../core/model/spec/private-values";

/**
 * Replace the container when these arguments change, because the Docker provider reports an update but never applies
 * it. Delete the old container first, because the new container has the same name.
 */
const containerOptions: pulumi.CustomResourceOptions = {
  replaceOnChanges: ["mounts", "tmpfs", "healthcheck", "init"],
  deleteBeforeReplace: true,
};

/**
 * The arguments that differ from a container's own once Mesos has been changed in place. Pulumi ignores them only while
 * the container stays, so a container that is created anew gets the current release and flags.
 */
const changedInPlace = ["image", "entrypoints", "command", "labels"];

/**
 * Java 8 allocates a table with an entry for every possible descriptor, and Python 2 closes each one, so old services
 * and tasks abort or stall on an engine that sets no limit. The value is that of Mesosphere's systemd units.
 */
const mostOpenFiles = 16_384;

/** The others keep the engine's default, because HAProxy or a user's database may need more. */
const limitedRoles: readonly Role[] = ["zookeeper", "master", "agent", "marathon"];

/**
 * If a volume's directory is bind-mounted, the volume itself is also mounted at this path. Otherwise `docker volume
 * prune` would consider the volume unused.
 */
const volumeInUse = "/var/lib/mesos-volume";

/**
 * Declares a container from the plan. To avoid spurious diffs, its arguments are written in the same form that the
 * Docker provider reads back from the engine.
 * @param sharing the container whose network namespace the new container joins, if any
 */
export function declareContainer(
  planned: ContainerPlan,
  infrastructure: ClusterInfrastructure,
  parent: pulumi.Resource,
  sharing?: docker.Container,
): docker.Container {
  const plan = asCreated(asRecreated(planned));
  const host = infrastructure.host(plan.host);
  const turn = host.turn();
  const isLimited = limitedRoles.includes(plan.role);
  const openFiles = Math.min(mostOpenFiles, host.connection.openFiles ?? Infinity);
  const ignored = ignoredSettings(plan, host.connection.onPodman === true);
  const ignoreChanges = [
    // Keep a container that was created without these limits. It gets them when something else replaces it.
    ...["logDriver", "logOpts"],
    ...(isLimited ? ["ulimits"] : []),
    ...(planned.madeWith === undefined ? [] : changedInPlace),
    ...ignored.ignoreChanges,
  ];
  const volumes = plan.mounts.map(({ volume, ...mount }) => ({
    made: infrastructure.volume(volume, turn),
    ...mount,
  }));
  const shared = plan.sharesMounts === true ? volumes[0]?.path : undefined;
  const delivery = imageDelivery(planned, infrastructure);
  // The cleanup after an agent runs in the image that its container was created with.
  const original = host.image(asCreated(planned).image, imageName(asCreated(planned)));
  const after = [
    ...infrastructure.orphans(plan.host),
    ...turn,
    ...(plan.role === "resolver" ? infrastructure.networksOn(plan.host) : []),
    ...new Set([delivery, original].filter((image) => image !== undefined)),
    ...infrastructure.tasks(
      plan,
      volumes.map(({ made }) => made),
      sharing,
    ),
  ];
  const container = new docker.Container(
    host.names.name(host.key(plan.key)),
    {
      name: plan.name,
      image: delivery?.id ?? plan.image,
      ...(plan.entrypoint.length > 0 ? { entrypoints: [...plan.entrypoint] } : {}),
      ...(plan.argv.length > 0 ? { command: [...plan.argv] } : {}),
      envs: variablesOf(plan, infrastructure),
      labels: labelList({ ...plan.labels, ...ignored.labels }),
      ...(sharing === undefined
        ? { hostname: plan.hostname ?? plan.key, ...networkOf(plan, infrastructure) }
        : { networkMode: pulumi.interpolate`container:${sharing.id}` }),
      ...(plan.extraHosts === undefined
        ? {}
        : { hosts: Object.entries(plan.extraHosts).map(([name, ip]) => ({ host: name, ip })) }),
      ...(plan.resolver === undefined ? {} : { dns: [plan.resolver] }),
      ...(plan.publish.length === 0 ? {} : { ports: portsOf(plan) }),
      ...(plan.capabilities.length === 0 ? {} : { capabilities: { adds: [...plan.capabilities] } }),
      ...(plan.securityOptions === undefined ? {} : { securityOpts: [...plan.securityOptions] }),
      ...(isLimited ? { ulimits: [{ name: "nofile", soft: openFiles, hard: openFiles }] } : {}),
      ...(plan.hostProcesses ? { pidMode: "host" } : {}),
      ...(plan.hostCgroups === true ? { cgroupnsMode: "host" } : {}),
      ...(shared === undefined ? {} : { mounts: [sharedMount(shared)] }),
      volumes: [
        ...volumes.map(({ made, path, readOnly }) => ({
          volumeName: made.name,
          containerPath: path === shared ? volumeInUse : path,
          ...(readOnly === true ? { readOnly } : {}),
        })),
        ...plan.hostMounts.map(({ source, path, readOnly }) => ({
          hostPath: source,
          containerPath: path,
          ...(readOnly ? { readOnly } : {}),
        })),
      ],
      uploads: knownOnlyAsWhole(
        plan.uploads.map((upload) => ({
          file: upload.path,
          ["base64" in upload ? "contentBase64" : "content"]: contentOf(upload, infrastructure),
          permissions: "executable" in upload ? "0755" : "0644",
        })),
      ),
      ...logSettings(planned, host.connection),
      restart: plan.restart,
      destroyGraceSeconds: plan.stopGraceSeconds,
      // This checks only that the container starts. The readiness resource later checks that the process stays up,
      // and reports the cause if it exits.
      mustRun: true,
      ...(plan.role === "user" ? userArguments(plan) : {}),
    },
    host.names.options(host.key(plan.key), {
      ...containerOptions,
      ignoreChanges,
      ...((plan.secretEnv ?? plan.privateEnv) === undefined ? {} : { additionalSecretOutputs: ["envs"] }),
      ...host.options,
      parent,
      dependsOn: after,
    }),
  );
  host.took(container);
  return container;
}

/**
 * Makes a list unknown if a preview does not know a part of it. The provider marks the whole list as secret only once it
 * knows the secret, and `pulumi up --plan` would take that for a change, and print the list.
 */
function knownOnlyAsWhole<T>(list: T[]): pulumi.Input<T[]> {
  if (!pulumi.runtime.isDryRun()) return list;
  const whole = knownValue(pulumi.output(list)).then((known) => (known ? list : unknownOutput<T[]>()));
  return whole as Promise<T[]>;
}

/** Returns the resource that uploads a container's image. Undefined on the local engine. */
export function imageDelivery(
  planned: ContainerPlan,
  infrastructure: ClusterInfrastructure,
): ImageDelivery | undefined {
  const plan = asCreated(asRecreated(planned));
  return infrastructure.host(plan.host).image(plan.image, imageName(plan));
}

/**
 * Creates an `rshared` bind mount. A volume cannot be used, because Docker supports mount propagation only for bind
 * mounts.
 */
function sharedMount(path: string): docker.types.input.ContainerMount {
  return { type: "bind", source: path, target: path, bindOptions: { propagation: "rshared" } };
}

function imageName({ image, labels }: ContainerPlan): string {
  return labels[LABEL.image] ?? image;
}

/**
 * Returns a service's URL. The URL uses the host's address if the container is on the host network, and a port
 * published on loopback otherwise.
 */
export function serviceUrl(
  plan: ContainerPlan,
  container: docker.Container,
  scheme: "http" | "https",
): pulumi.Output<string> {
  const address = plan.network === "host" ? serviceAddress(plan) : publishedAddress(plan, container);
  return pulumi.interpolate`${scheme}://${address}`;
}

function networkOf(
  plan: ContainerPlan,
  infrastructure: ClusterInfrastructure,
): Pick<docker.ContainerArgs, "networkMode" | "networksAdvanced"> {
  if (plan.network === "host") return { networkMode: "host" };
  const aliases = [plan.hostname ?? plan.key, ...(plan.aliases ?? [])];
  if (plan.network === "bridge" && infrastructure.bridgeName !== undefined)
    return { networksAdvanced: [{ name: infrastructure.bridgeName, aliases }] };
  if (infrastructure.networkName === undefined)
    throw new Error(`${plan.key} is on a network that the plan does not have`);
  return {
    networksAdvanced: [{ name: infrastructure.networkName, aliases, ipv4Address: plan.address }],
  };
}

/** Lists the published ports in the order in which the provider reads them back. Any other order causes a diff. */
function portsOf({ publish }: ContainerPlan): pulumi.Unwrap<docker.types.input.ContainerPort>[] {
  const sorted = [...publish].sort((a, b) => a.port - b.port || (a.protocol < b.protocol ? -1 : 1));
  return sorted.map(({ port, protocol, at, on = "127.0.0.1" }) => ({
    internal: port,
    ...(at === undefined ? {} : { external: at }),
    ip: on,
    ...(protocol === "udp" ? { protocol } : {}),
  }));
}

/**
 * A container has no published ports between two restarts. If the provider saw it then, the address comes from the plan,
 * and the readiness check decides whether the node is broken.
 */
function publishedAddress(plan: ContainerPlan, container: docker.Container): pulumi.Output<string> {
  return container.ports.apply((ports) => {
    const external = [...(ports ?? []), ...portsOf(plan)].find(
      ({ internal, protocol }) => internal === plan.listen[0] && protocol !== "udp",
    )?.external;
    return external === undefined ? serviceAddress(plan) : `127.0.0.1:${external}`;
  });
}

function variablesOf(
  { env, secretEnv = {}, uploads }: ContainerPlan,
  infrastructure: ClusterInfrastructure,
): pulumi.Input<string[]> {
  const plain = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  const secret = Object.entries(secretEnv).flatMap(([name, file]) =>
    uploads
      .filter(({ path }) => path === file)
      .map((upload) => pulumi.interpolate`${name}=${contentOf(upload, infrastructure)}`),
  );
  const together = uploads.find(({ path }) => path === privateEnvFile);
  if (together === undefined) return secret.length === 0 ? plain : pulumi.all([...plain, ...secret]);
  return pulumi
    .all([contentOf(together, infrastructure), ...plain, ...secret])
    .apply(([json = "", ...others]) => [...others, ...privateVariables(json)]);
}

export function contentOf(upload: UploadPlan, infrastructure: ClusterInfrastructure): pulumi.Input<string> {
  if ("content" in upload) return upload.content;
  return "file" in upload ? infrastructure.file(upload.file) : infrastructure.secret(upload.secret);
}
