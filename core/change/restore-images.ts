// Pulumi sends an image to a host once, and cannot see that a reinstalled or pruned host has lost it.
import { inspectImages } from "../engine/docker-queries";
import { onlyOn, sshHostsOf } from "../model/host-moves";
import { LABEL } from "../model/labels";
import { asCreated, asRecreated } from "../plan/living-containers";
import type { ClusterChange } from "../model/cluster-change";
import type { ResolvedImage } from "../model/inputs";
import type { ClusterPlan } from "../model/plan";
import { deliver } from "../images/deliver";
import { findPinned } from "../images/on-hosts";
import { registryOf } from "../images/registry/look-up";
import { onHosts } from "../inventory/all-engines";
import { located } from "../records/host-record";
import { hostId } from "../model/logical-names";

type Image = Pick<ResolvedImage, "id" | "reference">;

/** Sends the hosts that stay the images that they have lost. The update itself reports a host that does not answer. */
export async function restoreImages(
  { before, after }: ClusterChange,
  onProgress: (line: string) => void,
): Promise<void> {
  if (before?.applied === undefined) return;
  const sent = new Set(Object.values(before.applied.images).map(({ id }) => id));
  const plan = onlyOn(
    located(after.plan),
    (host) => before.hosts?.includes(hostId(host)) === true && host.login.address !== "",
  );
  const peers = sshHostsOf(plan);
  const delivery = {
    onProgress,
    signal: undefined,
    registry: registryOf(after.spec.registry),
    peers,
    cluster: plan.cluster,
  };
  await onHosts(
    peers,
    async ({ engine, host }) => {
      if (host === undefined) return;
      const images = imagesOn(plan, host.key).filter(({ id }) => sent.has(id));
      const present = await inspectImages(
        images.map(({ id }) => id),
        { engine },
      );
      const to = { key: host.key, engine: engine ?? "", machine: `${host.login.address}:${host.login.port}` };
      for (const image of images.filter(({ id }) => present.every(({ Id }) => Id !== id)))
        if ((await findPinned(image, engine)) === undefined) await deliver(image, to, delivery);
    },
    false,
  );
}

function imagesOn({ containers, images }: ClusterPlan, host: string): Image[] {
  const own = containers.filter((one) => one.host === host);
  const ofNodes = own
    .map((one) => asCreated(asRecreated(one)))
    .map(({ image, labels }) => ({ id: image, reference: labels[LABEL.image] ?? image }));
  const ofApps = own.some(({ role }) => role === "agent") ? (images.apps ?? []) : [];
  return [...new Map([...ofNodes, ofApps].flat().map((image) => [image.id, image])).values()];
}
