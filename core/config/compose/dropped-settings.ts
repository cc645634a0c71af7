// Lists what `init` does not carry over from a service that a node replaces. A setting that is unknown here is listed.
import { posix } from "node:path";
import { mappingAt } from "./file-text";
import { mesosUrls, type ServiceWithRole } from "./roles";
import { mesosProgram } from "./service-facts";

export interface Dropped {
  /** The settings that a cluster lacks. */
  readonly leftOut: string[];
  /** The addresses, folders and rights for which every node has values of its own. */
  readonly replaced: string[];
}

interface Mount {
  readonly type: string;
  readonly source: string;
  readonly target: string;
}

const ofEveryNode =
  /^(?:--(?:zk|master|quorum|ip|port|hostname|advertise_\w+|work_dir|log_dir)|LIBPROCESS_IP|PATH|ZOO_(?:MY_ID|SERVERS)|ports|expose|networks|network_mode|restart|healthcheck|depends_on|links|the mount (?:\/sys(?:\/.*)?|.*\/docker\.sock))$/;

/** The keys that are listed by their parts, and those that give the nodes their names and their number. */
const readKeys = [
  "image",
  "build",
  "command",
  "entrypoint",
  "environment",
  "volumes",
  "container_name",
  "hostname",
  "scale",
  "profiles",
];

/**
 * @param carried the names of the flags that the cluster gets
 * @param path the cluster's ZooKeeper path
 */
export function droppedSettings(one: ServiceWithRole, carried: readonly string[], path: string): Dropped {
  const { flags, keys, commands, buildFolder } = one;
  const files = carried.map((name) => flags[name]?.replace(/^["']?(?:file:\/\/)?|["']$/g, ""));
  const isZookeeper = one.role === "zookeeper";
  const others = commands.filter((words) => !words.some((word) => mesosProgram.test(word)));
  const all = [
    ...Object.keys(flags).flatMap((name) => (carried.includes(name) ? [] : `--${name}`)),
    ...urlParts(one, path),
    // Those of Mesos are among the flags.
    ...Object.keys(mappingAt(keys, "environment")).filter((name) => !name.startsWith("MESOS_")),
    ...mountsOf(one).flatMap(({ target }) => (files.includes(target) ? [] : `the mount ${target}`)),
    ...Object.keys(keys).filter((key) => !readKeys.includes(key) && hasEffect(key, keys)),
    ...(others.some(([first = ""]) => isZookeeper || !first.startsWith("-")) ? ["its command"] : []),
    buildFolder === undefined ? "its image" : "what its Dockerfile installs",
  ];
  return {
    leftOut: all.filter((name) => !ofEveryNode.test(name)),
    replaced: all.filter((name) => ofEveryNode.test(name)),
  };
}

/** Returns the mounted folder or file that has a path of the container in it. */
export function mountOf(one: ServiceWithRole, path: string): Mount | undefined {
  return mountsOf(one).findLast(
    ({ type, target }) => type === "bind" && `${path}/`.startsWith(posix.join(target, "/")),
  );
}

function mountsOf({ keys }: ServiceWithRole): Mount[] {
  return (keys.volumes ?? []) as Mount[];
}

/** Compose adds the default network to every service, and the replicas become a count. */
function hasEffect(key: string, keys: ServiceWithRole["keys"]): boolean {
  const besides = (name: string): boolean =>
    Object.entries(mappingAt(keys, key)).some(
      ([inner, value]) => inner !== name && value !== null && JSON.stringify(value) !== "{}",
    );
  if (key === "deploy") return besides("replicas");
  return key === "networks" ? besides("") : keys[key] !== null && !key.startsWith("x-");
}

/** A node has ZooKeeper's servers in its own URL, but no login, and only the cluster's path. */
function urlParts(one: ServiceWithRole, path: string): string[] {
  const flag = one.role === "masters" ? "zk" : "master";
  const url = one.role === "zookeeper" ? "" : (one.flags[flag] ?? "");
  const [parsed] = mesosUrls([one]);
  const hasOtherPath = parsed === undefined ? /^["']?(?:file:|\/|\$)/.test(url) : parsed.path !== path;
  return [
    ...(hasOtherPath ? [`the ZooKeeper path in --${flag}`] : []),
    ...(/zk:\/\/[^/]*@/.test(url) ? [`the login in --${flag}`] : []),
  ];
}
