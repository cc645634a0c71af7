import { errorMessage } from "../../../core/base/errors";
import { onMachine } from "../../../core/system/machine-selection";
import type { Prepared } from "../prepare/prepare-cells";
import { judgeRefused } from "../results/verdicts";
import type { PreparedMachine } from "../machines/prepare-machine";
import { judgeImages, type QueuedMatrixCell } from "../scheduling/queued-cells";
import type { ChosenCell } from "../selection/selection";
import type { RunOnEngine } from "./context";
import type { Judged } from "../../report/judged-cell";

/** Finds a cell's images on one engine, and returns the cell's verdict if it cannot run there. */
export async function prepareCell(
  run: RunOnEngine,
  { source, about }: QueuedMatrixCell,
): Promise<Judged | undefined> {
  const { images, machine } = run;
  const chosen = run.cells.find(({ index }) => index === source);
  if (chosen === undefined) throw new Error(`the run has no cell ${source}`);
  if (chosen.cell.refused.length > 0) return judgeRefused(chosen.cell, run.matrix, run.options.strict);
  const found = machine === undefined ? await images.prepare(chosen) : await imagesOn(machine, chosen);
  if (machine !== undefined && typeof found === "string") run.remote?.suspect(about.name, [machine], found);
  if (found !== undefined) run.record.imagesReady();
  return judgeImages(found);
}

/** After a failure, it asks whether the machine still answers. The scheduler ignores the verdict of a lost one. */
async function imagesOn(machine: PreparedMachine, cell: ChosenCell): Promise<Prepared | undefined> {
  const { name, images, connection } = machine;
  try {
    const found =
      images.images.get(cell.index) ?? (await onMachine(connection.machine, () => images.prepare(cell)));
    if (typeof found !== "string") return found;
    await machine.answers();
    return `${name}: ${found}`;
  } catch (error) {
    if (await machine.answers()) throw error;
    return `${name}: ${errorMessage(error)}`;
  }
}
