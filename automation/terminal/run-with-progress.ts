import { advise } from "../../core/base/advice";
import type { MatrixSpec } from "../../core/model/spec/spec";
import { runMatrixSpec } from "../runs/run";
import type { RunnerOptions } from "../runs/run-options";
import type { RunReport } from "../report/run-report";
import type { Interruption } from "./interruption";
import { chooseView, type ViewOptions } from "./view";
import { count, plural } from "../../core/base/text";

/** Runs a matrix with a progress display, and handles interruptions. */
export async function runWithProgress(
  matrix: MatrixSpec,
  work: RunnerOptions,
  options: ViewOptions,
  interruption: Interruption,
): Promise<RunReport> {
  const { signal, giveUp, print, reword } = interruption;
  const view = chooseView(options);
  const clusters = new Set<string>();
  interruption.print = (text) => view.show({ kind: "note", text: reword(text) });
  interruption.cleaning = () => {
    if (clusters.size === 0) return "no cluster runs";
    const what = count(clusters.size, "cluster");
    const them = plural(clusters.size, "it", "them");
    if (work.reuse === true) return `ending the tests on ${what}; Ctrl-C again stops at once`;
    return `removing ${what}; Ctrl-C again leaves ${them} to ${advise("gc")}`;
  };
  view.show({ kind: "images", text: "looking for images" });
  try {
    return await runMatrixSpec(matrix, {
      ...work,
      signal,
      giveUp,
      onEvent: (event) => {
        if (event.kind === "phase") clusters.add(event.cell);
        if (event.kind === "finished") clusters.delete(event.result.displayName);
        if (event.kind === "baseline" && event.cell !== undefined)
          clusters[event.isOver === true ? "delete" : "add"](event.cell);
        view.show(event);
        work.onEvent?.(event);
      },
    });
  } finally {
    view.close();
    interruption.print = print;
    interruption.cleaning = undefined;
  }
}
