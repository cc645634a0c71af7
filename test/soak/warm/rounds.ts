// `npm run test:soak -- warm [-- ROUNDS]` runs messy-test.ts repeatedly on the same two reused clusters. It fails if
// a round finds leftovers from the previous round, if a cluster had to be replaced, or if memory or disk use
// has grown.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { docker } from "../../../core/engine/docker";
import { inspectContainers, listContainers } from "../../../core/engine/docker-queries";
import { labelled } from "../../helpers/harness";
import { fullCluster, messyTest, Project } from "../../helpers/warm-project";

const rounds = Number(process.argv[2] ?? 50);
/**
 * The first round that counts towards memory and disk growth. Earlier rounds are ignored, because a process
 * needs a few rounds to reach a steady size.
 */
const settled = Math.ceil(rounds / 5);

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

/** Measures the resources that the idle clusters use between tests. */
async function usage(project: Project): Promise<Record<string, number>> {
  const clusters = project.clusters();
  const labels = clusters.map((name) => `mesos-matrix.cluster=${name}`);
  const ids = (await Promise.all(labels.map((one) => listContainers({ label: [one] }))))
    .flat()
    .map(({ id }) => id);
  // `docker stats` reports 0 on engines without a memory cgroup, so add up the resident size of the processes.
  const tables = await Promise.all(ids.map((id) => docker(["top", id, "-o", "pid,rss"])));
  const memory = [...tables.join("\n").matchAll(/^ *\d+ +(\d+)/gm)].map(([, rss]) => Number(rss));
  assert.ok(memory.length >= ids.length, tables.join("\n"));
  const disk = (await inspectContainers(ids)).map(async ({ Id, Mounts, HostConfig }) => {
    const volumes = Mounts.filter(({ Source }) => Source?.includes("/volumes/")).map(
      (one) => one.Destination,
    );
    const du = volumes.length === 0 ? "" : await docker(["exec", Id, "du", "-sk", ...volumes]);
    const layer = Number(await docker(["inspect", "--size", "--format", "{{.SizeRw}}", Id]));
    // An idle recorder keeps no log.
    const log = HostConfig.LogConfig?.Type === "none" ? "" : await docker(["logs", Id], { both: true });
    return sum([...du.matchAll(/^\d+/gm)].map(Number)) + (layer + log.length) / 1024;
  });
  const resident = (pid: number): number =>
    Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
  const mounts = readFileSync("/proc/self/mountinfo", "utf8").split("\n");
  return {
    "containers, networks and volumes": (await Promise.all(labels.map(labelled))).flat().length,
    mounts: mounts.filter((line) => clusters.some((name) => line.includes(name))).length,
    "memory of containers, KiB": sum(memory),
    "memory of caretakers, KiB": sum(
      (await Promise.all(clusters.map((name) => project.pid(name, "caretaker")))).map(resident),
    ),
    "disk of containers, KiB": sum(await Promise.all(disk)),
    "disk of the state folder, KiB": Number.parseInt(
      execFileSync("du", ["-sk", project.state]).toString(),
      10,
    ),
  };
}

async function main(): Promise<void> {
  await using project = new Project();
  project.write({
    versions: ["1.4.3", "1.11.0"],
    cluster: fullCluster,
    command: messyTest,
    test: { timeout: "5m" },
  });
  let before: Record<string, number> = {};
  // The first run creates the clusters.
  for (let round = 0; round <= rounds; round++) {
    const cells = await project.run();
    assert.deepEqual(
      cells.map(({ reused }) => reused),
      [round > 0, round > 0],
      JSON.stringify(cells.map(({ events }) => events)),
    );
    for (const { cluster } of cells) await project.reaches(cluster, "ready");
    process.stderr.write(`round ${round} of ${rounds} passed\n`);
    if (round % settled !== 0 || round === 0 || round === rounds) continue;
    const now = await usage(project);
    if (round === settled) before = now;
    process.stderr.write(`${JSON.stringify(now)}\n`);
  }
  const rows = Object.entries(await usage(project)).map(([what, now]) => ({
    what,
    now,
    then: before[what] ?? 0,
  }));
  process.stdout.write(`after round ${settled} -> after round ${rounds}\n`);
  for (const { what, now, then } of rows)
    process.stdout.write(`${what}: ${then.toFixed(0)} -> ${now.toFixed(0)}\n`);
  // Allow sizes to grow by 20%, because they vary each time a process starts. Counts must not grow at all.
  const grown = rows.filter(({ what, now, then }) => !(now <= then * (what.endsWith("KiB") ? 1.2 : 1)));
  assert.deepEqual(grown, []);
}

void main();
