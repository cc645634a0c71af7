// Generates exchanges around a crash. Each task's script says what really happened, whatever the scheduler was told.
import * as fc from "fast-check";
import { acknowledge, call, response, type Sent, update } from "./wire";

/** Counts what the tasks of one piece of work really did. */
export interface Truth {
  readonly completed: number;
  readonly running: number;
  readonly killed: number;
}

export type Kind = "job" | "service" | "cancelled";

const start = "launch run";
export const usual: Readonly<Record<Kind, string>> = {
  job: `${start} finish`,
  service: start,
  cancelled: `${start} kill die`,
};

/** The crash comes at the bar. Each `launch` begins a new task, and `first` returns to the earliest. */
const scripts: Readonly<Record<Kind, readonly string[]>> = {
  job: [
    "launch | run finish",
    "launch run | finish",
    "launch run finish | unknown",
    "launch run | vanish",
    "launch | unknown",
    "launch | retry refuse run finish",
    "launch | run retry refuse finish",
    "launch run | unreachable finish",
    "launch | retry refuse launch run finish first run finish",
    "launch run | unreachable launch run finish first finish",
    "|",
  ],
  service: [
    "launch | run",
    "launch run |",
    "launch run | vanish",
    "launch | unknown",
    "launch | retry refuse run",
    "launch run | kill die",
    "|",
  ],
  cancelled: [
    "launch run | kill die",
    "launch run kill | die",
    "launch run kill | comply",
    "launch run lostKill | kill die",
    "launch run lostKill | kill comply",
    "launch run lostKill |",
    "launch run lostKill | wait finish",
    "launch run | refusedKill wait finish",
  ],
};

export interface Piece {
  readonly kind: Kind;
  readonly script: string;
}

/** After the script, the scheduler may run a job or a service again, rightly or not. */
export const anyPiece: fc.Arbitrary<Piece> = fc
  .constantFrom<Kind>("job", "job", "service", "cancelled")
  .chain((kind) =>
    fc.tuple(fc.constantFrom(...scripts[kind]), fc.constantFrom(0, 0, 1, 1, 2)).map(([script, again]) => ({
      kind,
      script: script + ` ${usual[kind]}`.repeat(kind === "cancelled" ? 0 : again),
    })),
  );

export function truthOf(script: string): Truth {
  const times = (...words: string[]): number =>
    script.split(" ").filter((word) => words.includes(word)).length;
  return {
    completed: times("finish"),
    running: times("run") - times("finish", "die", "comply", "vanish"),
    killed: times("die", "comply"),
  };
}

const byMaster = (id: string, state: string, reason: string): Sent[] => [
  update(0, id, state, { uuid: "", reason }),
];
const told = (id: string, state: string): Sent[] => [update(0, id, state), acknowledge(0, id, state)];
const kill = (id: string): Sent => call(0, "KILL", { task_id: { value: id } });
const accept = (id: string): Sent[] => {
  const task = { name: id.replace(/\..*/, ""), task_id: { value: id } };
  return [call(0, "ACCEPT", { operations: [{ type: "LAUNCH", launch: { task_infos: [task] } }] })];
};

/** Calls on this connection never reach Mesos. */
export const brokenConnection = 99;

const actions: Readonly<Record<string, (id: string) => Sent[]>> = {
  launch: accept,
  retry: accept,
  run: (id) => told(id, "RUNNING"),
  finish: (id) => told(id, "FINISHED"),
  die: (id) => told(id, "KILLED"),
  // Some executors answer a KILL with TASK_FINISHED.
  comply: (id) => told(id, "FINISHED"),
  vanish: (id) => told(id, "LOST"),
  unknown: (id) => byMaster(id, "LOST", "REASON_RECONCILIATION"),
  refuse: (id) => byMaster(id, "LOST", "REASON_INVALID_OFFERS"),
  unreachable: (id) => byMaster(id, "UNREACHABLE", "REASON_AGENT_REMOVED"),
  kill: (id) => [kill(id), response(0, "KILL", 202)],
  refusedKill: (id) => [kill(id), response(0, "KILL", 403)],
  lostKill: (id) => [{ ...kill(id), connection: brokenConnection }],
};

/** Random pauses, in seconds, interleave the messages of independent pieces in any order. */
export const anyPauses = fc.array(
  fc.integer({ min: 1, max: 300 }).map((ms) => ms / 1000),
  { minLength: 11, maxLength: 11 },
);

export const crashSecond = 2;

/** @param back the second at which the scheduler subscribes again */
export function wireOf(all: readonly string[], pauses: readonly number[], back = 0): Sent[] {
  let drawn = 0;
  return all.flatMap((script, piece) => {
    let second = 0;
    let launches = 0;
    let task = 0;
    return script.split(" ").flatMap((word) => {
      second = (word === "|" ? back : second) + (word === "wait" ? 8 : pauses[drawn++ % pauses.length]!);
      if (word === "launch") task = ++launches;
      if (word === "first") task = 1;
      return (
        actions[word]?.(
          `${String.fromCharCode(97 + (piece % 26)).repeat(1 + Math.floor(piece / 26))}.${task}`,
        ) ?? []
      ).map((sent) => ({ ...sent, second }));
    });
  });
}
