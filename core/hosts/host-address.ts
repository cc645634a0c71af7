import { lookup } from "node:dns/promises";
import { HostError, type SshLink } from "../ssh/link";
import { sshDestination, where } from "../ssh/login";
import { sshSettings } from "../ssh/settings";
import { recordedHosts } from "../records/host-record";
import type { Survey } from "./survey";

/**
 * Chooses the IPv4 address on which a host's nodes listen, if the file gives no `privateAddress`. The name in the file
 * may be an alias, resolve only behind a jump host, or lead to a router, so the first candidate that the host really
 * has is taken. Resources are named after this address, so the order must not change.
 * @throws HostError if there is no such candidate
 */
export async function hostAddress(link: SshLink, cluster: string, found: Survey): Promise<string> {
  const { login } = link.host;
  const recorded = recordedHosts(cluster).find(
    (one) => one.login.address === login.address && one.login.port === login.port,
  );
  const candidates = [
    () => resolved(login.address),
    () => recorded?.ip,
    async () => resolved((await sshSettings(sshDestination(login))).get("hostname") ?? login.address),
    () => found.called,
    async () => /\bsrc (\S+)/.exec((await link.try("ip", "-4", "route", "get", "192.0.2.1")).stdout)?.[1],
  ];
  for (const candidate of candidates) {
    const address = await candidate();
    if (address !== undefined && (found.addresses.length === 0 || found.addresses.includes(address)))
      return address;
  }
  throw new HostError(
    `${where(link.host)}: it is not clear which of its IPv4 addresses (${found.addresses.join(", ")}) Mesos should use\n  set privateAddress: to the address that the other hosts use to reach it`,
  );
}

function resolved(name: string): Promise<string | undefined> {
  return lookup(name, { family: 4 }).then(
    ({ address }) => address,
    () => undefined,
  );
}
