import { Command, Option } from "commander";
import { packageVersion } from "../../core/system/paths";
import { logFormats } from "../terminal/view";
import { addClusterCommands } from "./cluster/commands";
import { addHelp } from "./help";
import { addInfoCommands } from "./info/commands";
import { addMatrixCommands } from "./matrix/commands";
import { type Act, backend } from "./options";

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
  return root;
}
