import { advise } from "../base/advice";
import { PreconditionError } from "../base/errors";
import { list, plural } from "../base/text";
import { linkOf, withHosts } from "../connection/host-links";
import { resourcesCheckpoint } from "../mesos/agent-recovery";
import type { ClusterPlan } from "../model/plan";
import { runInWorkDir } from "./work-dir";

/**
 * Checks the agents that are to lose resources although no master lists their reservations. If those did not fit, the
 * agent could not start again, and emptying its work_dir on a guess would delete data.
 * @throws PreconditionError if the work_dir of one shows that it has any
 */
export async function requireNoHiddenReservations(
  running: ClusterPlan,
  keys: readonly string[],
): Promise<void> {
  const { cluster, readiness } = running;
  const script = `[ ! -s ${resourcesCheckpoint.path} ] || echo reserved`;
  const reserved: string[] = [];
  for (const { key, container, host } of readiness.nodes.filter((node) => keys.includes(node.key))) {
    const output = await withHosts(
      running.hosts.filter((one) => one.key === host),
      (links) => runInWorkDir(cluster, container, script, linkOf(links, host).engine),
    );
    if (output?.includes("reserved") === true) reserved.push(key);
  }
  if (reserved.length === 0) return;
  throw new PreconditionError(
    [
      `nothing changed: no master lists the reservations of ${list(reserved)}, so they may not fit in ${plural(reserved.length, "its", "their")} new resources`,
      `first repair ${cluster} with the old resources (see ${advise("status", cluster)}), then try again`,
    ].join("\n"),
  );
}
