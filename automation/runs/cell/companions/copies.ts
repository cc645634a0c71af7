import * as path from "node:path";
import { isInside } from "../../../../core/base/paths";
import { allWhenSettled } from "../../../../core/base/wait";
import { failureMessage } from "../../../../core/connection/failure";
import { fillCopy, type PlannedCopy } from "../../../../core/images/copies/cluster-copy";
import { type Differences, differencesOf } from "../../../../core/images/copies/differences";
import { type CopyUse, watchCopy } from "../../../../core/images/copies/watch";
import type { ClusterPlan } from "../../../../core/model/plan";
import type { SplitFiles } from "../../../observation/evidence/facts";
import type { CellJob } from "../../../worker/protocol";
import { isProjectResult } from "../../test/test-copies";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** A cell's copies of its mounted folders on another machine. */
export class CellCopies implements AsyncDisposable {
  readonly #watches: { readonly copy: PlannedCopy; readonly end: () => Promise<CopyUse> }[] = [];

  constructor(private readonly job: CellJob) {}

  /** Fills the copies. If the test sees the originals, it also watches them, from before any container or app starts. */
  async provide(signal: AbortSignal): Promise<void> {
    const { change, copies = [], warm, test } = this.job;
    const options = { onProgress: () => undefined, signal, registry: undefined };
    for (const copy of copies) {
      await fillCopy(copy, { labels: change.after.plan.labels, isRestorable: warm !== undefined }, options);
      if (test.image === undefined && test.service === undefined)
        this.#watches.push({ copy, end: await watchCopy(copy, options) });
    }
  }

  /** Finds out whether the test and its cluster saw different files. */
  companion({ plan, isTestable }: Cell): Companion {
    let splitFiles: SplitFiles | undefined;
    const finish = async (): Promise<void> => {
      if (!isTestable) await this[Symbol.asyncDispose]();
      if (this.#watches.length > 0)
        splitFiles = await this.#compare(plan).catch((error: unknown) => ({ gap: failureMessage(error) }));
    };
    return {
      afterCommand: finish,
      async end() {
        await finish();
        return { splitFiles };
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#watches.splice(0).map(({ end }) => end()));
  }

  async #compare(plan: ClusterPlan): Promise<SplitFiles> {
    const all = await allWhenSettled(
      this.#watches.splice(0).map(async ({ copy: { top, sent, path: copy }, end }) => {
        const isResult = (name: string): boolean => isProjectResult(this.job.test, path.join(top, name));
        return { top, ...(await differencesOf(sent, await end(), mountPointsIn(copy, plan), isResult)) };
      }),
    );
    const files = (kind: keyof Differences): string[] =>
      all
        .flatMap((one) => one[kind].map((name) => path.join(one.top, name)))
        .map((file) => (isInside(file, process.cwd()) ? path.relative(process.cwd(), file) || "." : file));
    return { outdated: files("outdated"), unsent: files("unsent"), unseen: files("unseen") };
  }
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
