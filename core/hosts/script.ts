// Builds the scripts in core/hosts/scripts for a host: their text, their variables and the command that runs them.
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { shellVariables } from "../base/shell";
import { type GcpPlan, type GcpMachinePlan, gcpUser } from "../placement/gcp";
import type { FirewallPlan, HostNeeds } from "../model/plan";
import { firewallRules } from "./firewall-rules";

/** The name of a script in core/hosts/scripts. */
export type ScriptName =
  | "check"
  | "firewall"
  | "prepare"
  | "reachable"
  | "reboot"
  | "rebooted"
  | "started"
  | "startup";

/** The build does not copy the scripts to dist/, so they are read from the source tree. */
const folder = path.join(__dirname, "..", "..", "..", "core", "hosts", "scripts");

/** Builds a shell script that consists of the variable assignments followed by the named scripts. */
export function script(
  names: readonly [ScriptName, ...ScriptName[]],
  variables: Readonly<Record<string, string>>,
): string {
  const texts = names.map((name) => readFileSync(path.join(folder, `${name}.sh`), "utf8"));
  return shellVariables(variables) + texts.join("");
}

/** Returns a command that runs the script on stdin as the login user, with `words` as its arguments. */
export function asUser(...words: string[]): string {
  return ["sh", "-s", ...words].join(" ");
}

/** Returns a command that runs the script on stdin as root, using sudo if necessary. */
export function asRoot(...words: string[]): string {
  const shell = asUser(...words);
  return `if [ "$(id -u)" = 0 ]; then ${shell}; else sudo -n ${shell}; fi`;
}

/** A shell argument that expands on the host to the port that sshd listens on, taken from `SSH_CONNECTION`. */
export const sshPort = '"${SSH_CONNECTION##* }"';

/**
 * The limit that we set in sshd for both sessions per connection and concurrent connections. The default is 10
 * (sshd_config(5)). All clusters must set the same limit, because sshd uses the first value it finds.
 */
const sshSessions = 100;

/** The free space required in Docker's folder on a host. */
const diskMegabytes = 1024;

/** The details of a host that the scripts need. `name` identifies the host in messages. */
interface ScriptHost {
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

/** Builds the variables for the scripts that prepare a Google Cloud machine at boot. */
export function startupVariables(plan: GcpPlan, machine: GcpMachinePlan): Record<string, string> {
  // Do not require a particular Docker version, because Debian 12's Docker 20.10 runs both old and new image formats.
  // If another machine image is used, each cluster checks the Docker version itself.
  const needs = { cgroupV1: plan.cgroupV1 ?? true, engineBelow: undefined };
  return prepareVariables({ name: machine.name, user: gcpUser, needs }, plan.tag);
}

/** Builds the variables for firewall.sh. `name` identifies the host in messages. */
export function firewallVariables(plan: FirewallPlan, name: string): Record<string, string> {
  return {
    MM_HOST: name,
    MM_CHAIN: plan.chain,
    MM_RULES4: firewallRules(plan, 4),
    MM_RULES6: firewallRules(plan, 6),
  };
}
