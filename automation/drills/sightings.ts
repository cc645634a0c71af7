import type { DrillMoment } from "../../core/config/drills/drill-spec";
import { isOwnFramework } from "../../core/plan/drills/earlier";
import { statusIn } from "../observation/claims/fields";
import type { Recording } from "../observation/exchange/recording";
import type { DrillSubject } from "./moment";

/** Tracks which frameworks have subscribed or started a task, according to the record. */
export interface Sightings extends Disposable {
  /** Whether the moment has come at some time. Also true if the record cannot tell. */
  readonly mayHaveCome: (when: DrillMoment, subject: DrillSubject) => Promise<boolean>;
}

/** @param recording must have begun before any of the test's frameworks subscribed */
export function sightingsIn(recording: Recording): Sightings {
  const frameworks = { framework: new Set<string | undefined>(), task: new Set<string | undefined>() };
  const listening = recording.listen((line) => {
    if (line.kind !== "event") return;
    if (line.type === "SUBSCRIBED") frameworks.framework.add(line.framework);
    // A framework that does not acknowledge TASK_STARTING never gets TASK_RUNNING, although its task runs.
    if (/^TASK_(?:STARTING|RUNNING)$/.test(statusIn(line)?.state ?? "")) frameworks.task.add(line.framework);
  });
  return {
    mayHaveCome: async (when, { earlier, needsFramework }) => {
      // Without a framework of its own, a test's task is one of Marathon's that only the masters can tell apart.
      if (when === "now" || (when === "task" && !needsFramework)) return true;
      const shows = (): boolean =>
        recording.gaps.some(({ minor }) => minor !== true) ||
        [...frameworks[when]].some((id) => id === undefined || isOwnFramework(id, earlier));
      if (!shows()) await recording.catchUp();
      return shows();
    },
    [Symbol.dispose]: () => listening[Symbol.dispose](),
  };
}
