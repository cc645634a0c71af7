import { type Command, CommanderError, InvalidArgumentError } from "commander";
import { withoutPassword } from "../../core/pulumi/backend-choice";
import { repeatBackend } from "../../core/system/invocation";
import { expectedFailure } from "../../core/connection/failure";
import type { ViewOptions } from "../terminal/view";
import { CommandInterruption } from "./interruption";
import type { Act } from "./options";
import { rest, configureLogger, warn } from "./messages";
import { program } from "./program";

/** Runs the command that these arguments name, prints its errors, and returns the exit code. */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  let code = 0;
  const misuse = misusedVersion(args);
  if (misuse !== undefined) {
    warn(misuse);
    return exitCodes.config;
  }
  const interruption = new CommandInterruption();
  // Commander calls this function to run the parsed command. It records the command's exit code.
  const act: Act = async (work) => {
    try {
      code = await work(interruption);
    } catch (error) {
      // Print the argument errors that our commands throw. Commander has already printed its own errors.
      if (error instanceof InvalidArgumentError) warn(`error: ${error.message}`);
      throw error;
    }
  };
  try {
    await program(act).hook("preAction", applyGlobalOptions).parseAsync(args, { from: "user" });
    return code;
  } catch (error) {
    return report(error, interruption);
  } finally {
    rest();
    interruption.close();
  }
}

function applyGlobalOptions(root: Command): void {
  const { backend: url, ...view } = root.opts<{ backend?: string } & ViewOptions>();
  configureLogger(view);
  if (url === undefined) return;
  // Set the backend URL in the environment, so that every child process that starts Pulumi inherits it.
  process.env.PULUMI_BACKEND_URL = url;
  // A message must not show a password, and the URL would not work without it.
  if (withoutPassword(url) === url) repeatBackend(url);
}

const exitCodes = { tool: 1, config: 2, precondition: 3 };

function report(error: unknown, interruption: CommandInterruption): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  if (interruption.signal.aborted) return 130;
  const expected = expectedFailure(error);
  warn(expected?.message ?? (error instanceof Error ? (error.stack ?? error.message) : String(error)));
  return expected === undefined ? 1 : exitCodes[expected.kind];
}

/** Refuses a `--version` that is followed by a version of Mesos. Commander would print ours, and exit with 0. */
function misusedVersion(given: readonly string[]): string | undefined {
  const own = given.includes("--") ? given.slice(0, given.indexOf("--")) : given;
  const at = own.findIndex((word) => /^(?:-V|--version)$/.test(word));
  if (at < 0 || !/^v?\d/.test(own[at + 1] ?? "")) return undefined;
  return "error: --version prints our own version, and takes no value\n(run with --help for the option that chooses Mesos' version)";
}
