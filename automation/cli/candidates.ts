// Looks for what an incomplete command line may refer to.
import { readFileSync, statSync } from "node:fs";
import { orUndefined } from "../../core/base/errors";
import type { readRecord } from "../../core/records/cluster-record";
import type * as programs from "../../core/records/program-record";
import type * as stacks from "../../core/pulumi/stack-folder";
import { namesIn } from "../../core/system/try-read";
import type * as runs from "../runs/results/run-folder";
import type { Candidates } from "./usage";

const largestFile = 1 << 20;

/* eslint-disable @typescript-eslint/no-require-imports -- the parser reports errors synchronously, and `--help` must not load these */
export const localCandidates: Candidates = {
  clusters: () => [
    ...new Set([
      ...(require("../../core/pulumi/stack-folder") as typeof stacks).stackNames(),
      ...(require("../../core/records/program-record") as typeof programs).programClusterNames(),
    ]),
  ],
  fileOf: (cluster) =>
    orUndefined(() =>
      (require("../../core/records/cluster-record") as { readRecord: typeof readRecord }).readRecord(cluster),
    )?.given?.file,
  runs: () => (require("../runs/results/run-folder") as typeof runs).runFolders(),
  files: () =>
    namesIn(".")
      .filter((name) => /\.ya?ml$/.test(name))
      .flatMap((name) => {
        const kind = orUndefined(() => kindOf(name));
        return kind === undefined ? [] : { name, kind };
      }),
};

function kindOf(file: string): string | undefined {
  const stats = statSync(file);
  const text = stats.isFile() && stats.size < largestFile ? readFileSync(file, "utf8") : "";
  return text.includes("mesos-matrix/v") ? /^kind: *["']?(\w+)/m.exec(text)?.[1] : undefined;
}
