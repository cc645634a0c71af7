import * as path from "node:path";
import { isInside } from "../../../../core/base/paths";
import { failureMessage } from "../../../../core/connection/failure";
import type { PlannedCopy } from "../../../../core/images/copies/cluster-copy";
import { type Differences, differencesOf } from "../../../../core/images/copies/differences";
import { type CopyUse, watchCopy } from "../../../../core/images/copies/watch";
import type { ClusterPlan } from "../../../../core/model/plan";
import type { SplitFiles } from "../../../observation/evidence/facts";
import { matchingPaths } from "../../junit/glob";
import { isProjectResult } from "../../test/test-copies";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** Finds out whether a test on this machine and its cluster on another one saw different files. */
export function copiesBesideTest({ job, plan, signal }: Cell, copies: readonly PlannedCopy[]): Companion {
  const options = { onProgress: () => undefined, signal, registry: undefined };
  const watches: { readonly copy: PlannedCopy; readonly end: () => Promise<CopyUse> }[] = [];
  let splitFiles: SplitFiles | undefined;
  const compare = async (): Promise<SplitFiles> => {
    const ending = watches.splice(0).map(async ({ copy, end }) => ({
      top: copy.top,
      ...(await differencesOf(copy.sent, await end(), mountPointsIn(copy.path, plan))),
    }));
    await Promise.allSettled(ending);
    const all = await Promise.all(ending);
    const files = (kind: keyof Differences): string[] =>
      all
        .flatMap((one) => one[kind].map((name) => path.join(one.top, name)))
        .filter((file) => !isResultOrItsFolder(file))
        .map((file) => (isInside(file, process.cwd()) ? path.relative(process.cwd(), file) || "." : file));
    const results = all
      .flatMap(({ top, unseen, unsent }) => [
        ...unseen.map((name) => path.join(top, name)),
        ...unsent.flatMap((name) => pathsBelow(path.join(top, name))),
      ])
      .filter((file) => isProjectResult(job.test, file));
    const isResultOrItsFolder = (file: string): boolean =>
      isProjectResult(job.test, file) || results.some((one) => isInside(one, file));
    return { outdated: files("outdated"), unsent: files("unsent"), unseen: files("unseen") };
  };
  const finish = async (): Promise<void> => {
    splitFiles ??= await compare().catch((error: unknown) => ({ gap: failureMessage(error) }));
  };
  return {
    async start() {
      for (const copy of copies) watches.push({ copy, end: await watchCopy(copy, options) });
    },
    afterCommand: finish,
    async end() {
      await finish();
      return { splitFiles };
    },
  };
}

function pathsBelow(folder: string): string[] {
  return matchingPaths(folder, "**").map((name) => path.join(folder, name));
}

/** Lists the paths in a copy at which a container has another mount or an uploaded file. */
function mountPointsIn(copy: string, { containers }: ClusterPlan): string[] {
  return containers.flatMap(({ hostMounts, mounts, uploads }) =>
    hostMounts
      .filter(({ source }) => isInside(source, copy))
      .flatMap((outer) =>
        [...hostMounts, ...mounts, ...uploads]
          .filter((inner) => isInside(inner.path, outer.path))
          .map((inner) =>
            path.relative(copy, path.join(outer.source, path.relative(outer.path, inner.path))),
          ),
      ),
  );
}
