// Decides which services of a Compose file are its Mesos and that Mesos' ZooKeeper, which a cluster's nodes replace.
import { posix } from "node:path";
import { zookeeperPathRule } from "../../model/spec/zookeeper-path";
import { stringsOf, valueAt } from "../../base/json";
import type { ReplacedSection } from "../../model/spec/spec";
import { mappingAt } from "./file-text";
import { mesosProgram, serviceAt, wordsIn, type ServiceFacts } from "./service-facts";
import { sum } from "../../base/collections";

export const nodeRoles: readonly ReplacedSection[] = ["masters", "agents", "zookeeper"];

/** The services that the user has given each role. A role without a list is recognised. */
export type WrittenRoles = Readonly<Partial<Record<ReplacedSection, readonly string[] | undefined>>>;

export interface ServiceWithRole extends ServiceFacts {
  /** Undefined for a service that no node replaces. */
  readonly role: ReplacedSection | undefined;
}

/** @param kept the services that the user has asked for by name */
export function withRoles(
  all: readonly ServiceFacts[],
  written: WrittenRoles,
  kept: readonly string[],
): ServiceWithRole[] {
  const decided = (one: ServiceFacts, guess: ReplacedSection | undefined): ServiceWithRole => {
    const mayGuess = guess !== undefined && written[guess] === undefined && !kept.includes(one.service);
    const given = nodeRoles.find((role) => written[role]?.includes(one.service));
    return { ...one, role: given ?? (mayGuess ? guess : undefined) };
  };
  const services = all.map((one) => decided(one, mesosRole(one)));
  const ensemble = ensembleOfMesos(services);
  return services.map((one) => (ensemble.includes(one) ? decided(one, "zookeeper") : one));
}

/** Lists the ZooKeeper URLs that the file's masters and agents are given. */
export function mesosUrls(all: readonly ServiceWithRole[]): { servers: string[]; path: string }[] {
  return all.flatMap(({ role, flags }) => {
    const url = role === "masters" ? flags.zk : role === "agents" ? flags.master : undefined;
    const [, servers, path = ""] = /^["']?zk:\/\/(?:[^@/]*@)?([^/]*)([^"']*?)\/?["']?$/.exec(url ?? "") ?? [];
    return servers === undefined ? [] : { servers: servers.split(","), path };
  });
}

/** Returns the ZooKeeper path of the file's Mesos, if it shows one that a cluster can have. The masters decide. */
export function mesosPath(all: readonly ServiceWithRole[]): string | undefined {
  const [url] = [...mesosUrls(all.filter(({ role }) => role === "masters")), ...mesosUrls(all)];
  return url !== undefined && zookeeperPathRule(url.path) === undefined ? url.path : undefined;
}

export function isZookeeper(one: ServiceFacts): boolean {
  const name = /(?:^|[-_.])(?:zookeeper|zk|zoo|exhibitor)(?:[-_]?(?:\d+|server))?$/i;
  return (
    [one.service, ...imageNames(one)].some((text) => name.test(text)) ||
    one.commands.flat().some((word) => word.endsWith("zkServer.sh"))
  );
}

const signs = [
  { role: "masters", word: "(?:master|local|mini)", port: 5050, flags: ["quorum", "registry"] },
  {
    role: "agents",
    word: "(?:agent|slave)",
    port: 5051,
    flags: ["containerizers", "isolation", "launcher", "resources"],
  },
] as const;

/** A scheduler often runs in a Mesos image for the sake of libmesos, and has MESOS_MASTER, so neither proves much. */
function mesosRole(one: ServiceFacts): ReplacedSection | undefined {
  const { service, commands, flags } = one;
  // An agent that the user points at our masters is meant to run beside ours.
  if (flags.master?.includes("${MESOS_MATRIX_") === true && !("quorum" in flags)) return undefined;
  const programs = commands.flatMap(([first = "", second = "", third = "--"]) =>
    // A wrapper may start Mesos, but `wait-for mesos-master 5050` only names a host.
    /entrypoint|init/.test(first) && third.startsWith("--") ? second : first,
  );
  const program = programs.map((word) => mesosProgram.exec(word)?.[1]).find((word) => word !== undefined);
  if (program !== undefined) return /master|local/.test(program) ? "masters" : "agents";
  const hasOwnProgram = programs.some((word) => !word.startsWith("-"));
  const images = imageNames(one);
  // Few schedulers manage cgroups.
  const hasCgroups = stringsOf(one.keys.volumes).includes("/sys/fs/cgroup");
  const scores = signs.map(({ role, word, port, flags: typical }) => {
    const number = "(?:[-_.]?\\d+|[-_](?:one|two|three|[a-e]))?$";
    const fullName = new RegExp(`(?:^|[-_./])mesos[-_./]?${word}${number}`, "i");
    const shortName = new RegExp(`^(?:${word}|mesos)${number}`, "i");
    const isGivenMesos = role === "masters" ? "zk" in flags : "master" in flags;
    const hasFlags = typical.some((flag) => flag in flags) || (isGivenMesos && "work_dir" in flags);
    const hasName = shortName.test(service) || fullName.test(service);
    const named = [...images, ...one.images.map(repositoryOf)].filter((text) => fullName.test(text));
    // A longer name, such as jenkins-mesos-master, may be a framework's. It counts only beside a setting of this role.
    const hasSetting =
      hasFlags ||
      isGivenMesos ||
      one.ports.some(({ target }) => target === port) ||
      (role === "agents" && hasCgroups);
    const plainName = new RegExp(`(?:^|/)(?:docker(?:file)?[-_.])?mesos[-_./]?${word}${number}`, "i");
    const hasImage = named.some((text) => hasSetting || plainName.test(text));
    const points = [
      // A longer name may be that of a helper, such as wait-for-mesos-master.
      fullName.test(service) && /^mesos/i.test(service) ? 2 : Number(hasName),
      hasImage
        ? hasOwnProgram
          ? Number(hasName)
          : 2
        : Number(images.includes("mesos") && (hasName || !hasOwnProgram)),
      Number(hasFlags),
      role === "agents" && hasCgroups && (hasImage || /\/(?:agent|slave)$/.test(one.buildFolder ?? ""))
        ? 2
        : 0,
    ];
    return { role, score: sum(points) };
  });
  return scores.toSorted((a, b) => b.score - a.score).find(({ score }) => score >= 2)?.role;
}

/** Finds the ZooKeeper servers that the file's Mesos uses. Any others serve something else, and stay. */
function ensembleOfMesos(all: readonly ServiceWithRole[]): ServiceWithRole[] {
  const mesos = all.filter(({ role }) => role === "masters" || role === "agents");
  if (!mesos.some(({ role }) => role === "masters")) return [];
  const others = all.filter((one) => !mesos.includes(one));
  const candidates = others.filter(isZookeeper);
  const namedBy = ({ keys }: ServiceFacts): ServiceWithRole[] =>
    wordsIn([keys.environment, keys.command, Object.keys(mappingAt(keys, "depends_on"))]).flatMap(
      (word) => serviceAt(word, candidates) ?? [],
    );
  const serving = (server: string): ServiceWithRole[] => {
    const [host = "", port = "2181"] = server.split(":");
    const found =
      serviceAt(host, others) ??
      others.find(({ ports }) => ports.some(({ published }) => published === Number(port)));
    if (found !== undefined) return [found];
    const onHost = candidates.filter(({ usesHostNetwork }) => usesHostNetwork);
    const withPort = onHost.filter(({ keys }) => wordsIn(keys.environment).includes(port));
    return withPort.length > 0 ? withPort : onHost;
  };
  const given = mesosUrls(all).flatMap(({ servers }) => servers.flatMap(serving));
  // The masters' URL may be in their image, so the file then only has their dependencies, and the frameworks' URLs.
  const ofFrameworks = stringsOf(others.map(({ keys }) => keys)).flatMap(
    (text) => /zk:\/\/([^/\s]+)\/mesos(?![\w/-])/.exec(text)?.[1]?.split(",") ?? [],
  );
  const found = given.length > 0 ? given : [...mesos.flatMap(namedBy), ...ofFrameworks.flatMap(serving)];
  return [...found, ...found.flatMap(namedBy)];
}

/** Lists the last parts of a service's image name, Dockerfile and build stage. Its folder may be the checkout, whose name means nothing. */
function imageNames({ keys, images }: ServiceFacts): string[] {
  const build = stringsOf([valueAt(keys, ["build", "dockerfile"]), valueAt(keys, ["build", "target"])]);
  return [...images.map(repositoryOf), ...build].map((name) =>
    posix.basename(name.replace(/[./]Dockerfile$/, "")),
  );
}

function repositoryOf(image: string): string {
  return image.replace(/(?::[^/]*)?(?:@.*)?$/, "");
}
