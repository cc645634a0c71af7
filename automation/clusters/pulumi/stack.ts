// This module loads Pulumi's SDK, which is slow. Code that only sometimes needs Pulumi should
// therefore load this module lazily, with `import()`.
import { existsSync, mkdirSync, rmSync } from "node:fs";
import * as path from "node:path";
import {
  ConcurrentUpdateError,
  type EngineEvent,
  LocalWorkspace,
  PulumiCommand,
  type LocalWorkspaceOptions,
  type PulumiFn,
  Stack,
  StackAlreadyExistsError,
  StackNotFoundError,
} from "@pulumi/pulumi/automation";
import type { Ownership } from "../../../plan/inputs";
import { typeAndName } from "../../../plan/logical-names";
import { isAbsent, isKnown, project } from "./backend";
import { silenceDebugLog } from "./debug-log";
import { prepareState } from "./environment";
import { isSummary, readableDiagnostic, shortened } from "./failure";
import { PreconditionError } from "../../../engine/precondition";
import { noPulumi } from "./plugins";
import { helperVariables } from "../../../engine/helper-command";
import { catchRefusal, takeRefusal } from "./program-refusal";
import { omitSourcePositions } from "./source-positions";
import { withoutDeadAgent } from "./ssh-agent";
import { stackFolder } from "./stack-folder";

let command: Promise<PulumiCommand> | undefined;

/** Returns the Pulumi CLI that was chosen at installation, or else the one on PATH. */
function pulumiCommand(): Promise<PulumiCommand> {
  const root = process.env.MESOS_MATRIX_PULUMI_ROOT;
  prepareState();
  command ??= PulumiCommand.get(root === undefined ? {} : { root }).then(
    withShortErrors,
    (error: unknown) => {
      throw new PreconditionError(noPulumi(), { cause: error });
    },
  );
  return command;
}

/** The `run` method of PulumiCommand, which the SDK's type declarations omit. */
interface Runner {
  run: (args: readonly string[], ...rest: unknown[]) => Promise<unknown>;
}

/**
 * Wraps `run`, which every Pulumi call goes through, so that callers get short errors instead of the SDK's
 * full dump.
 */
function withShortErrors(found: PulumiCommand): PulumiCommand {
  const cli = found as PulumiCommand & Runner;
  const run = cli.run.bind(cli);
  cli.run = (args, ...rest) =>
    run(args, ...rest).catch((error: unknown) => {
      throw takeRefusal(args) ?? shortened(error, args.slice(0, args[0] === "stack" ? 2 : 1).join(" "));
    });
  return cli;
}

async function options(name: string, env: Readonly<Record<string, string>>): Promise<LocalWorkspaceOptions> {
  const cli = await pulumiCommand();
  const workDir = stackFolder(name);
  mkdirSync(workDir, { recursive: true });
  return {
    workDir,
    pulumiCommand: cli,
    envVars: { ...helperVariables(), ...env },
    projectSettings: { name: project, runtime: "nodejs" },
  };
}

/** Saves the start of the CLI with which every update reads its `summary`, which is then undefined. */
function skipHistory(stack: Stack): Stack {
  stack.info = () => Promise.resolve(undefined);
  return stack;
}

/** Saves the two starts of the CLI with which `up` reads its `outputs`, which are then empty. The state keeps them. */
export function skipOutputs(stack: Stack): void {
  stack.outputs = () => Promise.resolve({});
}

/** Creates the stack, or selects the existing one of that name. */
export async function openStack(
  name: string,
  program: PulumiFn,
  env: Readonly<Record<string, string>> = {},
): Promise<{ readonly stack: Stack; readonly existed: boolean }> {
  silenceDebugLog();
  omitSourcePositions();
  const workspace = await LocalWorkspace.create({
    ...(await options(name, env)),
    program: catchRefusal(program),
  });
  try {
    if (isKnown(name) !== true)
      return { stack: skipHistory(await Stack.create(name, workspace)), existed: false };
  } catch (error) {
    if (!(error instanceof StackAlreadyExistsError)) throw error;
  }
  return { stack: skipHistory(await Stack.select(name, workspace)), existed: true };
}

/** The existing stack of that name, or undefined. */
export async function findStack(name: string): Promise<Stack | undefined> {
  await pulumiCommand();
  // Avoid the lookup if possible. Its project folder would outlive a killed process, or be removed from under an `up`.
  if (isAbsent(name)) return undefined;
  const known = existsSync(stackFolder(name));
  try {
    const place = await options(name, await withoutDeadAgent());
    const workspace = await LocalWorkspace.create({ ...place, program: () => Promise.resolve() });
    return skipHistory(await Stack.select(name, workspace));
  } catch (error) {
    if (error instanceof StackNotFoundError) {
      // The lookup needs a project folder. Remove the folder if it was created only for this lookup.
      if (!known) rmSync(stackFolder(name), { recursive: true, force: true });
      return undefined;
    }
    throw error;
  }
}

/**
 * Finds a stack of the Pulumi project in the current folder. The stack runs that project's Pulumi program
 * rather than an inline one.
 */
export async function projectStack(name: string): Promise<Stack | undefined> {
  try {
    const place = {
      workDir: process.cwd(),
      pulumiCommand: await pulumiCommand(),
      // Put our Node first on PATH. Pulumi runs the project's program with the first Node that it finds,
      // which may be too old.
      envVars: {
        ...helperVariables(),
        ...(await withoutDeadAgent()),
        PATH: [path.dirname(process.execPath), process.env.PATH].join(":"),
      },
    };
    return await LocalWorkspace.selectStack({ stackName: name, workDir: place.workDir }, place);
  } catch (error) {
    if (error instanceof StackNotFoundError) return undefined;
    throw error;
  }
}

/** Reads the ownership labels, if any, from the config of a `pulumi up` stack. */
export async function configuredOwnership(stack: Stack, otherwise: Ownership): Promise<Ownership> {
  const { config = {} } = await stack.workspace.stackSettings(stack.name);
  const kept = (key: keyof Ownership): string | undefined => {
    const value: unknown = config[`${project}:${key}`];
    return typeof value === "string" ? value : undefined;
  };
  return {
    run: kept("run") ?? otherwise.run,
    cell: kept("cell") ?? otherwise.cell,
    expires: kept("expires") ?? otherwise.expires,
  };
}

/** Whether another process holds the stack's lock. */
export function isLocked(error: unknown): boolean {
  return error instanceof ConcurrentUpdateError;
}

/** The text of an engine error event, prefixed with its resource's name. Undefined for other events. */
export function errorText(event: EngineEvent): string | undefined {
  const { severity, message = "", urn = "" } = event.diagnosticEvent ?? {};
  const text = readableDiagnostic(message);
  if (severity !== "error" || isSummary(text)) return undefined;
  return urn === "" || urn.includes("::pulumi:pulumi:Stack::") ? text : `${typeAndName(urn)[1]}: ${text}`;
}
