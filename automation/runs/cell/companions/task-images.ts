import { failureMessage } from "../../../../core/connection/failure";
import { linkOf, withHosts } from "../../../../core/connection/host-links";
import { otherImages, type TaskImage } from "../../../../core/images/task-images";
import { located } from "../../../../core/records/host-addresses";
import type { AttemptFacts } from "../../../observation/evidence/facts";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** Finds out whether Docker tasks on other machines ran other images than this machine has under their names. */
export function imagesOfTasks({ plan, signal }: Cell, images: readonly TaskImage[]): Companion {
  const check = async (): Promise<AttemptFacts["otherImages"]> => {
    const hosts = located(plan).hosts.filter(({ key }) =>
      plan.containers.some(({ role, host }) => role === "agent" && host === key),
    );
    const found = await withHosts(
      hosts,
      (links) =>
        Promise.all(hosts.map(({ key }) => otherImages(plan.cluster, images, linkOf(links, key).engine))),
      signal,
    );
    return {
      found: [...new Map(found.flat().map((one) => [one.name, one])).values()],
      isSpread: plan.network === undefined,
    };
  };
  return {
    end: async () =>
      signal.aborted
        ? {}
        : { otherImages: await check().catch((error: unknown) => ({ gap: failureMessage(error) })) },
  };
}
