import { httpGet } from "../../engine/http-get";
import type { Endpoints } from "./endpoints";

/**
 * Whether all masters answer, and none was asked by a framework.
 * @param seconds that the test took: a master that started again since then does not know
 */
export async function wasUnused({ masters }: Endpoints, seconds: number): Promise<boolean> {
  const counts = masters.map(async ({ published }) => {
    if (published === undefined) return 1;
    const route = { port: Number(published.split(":")[1]) };
    // A Mesos that has no /health yet can crash on its metrics: see readiness/observe.ts.
    if ((await httpGet(route, "/health")).status !== 200) return 1;
    const { body } = await httpGet(route, "/metrics/snapshot");
    const metrics = JSON.parse(body) as Readonly<Record<string, number>>;
    if ((metrics["master/uptime_secs"] ?? seconds) < seconds) return 1;
    const of = (kind: string): number => metrics[`master/messages_${kind}_framework`] ?? 1;
    return of("register") + of("reregister");
  });
  return (await Promise.all(counts).catch(() => [1])).every((count) => count === 0);
}
