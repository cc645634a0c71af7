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
import { hasProject, stackFolder } from "./stack-folder";
import { backendOf, backendText, defaultBackend, searchedBackends, variablesFor } from "./backend-choice";
import type { Runner } from "./encrypted-state";
import { searchBackends, unreadable, warnOf } from "./read-stack";
import { otherHolder, releaseDeadLocks } from "./stack-lock";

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

/**
 * Wraps `run`, which every Pulumi call goes through, so that callers get short errors instead of the SDK's
 * full dump, and never fail on the lock of a process that has died.
 */
function withShortErrors(found: PulumiCommand): PulumiCommand {
  const cli = found as PulumiCommand & Runner;
  const run = cli.run.bind(cli);
  const unlocking: Runner["run"] = (args, cwd, env, ...rest) =>
    run(args, cwd, env, ...rest).catch(async (error: unknown) => {
      if (!isLocked(error) || otherHolder(error) !== undefined) throw error;
      const stack = args[1] === "init" ? args[2] : args[args.lastIndexOf("--stack") + 1];
      await run(["cancel", "--yes", "--stack", stack ?? ""], cwd, env);
      return run(args, cwd, env, ...rest);
    });
  cli.run = (args, ...rest) =>
    unlocking(args, ...rest).catch((error: unknown) => {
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
    envVars: { ...helperVariables(), ...variablesFor(backendOf(name)), ...env },
    // The SDK would write the file again, which on a full disk leaves it empty.
    ...(hasProject(workDir) ? {} : { projectSettings: { name: project, runtime: "nodejs" } }),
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
  releaseDeadLocks(name);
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
 * Finds a stack of the Pulumi project in the current folder, where Pulumi would or else in our local backend. The stack
 * runs that project's Pulumi program rather than an inline one.
 * @throws PreconditionError if a backend that may have the stack cannot be read
 */
export async function projectStack(name: string): Promise<Stack | undefined> {
  const place = { workDir: process.cwd(), pulumiCommand: await pulumiCommand() };
  const variables = {
    ...helperVariables(),
    ...(await withoutDeadAgent()),
    // Put our Node first on PATH. Pulumi runs the project's program with the first Node that it finds,
    // which may be too old.
    PATH: [path.dirname(process.execPath), process.env.PATH].join(":"),
  };
  const answer = await searchBackends<Stack>(async (url) => {
    // Only Pulumi Cloud has organizations.
    if (url !== searchedBackends()[0] && /^(?!organization\/).*\//.test(name)) return { kind: "absent" };
    try {
      const options = { ...place, envVars: { ...variables, ...variablesFor(url) } };
      const stack = await LocalWorkspace.selectStack({ stackName: name, workDir: place.workDir }, options);
      if (url !== defaultBackend() && !isAbsent(name, defaultBackend()))
        warnOf(
          { why: `the local backend has a stack ${name} too` },
          `using ${backendText(url)}, as Pulumi would`,
        );
      return { kind: "found", stack };
    } catch (error) {
      return error instanceof StackNotFoundError
        ? { kind: "absent" }
        : unreadable(`the stack ${name}`, url, error);
    }
  });
  if (answer.kind === "unknown") throw new PreconditionError(answer.why);
  return answer.kind === "found" ? answer.stack : undefined;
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
