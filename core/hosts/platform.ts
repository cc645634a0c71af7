import type { ClusterSpec } from "../model/spec/spec";
import { withOpenedLinks } from "../connection/host-links";
import { PreconditionError } from "../base/errors";
import { engineProblem, forwardingProblem } from "../ssh/forwarding";
import { HostError, type SshLink } from "../ssh/link";
import { processorOf, x86 } from "../images/platform";
import { listedHosts } from "./hosts-of-stack";
import { logIn } from "./log-in";

/** Docker's names for the machine names of `uname -m`, if they differ. */
const architectures: Readonly<Record<string, string>> = {
  x86_64: "amd64",
  aarch64: "arm64",
  armv7l: "arm",
  i686: "386",
};

/**
 * Returns the platform that a target's images must have. Undefined for the local engine, which may also emulate
 * other platforms. This is the first login, so it also refuses hosts that no cluster could use, before images are built.
 * @throws HostError if a host or its engine cannot be reached; PreconditionError if the hosts differ
 */
export async function targetPlatform(
  spec: ClusterSpec,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const { target } = spec;
  if (target.kind === "local") return undefined;
  // The rule for machineType refuses Google's Arm machines.
  if (target.kind === "gcp") return x86;
  const hosts = await listedHosts(target);
  const { masterPort, prepareRemote } = await import("./prepare.js");
  const quiet = { onProgress: () => undefined, signal, reportOnly: true };
  const isBlocked = async (link: SshLink): Promise<boolean> =>
    (await forwardingProblem(link, "127.0.0.1", masterPort)) !== undefined ||
    (!target.prepare && (await engineProblem(link)) !== undefined);
  const machines = await withOpenedLinks(
    hosts.map((host) => logIn(host, spec, quiet)),
    async (links) => {
      // Leave the refusal to the full inspection, which lists every problem with its remedy.
      if ((await Promise.all(links.map(isBlocked))).includes(true)) await prepareRemote(spec, quiet);
      return machinesOf(links);
    },
  );
  return commonPlatform(Object.fromEntries(machines));
}

/** Like `targetPlatform`, for the cells of a matrix. They leave out a host that does not answer, and report it themselves. */
export async function cellPlatform(
  spec: ClusterSpec,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const { target } = spec;
  if (target.kind !== "ssh") return targetPlatform(spec, signal);
  const machines = (await listedHosts(target)).map((host) =>
    withOpenedLinks([logIn(host, spec, { onProgress: () => undefined, signal })], machinesOf).catch(
      (error: unknown) => {
        if (!(error instanceof HostError)) throw error;
        return [];
      },
    ),
  );
  return commonPlatform(Object.fromEntries((await Promise.all(machines)).flat()));
}

/**
 * @param machines the output of `uname -m`, by host
 * @throws PreconditionError if the hosts have different processors
 */
function commonPlatform(machines: Readonly<Record<string, string>>): string | undefined {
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

/** Asks the kernel rather than the engine, because Docker may not be installed yet. */
function machinesOf(links: readonly SshLink[]): Promise<(readonly [host: string, machine: string])[]> {
  return Promise.all(links.map(async (link) => [link.host.key, await link.run("uname", "-m")] as const));
}
