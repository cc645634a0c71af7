// Before version 28, Docker forwards a packet from any machine to a container, even if the container's ports are published
// only on 127.0.0.1 (moby/moby#14041, #45610). So does Podman as root (seen with 5.8). Each of our networks on such an
// engine gets a rule that drops those packets. A container keeps the rule in place: it needs no root, and the engine starts
// it again after a reboot, as it does the nodes. It runs the host's own programs, because only they are sure to suit its kernel.
import { Readable } from "node:stream";
import { errorMessage, PreconditionError } from "../base/errors";
import { LABEL } from "../model/labels";
import { docker, DockerError, dockerStream, DockerTimeoutError, NoEngineError } from "./docker";
import { engineVersion, inspectImages, listContainers, listNetworks, serverInfo } from "./docker-queries";
import { hasSecurityOption, isPodman } from "./podman";

/** If this variable is `off`, the user protects the engine's networks. */
const guardVariable = "MESOS_MATRIX_FIREWALL";

/** A guard lacks the cluster's own labels, because it is no node, and outlives the network by a moment. */
const labels = { cluster: "mesos-matrix.guard.cluster", network: "mesos-matrix.guard.network" } as const;

const emptyImage = "mesos-matrix/empty:1";

/** The host's programs. */
const hostFolders = ["/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc/alternatives"];

// Docker's guard has the variable BRIDGE, and uses iptables as Docker does. Podman's API does not name the bridge, and its
// host may have only nft, so its guard has SUBNET. A packet that forges a source in that subnet gets no answer.
const functions = `PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin
if [ -n "$BRIDGE" ]; then
  tool=iptables
  [ ! -e /dev/shm/legacy ] || tool=iptables-legacy
  rule() { $tool -w -t mangle "$1" FORWARD -o "$BRIDGE" ! -i "$BRIDGE" -m conntrack ! --ctstate "$ADMITTED" -j DROP; }
  load() { rule -C 2>/dev/null || rule -I || { tool=iptables-legacy && rule -I 2>/dev/null && : >/dev/shm/legacy; }; }
  unload() { while rule -D 2>/dev/null; do :; done; }
else
  case $ADMITTED in *DNAT) published="ct status dnat accept;" ;; esac
  load() {
    nft list table ip "$TABLE" >/dev/null 2>&1 || nft "table ip $TABLE { chain forward {
      type filter hook forward priority mangle;
      ct state established,related accept; $published ip daddr $SUBNET ip saddr != $SUBNET drop; }; }"
  }
  unload() { nft delete table ip "$TABLE"; }
fi
apply() { [ -e /dev/shm/removed ] || load; }
`;

const scripts = {
  // A reload of the host's firewall may flush the rule.
  keep: `${functions}trap exit TERM; while :; do apply; sleep 10 & wait; done`,
  apply: `${functions}apply`,
  remove: `${functions}: >/dev/shm/removed; unload`,
};

export interface GuardedNetwork {
  readonly cluster: string;
  readonly name: string;
  /** Whether its published ports stay open, because an ssh host's firewall decides who reaches them. */
  readonly admitsPublished: boolean;
}

/**
 * Keeps other machines out of a network, unless the engine does that itself.
 * @throws PreconditionError if the rule cannot be loaded
 */
export async function guardNetwork(network: GuardedNetwork, engine?: string): Promise<void> {
  if (process.env[guardVariable] === "off") return;
  const version = await engineVersion({ engine });
  const onPodman = isPodman(version);
  if ((!onPodman && Number.parseInt(version.Version) >= 28) || !(await isRoutable(engine))) return;
  const listed = await listNetworks({ name: [`^${network.name}$`] }, { engine });
  const found = listed.find(({ Name }) => Name === network.name);
  if (found === undefined) return;
  const { Id: id, IPAM } = found;
  const bridge = `br-${id.slice(0, 12)}`;
  // Mesos' Docker containerizer kills unknown containers whose names begin with `mesos-`.
  const name = `firewall.${network.cluster}.${bridge}`;
  try {
    const [existing] = await listContainers({ label: [`${labels.network}=${id}`] }, { engine });
    if (existing === undefined) {
      const admitted = `ESTABLISHED,RELATED${network.admitsPublished ? ",DNAT" : ""}`;
      const about = [`${labels.cluster}=${network.cluster}`, `${labels.network}=${id}`].map(
        (one) => `--label=${one}`,
      );
      const target = onPodman
        ? [`--env=SUBNET=${IPAM.Config?.[0]?.Subnet ?? ""}`, `--env=TABLE=mesos-matrix-${bridge}`]
        : [`--env=BRIDGE=${bridge}`];
      // iptables has its lock in /run.
      const folders = onPodman ? hostFolders : [...hostFolders, "/run"];
      await start([`--name=${name}`, ...target, `--env=ADMITTED=${admitted}`, ...about], engine, folders);
    } else if (existing.state !== "running") await docker(["start", name], { engine });
    await docker(["exec", name, "/bin/sh", "-c", scripts.apply], { engine });
  } catch (error) {
    // An engine that is down or full would fail the nodes too, and needs another remedy.
    const isBroken = error instanceof NoEngineError || error instanceof DockerTimeoutError;
    if (!(error instanceof DockerError) || isBroken || error.message.includes("no space left")) throw error;
    const [product, remedy] = onPodman ? ["Podman", "install nftables"] : ["Docker", "upgrade to Docker 28"];
    throw new PreconditionError(
      `${product} ${version.Version} lets other machines reach the network ${network.name}, and the rule that stops them could not be loaded: ${errorMessage(error)}\n${remedy}, or set ${guardVariable}=off if no other machine can reach this one`,
      { cause: error },
    );
  }
}

/**
 * Removes the guards whose networks are gone, with their rules. It never fails, because a guard that stays does no harm,
 * and the next removal tries again.
 * @param cluster a cluster whose guards go too if it has no containers left, although its networks still exist
 */
export async function removeGuards(engine?: string, cluster?: string): Promise<void> {
  try {
    // A guard is created after its network, so this order takes none for unused that is new.
    const guards = await listContainers({ label: [labels.network] }, { engine });
    if (guards.length === 0) return;
    const networks = new Set((await listNetworks({}, { engine })).map(({ Id }) => Id));
    const nodes =
      cluster && (await listContainers({ label: [`${LABEL.cluster}=${cluster}`, LABEL.node] }, { engine }));
    const emptied = nodes?.length === 0 ? cluster : undefined;
    const unused = guards.filter(
      (one) => !networks.has(one.labels[labels.network] ?? "") || one.labels[labels.cluster] === emptied,
    );
    await Promise.allSettled(
      unused.map(async ({ id }) => {
        await docker(["exec", id, "/bin/sh", "-c", scripts.remove], { engine, ignoreError: /^/ });
        await docker(["rm", "--force", id], { engine });
      }),
    );
  } catch (error) {
    if (!(error instanceof DockerError)) throw error;
  }
}

/** The networks of a rootless engine and of a desktop's virtual machine are out of any other machine's reach. */
async function isRoutable(engine: string | undefined): Promise<boolean> {
  const info = await serverInfo({ engine });
  return !hasSecurityOption(info, "rootless") && !/Docker Desktop|OrbStack/.test(info.OperatingSystem ?? "");
}

async function start(
  options: readonly string[],
  engine: string | undefined,
  folders: readonly string[],
): Promise<void> {
  if ((await inspectImages([emptyImage], { engine })).length === 0) {
    const emptyTar = Readable.from([Buffer.alloc(1024)]);
    await dockerStream(["import", "-", emptyImage], { engine, stdin: emptyTar, timeout: 60 });
  }
  const args = [
    ...["run", "--detach", "--restart=always", "--log-driver=none", ...options],
    ...["--network=host", "--userns=host", "--security-opt=label=disable", "--read-only"],
    ...["--cap-drop=ALL", "--cap-add=NET_ADMIN", "--cap-add=NET_RAW"],
    ...folders.map((folder) => `--mount=type=bind,readonly,source=${folder},target=${folder}`),
    ...[emptyImage, "/bin/sh", "-c", scripts.keep],
  ];
  await docker(args, { engine, timeout: 120 }).catch((error: unknown) => {
    // Only the engine knows which of the folders its host has.
    const missing =
      /(?:bind source path does not exist:|statfs) ([\w/]+)/.exec(errorMessage(error))?.[1] ?? "";
    if (!folders.includes(missing)) throw error;
    return start(
      options,
      engine,
      folders.filter((folder) => folder !== missing),
    );
  });
}
