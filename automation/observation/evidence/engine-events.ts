import { LABEL } from "../../../core/model/labels";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { appendFileSync, mkdirSync } from "node:fs";
import type { Socket } from "node:net";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { apiVariable, docker } from "../../../core/engine/docker";
import { startProgram } from "../../../core/system/program";
import type { EngineEvent } from "./evidence";
import { parseJson } from "../../../core/base/json";
import { tryReadText } from "../../../core/system/try-read";

/** Docker's events for a cell's containers, one JSON object per line. Stored next to the cell's logs. */
export const engineEventsFile = "engine-events.jsonl";

/**
 * The maximum size of a cell's event file. A limit is needed because a container in a restart loop emits events
 * indefinitely.
 */
const maxBytes = 4 * 1024 * 1024;

interface RawEvent {
  readonly Action?: string;
  readonly timeNano?: number;
  readonly Actor?: { readonly Attributes?: Readonly<Record<string, string>> };
}

export interface Listening {
  stop(): void;
}

/**
 * Records Docker's container events for all cells during a run, because the engine retains only the last 256
 * events. Each event is written to its cluster's folder.
 * @param label the label that selects the containers, such as `mesos-matrix.run=1f2e3d4c`
 * @param folder the run's folder, which has a subfolder for each cluster
 * @param subfolderOf names a cluster's subfolder, or returns undefined to drop the event
 */
export function listenToEngine(
  label: string,
  folder: string,
  subfolderOf: (cluster: string) => string | undefined = (cluster) => cluster,
): Listening {
  const args = [
    "events",
    "--filter",
    "type=container",
    "--filter",
    `label=${label}`,
    "--format",
    "{{json .}}",
  ];
  // If the docker client or the engine is unavailable, no events are recorded. That error is not reported here,
  // because every cell runs into the same problem and reports it.
  const { child } = startProgram("docker", args, { env: apiVariable() });
  const { stdout } = child as ChildProcessWithoutNullStreams;
  // A script that never stops its cluster must still exit. The client then ends on its broken pipe.
  child.unref();
  for (const pipe of child.stdio) (pipe as Socket | null)?.unref();
  const written = new Map<string, number>();
  createInterface({ input: stdout }).on("line", (line) => {
    const cluster = clusterOf(line);
    const subfolder = cluster === undefined ? undefined : subfolderOf(cluster);
    if (subfolder === undefined) return;
    const bytes = (written.get(subfolder) ?? 0) + Buffer.byteLength(line) + 1;
    if (bytes > maxBytes) return;
    written.set(subfolder, bytes);
    try {
      mkdirSync(path.join(folder, subfolder), { recursive: true });
      appendFileSync(path.join(folder, subfolder, engineEventsFile), `${line}\n`);
    } catch {
      // Ignore write errors, so that a full disk does not end the run. The logs can still be used for diagnosis.
    }
  });
  return { stop: () => void child.kill() };
}

/** Reads a cluster's recorded events, skipping truncated lines. Returns an empty list if the file is missing. */
export function readEngineEvents(file: string): EngineEvent[] {
  return eventsIn(tryReadText(file) ?? "");
}

/**
 * Fetches a cluster's recent events from a remote Docker engine. This is needed because events from remote
 * engines are not recorded during the run.
 * @param engine the engine's address
 */
export async function pastEngineEvents(cluster: string, engine: string): Promise<EngineEvent[]> {
  const filter = ["--filter", "type=container", "--filter", `label=${LABEL.cluster}=${cluster}`];
  // Pass an exact timestamp. The docker client rounds a relative time such as `0s` down to a whole second,
  // which would drop the latest events.
  const now = new Date().toISOString();
  const words = ["events", "--since", "24h", "--until", now, ...filter, "--format", "{{json .}}"];
  return eventsIn(await docker(words, { engine }));
}

function eventsIn(text: string): EngineEvent[] {
  return text.split("\n").flatMap((line) => {
    const event = parseJson(line) as RawEvent | undefined;
    const attributes = event?.Actor?.Attributes ?? {};
    if (event?.Action === undefined || event.timeNano === undefined) return [];
    if (attributes[LABEL.role] === "recorder") return [];
    return [
      {
        at: new Date(event.timeNano / 1e6).toISOString(),
        node: attributes[LABEL.node] ?? attributes.name ?? "",
        action: event.Action,
        exitCode: attributes.exitCode === undefined ? undefined : Number(attributes.exitCode),
        signal: attributes.signal,
      },
    ];
  });
}

function clusterOf(line: string): string | undefined {
  const name = (parseJson(line) as RawEvent | undefined)?.Actor?.Attributes?.[LABEL.cluster];
  return name !== undefined && /^[a-z0-9-]{1,40}$/.test(name) ? name : undefined;
}
