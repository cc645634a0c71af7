import { Command } from "commander";

const lookUp = "Looking things up:";

/** A one-line summary and an example for each command, in the order that `--help` lists them. */
const groups: Readonly<
  Record<string, Readonly<Record<string, readonly [summary: string, example: string]>>>
> = {
  "Your tests against many versions:": {
    run: ["run a test against a cluster of each version", "run matrix.yaml --only 'mesos=1.8.*'"],
    bisect: ["find the version that broke a test", "bisect matrix.yaml --good 1.4.3 --bad 1.11.0"],
    compare: ["show what Mesos did differently in two cells", "compare mesos=1.11.0 mesos=1.4.3"],
    report: ["print the report of a run again", "report .mesos-matrix/runs/48e3b501 --format markdown"],
    merge: ["merge the reports of workers that shared a matrix", "merge shard-1 shard-2 --out merged"],
  },
  "One cluster:": {
    up: ["start a cluster, and wait until it is ready", "up --mesos 1.11.0 --name try"],
    lend: ["hold a cluster for a test's fixture, until the test ends", "lend cluster.yaml --reuse"],
    upgrade: ["change the version of Mesos while tasks run", "upgrade try --to 1.11.0 --plan"],
    env: ["print the variables that a test needs to find a cluster", 'eval "$(mesos-matrix env try)"'],
    status: ["show every node of a cluster", "status try"],
    logs: ["print the logs of a cluster's containers", "logs try master-1"],
    wait: ["wait until a cluster is ready again", "wait try --timeout 1m"],
    kill: ["kill a node, to see what your framework does", "kill try leader"],
    drill: ["cause a fault, end it, and check that your framework recovers", "drill try agent-partitioned"],
    start: ["start the nodes that are down", "start try agent-1"],
    connect: ["open tunnels to a cluster on other machines", "connect try -- npm test"],
    "forget-host": ["go on without a host that is gone for good", "forget-host try 192.0.2.10"],
    down: ["remove a cluster", "down try"],
    ls: ["list all clusters", "ls"],
    extend: ["extend a cluster's lifetime", "extend try --ttl 8h"],
    gc: ["remove expired clusters, and what crashed runs left behind", "gc --dry-run"],
  },
  "Before you start or change something:": {
    init: ["write a starter file", "init matrix.yaml"],
    check: ["show every error in a file", "check matrix.yaml"],
    plan: ["show every container that a file would create", "plan cluster.yaml"],
    preview: ["show what a change means for a running cluster", "preview cluster.yaml --against HEAD"],
    doctor: ["check this machine, and say how to fix what is missing", "doctor"],
  },
  [lookUp]: {
    versions: ["list the versions of Mesos, and where each comes from", "versions --since 1.8.0 --rc"],
    explain: ["explain a term, flag, version, image, endpoint or rule", "explain zk_session_timeout"],
    schema: ["print the JSON Schema of a file, for editors", "schema matrix"],
    completion: ["let your shell complete commands", 'eval "$(mesos-matrix completion bash)"'],
  },
};

/** Groups the commands in `--help`, and adds an example to each command's own help. */
export function addHelp(root: Command): void {
  const names = Object.values(groups).flatMap((commands) => Object.keys(commands));
  // Sort the commands, because Commander's help lists them and their groups in array order.
  (root.commands as Command[]).sort((a, b) => names.indexOf(a.name()) - names.indexOf(b.name()));
  for (const [group, commands] of Object.entries(groups)) {
    for (const [name, [summary]] of Object.entries(commands)) {
      root.commands
        .find((command) => command.name() === name)
        ?.helpGroup(group)
        .summary(summary)
        .addHelpText("after", `\nExample:\n  ${exampleOf(name)}`);
    }
  }
  root
    .addHelpCommand(
      new Command("help").argument("[command]").summary("show the options of a command").helpGroup(lookUp),
    )
    .addHelpText(
      "after",
      `
To start with:
  mesos-matrix init matrix.yaml
  mesos-matrix run matrix.yaml

"mesos-matrix COMMAND --help" shows the options of a command, and an example.`,
    );
}

/** Returns the usage example for a command, ready to paste into a shell. */
export function exampleOf(name: string): string {
  const example = Object.values(groups).find((commands) => name in commands)?.[name]?.[1];
  if (example === undefined) throw new Error(`the command ${name} has no example`);
  return example.startsWith("eval ") ? example : `mesos-matrix ${example}`;
}
