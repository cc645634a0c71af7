import { text } from "node:stream/consumers";
import type { HostPlan, TaskRemovalPlan } from "../model/plan";
import { DockerError } from "../engine/docker";
import { cleanHost } from "../engine/host-cleanup";
import { linkOf, withHosts } from "../connection/host-links";
import { HostError } from "../ssh/link";
import { agentOn, removeTaskContainers } from "../engine/task-containers";
import { listVolumes } from "../engine/docker-queries";
import { LABEL } from "../model/labels";
import { readHostRecord } from "../ssh/stored-login";
import { isSameHost } from "../model/logical-names";

/** The JSON that this program reads from stdin: the agent whose tasks are to be removed, and its host. */
interface Order extends Omit<TaskRemovalPlan, "host"> {
  readonly hosts: readonly [HostPlan];
}

/**
 * Entry point of the resource in components/removal-commands.ts. Reads its input from stdin. The verb is `remove` when the
 * agent is deleted permanently, and `none` otherwise.
 */
async function main(verb: string): Promise<void> {
  if (verb !== "remove") return;
  const order = JSON.parse(await text(process.stdin)) as Order;
  const [host] = order.hosts;
  await removeTasks(host, order).catch((error: unknown) => {
    // The update that deletes this resource may also be the one that gives its host a new address.
    const recorded = readHostRecord(order.volume.replace(/-agent-[\d-]+work-[^-]+$/, ""));
    const now = recorded.find((one) => host.kind === "ssh" && isSameHost(one, host) && one.ip !== host.ip);
    if (!(error instanceof HostError) || now === undefined) throw error;
    return removeTasks(now, order);
  });
}

async function removeTasks(host: HostPlan, { volume, cleanup, id }: Order): Promise<void> {
  await withHosts([host], async (links) => {
    const { engine } = linkOf(links, host.key);
    // The cluster may have expired long ago, and another stack may now have a volume of that name.
    const volumes = await listVolumes({ label: [LABEL.cluster] }, { engine });
    if (volumes.some(({ Name, Labels }) => Name === volume && Labels?.[LABEL.id] !== id)) return;
    // An agent that got a new id uses the work_dir and the cgroups already, and only its predecessor's tasks must go.
    const successor = await agentOn(volume, engine);
    for (const name of await removeTaskContainers(volume, engine, successor?.Created))
      process.stderr.write(`${name}, the container of a task, is removed\n`);
    if (cleanup === undefined || successor !== undefined) return;
    await cleanHost(volume, cleanup, engine).catch((error: unknown) => {
      // Report Docker errors as warnings, so that a leftover cgroup or a missing image cannot prevent the stack
      // from being destroyed.
      if (!(error instanceof DockerError)) throw error;
      process.stderr.write(`warning: cgroups or mounts of ${volume} may be left: ${error.message}\n`);
    });
  });
}

main(process.argv[2] ?? "").catch((error: unknown) => {
  process.stderr.write(`${error instanceof HostError ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
