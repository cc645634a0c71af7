import { httpGet } from "../../engine/http-get";
import type { Endpoints } from "./endpoints";

/**
 * Whether the cluster was unused, meaning that all masters respond and no framework has contacted any of them.
 * @param seconds the test's duration, used to detect a master that restarted and so lost its counters
 */
export async function wasUnused({ masters }: Endpoints, seconds: number): Promise<boolean> {
  const counts = masters.map(async ({ published }) => {
    if (published === undefined) return 1;
    const route = { port: Number(published.split(":")[1]) };
    // Check /health first, because Mesos can crash if it gets a metrics request before it is healthy. See
    // readiness/observe.ts.
    if ((await httpGet(route, "/health")).status !== 200) return 1;
    const { body } = await httpGet(route, "/metrics/snapshot");
    const metrics = JSON.parse(body) as Readonly<Record<string, number>>;
    if ((metrics["master/uptime_secs"] ?? seconds) < seconds) return 1;
    const of = (kind: string): number => metrics[`master/messages_${kind}_framework`] ?? 1;
    return of("register") + of("reregister");
  });
  return (await Promise.all(counts).catch(() => [1])).every((count) => count === 0);
}
