import type { UpFailure } from "../../../../core/model/cluster-change";
import { hasUserContainers } from "../../test/user-containers";
import type { Cell, TestFacts } from "../cell";
import { agentsTakingPart } from "./agents";
import { reportedBuilds } from "./builds";
import type { Companion, CellFindings } from "./companion";
import { userContainers } from "./containers";
import { crashLoopWatch } from "./crash-loops";
import { hiddenValues } from "./redaction";
import { ownCrashWatch } from "./own-crashes";
import { TestStatus } from "./status";
import { tracesInMesos } from "./traces";

/** Lists what accompanies a cell's test. They start in this order, and end in the opposite one. */
export async function companionsOf(cell: Cell, recorder: Companion, copies?: Companion): Promise<Companions> {
  // These two begin while the cluster starts, so they must end even without a test.
  if (!cell.isTestable) return new Companions([copies, recorder]);
  const { job, plan } = cell;
  const status = new TestStatus(cell);
  // Most cells have no drill and no upgrade, whose code takes long to load.
  const drill = job.drill && (await import("./drill.js")).drillDuringTest(cell, job.drill, status);
  const upgrade = job.upgrade && (await import("./upgrade.js")).upgradeDuringTest(cell, job.upgrade, status);
  const { taskImages } = job;
  return new Companions([
    copies,
    taskImages && (await import("./task-images.js")).imagesOfTasks(cell, taskImages),
    // It ends after the recorder, which delivers the last updates only then.
    ownCrashWatch(cell),
    recorder,
    reportedBuilds(cell),
    agentsTakingPart(cell),
    hiddenValues(cell, status),
    // A drill at a message may strike while the user's containers start.
    drill,
    hasUserContainers(plan) ? userContainers(cell, status, drill) : undefined,
    upgrade,
    crashLoopWatch(cell),
    // It starts last, so that it counts only what the command causes.
    job.test.framework === false ? undefined : tracesInMesos(cell),
  ]);
}

/** Drives a test's companions together. */
export class Companions implements AsyncDisposable {
  readonly #all: Companion[];

  constructor(all: readonly (Companion | undefined)[]) {
    this.#all = all.filter((one) => one !== undefined);
  }

  async start(): Promise<UpFailure | undefined> {
    for (const companion of this.#all) {
      const failure = await companion.start?.();
      if (failure) return failure;
    }
    return undefined;
  }

  onCommand(): void {
    for (const companion of this.#all) companion.onCommand?.();
  }

  async afterCommand(): Promise<void> {
    await Promise.all(this.#all.map(async (companion) => companion.afterCommand?.()));
  }

  async end(ofTest: TestFacts): Promise<CellFindings> {
    let found: CellFindings = { ...ofTest, builds: [], warnings: [] };
    for (const companion of this.#all.toReversed()) {
      const { warnings = [], ...facts } = await companion.end(found);
      found = { ...found, ...facts, warnings: [...warnings, ...found.warnings] };
    }
    return found;
  }

  /** A second call does nothing. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#all.splice(0).map(async (companion) => companion[Symbol.asyncDispose]?.()));
  }
}
