// The cells that a drill at a message needs before it, and those that a sweep turns into. Pure.
import { drillAxis, stepAxis } from "../../../config/axes/axis-names";
import { type DrillSpec, isAtMessage, type MessageMoment } from "../../../config/drills/drill-spec";
import { momentText } from "../../../config/drills/message-moment";
import type { CellSpec } from "../../../config/spec";
import { aboutSweep } from "../../report/summary";
import type { Lesson } from "./learn";

/** The most cells that one cell's sweep turns into. */
export const maxSteps = 40;

const noHttpCall = "the test sent no call of the v1 HTTP API, and libmesos' messages cannot be intercepted";

/** Whether a cell's test must first run without its fault. */
export function needsRehearsal({ drill, refused }: CellSpec): boolean {
  if (drill === undefined || refused.length > 0) return false;
  return drill.when === "every" || (isAtMessage(drill.when) && drill.waive?.includes("outcome") !== true);
}

/** Names a cell without its drill and step. The cells with the same such name share their rehearsals. */
export function familyOf({ coordinates }: CellSpec): string {
  const pairs = Object.entries(coordinates).filter(([axis]) => axis !== drillAxis && axis !== stepAxis);
  return [...pairs.map(([axis, value]) => `${axis}=${value}`), `${stepAxis}=*`].join(" ");
}

/**
 * A warm cluster of its own spares a step the reset in the next run. But if the cluster has an image built from the
 * user's sources, the next edit discards it, so those steps gain more by taking turns on a few clusters.
 */
function sharing(cell: CellSpec): Pick<CellSpec, "family"> {
  const isBuilt = cell.cluster.containers?.some(({ image }) => image.kind === "build") === true;
  return isBuilt ? { family: familyOf(cell) } : {};
}

/** Returns two cells without a fault for each family. */
export function rehearsalsOf(cells: readonly CellSpec[]): CellSpec[] {
  const families = new Map(cells.filter(needsRehearsal).map((cell) => [familyOf(cell), cell]));
  return [...families].flatMap(([family, cell]) =>
    ["never", "never again"].map((value) => ({
      ...cell,
      ...sharing(cell),
      coordinates: { ...cell.coordinates, [stepAxis]: value },
      displayName: family.replace(/\*$/, value),
      ...(cell.drill && { drill: { ...cell.drill, when: "never" as const } }),
    })),
  );
}

/** Gives a cell what its rehearsals have shown, and turns a sweep into one cell for each step. */
export function cellsAfter(cell: CellSpec, { outcome, seconds, steps, leftOut }: Lesson): CellSpec[] {
  const { drill } = cell;
  if (drill === undefined) return [cell];
  const learned = { outcome, ...(seconds === undefined ? {} : { seconds }) };
  const withDrill = (changes: Partial<DrillSpec>): CellSpec => ({
    ...cell,
    ...sharing(cell),
    drill: { ...drill, learned, ...changes },
  });
  // Such a cell runs once more without a fault, so that the report has the evidence.
  const unfit = (obstacle: string): CellSpec =>
    withDrill({ when: "never", learned: { ...learned, obstacle } });
  if (steps.length === 0) return [unfit(noHttpCall)];
  if (drill.when !== "every") return [withDrill({})];
  if (typeof steps === "string") return [unfit(steps)];
  // After an event, the scheduler goes on until its next call, and the moment before that call covers it.
  const moments = steps.flatMap((step) =>
    (step.kind === "call" ? (["before", "after"] as const) : (["before"] as const)).map(
      (delivery): MessageMoment => ({ ...step, occurrence: 1, delivery }),
    ),
  );
  const beyond = moments.slice(maxSteps).map(momentText).join(", ");
  const notes = [
    ...leftOut,
    ...(beyond === "" ? [] : [`${aboutSweep} what exceeds its ${maxSteps} cells: ${beyond}`]),
  ];
  return moments.slice(0, maxSteps).map((when) => ({
    ...withDrill({ when, learned: { ...learned, leftOut: notes } }),
    coordinates: { ...cell.coordinates, [stepAxis]: momentText(when) },
    displayName: `${cell.displayName} ${stepAxis}=${momentText(when)}`,
  }));
}
