import type { ClusterSpec } from "../../config/spec";
import { withLinks } from "../../engine/hosts";
import { PreconditionError } from "../../engine/precondition";
import { processorOf, x86 } from "../images/platform";
import { poolHosts } from "./hosts-of-stack";
import { usableLogin } from "./logins";

type Target = ClusterSpec["target"];

/** Docker's names for the machine names of `uname -m`, if they differ. */
const architectures: Readonly<Record<string, string>> = {
  x86_64: "amd64",
  aarch64: "arm64",
  armv7l: "arm",
  i686: "386",
};

/**
 * Returns the platform that a target's images must have. Undefined for the local engine, which may also emulate
 * other platforms.
 * @throws HostError if a host cannot be reached; PreconditionError if the hosts differ
 */
export async function targetPlatform(
  target: Target,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  if (target.kind === "local") return undefined;
  // The rule for machineType refuses Google's Arm machines.
  if (target.kind === "gcp") return x86;
  const hosts = target.hostsFrom === undefined ? target.hosts : await poolHosts(target.hostsFrom);
  // Ask the kernel rather than the engine, because Docker may not be installed yet.
  const machines = await withLinks(
    hosts.map((host) => ({ key: host.name, login: usableLogin(host) })),
    (links) =>
      Promise.all(links.map(async (link) => [link.host.key, await link.run("uname", "-m")] as const)),
    signal,
  );
  return commonPlatform(Object.fromEntries(machines));
}

/**
 * @param machines the output of `uname -m`, by host
 * @throws PreconditionError if the hosts have different processors
 */
export function commonPlatform(machines: Readonly<Record<string, string>>): string | undefined {
  const [first, ...rest] = Object.entries(machines).map(([host, output]) => {
    const machine = output.trim().split("\n").at(-1) ?? "";
    return { host, platform: `linux/${architectures[machine] ?? machine}` };
  });
  const other = rest.find(({ platform }) => platform !== first?.platform);
  if (first === undefined || other === undefined) return first?.platform;
  throw new PreconditionError(
    `host ${first.host} is ${processorOf(first.platform)}, but host ${other.host} is ${processorOf(other.platform)}\nuse hosts of one architecture`,
  );
}
