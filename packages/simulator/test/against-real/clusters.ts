import { apacheImage } from "../../../../core/images/sources/apache/apache";
import { apacheVersions } from "../../../../core/mesos/images/apache";
import { quietOptions } from "../../../../test/helpers/harness";
import { leaderOf, Programs, registered, type Program } from "../integration/programs";

/**
 * The releases of which a real one is asked: `RELEASES=all`, or some of them; the oldest and the newest where it is not set.
 * Real ones run on x86-64 only.
 */
export function releases(): readonly string[] {
  if (process.arch !== "x64") return [];
  const all = apacheVersions();
  const { RELEASES: wanted = `${all[0] ?? ""},${all.at(-1) ?? ""}` } = process.env;
  return wanted === "all" ? all : wanted.split(",");
}

/** A master and two agents of a release. */
export interface Cluster {
  readonly master: Program;
  readonly agent: Program;
}

/** Runs `compare` with a real and a simulated cluster that were started with the same flags. */
export async function withBoth(
  tag: string,
  masterFlags: readonly string[],
  compare: (real: Cluster, simulated: Cluster) => Promise<void>,
): Promise<void> {
  const image = await apacheImage(tag, quietOptions);
  await using ofReal = new Programs(image.id);
  await using ofSimulated = new Programs();
  const [real, simulated] = await Promise.all(
    [ofReal, ofSimulated].map((programs) => cluster(programs, tag, masterFlags)),
  );
  if (real !== undefined && simulated !== undefined) await compare(real, simulated);
}

/** What the image sets for its agents, the simulated ones are told. */
const OF_IMAGE = {
  MESOS_LAUNCHER: "posix",
  MESOS_DOCKER_KILL_ORPHANS: "false",
};

async function cluster(programs: Programs, tag: string, masterFlags: readonly string[]): Promise<Cluster> {
  const master = await programs.start("mesos-master", { tag, flags: masterFlags });
  const flags = ["--resources=cpus:8;mem:8192;disk:10000;ports:[31000-31099]"];
  const url = `127.0.0.1:${master.port}`;
  const agents = await Promise.all([1, 2].map(() => programs.agent({ tag, flags, env: OF_IMAGE }, url)));
  await leaderOf([master], 2);
  await Promise.all(agents.map(registered));
  return { master, agent: agents[0] ?? master };
}
