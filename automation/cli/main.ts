#!/usr/bin/env node
import "../../core/launch/require-node";
import "../../core/system/patches";
import { type Command, CommanderError, InvalidArgumentError } from "commander";
import { withoutPassword } from "../../core/pulumi/backend-choice";
import { repeatBackend } from "../../core/system/invocation";
import { missingVariables } from "../../core/pulumi/environment";
import { expectedFailure } from "../../core/connection/failure";
import type { ViewOptions } from "../terminal/view";
import { CommandInterruption } from "./interruption";
import type { Act } from "./options";
import { ignoreBrokenPipes, rest, configureLogger, warn } from "./messages";
import { misusedVersion, program } from "./program";

async function main(args: readonly string[]): Promise<number> {
  let code = 0;
  ignoreBrokenPipes();
  const misuse = misusedVersion(args);
  if (misuse !== undefined) {
    warn(misuse);
    return exitCodes.config;
  }
  const interruption = new CommandInterruption();
  Object.assign(process.env, missingVariables());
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

void main(process.argv.slice(2)).then((code) => {
  process.exitCode = code;
});
