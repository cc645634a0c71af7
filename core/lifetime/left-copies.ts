// Finds the files that a killed run, or an earlier release, has left on the selected machine outside any cluster.
import { inspectContainers, listContainers, listVolumes } from "../engine/docker-queries";
import type { DockerVolume } from "../engine/docker-types";
import { copyLabel } from "../images/copies/volumes";
import { LABEL } from "../model/labels";
import { type Decision, judgeOwned } from "./garbage";

export interface LeftCopy extends Decision {
  readonly name: string;
  /** The run that sent it, if that is known. */
  readonly run?: string | undefined;
}

/** Release 0.10 kept each copy for a week, with empty volumes beside it whose names add this text and its time of use. */
const earlier = { label: "mesos-matrix.copy", used: "mesos-matrix.copied", marker: "-used-" } as const;
/** A run of that release may be about to mount a copy that it has used this recently. */
const earlierGrace = 3_600_000;

export async function leftCopies(): Promise<LeftCopy[]> {
  const [sent, old] = await Promise.all([
    listVolumes({ label: [copyLabel.run] }),
    listVolumes({ label: [earlier.label] }),
  ]);
  // Docker does not count a mount by path as a use of the volume.
  const all = old.length === 0 ? [] : await inspectContainers((await listContainers({})).map(({ id }) => id));
  const mounted = all.flatMap(({ Mounts }) => Mounts.map(({ Source = "" }) => Source));
  const now = new Date();
  const judged = sent.flatMap(({ Name: name, Labels: labels }) => {
    const decision = judgeOwned({ owner: labels?.[LABEL.owner], expires: labels?.[LABEL.expires] }, now);
    return decision === undefined ? [] : { name, run: labels?.[copyLabel.run], ...decision };
  });
  return [...judged, ...judgeEarlier(old, mounted, now.getTime())];
}

/** @param mounted the paths that the machine's containers mount */
function judgeEarlier(volumes: readonly DockerVolume[], mounted: readonly string[], now: number): LeftCopy[] {
  const byCopy = Map.groupBy(volumes, ({ Name }) => Name.split(earlier.marker)[0] ?? Name);
  return [...byCopy].flatMap(([copy, group]) => {
    const isInUse =
      mounted.some((source) => source.includes(`/${copy}/`)) ||
      group.some(({ Labels }) => now - Date.parse(Labels?.[earlier.used] ?? "") < earlierGrace);
    const why = "an earlier release left it, and no run uses it";
    // The markers go first, because they say that the copy is complete.
    return isInUse ? [] : group.map(({ Name: name }) => ({ name, remove: true, why })).reverse();
  });
}
