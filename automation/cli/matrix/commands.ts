import { type Command, Option } from "commander";
import { defaultOut } from "../../../core/system/paths";
import {
  type Act,
  collect,
  concurrency,
  countOption,
  durationOption,
  json,
  on,
  positive,
  refresh,
  reportFormats,
  shard,
} from "../options";
import type { ViewOptions } from "../../terminal/view";
import type { BisectCommandOptions } from "./bisect";
import type { CompareCommandOptions } from "./compare";
import type { ReportCommandOptions } from "./report";
import type { RunCommandOptions } from "./run";

/** Adds the commands that run a matrix or report on a run. */
export function addMatrixCommands(root: Command, act: Act): void {
  const retry = new Option(
    "--retry <n>",
    "run a cell that did not pass up to n more times; if it then passes, it is flaky",
  )
    .argParser(countOption)
    .default(0);
  const out = new Option("--out <dir>", "folder for reports and logs; each run gets a subfolder").default(
    defaultOut,
  );
  const reuse = new Option(
    "--reuse",
    "keep each cluster after its test, reset it, and use it in the next run",
  );
  const idleTimeout = new Option(
    "--idle-timeout <time>",
    "remove a reusable cluster after this long without a test (default: 30m); implies --reuse",
  )
    .argParser(durationOption)
    .implies({ reuse: true });
  root
    .command("run")
    .description("create a cluster for each cell of a matrix, run the test against it, and remove it again")
    .argument("<file>", "matrix file")
    .addOption(on)
    .option(
      "--concurrency <n>",
      "how many tests run at once; auto: one for each processor of the machines; fewer if memory is short",
      concurrency,
      "auto" as const,
    )
    .addOption(
      new Option(
        "--look-ahead <when>",
        "start the next clusters while tests run; auto: if processors are idle",
      )
        .choices(["auto", "always", "never"])
        .default("auto"),
    )
    .option(
      "--only <cells>",
      "only cells like 'mesos=1.8.*'; 'a=1 b=2' needs both; may be given several times",
      collect,
    )
    .addOption(
      new Option("--rerun <which>", "only the cells that did not pass in the last run").choices(["failed"]),
    )
    .option("--previous <dir>", "folder of that last run (default: the newest run of this matrix in --out)")
    .option("--shard <i/n>", "only the i-th of n parts, for workers that share a matrix; see merge", shard)
    .option("--timings <file>", "report.json of an earlier run: the longest cells start first")
    .addOption(retry)
    .addOption(
      new Option(
        "--keep <when>",
        "leave clusters running for you to look at with env, logs and status; remove them with down",
      )
        .choices(["never", "on-failure", "always"])
        .default("never"),
    )
    .addOption(reuse)
    .addOption(idleTimeout)
    .addOption(
      new Option("--watch", "run again whenever a file changes, failed cells first; implies --reuse")
        .implies({ reuse: true })
        .conflicts(["rerun", "shard", "keep", "dryRun"]),
    )
    .option("--fail-fast", "start no more cells after one that did not pass")
    .addOption(refresh)
    .option("--strict", "also fail the run for a flaky cell, and for any combination that a rule refuses")
    .option("--dry-run", "show which cells would run, where and in which order; nothing is started")
    .addOption(out)
    .addOption(json)
    .action((file: string, options: RunCommandOptions) =>
      act(async (i) => {
        if (options.dryRun !== true)
          (await import("../../worker/pool.js")).startFirstWorker(options.reuse === true ? "warm" : "new");
        return (await import("./run.js")).runCommand(file, { ...options, ...root.opts<ViewOptions>() }, i);
      }),
    );
  root
    .command("bisect")
    .description("find the version of Mesos with which a test began to fail, or to pass")
    .argument("<file>", "matrix file with a mesos axis")
    .requiredOption("--good <version>", "a version on which the test passes, older or newer than the other")
    .requiredOption("--bad <version>", "one on which it fails; the search is between the two")
    .option("--only <cells>", "which value of the other axes, such as 'timings=fast'", collect)
    .addOption(on)
    .addOption(retry)
    .addOption(reuse)
    .addOption(idleTimeout)
    .option("--fresh", "do not use verdicts of earlier runs in --out")
    .addOption(out)
    .addOption(json)
    .action((file: string, options: BisectCommandOptions) =>
      act(async (i) =>
        (await import("./bisect.js")).bisectCommand(file, { ...options, ...root.opts<ViewOptions>() }, i),
      ),
    );
  root
    .command("compare")
    .description(
      "show how two cells' exchanges with Mesos differ, and whether that explains a failure; also across runs",
    )
    .argument(
      "<cell>",
      "a cell such as mesos=1.11.0 from its newest run, RUN/mesos=1.11.0, or a cell's folder",
    )
    .argument("<other>", "the cell to compare it with, usually one that passed")
    .addOption(new Option("--out <dir>", "folder of the runs").default(defaultOut))
    .addOption(json)
    .action((cell: string, other: string, options: CompareCommandOptions) =>
      act(async () => (await import("./compare.js")).compareCommand(cell, other, options)),
    );
  root
    .command("report")
    .description("print the report of a run again, from its report.json")
    .argument("<dir>", "folder of the run")
    .addOption(new Option("--format <format>", "what to print").choices(reportFormats).default("table"))
    .option(
      "--limit <n>",
      "Markdown size limit, in characters; details that do not fit are left out",
      positive,
    )
    .addOption(json)
    .action((dir: string, options: ReportCommandOptions) =>
      act(async () => (await import("./report.js")).reportCommand(dir, options)),
    );
  root
    .command("merge")
    .description("merge the reports of workers that shared a matrix; the exit code is that of the whole run")
    .argument("<dir...>", "folders of the shards' runs")
    .requiredOption("--out <dir>", "new folder for the whole run")
    .addOption(json)
    .action((dirs: string[], options: { out: string; json?: boolean }) =>
      act(async () => (await import("./merge.js")).mergeCommand(dirs, options)),
    );
}
