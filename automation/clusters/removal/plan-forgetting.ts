// Finds the host that `forget-host` was given, and a login for it if the stack no longer has one.
import { printable } from "../../../core/base/text";
import type { SshLogin } from "../../../core/config/spec";
import { destinationOf } from "../../../core/config/targets/destination";
import { addressRule } from "../../../core/config/targets/target-rules";
import { PreconditionError } from "../../../core/base/errors";
import { isMade } from "../../../core/plan/hosts/moves";
import type { SshHostPlan } from "../../../core/plan/types";
import { isSameHost } from "../../../core/plan/logical-names";

interface KnownHosts {
  /** The cluster's name, for messages. */
  readonly name: string;
  readonly recorded: readonly SshHostPlan[];
  /** The hosts of the stored plan, which has a forgotten host until the next update. */
  readonly planned: readonly SshHostPlan[];
}

/** @throws PreconditionError if `wanted` is neither one host of the cluster, nor an address that a former host can have */
export function hostCalled(wanted: string, { name, recorded, planned }: KnownHosts): SshHostPlan {
  const [sibling] = recorded;
  if (sibling === undefined) throw new PreconditionError(`${name} has no ssh hosts`);
  // The key of a forgotten host has left the stack and the record, so it gets that of the others.
  const { identity } = sibling.login;
  // The file of a pinned host key would reject every other host.
  const knownHosts = sibling.login.hostKey === undefined ? sibling.login.knownHosts : undefined;
  const withSiblingsKey = ({ address, port, user, hostKey }: SshLogin): SshLogin => ({
    address,
    port,
    user,
    hostKey,
    identity,
    knownHosts,
  });
  const former = planned
    .filter((one) => recorded.every((host) => !isSameHost(host, one)))
    .map((host) => ({ ...host, login: withSiblingsKey(host.login) }));
  const all = [...recorded, ...former];
  const { address, user = sibling.login.user, port } = destinationOf(wanted);
  const [known, ...others] = all.filter(
    ({ key, ip, login }) =>
      key === wanted || ip === wanted || (login.address === address && (port ?? login.port) === login.port),
  );
  if (known !== undefined && others.length === 0) return known;
  // We name hosts h1, h2 and so on, which ssh does not know.
  const isAddress = addressRule(wanted) === undefined && !/^h\d+$/.test(wanted);
  if (known !== undefined || isMade(sibling) || !isAddress)
    throw new PreconditionError(
      `${printable(wanted)} does not name one host of ${name}\nchoose one of ${all.map(({ ip }) => ip).join(", ")}, or give a former host's full address`,
    );
  const login = withSiblingsKey({
    ...sibling.login,
    address,
    user,
    port: port ?? sibling.login.port,
    hostKey: undefined,
  });
  return { kind: "ssh", key: address, ip: address, login };
}
