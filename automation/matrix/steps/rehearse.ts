import * as path from "node:path";
import type { MatrixSpec } from "../../../config/spec";
import { exchangeFile, readExchange } from "../../exchange/message";
import type { CellResult, RunReport } from "../../report/run-report";
import type { RunEvent } from "../events";
import { isPass } from "../results/verdicts";
import { chooseCells } from "../selection";
import { cellsAfter, familyOf, needsRehearsal, rehearsalsOf } from "./cells";
import { lessonOf, type Rehearsal } from "./learn";

/** The folder for the runs without a fault, inside the folder of the run that they belong to. */
const rehearsalFolder = "without-fault";

/** The options of a run that must differ for its rehearsals. */
interface Settings {
  readonly select?: Parameters<typeof chooseCells>[1];
  readonly out: string;
  readonly onEvent?: (event: RunEvent) => void;
  readonly keep?: "never" | "on-failure" | "always";
  readonly failFast?: boolean;
  readonly strict?: boolean;
}

/**
 * Runs the test twice without a fault for the chosen cells whose drill is at a message. Returns the matrix in which
 * those cells know the outcome, and each sweep has become its cells.
 */
export async function afterRehearsals(
  matrix: MatrixSpec,
  settings: Settings,
  run: (matrix: MatrixSpec, settings: Settings) => Promise<RunReport>,
): Promise<MatrixSpec> {
  if (!matrix.cells.some(needsRehearsal)) return matrix;
  const { shard, ...unsharded } = settings.select ?? {};
  // The number of a sweep's cells decides which cells a shard gets, so then every shard needs all rehearsals.
  const sweeps = matrix.cells.some(({ drill }) => drill?.when === "every");
  const { cells: chosen } = chooseCells(
    matrix,
    sweeps || shard === undefined ? unsharded : { ...unsharded, shard },
  );
  const cells = rehearsalsOf(chosen.map(({ cell }) => cell));
  if (cells.length === 0) return matrix;
  const { test, afterBuild } = matrix;
  const { build: _done, ...built } = test;
  let report: RunReport;
  try {
    report = await run(
      { ...matrix, cells },
      {
        ...{ select: {}, keep: "never", failFast: false, strict: false },
        out: path.join(settings.out, rehearsalFolder),
        onEvent: (event) => asPreparation(event).forEach((one) => settings.onEvent?.(one)),
      },
    );
  } catch (error) {
    // Let the run fail in its own preparation, so that it writes its reports.
    const fail = (): never => {
      throw error;
    };
    return { ...matrix, notes: [], test: built, afterBuild: fail };
  }
  const families = cells.map(familyOf);
  const lessons = new Map(
    [...new Set(families)].map((family) => {
      const results = report.cells.filter(({ index }) => families[index] === family);
      return [family, lessonOf(results.map((result) => rehearsalIn(report, result)))];
    }),
  );
  const learned = matrix.cells.flatMap((cell) => {
    const lesson = needsRehearsal(cell) ? lessons.get(familyOf(cell)) : undefined;
    return lesson === undefined ? cell : cellsAfter(cell, lesson);
  });
  return {
    ...matrix,
    cells: learned,
    notes: [...new Set(learned.flatMap(({ drill }) => drill?.learned?.leftOut ?? []))],
    // The build has run, but the files that it made must still be read.
    test: built,
    afterBuild: (current) => afterBuild?.({ ...current, test }) ?? { ...current, test },
  };
}

function rehearsalIn({ out }: RunReport, result: CellResult): Rehearsal {
  const folder = path.join(out, result.name);
  return {
    failure: isPass(result) ? undefined : `${result.reason.split("\n", 1).join("")} (see ${folder})`,
    exchange: readExchange(path.join(folder, exchangeFile)),
    seconds: result.phases.find(({ phase }) => phase === "test")?.seconds ?? result.seconds,
  };
}

/** The progress output shows the rehearsals as part of the run's preparation. */
function asPreparation(event: RunEvent): RunEvent[] {
  if (event.kind === "note" || event.kind === "images") return [event];
  if (event.kind === "started") return [{ kind: "images", text: "running the test twice without a fault" }];
  if (event.kind === "phase" && event.text === "")
    return [
      {
        kind: "images",
        text: `${event.cell}: ${event.phase}`,
        rehearsal: { cell: event.cell, isOver: false },
      },
    ];
  if (event.kind !== "finished") return [];
  const { displayName: cell, verdict } = event.result;
  return [{ kind: "images", text: `${cell}: ${verdict}`, rehearsal: { cell, isOver: true } }];
}
