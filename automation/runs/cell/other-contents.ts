// The reasons why a cell may not have tested its run's files and images. They cast doubt on a failure as on a pass. Pure.
import { list, printable } from "../../../core/base/text";
import type { AttemptFacts, SplitFiles } from "../../observation/evidence/facts";

/** Returns the lines of each reason, which end with its remedy. */
export function otherContents({ test, splitFiles, otherImages, keptWriter }: AttemptFacts): string[][] {
  return [
    ...(splitFiles === undefined ? [] : otherFiles(splitFiles, test?.code === 0)),
    ...(otherImages === undefined ? [] : otherTaskImages(otherImages)),
    ...(keptWriter === undefined
      ? []
      : [
          [
            `the kept cluster of ${keptWriter} could still write to the folders that this cell mounts`,
            "run without --keep, or choose one cell with --only",
          ],
        ]),
  ];
}

function otherFiles(files: SplitFiles, hasSucceeded: boolean): string[][] {
  if ("gap" in files) return [["could not compare the cluster's files with this machine's", files.gap]];
  // A cluster that missed a new file has most likely made the test fail.
  const changed = [...new Set([...files.outdated, ...(hasSucceeded ? [] : files.unsent)])];
  const shown = (names: readonly string[]): string => list(names.map(printable), 4);
  const reasons = [
    changed.length > 0 && [
      `${shown(changed)} changed on this machine after the cluster got its copy`,
      "create such files in test.build, or set test.image so that the test shares that copy",
    ],
    files.unseen.length > 0 && [
      `the cluster wrote to ${shown(files.unseen)} in its copy, which the test on this machine cannot see`,
      "set test.image so that the test shares that copy, or use a named volume if the test does not need it",
    ],
  ];
  return reasons.filter((reason) => reason !== false);
}

function otherTaskImages(images: NonNullable<AttemptFacts["otherImages"]>): string[][] {
  if ("gap" in images) return [["could not check the images of the Docker tasks", images.gap]];
  return images.found.map(({ name, why }) =>
    why === "retagged"
      ? [
          `the tag ${name} changed on the cell's machine during the test, but Docker tasks ran this machine's image`,
          "build or pull that image in test.build",
        ]
      : [
          why === "missing"
            ? `Docker tasks could not get this machine's ${name}`
            : `Docker tasks ran another image than this machine's ${name}`,
          images.usesHostTags
            ? "push or pull it, so that this machine and the hosts have the same one"
            : "name it in test.env, so that the run sends it",
        ],
  );
}
