import { randomUUID } from "node:crypto";
import type { Json, Offer } from "../../helpers/framework";

export const role = "behaviours";

export interface TaskSpec {
  readonly shell?: string;
  readonly uris?: readonly Json[];
  readonly env?: Readonly<Record<string, string>>;
  /** Extra fields for the CommandInfo. */
  readonly command?: Json;
  /** Extra fields for the TaskInfo. */
  readonly info?: Json;
  /** Extra resources. Every task also gets a small amount of CPU and memory. */
  readonly resources?: readonly Json[];
  /** Offer operations, such as RESERVE, to apply before launching the task. */
  readonly before?: readonly Json[];
  /**
   * Selects which agent in matrix.yaml runs the task. The "proxy" agent has an HTTP proxy, a fetcher stall
   * timeout and --frameworks_home. The "http" agent has --http_command_executor.
   */
  readonly agent?: "docker" | "proxy" | "http" | "restarted";
}

export function taskInfo(id: string, offer: Offer, spec: TaskSpec): Json {
  const { shell, uris = [], env = {}, command, info, resources = [] } = spec;
  return {
    name: id,
    task_id: { value: id },
    agent_id: offer.agent_id,
    resources: [scalar("cpus", 0.5), scalar("mem", 64), ...resources],
    command: { ...(shell === undefined ? {} : { value: shell }), uris, ...environment(env), ...command },
    ...info,
  };
}

export function scalar(name: string, value: number): Json {
  return { name, type: "SCALAR", scalar: { value } };
}

export function environment(env: Readonly<Record<string, string>>): Json {
  return { environment: { variables: Object.entries(env).map(([name, value]) => ({ name, value })) } };
}

export function duration(seconds: number): Json {
  return { nanoseconds: seconds * 1e9 };
}

export function killPolicy(seconds: number): Json {
  return { kill_policy: { grace_period: duration(seconds) } };
}

/** Returns task settings that create a persistent volume and mount it in the sandbox as `volume`. */
export function persistentVolume(): TaskSpec {
  const reserved = { ...scalar("disk", 8), role, reservation: {} };
  const disk = { persistence: { id: randomUUID() }, volume: { container_path: "volume", mode: "RW" } };
  const volume = { ...reserved, disk };
  return {
    resources: [volume],
    before: [
      { type: "RESERVE", reserve: { resources: [reserved] } },
      { type: "CREATE", create: { volumes: [volume] } },
    ],
  };
}

const frequentChecks = { delay_seconds: 0, interval_seconds: 0.5 };

/** Returns a health check that ignores failures until its first success. `fields` overrides the defaults. */
export function healthCheck(fields: Json): Json {
  return {
    health_check: { ...frequentChecks, grace_period_seconds: 600, consecutive_failures: 2, ...fields },
  };
}

export function commandHealth(value: string, fields: Json = {}): Json {
  return healthCheck({ type: "COMMAND", command: { value }, ...fields });
}

export function check(fields: Json): Json {
  return { check: { ...frequentChecks, ...fields } };
}

export function commandCheck(value: string, fields: Json = {}): Json {
  return check({ type: "COMMAND", command: { command: { value } }, ...fields });
}

/** Disables the grace period, so that every failed health check counts. */
export const noGrace = { grace_period_seconds: 0 };
export const forever = "exec sleep 600";
/** A command that ignores SIGTERM. It prints `up` once the trap is set. */
export const stubborn = "trap '' TERM; echo up; sleep 600";
/** A command that exits with 0 on SIGTERM. It prints `up` once the trap is set. */
export const exitsOnSigterm = "trap 'exit 0' TERM; echo up; while :; do sleep 1; done";
