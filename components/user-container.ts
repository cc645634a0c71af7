import type * as docker from "@pulumi/docker";
import { milliseconds } from "../core/validation/duration";
import { nonEmpty } from "../core/base/json";
import type { ContainerPlan } from "../core/model/plan";
import { bytes, entriesOf, hostEntries } from "../core/model/spec/compose-syntax";

/** Returns the arguments that only the user's containers have. The readiness check starts them. */
export function userArguments(plan: ContainerPlan): Partial<docker.ContainerArgs> {
  const { healthcheck, user } = plan;
  const check = healthcheck && {
    // A health check without a test keeps the image's test (Docker's Engine API, `HealthConfig`).
    ...(healthcheck.test.length === 0 ? {} : { tests: [...healthcheck.test] }),
    interval: `${healthcheck.interval}ms`,
    timeout: `${healthcheck.timeout}ms`,
    startPeriod: `${healthcheck.startPeriod}ms`,
    retries: healthcheck.retries,
  };
  const [restart, attempts] = plan.restart.split(":");
  return {
    start: false,
    mustRun: false,
    ...nonEmpty({
      healthcheck: check,
      user,
      restart,
      maxRetryCount: attempts === undefined ? undefined : Number(attempts),
    }),
    ...settingsArguments(plan),
  };
}

/** Translates the settings that are only passed on from Compose's spelling into the Docker provider's. */
export function settingsArguments({
  settings: s = {},
  uploads,
  extraHosts = {},
}: ContainerPlan): Partial<docker.ContainerArgs> {
  const list = (value: string | string[] | undefined): string[] => [value ?? []].flat();
  const grace = milliseconds(s.stop_grace_period ?? "");
  return nonEmpty({
    ...{ workingDir: s.working_dir, hostname: s.hostname, domainname: s.domainname },
    ...{ stopSignal: s.stop_signal, stopTimeout: grace && Math.ceil(grace / 1000) },
    ...{ init: s.init, stdinOpen: s.stdin_open, tty: s.tty },
    // Docker copies no file into a container whose root is read-only.
    readOnly: uploads.length === 0 ? s.read_only : undefined,
    capabilities: nonEmpty({ adds: s.cap_add, drops: s.cap_drop }),
    ...{ securityOpts: s.security_opt, groupAdds: s.group_add },
    ...{ runtime: s.runtime, usernsMode: s.userns_mode, cgroupParent: s.cgroup_parent },
    ...{ dns: list(s.dns), dnsSearches: list(s.dns_search), dnsOpts: s.dns_opt },
    ...{ shmSize: mebibytes(s.shm_size), memory: mebibytes(s.mem_limit) },
    ...{ memoryReservation: mebibytes(s.mem_reservation), memorySwap: mebibytes(s.memswap_limit) },
    ...{ cpus: s.cpus?.toString(), cpuSet: s.cpuset },
    ...{ cpuShares: s.cpu_shares, cpuQuota: s.cpu_quota, cpuPeriod: s.cpu_period },
    tmpfs: Object.fromEntries(list(s.tmpfs).map((one) => splitAt(one, /:/))),
    hosts: [...Object.entries(extraHosts).map(([host, ip]) => ({ host, ip })), ...hostEntries(s.extra_hosts)],
    sysctls: Object.fromEntries(entriesOf(s.sysctls).map(([name, value]) => [name, value ?? ""])),
    ulimits: Object.entries(s.ulimits ?? {}).map(([name, limit]) => ({
      name,
      ...(typeof limit === "number" ? { soft: limit, hard: limit } : limit),
    })),
    devices: s.devices?.map((one) => {
      const parts = typeof one === "string" ? one.split(":") : [one.source, one.target, one.permissions];
      const [hostPath = "", containerPath = hostPath, permissions = "rwm"] = parts;
      return { hostPath, containerPath, permissions };
    }),
  });
}

function splitAt(text: string, separator: RegExp): [string, string] {
  const at = text.search(separator);
  return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
}

/** A negative size means that there is no limit. */
function mebibytes(size: string | number | undefined): number | undefined {
  const amount = size === undefined ? undefined : bytes(size);
  return amount === undefined || amount < 0 ? amount : Math.ceil(amount / 1024 ** 2);
}
