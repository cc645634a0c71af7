import { agentCapabilities } from "../../../../core/mesos/api/capabilities";
import type { MesosVersion } from "../../../../core/mesos/versions";
import type { OwnAddress } from "../address";
import { FatalError } from "../fatal";
import type { Flags } from "../flags/flags";
import type { AgentInfo } from "../protocol";
import { parseAttributes } from "../resources/attributes";
import { agentResources } from "../resources/defaults";
import type { AgentConfig, AuthenticationConfig } from "./model";
import { runsDocker } from "./processes/docker-check";

type Env = Readonly<Record<string, string | undefined>>;

/** What the state machine goes by. Throws {@link FatalError} on a fault that cannot be simulated. */
export function agentConfig(
  tag: string,
  flags: Flags,
  env: Env,
  info: AgentInfo,
  authentication: AuthenticationConfig | undefined,
): AgentConfig {
  return {
    tag,
    info,
    registrationBackoffMs: flags.duration(1_000, "registration_backoff_factor"),
    executorRegistrationMs: flags.duration(60_000, "executor_registration_timeout"),
    executorReregistrationMs: flags.duration(2_000, "executor_reregistration_timeout"),
    executorShutdownGraceMs: flags.duration(5_000, "executor_shutdown_grace_period"),
    reconnectRetryMs: flags.duration(0, "executor_reregistration_retry_interval") || undefined,
    gcDelayMs: flags.duration(604_800_000, "gc_delay"),
    gcDiskHeadroom: Number(flags.text("gc_disk_headroom") ?? 0.1),
    recover: flags.text("recover") === "cleanup" ? "cleanup" : "reconnect",
    runsDocker: runsDocker(flags),
    failLaunches: isFaulty(env),
    authentication,
  };
}

function isFaulty({ SIMULATED_FAULT: fault }: Env): boolean {
  if (fault === undefined || fault === "" || fault === "task-launch") return fault === "task-launch";
  throw new FatalError(`SIMULATED_FAULT=${fault} is no fault that can be simulated; use task-launch`);
}

/** The agent as masters are told of it. Throws {@link FatalError} where its resources or attributes are none. */
export function agentInfo(
  version: MesosVersion,
  flags: Flags,
  address: OwnAddress,
  workDir: string,
): AgentInfo {
  try {
    return {
      hostname: address.hostname,
      ip: address.ip,
      port: address.advertisedPort,
      resources: agentResources(flags.text("resources"), flags.text("default_role") ?? "*", workDir),
      attributes: parseAttributes(flags.text("attributes") ?? ""),
      version: version.reports,
      capabilities: agentCapabilities(version.tag),
    };
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new FatalError(`Failed to determine agent resources or attributes: ${why}`, { cause });
  }
}
