import type { HostNeeds } from "../model/plan";

/**
 * The limit that we set in sshd for both sessions per connection and concurrent connections. The default is 10
 * (sshd_config(5)). All clusters must set the same limit, because sshd uses the first value it finds.
 */
export const sshSessions = 100;

/** The free space required in Docker's folder on a host. */
const diskMegabytes = 1024;

/** The details of a host that the scripts in core/hosts/scripts need. `name` identifies the host in messages. */
export interface ScriptHost {
  readonly name: string;
  readonly user: string;
  readonly needs: HostNeeds;
}

/**
 * Builds the variables for the host check script, check.sh.
 * @param options.prepare whether to ignore problems that prepare.sh will fix
 * @param options.firewall whether firewall rules will be installed
 * @param options.now the Unix time in seconds, or undefined to skip the clock check
 */
export function checkVariables(
  { name, needs }: ScriptHost,
  options: { prepare: boolean; firewall: boolean; now: number | undefined },
): Record<string, string> {
  return {
    MM_HOST: name,
    MM_PREPARE: options.prepare ? "1" : "0",
    MM_FIREWALL: options.firewall ? "1" : "0",
    MM_NOW: options.now === undefined ? "" : String(options.now),
    MM_DISK_MB: String(diskMegabytes),
    ...needed(needs),
  };
}

/** Builds the variables for prepare.sh. Changes are tagged with `cluster`, so they can be undone when it is removed. */
export function prepareVariables({ name, user, needs }: ScriptHost, cluster: string): Record<string, string> {
  return {
    MM_HOST: name,
    MM_USER: user,
    MM_NAME: cluster,
    MM_SESSIONS: String(sshSessions),
    ...needed(needs),
  };
}

function needed({ cgroupV1, engineBelow }: HostNeeds): Record<string, string> {
  return {
    MM_CGROUP: cgroupV1 ? "v1" : "any",
    MM_ENGINE_BELOW: engineBelow === undefined ? "" : String(engineBelow),
  };
}
