import { text } from "node:stream/consumers";
import { errorMessage } from "../base/errors";
import { linkOf, withHosts } from "../connection/host-links";
import { noteVariable, removeOrphans } from "../engine/orphans";
import type { HostPlan } from "../model/plan";

/** The JSON that this program reads from stdin. */
interface Order {
  readonly cluster: string;
  readonly hosts: readonly [HostPlan];
}

/** Entry point of the resource in components/removal-commands.ts, which runs it only when it is deleted. */
async function main(): Promise<void> {
  const { cluster, hosts } = JSON.parse(await text(process.stdin)) as Order;
  const removed = await withHosts(hosts, (links) =>
    removeOrphans(cluster, process.env[noteVariable] ?? "", new Set(), linkOf(links, hosts[0].key).engine),
  );
  for (const name of removed) process.stderr.write(`removed ${name}, which an interrupted update had left\n`);
}

main().catch((error: unknown) => {
  process.stderr.write(`${errorMessage(error)}\n`);
  process.exitCode = 1;
});
