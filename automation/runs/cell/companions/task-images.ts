import { failureMessage } from "../../../../core/connection/failure";
import { linkOf, withHosts } from "../../../../core/connection/host-links";
import { otherImages, type TaskImage } from "../../../../core/images/task-images";
import { usesDocker, wantsDockerProxy } from "../../../../core/model/spec/nodes";
import { located } from "../../../../core/records/host-record";
import type { AttemptFacts } from "../../../observation/evidence/facts";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** Finds out whether Docker tasks on other machines ran other images than this machine has under their names. */
export function imagesOfTasks({ job, plan, signal }: Cell, images: readonly TaskImage[]): Companion {
  const { spec } = job.change.after;
  const agentsOn = (key: string): string[] =>
    plan.containers.filter(({ role, host }) => role === "agent" && host === key).map(({ name }) => name);
  const check = async (hasFailed: boolean): Promise<AttemptFacts["otherImages"]> => {
    const hosts = located(plan).hosts.filter(({ key }) => agentsOn(key).length > 0);
    const found = await withHosts(
      hosts,
      (links) =>
        Promise.all(
          hosts.map(({ key }) =>
            otherImages(plan.cluster, images, hasFailed ? agentsOn(key) : [], linkOf(links, key).engine),
          ),
        ),
      signal,
    );
    return {
      found: [...new Map(found.flat().map((one) => [one.name, one])).values()],
      usesHostTags: spec.agents.some((group) => usesDocker(spec, group) && !wantsDockerProxy(spec, group)),
    };
  };
  return {
    end: async ({ test }) =>
      signal.aborted
        ? {}
        : {
            otherImages: await check(test?.code !== 0).catch((error: unknown) => ({
              gap: failureMessage(error),
            })),
          },
  };
}
