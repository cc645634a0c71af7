import { docker } from "../../core/engine/docker";
import { until } from "./until";

/** The parts of a master's state that tests use. */
export interface MasterState {
  readonly version: string;
  readonly pid: string;
  readonly slaves: readonly {
    readonly id: string;
    readonly hostname: string;
    readonly active: boolean;
    readonly version: string;
  }[];
}

/** Returns a container's `host:port` on its Docker network. */
export async function addressOf(container: string, port: number): Promise<string> {
  const ip = await docker([
    "inspect",
    "--format",
    "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}",
    container,
  ]);
  return `${ip.trim()}:${port}`;
}

/** Returns the state of the leading master, or undefined if none of these masters is the leader. */
export async function leadingState(
  masters: readonly string[],
): Promise<(MasterState & { address: string }) | undefined> {
  for (const address of masters) {
    // Query /health first, because Mesos can crash if its metrics are requested before it has finished
    // starting (see core/observation/observe.ts).
    if ((await get(`http://${address}/health`).catch(() => undefined))?.status !== 200) continue;
    const metrics = await getJson(`http://${address}/metrics/snapshot`);
    if ((metrics as Record<string, number> | undefined)?.["master/elected"] !== 1) continue;
    const state = ((await getJson(`http://${address}/state`)) ??
      (await getJson(`http://${address}/state.json`))) as MasterState | undefined;
    if (state !== undefined) return { ...state, address };
  }
  return undefined;
}

/** Like `until`, but polls less often, because the probe usually queries Docker or Mesos. */
export function eventually<T>(
  what: string,
  seconds: number,
  probe: () => Promise<T | undefined>,
): Promise<T> {
  return until(what, probe, seconds, 200);
}

async function getJson(url: string): Promise<unknown> {
  try {
    const response = await get(url);
    return response.status === 200 ? await response.json() : undefined;
  } catch {
    return undefined;
  }
}

function get(url: string): Promise<Response> {
  return fetch(url, { redirect: "manual", signal: AbortSignal.timeout(3000) });
}
