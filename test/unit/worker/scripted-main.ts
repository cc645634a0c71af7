// A real worker whose jobs run a script instead of a cell, so that a test can make one crash, hang or leak.
import { serveJobs } from "../../../automation/worker/serve";

serveJobs({
  work: async (job, context) => {
    const [script = ""] = job.kind === "down" ? (job.forget ?? []) : [];
    const run = eval(`(async (context, require) => { ${script} })`) as (
      ...args: unknown[]
    ) => Promise<unknown>;
    return { left: [String(process.pid), String(await run(context, require))] };
  },
  isRoutine: (_, answer) => "left" in answer && answer.left[1] !== "unusual",
  preload: () => Promise.resolve(Object.assign(globalThis, { preloaded: true })),
});
