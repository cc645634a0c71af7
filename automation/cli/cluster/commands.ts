import { Argument, type Command, InvalidArgumentError, Option } from "commander";
import { claimIds, drillMoments, drillNames } from "../../../core/model/spec/drill-spec";
import { defaultOut } from "../../../core/system/paths";
import {
  type Act,
  checkedName,
  countOption,
  durationOption,
  durationText,
  json,
  positive,
  previewFormats,
  projectId,
  refresh,
  since,
  ttl,
} from "../options";
import type { DownCommandOptions } from "./down";
import type { DrillCommandOptions } from "./drill";
import type { GcCommandOptions } from "./gc";
import type { KillCommandOptions } from "./kill";
import type { LendCommandOptions } from "./lend";
import type { LogsCommandOptions } from "./logs";
import type { PreviewCommandOptions } from "./preview";
import type { StatusCommandOptions } from "./status";
import type { UpCommandOptions } from "./up";
import type { UpgradeCommandOptions } from "./upgrade";
import type { ForgetHostOptions } from "./forget-host";

const mesos = new Option(
  "--mesos <version>",
  "version, such as 1.8.1 or 1.8.0-rc3 (default: the file's, or the newest release)",
);
const image = new Option(
  "--image <image>",
  "where Mesos comes from: an image such as my/mesos:{version}, or apache, clusterd, simulator, mesosphere, redjack or mesos",
);
const masters = new Option(
  "--masters <n>",
  "without a file: how many masters, 1, 3 or 5 (default: 1)",
).argParser(positive);
const agents = new Option("--agents <n>", "without a file: how many agents (default: 1)").argParser(positive);

/** Adds the commands that manage clusters. */
export function addClusterCommands(root: Command, act: Act): void {
  /** Like `act`, for a command on a cluster that a run may have left on another machine. */
  const actOn = (name: string, work: Parameters<Act>[0]): ReturnType<Act> =>
    act(async (i) => {
      const { onMachineOf } = await import("../../../core/hosts/machines/of-cluster.js");
      return onMachineOf(checkedName(name), () => work(i));
    });
  root
    .command("preview")
    .description(
      "show how an edited file would change the running cluster or the matrix, without applying anything",
    )
    .argument("[file]", "cluster file, matrix file or Pulumi.<stack>.yaml")
    .option("--stack <name>", "a stack of this folder's Pulumi project, instead of a file")
    .option("--against <what>", "deployed, a git revision, or a file (default: deployed; for a matrix HEAD)")
    .addOption(new Option("--format <format>", "what to print").choices(previewFormats).default("text"))
    .option(
      "--detailed-exitcode",
      "exit code 10 if there are or may be changes, 11 if one is dangerous and not confirmed",
    )
    .option("--yes", "treat every danger as confirmed")
    .addOption(refresh)
    .addOption(json)
    .action((file: string | undefined, options: PreviewCommandOptions) =>
      act(async (i) =>
        (await import("./preview.js")).previewCommand(
          file,
          { ...options, verbose: root.opts<{ verbose?: boolean }>().verbose },
          i,
        ),
      ),
    );
  root
    .command("up")
    .description(
      "start a cluster and wait until it is ready; with `-- CMD...` run CMD against it, which finds it in MESOS_MATRIX_MASTER, and remove it again",
    )
    .usage("[options] [FILE] [-- CMD...]")
    .argument(
      "[words...]",
      "cluster file, and a command; without a file: one ZooKeeper server, and as many masters and agents as you specify",
    )
    .addOption(mesos)
    .addOption(image)
    .addOption(refresh)
    .addOption(masters)
    .addOption(agents)
    .option("--name <name>", "name of the cluster and its stack")
    .option(
      "--ttl <time>",
      "let gc remove it after this long, such as 8h (default: the file's, or never)",
      ttl,
    )
    .option("--yes", "change a running cluster even if that is dangerous")
    .option("--keep", "leave the cluster running after CMD, or if it does not become ready")
    .option("--fixed-ports", "use the usual ports on this machine: the master is at localhost:5050")
    .addOption(json)
    .action((words: string[], options: UpCommandOptions) =>
      act(async (i) => (await import("./up.js")).upCommand(split(words), options, i)),
    );
  root
    .command("lend")
    .description(
      "start a cluster for a test, print one line of JSON when it is ready, and remove it when standard input closes, gets a line, or the caller dies",
    )
    .argument("[file]", "cluster file; without one, the same cluster as for up")
    .addOption(mesos)
    .addOption(image)
    .addOption(masters)
    .addOption(agents)
    .option("--reuse", "use a warm cluster if there is one; afterwards, reset it and keep it warm")
    .addOption(
      new Option(
        "--idle-timeout <time>",
        "remove a warm cluster after this long without a test (default: 30m); implies --reuse",
      )
        .argParser(durationOption)
        .implies({ reuse: true }),
    )
    .option("--evidence <folder>", "save the cluster's logs and state there, unless the line was `passed`")
    .addOption(new Option("--json", "accepted as by other commands; the result is always JSON"))
    .action((file: string | undefined, options: LendCommandOptions) =>
      act(async (i) => (await import("./lend.js")).lendCommand(file, options, i)),
    );
  root
    .command("upgrade")
    .description(
      "change the version of Mesos in a running cluster: first the masters, then the agents, whose tasks keep running unless it says otherwise first. If it was stopped, run it again to continue",
    )
    .argument("<name>", "name of the cluster")
    .requiredOption(
      "--to <version>",
      "the new version, which may be an older one, or a build: '{ version: 1.12.0-rc1, image: { deb: FILE } }'",
    )
    .option("--plan", "only show the steps, and what each of them interrupts")
    .option("--file <file>", "the cluster's file (default: the one used by the last up)")
    .option("--yes", "do it even if that is dangerous")
    .action((name: string, options: UpgradeCommandOptions) =>
      actOn(name, async (i) => (await import("./upgrade.js")).upgradeCommand(checkedName(name), options, i)),
    );
  root
    .command("forget-host")
    .description("drop a dead host from a cluster's stack, or clean it if it has come back")
    .argument("<name>", "name of the cluster")
    .argument("<host>", "the host's name or address")
    .option("--yes", "clean the host even if that deletes your volumes or persistent volumes")
    .addOption(json)
    .action((name: string, host: string, options: ForgetHostOptions) =>
      act(async () => (await import("./forget-host.js")).forgetHostCommand(checkedName(name), host, options)),
    );
  root
    .command("down")
    .description("remove a cluster and everything that belongs to it")
    .argument("[name]", "name of the cluster")
    .option("--warm", "instead of one cluster, remove all that run --reuse has kept")
    .option("--forget-host <host...>", "a host that will not come back: nothing is removed there")
    .option("--without-state", "remove whatever has this name, even if it is another stack's")
    .option("--file <file>", "with --without-state: a file that names its hosts")
    .option(
      "--remove-attached",
      "also remove other containers in its network; without this they are only disconnected",
    )
    .addOption(json)
    .action((name: string | undefined, options: DownCommandOptions & { warm?: boolean }, down: Command) => {
      if (options.warm === true) {
        if (name !== undefined) down.error("error: give either a name or --warm, not both");
        return act(async (i) => (await import("./down-warm.js")).downWarmCommand(options, i));
      }
      if (name === undefined)
        return down.error("error: missing required argument 'name'", { code: "commander.missingArgument" });
      return act(async (i) => (await import("./down.js")).downCommand(checkedName(name), options, i));
    });
  root
    .command("connect")
    .description(
      "open tunnels to a cluster on other machines, and a proxy into its network, until Ctrl-C or the end of CMD",
    )
    .argument("<name>", "name of the cluster")
    .usage("[options] <name> [-- CMD...]")
    .argument("[words...]", "a command: the tunnels close when it ends")
    .option("--open", "start a browser that reaches the cluster's pages; BROWSER chooses which")
    .action((name: string, command: string[], { open = false }: { open?: boolean }, connect: Command) => {
      if (open && command.length > 0) connect.error("error: give either --open or a command, not both");
      return actOn(name, async (i) =>
        (await import("./connect.js")).connectCommand(checkedName(name), { command, open }, i),
      );
    });
  root
    .command("env")
    .description("print the environment variables that a test needs to find the cluster")
    .argument("<name>", "name of the cluster")
    .addOption(json)
    .action((name: string, options: { json?: boolean }) =>
      actOn(name, async () => (await import("./env.js")).envCommand(checkedName(name), options)),
    );
  root
    .command("logs")
    .description("print the logs of a cluster's containers, in time order")
    .argument("<name>", "name of the cluster")
    .argument("[node]", "leader for the leading master, or a node such as agent-1 (default: all)")
    .option("-f, --follow", "keep printing new lines, until Ctrl-C or until the cluster is removed")
    .option("--tail <n>", "only the last n lines of each container", countOption)
    .option("--since <time>", "only newer lines: 10m (ten minutes), or 2026-01-31T12:00:00Z", since)
    .addOption(json)
    .action((name: string, node: string | undefined, options: LogsCommandOptions) =>
      actOn(name, async (i) => (await import("./logs.js")).logsCommand(checkedName(name), node, options, i)),
    );
  root
    .command("status")
    .description("show every node of a cluster; exit code 4 if something is missing")
    .argument("<name>", "name of the cluster")
    .option("--task", "also run a tiny task on every agent, in a framework that is removed afterwards")
    .addOption(json)
    .action((name: string, options: StatusCommandOptions) =>
      actOn(name, async (i) => (await import("./status.js")).statusCommand(checkedName(name), options, i)),
    );
  root
    .command("wait")
    .description("wait until a cluster is ready again")
    .argument("<name>", "name of the cluster")
    .option(
      "--timeout <time>",
      "maximum wait, such as 30s or 5m (default: the cluster's readyTimeout, then its appsTimeout)",
      durationOption,
    )
    .addOption(json)
    .action((name: string, options: { timeout?: number; json?: boolean }) =>
      actOn(name, async (i) => (await import("./status.js")).waitCommand(checkedName(name), options, i)),
    );
  root
    .command("kill")
    .description(
      "kill a node as a crash would, and start it again; a leading master stays down until another one leads",
    )
    .argument("<name>", "name of the cluster")
    .argument("<node>", "leader for the leading master, or a node such as agent-1")
    .option("--when-task-runs", "first wait until a task runs; during a test, preferably one that it started")
    .addOption(json)
    .action((name: string, node: string, options: KillCommandOptions) =>
      actOn(name, async (i) => (await import("./kill.js")).killCommand(checkedName(name), node, options, i)),
    );
  root
    .command("drill")
    .description("cause a fault in a running cluster, end it, and check that its frameworks recovered")
    .argument("<name>", "name of the cluster")
    .addArgument(
      new Argument("<drill>", "the fault").choices(drillNames.filter((name) => name !== "message-lost")),
    )
    .addOption(
      new Option("--when <moment>", "wait for a running task, a connected framework, or nothing")
        .choices(drillMoments)
        .default("task"),
    )
    .option("--after <time>", "delay between that moment and the fault, such as 5s", durationText)
    .option("--for <time>", "how long the fault lasts (default: until it has had its effect)", durationText)
    .option("--recovery <time>", "how long to wait for the claims to hold (default: 90s)", durationText)
    .option("--container <name>", "the container that scheduler-dies kills (default: scheduler)")
    .addOption(new Option("--waive <claim...>", "claims that must not fail the drill").choices(claimIds))
    .option("--yes", "let agent-lost erase the data of a lasting cluster's agent")
    .addOption(json)
    .action((name: string, drill: string, options: DrillCommandOptions) =>
      actOn(name, async (i) =>
        (await import("./drill.js")).drillCommand(checkedName(name), drill, options, i),
      ),
    );
  root
    .command("start")
    .description("start the nodes of a cluster that are down, and wait until it is ready")
    .argument("<name>", "name of the cluster")
    .argument("[node]", "a node such as agent-1 (default: all that are down)")
    .addOption(json)
    .action((name: string, node: string | undefined, options: { json?: boolean }) =>
      actOn(name, async (i) =>
        (await import("./start.js")).startCommand(checkedName(name), node, options, i),
      ),
    );
  root
    .command("extend")
    .description("extend a cluster's lifetime, counted from now")
    .argument("<name>", "name of the cluster")
    .requiredOption("--ttl <time>", "how long, such as 90m or 8h", ttl)
    .addOption(json)
    .action((name: string, options: { ttl: number; json?: boolean }) =>
      actOn(name, async () => (await import("./extend.js")).extendCommand(checkedName(name), options)),
    );
  root
    .command("gc")
    .description("remove expired clusters, and what crashed runs left behind; show what else takes space")
    .argument("[names...]", "only these clusters (default: all, and temporary folders)")
    .option("--run <id>", "only the clusters of this run")
    .option(
      "--project <id>",
      "only what we created in this Google Cloud project, from any machine",
      projectId,
    )
    .addOption(
      new Option("--on <hosts>", "only what is on these ssh hosts, such as lab1,lab2").conflicts([
        "project",
        "images",
        "oldRuns",
      ]),
    )
    .option("--images [kinds...]", "instead, remove our unused images")
    .option("--old-runs", "instead, remove runs whose cells all have newer results")
    .option("--out <dir>", "folder of the runs", defaultOut)
    .option("--dry-run", "only show what would be removed, and why the rest stays")
    .addOption(json)
    .action((names: string[], options: GcCommandOptions, gc: Command) => {
      if (names.length > 0 && options.run !== undefined)
        gc.error("error: give either names or --run, not both");
      if (options.images !== undefined || options.oldRuns === true) {
        if (names.length > 0 || options.run !== undefined)
          gc.error("error: --images and --old-runs remove no clusters, so give neither names nor --run");
        if (options.project !== undefined) gc.error("error: --images and --old-runs take no --project");
        return act(async (i) => (await import("./gc-storage.js")).gcStorageCommand(options, i));
      }
      return act(async (i) => (await import("./gc.js")).gcCommand(names.map(checkedName), options, i));
    });
  root
    .command("ls")
    .description("list the clusters on this machine and in your backend")
    .addOption(json)
    .action((options: { json?: boolean }) => act(async () => (await import("./ls.js")).lsCommand(options)));
}

/** Splits the arguments at `--` into the CLI's own arguments and the user's command. */
function split(words: readonly string[]): { file: string | undefined; command: readonly string[] } {
  const given = process.argv.slice(2);
  const dashes = given.indexOf("--");
  const theirs = dashes < 0 ? 0 : given.length - dashes - 1;
  const ours = words.slice(0, words.length - theirs);
  if (ours.length > 1)
    throw new InvalidArgumentError(
      `expected at most one FILE, but got ${ours.join(" ")}\nput -- before a command`,
    );
  return { file: ours[0], command: words.slice(words.length - theirs) };
}
