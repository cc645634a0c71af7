import type { ClusterSpec } from "../../model/spec/spec";
import { defaultZookeeper, zookeeperTraits } from "../../mesos/services/zookeeper";
import { cgroupCrashFlags } from "../../mesos/services/zookeeper-java";
import type { NodePlace } from "../../placement/addresses-and-ports";
import type { UploadPlan } from "../../model/plan";
import { firstMembers, membersProgram, membersScript } from "./zookeeper-members";

/** ZooKeeper's tickTime in milliseconds. The minimum session timeout is two ticks. */
const tick = { default: 2000, fast: 500 };

/**
 * ZooKeeper's JVM flags. All servers start at the same time with the same static member list. The election timeouts are
 * therefore short, so that the first server stops waiting soon after the others have started (zookeeperAdmin:
 * cnxTimeout, maxNotificationInterval).
 */
export const zookeeperJvmFlags =
  "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 " +
  "-Dzookeeper.cnxTimeout=1000 -Dzookeeper.fastleader.maxNotificationInterval=1000 " +
  cgroupCrashFlags;

/**
 * The commands that only read (zookeeperAdmin, "The Four Letter Words"). A release ignores those that it lacks. The others are
 * `crst` and `srst`, which reset statistics, and `stmk`, which sets the trace mask.
 */
export const fourLetterWords =
  "conf cons dirs dump envi gtmk hash isro mntr ruok srvr stat wchc wchp wchs".split(" ");

/**
 * Whether servers can join and leave a running ensemble. This requires ZooKeeper 3.5 or later and no image of the user's.
 */
export function canChangeMembers({ zookeeper: { version = defaultZookeeper, image } }: ClusterSpec): boolean {
  return (
    (image === undefined || image.kind === "apache") && zookeeperTraits(version)?.dynamicConfig !== false
  );
}

/** A server's entry in the member list. */
export function memberOf(place: NodePlace, number: number): string {
  return `${serverOf(place, number)}:participant;${clientAddress(place)}`;
}

/**
 * Builds the configuration files for one server of an ensemble.
 * @param dynamicMembers whether the members can change at runtime
 */
export function zookeeperFiles(
  spec: ClusterSpec,
  all: readonly NodePlace[],
  self: NodePlace,
  dynamicMembers: boolean,
): UploadPlan[] {
  const version = spec.zookeeper.version ?? defaultZookeeper;
  const dynamic = zookeeperTraits(version)?.dynamicConfig ?? true;
  const common = [
    `tickTime=${tick[spec.timings]}`,
    "initLimit=10",
    "syncLimit=5",
    "dataDir=/data",
    // Lift the default limit of 60 connections per address, because all schedulers and tests on this machine share one
    // address.
    "maxClientCnxns=0",
    "admin.enableServer=false",
    `4lw.commands.whitelist=${fourLetterWords.join(",")}`,
  ];
  // If the container uses host networking, listen on one address rather than on all of the host's addresses.
  const bound = self.network === "host" ? [`clientPortAddress=${self.address}`] : [];
  const client = [`clientPort=${self.ports[0]}`, ...bound];
  if (all.length === 1 && !dynamicMembers) return [file("/conf/zoo.cfg", [...common, ...client])];
  if (!dynamic) {
    const servers = all.map((place, i) => serverOf(place, i + 1));
    return [file("/conf/zoo.cfg", [...common, ...client, ...servers])];
  }
  return [
    file("/conf/zoo.cfg", [
      ...common,
      "standaloneEnabled=false",
      "reconfigEnabled=true",
      "dynamicConfigFile=/conf/zoo.cfg.dynamic",
    ]),
    file(
      firstMembers,
      all.map((place, i) => memberOf(place, i + 1)),
    ),
    ...(dynamicMembers ? [{ path: membersProgram, content: membersScript, executable: true } as const] : []),
  ];
}

function serverOf({ address, ports: [, peers, elections] }: NodePlace, number: number): string {
  return `server.${number}=${address}:${peers ?? 0}:${elections ?? 0}`;
}

function clientAddress({ network, address, ports }: NodePlace): string {
  return `${network === "host" ? address : "0.0.0.0"}:${ports[0]}`;
}

function file(path: string, lines: readonly string[]): UploadPlan {
  return { path, content: `${lines.join("\n")}\n` };
}
