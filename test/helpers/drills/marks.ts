import { readFileSync, readdirSync } from "node:fs";
import * as path from "node:path";
import { drillToolsImage } from "../../../core/images/sources/helper-images";
import { docker } from "../../../core/engine/docker";
import { quietOptions, type Running } from "../harness";

/**
 * Queries Docker and the kernel for the active faults in a local cluster. Returns entries like `master-1
 * paused`.
 * @param ofMasters whether to list the firewall rules of the masters instead of those of the agents
 */
export async function marksOn(cluster: string, ofMasters = false): Promise<string[]> {
  const filters = [
    "--filter",
    `label=mesos-matrix.cluster=${cluster}`,
    "--filter",
    "label=mesos-matrix.node",
  ];
  const listed = await docker([
    "ps",
    "--all",
    ...filters,
    "--format",
    '{{.Label "mesos-matrix.node"}} {{.State}}',
  ]);
  const marks: string[] = [];
  for (const line of listed.trim().split("\n").sort()) {
    const [node = "", state] = line.split(" ");
    if (state === "paused" || state === "exited") marks.push(line);
    if (state !== "running" || !node.startsWith(ofMasters ? "master" : "agent")) continue;
    const container = `${cluster}-${node}`;
    if (!ofMasters && !/ mesos-agent$/m.test(await docker(["top", container, "-o", "pid,comm"])))
      marks.push(`${node} idle`);
    const { id } = await drillToolsImage(quietOptions);
    const access = ["--network", `container:${container}`, "--cap-add", "NET_ADMIN"];
    const tables = await docker(["run", "--rm", ...access, id, "nft", "list", "tables"]);
    if (tables.includes("drill")) marks.push(`${node} filtered`);
  }
  return marks;
}

/** Kills a drill command and its watchdog process, so that nothing undoes the injected fault. */
export async function killWithWatchdog(drill: Running): Promise<void> {
  for (const pid of childrenOf(drill.child.pid ?? 0)) process.kill(pid, "SIGKILL");
  drill.child.kill("SIGKILL");
  await drill.ended;
}

function childrenOf(pid: number): number[] {
  const folder = `/proc/${pid}/task`;
  return readdirSync(folder)
    .flatMap((task) => readFileSync(path.join(folder, task, "children"), "utf8").split(" "))
    .filter((word) => word !== "")
    .map(Number);
}
