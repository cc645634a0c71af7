import { Command, Option } from "commander";
import { forThisShell } from "../../core/system/invocation";
import { advise } from "../../core/base/advice";
import { packageVersion } from "../../core/system/paths";
import { logFormats } from "./progress/choose";
import { addClusterCommands } from "./cluster/commands";
import { addHelp, withOurCommand } from "./help";
import { addInfoCommands } from "./info/commands";
import { addMatrixCommands } from "./matrix/commands";
import { type Act, backend } from "./options";
import { localCandidates } from "./candidates";
import { usageRemedy } from "./usage";

/**
 * Defines the CLI's commands and options. Parsing has no side effects, because each command only hands a callback
 * to `act`.
 */
export function program(act: Act): Command {
  const root = new Command("mesos-matrix")
    .description("Runs your tests against many versions of Apache Mesos, each in a cluster of containers")
    .version(packageVersion(), "-V, --version")
    .option(
      "--backend <url>",
      "where Pulumi keeps stacks: a URL as for `pulumi login` (default: a local folder)",
      backend,
    )
    .option("--quiet", "show no progress, only problems")
    .option("--verbose", "show every change, what the tests print, and a preview's details")
    .addOption(
      new Option("--log-format <format>", "format of the progress").choices(logFormats).default("text"),
    )
    .configureHelp({
      showGlobalOptions: true,
      subcommandTerm: (command) => `${command.name()} ${command.usage().replace(/^\[options\] ?/, "")}`,
    })
    .exitOverride()
    .showHelpAfterError("(run with --help for all options)");
  addMatrixCommands(root, act);
  addInfoCommands(root, act);
  addClusterCommands(root, act);
  addHelp(root);
  for (const command of [root, ...root.commands])
    command.configureOutput({ outputError: (text, write) => write(withAdvice(text, command)) });
  return root;
}

function withAdvice(error: string, command: Command): string {
  const parser = (): Command => program(() => Promise.resolve());
  const remedy = usageRemedy(error, command, process.argv.slice(2), localCandidates, parser);
  if (remedy === undefined) return withOurCommand(error);
  // The remedy replaces Commander's guess, which goes by spelling alone.
  const { kind, text } = remedy;
  const said = kind === "correction" ? withOurCommand(error) : error;
  const guess = /^\(Did you mean (?:one of )?(.*)\?\)\n/m.exec(said);
  const fits = kind === "options" || (kind === "correction" && text.includes(` ${guess?.[1] ?? ""}`));
  const names = command.name() === "schema" ? "$&" : `$&; to see the names: ${advise("ls")}`;
  const shown = guess === null || fits ? said : said.replace(guess[0], "");
  return forThisShell(`${shown.replace(/missing required argument 'name'/, names)}${text}\n`);
}
