import { text } from "node:stream/consumers";
import { errorMessage } from "../base/errors";
import { linkOf, withHosts } from "../connection/host-links";
import { removeGuards } from "../engine/network-guard";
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
  const removed = await withHosts(hosts, async (links) => {
    const { engine } = linkOf(links, hosts[0].key);
    const names = await removeOrphans(cluster, process.env[noteVariable] ?? "", new Set(), engine);
    await removeGuards(engine, cluster);
    return names;
  });
  for (const name of removed) process.stderr.write(`removed ${name}, which an interrupted update had left\n`);
}

main().catch((error: unknown) => {
  process.stderr.write(`${errorMessage(error)}\n`);
  process.exitCode = 1;
});
