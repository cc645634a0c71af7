// Lab hosts as the machines of `runOn`.
import { createServer, connect, type Socket } from "node:net";
import { prepareRecorder } from "../../automation/observation/recorder/image";
import { withLink } from "../../core/connection/host-links";
import { deliver } from "../../core/images/deliver";
import { programsImage } from "../../core/images/sources/apache/apache";
import { listen } from "../helpers/free-port";
import { quietOptions } from "../helpers/harness";
import type { LabHost } from "./host";
import { clusterImages } from "./images";
import { Lab } from "./lab";

/** The user that logs in. It may use Docker, but has no root. */
const user = "dev";

/** Starts hosts that have the images of a usual cell, so that they need not spend minutes on building them. */
export async function startMachines(count: number): Promise<Lab> {
  const images = await clusterImages();
  const recorder = await prepareRecorder(undefined, quietOptions);
  if ("unavailable" in recorder) throw new Error(recorder.unavailable);
  const lab = await Lab.start(Array.from({ length: count }, () => ({ images, user })));
  try {
    for (const host of lab.hosts) await host.must("usermod", "-aG", "docker", user);
    await preload(lab, [recorder.image, await programsImage(quietOptions)]);
    return lab;
  } catch (error) {
    await lab[Symbol.asyncDispose]();
    throw error;
  }
}

export function loginTo(lab: Lab, address: string) {
  return {
    address,
    port: 22,
    user,
    identity: lab.identity,
    knownHosts: lab.knownHosts(),
    hostKey: undefined,
  };
}

/** Gives every host some more images of this machine. */
export async function preload(lab: Lab, images: readonly { id: string; reference: string }[]): Promise<void> {
  for (const { address } of lab.hosts) {
    await withLink({ key: address, login: loginTo(lab, address) }, async ({ engine }) => {
      for (const image of images) await deliver(image, { key: address, engine }, quietOptions);
    });
  }
}

/** Returns a value for `runOn` with some hosts, named `lab1` and so on. */
export function runOn(
  lab: Lab,
  hosts: readonly Pick<LabHost, "n" | "address" | "hostKey">[] = lab.hosts,
): object {
  const each = hosts.map(({ n, address, hostKey }) => ({ name: `lab${n}`, address, hostKey }));
  return { kind: "ssh", user, identity: lab.identity, hosts: each };
}

/** Lists the containers, networks and volumes on a host. */
export async function clusterObjectsOn(host: LabHost): Promise<string[]> {
  const lists = ["ps -a --format '{{.Names}}'", "network ls -q --filter type=custom", "volume ls -q"];
  const names = await host.must("sh", "-c", lists.map((list) => `docker ${list}`).join("; "));
  return names.split("\n").filter((name) => name !== "");
}

/** Leads a loopback port to a host's sshd, and delays each direction by half a round trip. It needs no netem in the kernel. */
export async function distant(
  host: LabHost,
  roundTripMilliseconds: number,
): Promise<Disposable & Pick<LabHost, "n" | "address" | "hostKey">> {
  const later = (act: () => unknown): void => void setTimeout(act, roundTripMilliseconds / 2);
  const pass = (from: Socket, to: Socket): void => {
    from.on("data", (data: Buffer) => later(() => to.write(data)));
    from.on("close", () => later(() => to.end())).on("error", () => undefined);
  };
  const server = createServer({ noDelay: true }, (client) => {
    const sshd = connect({ host: host.address, port: 22, noDelay: true });
    pass(client, sshd);
    pass(sshd, client);
  });
  const address = `127.0.0.1:${await listen(server)}`;
  return { n: host.n, address, hostKey: host.hostKey, [Symbol.dispose]: () => void server.close() };
}
