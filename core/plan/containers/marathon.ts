import type { ClusterSpec, FlagValue, MarathonSpec } from "../../model/spec/spec";
import {
  marathonFileIsSecret,
  marathonFlagType,
  marathonFlagArguments,
} from "../../mesos/services/marathon-flags";
import { containerEnvironment } from "./environment";
import { imageOf } from "../../model/inputs";
import { nodeKey, type NodePlace } from "../../placement/addresses-and-ports";
import { common, type Planned, published, type ServiceContext } from "./container";
import { withTls } from "./security";
import { generatedUpload, passwordIn } from "../generated";
import type { UploadPlan } from "../../model/plan";
import { marathonPath, simulatedMarathonProgram } from "../../model/node-settings";

/** A file that a Marathon flag refers to. */
export interface MarathonFile {
  /** The name under which the plan refers to the file's content. */
  readonly name: string;
  readonly flag: string;
  readonly source: Exclude<FlagValue, string>;
  readonly secret: boolean;
}

/** Marathon's flags for `timings: fast`. They make it fail over within seconds and revive declined offers promptly. */
const fast: readonly (readonly [string, string])[] = [
  ["zk_session_timeout", "2000"],
  ["min_revive_offers_interval", "500"],
];

const passwordFile = "/etc/mesos-matrix/marathon-password";

/** Marathon's flags for `authentication: true`. Source: mesosphere/marathon docs/docs/framework-authentication.md. */
const authenticated: readonly (readonly [string, string])[] = [
  ["mesos_authentication", "true"],
  ["mesos_authentication_principal", "marathon"],
  ["mesos_authentication_secret_file", passwordFile],
];

/** Plans the containers of all Marathon instances. They need no volumes, because Marathon's state is in ZooKeeper. */
export function planMarathons(
  spec: ClusterSpec,
  marathon: MarathonSpec,
  { places, images, labels, zookeeper }: ServiceContext,
): Planned[] {
  const image = imageOf(images, "marathon");
  const zk = { mesos: zookeeper, marathon: `zk://${zookeeper.split("/")[2] ?? ""}${marathonPath}` };
  const { env } = containerEnvironment(marathon.env, "marathon");
  return Array.from({ length: marathon.count }, (_, i) => {
    const place = places.marathon(i + 1);
    return {
      volume: undefined,
      version: marathon.version,
      container: withTls(
        {
          ...common(spec, nodeKey.marathon(i + 1), "marathon", image, place, labels),
          // Only the simulator's entrypoint is overridden. A real Marathon image needs its own entrypoint, which starts
          // Java with JAVA_OPTS and has a different path in different releases.
          entrypoint: marathon.image.kind === "simulator" ? [simulatedMarathonProgram] : [],
          argv: marathonArgv(spec, marathon, place, zk),
          env: { ...image.env, ...marathonEnvironment(place), ...env },
          publish: published(place),
          mounts: [],
          uploads: marathonUploads(spec, marathon),
        },
        spec,
      ),
    };
  });
}

/**
 * Builds Marathon's arguments. Only flags that the release accepts are included, and the user's flags override our
 * defaults. Flags are never passed as variables, because the meaning of MARATHON_X differs between releases.
 */
function marathonArgv(
  spec: ClusterSpec,
  marathon: MarathonSpec,
  { address, network, ports }: NodePlace,
  zk: { readonly mesos: string; readonly marathon: string },
): string[] {
  const { version } = marathon;
  const ours: readonly (readonly [string, string])[] = [
    ["master", zk.mesos],
    ["zk", zk.marathon],
    // Use the IP address as the hostname, so that clients can reach Marathon without having to resolve a name.
    ["hostname", address],
    ["http_port", String(ports[0])],
    // If the container uses host networking, listen on one address rather than on all of the host's addresses.
    ...(network === "host" ? ([["http_address", address]] as const) : []),
    // Always run tasks as root. The default is Marathon's own user, which is `root` in images before 1.7 and `nobody`
    // in later images.
    ["mesos_user", "root"],
    ...(spec.authentication === true ? authenticated : []),
    ...(spec.timings === "fast" ? fast : []),
  ];
  const theirs = userFlags(marathon);
  const all = [...ours.filter(([name]) => theirs.every(([own]) => own !== name)), ...theirs];
  return all.flatMap(([name, value]) =>
    marathonFlagType(version, name) === undefined ? [] : marathonFlagArguments(version, name, value),
  );
}

/**
 * Sets the IP address that Marathon's libmesos binds to and advertises. Also sets the port if the container uses host
 * networking.
 */
function marathonEnvironment({ address, network, ports }: NodePlace): Record<string, string> {
  return {
    LIBPROCESS_IP: address,
    ...(network === "host" ? { LIBPROCESS_PORT: String(ports[1] ?? 0) } : {}),
  };
}

/** Lists the files that Marathon's flags refer to. */
export function marathonFiles(marathon: MarathonSpec | undefined): MarathonFile[] {
  return Object.entries(marathon?.flags ?? {}).flatMap(([flag, source]): MarathonFile[] =>
    typeof source === "string"
      ? []
      : [
          {
            name: `marathon.flags.${flag}`,
            flag,
            source,
            secret: "secret" in source || marathonFileIsSecret(flag),
          },
        ],
  );
}

function marathonUploads({ authentication }: ClusterSpec, marathon: MarathonSpec): UploadPlan[] {
  const own = marathonFiles(marathon).map(({ name, flag, secret }): UploadPlan =>
    secret ? { path: filePath(flag), secret: name } : { path: filePath(flag), file: name },
  );
  if (authentication !== true) return own;
  const template = passwordIn("marathon");
  return [...own, generatedUpload(passwordFile, "password of Marathon", { kind: "text", template })];
}

function userFlags({ flags }: MarathonSpec): [string, string][] {
  return Object.entries(flags).map(([name, value]) => [
    name,
    typeof value === "string" ? value : filePath(name),
  ]);
}

function filePath(flag: string): string {
  return `/etc/mesos-matrix/marathon/${flag}`;
}
